/** A replay of Linux programs that ends at `--until`. It can compare only the beginning of its run with the bundle. */
import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { CHECKPOINT_EVENTS, divergenceWindow } from '../../campaign/storage/bundles/divergence.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import type { Engine as Simulation } from '../../engine/engine.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { isAccount, isWholeAccount } from '../../report/account.ts';
import { windowText } from '../../report/determinism.ts';
import { instantText } from '../../report/duration.ts';
import { withCommands } from '../../report/explain/commands.ts';
import { runWords } from '../../report/failure.ts';
import { painter } from '../../report/paint.ts';
import { plainText } from '../../report/plain-text.ts';
import { traceHostName } from '../../report/recording/host-names.ts';
import type { SavedRun } from '../../report/recording/load.ts';
import { traceLine } from '../../report/recording/trace-lines.ts';
import { isRecorded } from '../../report/recording/trace-of-run.ts';
import { traceTable } from '../../report/trace-table.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { crashedUs } from './core.ts';
import { exportFiles } from './export-files.ts';
import { type Inspected, inspectionLines, inspectNow, isInspecting, logsOf } from './inspect.ts';
import { stopAfter, watcherOf } from './moment.ts';
import type { HostOptions } from './options.ts';
import { partOf } from './part.ts';
import { documentOf } from './recorded.ts';

export interface Stopped {
  /** The run up to the stop, without what a command of `--exec` has added. */
  readonly outcome: RunOutcome;
  readonly inspected: Inspected;
}

/** A history needs the whole run, and so does the core of a crash, which only a finding tells from a harmless signal. */
export function stopsEarly({ plan }: BundleContent, options: HostOptions, saved: SavedRun | undefined): boolean {
  const { untilUs, history, core, node } = options;
  if (untilUs === null || history !== undefined || !isRecorded(plan)) return false;
  return core === undefined || (saved !== undefined && (crashedUs(saved.result, node!) ?? Infinity) > untilUs);
}

/** Ends a run at `--until`, and looks into it there. */
export class Stopper {
  hasStopped = false;
  private readonly options: HostOptions;

  constructor(options: HostOptions) {
    this.options = options;
  }

  async run(plan: RunPlan, runPlan: RunPlanFunction): Promise<{ outcome: RunOutcome; stopped?: Stopped }> {
    let cut: ((whole: RunOutcome) => Stopped) | undefined;
    const watcher = watcherOf((engine) =>
      stopAfter(engine, this.options.untilUs!, () => {
        cut = this.stop(engine);
      }),
    );
    const outcome = await runPlan(plan, { recording: true, watcher });
    return { outcome, ...(cut && { stopped: cut(outcome) }) };
  }

  private stop(engine: Simulation): (whole: RunOutcome) => Stopped {
    this.hasStopped = true;
    const { trace, events, nowUs: virtualUs } = engine.world;
    const [recordCount, findingCount, traceCheckpoints] = [
      trace.records.length,
      engine.findings.length,
      [...trace.checkpoints],
    ];
    const inspected = inspectNow(engine, this.options);
    return ({ result, records }) => ({
      inspected,
      outcome: {
        records: records.slice(0, recordCount),
        result: { ...result, events, virtualUs, traceCheckpoints, findings: result.findings.slice(0, findingCount) },
      },
    });
  }
}

/** The bundle of a run that has passed in a campaign has no checkpoints. */
export function hasDiverged({ expected }: BundleContent, { result }: RunOutcome): boolean {
  const differs = result.traceCheckpoints.some((each, at) => each !== expected.checkpoints[at]);
  return result.events > expected.events || (differs && expected.checkpoints.length > 0);
}

export interface StoppedReplay extends Stopped {
  readonly options: HostOptions;
  readonly bundle: BundleContent;
  readonly calls: readonly string[];
  /** Whether something is known to differ from the bundle's run. */
  readonly isChanged: boolean;
}

/** As a view of a recording does, it ends with the code of the bundle's run. That says nothing about another build. */
function endingOf({ outcome, bundle, isChanged }: StoppedReplay) {
  const { expected, account, plan } = bundle;
  const { traceCheckpoints, virtualUs, events } = outcome.result;
  const window = hasDiverged(bundle, outcome) ? divergenceWindow(expected.checkpoints, traceCheckpoints) : null;
  const stop = `STOPPED at ${instantText(virtualUs)} s, after ${countText(events, 'event')}`;
  if (isChanged)
    return { window, code: EXIT.inconclusive, text: `${stop}: only a whole run shows how it ends with this build` };
  if (window !== null)
    return {
      window,
      code: EXIT.nondeterminism,
      text: `NOT REPRODUCED: the first difference lies ${windowText(window)}`,
    };
  const compared = traceCheckpoints.length * CHECKPOINT_EVENTS;
  let agreement = `Up to position ${compared}, its trace agrees with`;
  if (compared === 0) agreement = 'That is too few to compare with';
  else if (expected.checkpoints.length === 0) agreement = 'Only a whole replay can be compared with';
  const text = `${stop}. ${agreement} the saved run, which ended as ${expected.verdict}.`;
  if (expected.verdict === 'inconclusive') return { window, code: EXIT.inconclusive, text };
  const isExpected = isAccount(account)
    ? account.isExpected
    : (expected.verdict === 'failed') === (plan.expectedFailure !== null);
  return { window, code: isExpected ? EXIT.expected : EXIT.unexpected, text };
}

export async function showStopped(replayed: StoppedReplay, out: CommandOutput, engine: Engine): Promise<number> {
  const { options, bundle, outcome, calls, isChanged } = replayed;
  const { exportTo, node, untilUs } = options;
  const { result, records } = outcome;
  const { plan } = bundle;
  const inspected = { ...(options.logs && { logs: logsOf(options, node, outcome) }), ...replayed.inspected };
  if (exportTo !== undefined)
    inspected.exported ??= await exportFiles(plan, await engine.runPlan(), exportTo, node, untilUs);
  const trace = partOf(withCommands(result, records).map(traceLine), options, result, null);
  const { window, code, text } = endingOf(replayed);
  if (options.json) {
    const explanation = isWholeAccount(bundle.account) && !isChanged ? bundle.account.explanation : null;
    const document = {
      ...documentOf(
        bundle,
        { explanation, isExpected: code === EXIT.expected, virtualUs: result.virtualUs },
        options,
        engine,
      ),
      ...(window !== null && { reproduced: false, modelChanged: isChanged, firstDifference: window }),
      ...(isChanged && { verdict: 'inconclusive', property: '' }),
      stoppedUs: result.virtualUs,
      events: result.events,
      findings: result.findings,
      trace: inspected.logs || inspected.exec ? [] : trace,
      ...(options.strace && { systemCalls: calls }),
      ...inspected,
    };
    out.stdout(`${JSON.stringify(document, null, 2)}\n`);
  } else {
    const body =
      options.strace || isInspecting(options)
        ? [...calls.map(plainText), ...inspectionLines(inspected, painter(out.colour))]
        : ['', plainText(traceTable(trace, (host) => traceHostName(plan, host)))];
    const title = plainText(`${runWords(plan)}: ${isChanged ? 'stopped' : bundle.expected.verdict}`);
    out.stdout([title, ...body, '', text, ''].join('\n'), 'painted');
  }
  if (inspected.exec?.problem) throw new UserError(`--exec: ${inspected.exec.problem}`, inspected.exec.remedy!);
  return code;
}
