import { hash } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { bundlePath, saveBundle } from '../../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { GRACE_MS, searchEndsMs } from '../../campaign/time-limit.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { Pool } from '../../campaign/workers/pool.ts';
import { during } from '../../campaign/workers/tasks.ts';
import { againOf } from '../../commands/report/context.ts';
import { viewOf, writeOwnReport } from '../../commands/report/of-runs.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { foundText } from '../../commands/runner/found-failure.ts';
import { untestedText } from '../../commands/runner/time-limit.ts';
import { countText } from '../../plan/count-text.ts';
import type { Drill } from '../../plan/drilled.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { OutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import { onUserError, UserError } from '../../plan/user-error.ts';
import { drillText } from '../../report/drill-table.ts';
import { type JudgedRun, RUNS_VERSION, runReport, totalsOf } from '../../report/run-report.ts';
import { incidentSteps } from '../../scenarios/controls/edits.ts';
import { drillProcedure } from '../../scenarios/drill/drill.ts';
import type { FoundDanger } from '../../scenarios/drill/evidence.ts';
import type { ScenarioEntry, ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { refuseBroken, selectEntries } from '../../scenarios/selection/select.ts';
import { type FoundSoFar, reportingOnInterrupt } from '../interrupted-report.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';

export interface DrillOptions {
  readonly scenarios: readonly string[];
  readonly system: string | null;
  readonly seeds: { readonly from: number; readonly to: number };
  /** Both limits hold for each scenario. */
  readonly wallMsMax: number;
  readonly runsMax: number;
  /** Only if the user has given `--for`. It then covers the preparation and every run. */
  readonly forMs?: number | undefined;
  readonly jobs: number | null;
  readonly reports: string;
  readonly json: boolean;
}

/** Nobody waits longer without a word of what is done. */
const SILENT_MS_MAX = 10_000;

/** Drills the procedures, prints what each step is good for, writes the HTML report, and returns the exit code. */
export async function drill(options: DrillOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const source = await engine.source();
  const session = new Session(options, out, engine, source);
  try {
    for (const entry of drillable(options, source))
      await reportingOnInterrupt(
        out,
        () => session.soFar(),
        () => session.drill(entry),
      ).catch((error: unknown) => session.giveUp(entry, error));
  } finally {
    session.pool.close();
  }
  const { drills, unchanged, problem } = session;
  const runs = unchanged.map(runReport);
  const name = drills.length === 1 ? `drill-${drills[0]!.scenario}` : 'drill';
  const title = drills.length === 1 ? `drill of ${drills[0]!.scenario}` : `drill of ${drills.length} procedures`;
  const written = await writeOwnReport(
    runs,
    { name, title, source: 'firedrill drill', drills },
    engine,
    options.reports,
  );
  if (options.json) {
    out.stdout(`${JSON.stringify({ version: RUNS_VERSION, drills, runs, totals: totalsOf(unchanged) }, null, 2)}\n`);
    out.stderr(`${written}\n`);
  } else out.stdout(`${written}\n`);
  if (problem !== null) out.stderr(`firedrill drill: ${problem}\n`);
  return worstExit([
    ...unchanged.map(({ result }) => exitOf(result)),
    ...drills.map(({ lost }) => (lost.length > 0 ? EXIT.internal : EXIT.expected)),
    problem === null ? EXIT.expected : EXIT.usage,
    session.hasGivenUp ? EXIT.inconclusive : EXIT.expected,
  ]);
}

function exitOf(result: RunResult): number {
  if (isLost(result)) return EXIT.internal;
  return { passed: EXIT.expected, failed: EXIT.unexpected, inconclusive: EXIT.inconclusive }[result.verdict];
}

/** A scenario without a procedure is an error where it is named, and is passed over where a whole system is asked for. */
function drillable(options: DrillOptions, source: ScenarioSource): ScenarioEntry[] {
  const isNamed = options.scenarios.length > 0;
  if (!isNamed) refuseBroken(source);
  const hasSteps = ({ id, variants }: ScenarioEntry): boolean =>
    variants.includes('safe') && incidentSteps(source.plan(id, 'safe', options.seeds.from)).length > 0;
  const entries = selectEntries(
    options,
    source.list().map((entry) => ({ ...entry, usual: false })),
  );
  const without = entries.find((entry) => !hasSteps(entry));
  const remedy = 'a drill needs a scenario whose safe variant has steps under diagnose or resolve';
  if (isNamed && without !== undefined) throw new UserError(`${without.id} has no procedure to drill`, remedy);
  if (!entries.some(hasSteps)) throw new UserError('no procedure is left by these options', remedy);
  return entries.filter(hasSteps);
}

/** The drills of one command, which share its workers. */
class Session {
  readonly pool: Pool;
  readonly drills: Drill[] = [];
  readonly unchanged: JudgedRun[] = [];
  /** Why a bundle could not be written. It is reported once, after the results. */
  problem: string | null = null;
  hasGivenUp = false;
  private readonly options: DrillOptions;
  private readonly out: CommandOutput;
  private readonly engine: Engine;
  private readonly source: ScenarioSource;
  private readonly jobs: number;
  private readonly watched: { unchanged: readonly RunResult[]; dangers: readonly FoundDanger[] }[] = [];
  private readonly wallMs = new WeakMap<RunResult, number>();

  constructor(options: DrillOptions, out: CommandOutput, engine: Engine, source: ScenarioSource) {
    this.options = options;
    this.out = out;
    this.engine = engine;
    this.source = source;
    this.jobs = options.jobs ?? defaultJobs();
    const { worker, watchdogMs } = engine;
    this.pool = new Pool({
      jobs: this.jobs,
      worker,
      watchdogMs,
      onRun: (run) => this.wallMs.set(run.result, run.wallMs),
    });
  }

  async drill(entry: ScenarioEntry): Promise<void> {
    const { options, out } = this;
    const startedMs = performance.now();
    let [runs, toldMs] = [0, startedMs];
    out.stderr(`drilling ${entry.id}\n`);
    // The time of the first scenario includes the preparation of the systems.
    const isFirst = options.forMs !== undefined && this.drills.length === 0 && !this.hasGivenUp;
    const wallMs = Math.max(1, searchEndsMs(options.wallMsMax, isFirst ? this.engine.beganMs : startedMs) - startedMs);
    const endsAtMs = Date.now() + wallMs;
    const run = async (plans: readonly RunPlan[], untilMs?: number): Promise<RunResult[]> => {
      runs += plans.length;
      if (performance.now() - toldMs > SILENT_MS_MAX) {
        toldMs = performance.now();
        out.stderr(`drilling ${entry.id}: ${countText(runs, 'run')}\n`);
      }
      const made = await during(`drilling ${entry.id}`, { untilMs: startedMs + wallMs }, () =>
        this.pool.run(plans, untilMs),
      );
      return made.map(({ result }) => result);
    };
    const runWhole = async (plans: readonly RunPlan[]): Promise<RunResult[]> => {
      if (options.forMs === undefined) return run(plans);
      const results = await run(plans, endsAtMs + GRACE_MS);
      const isCut = Date.now() >= endsAtMs + GRACE_MS && results.some(({ reason }) => reason === 'out-of-budget');
      if (isCut) throw new OutOfTime('the run of the unchanged procedure');
      return results;
    };
    const { drill: done, unchanged } = await drillProcedure({
      title: entry.title,
      seeds: options.seeds,
      runsMax: options.runsMax,
      timeUsed: () => (performance.now() - startedMs) / wallMs,
      batch: this.jobs === 1 ? 1 : 2 * this.jobs,
      planOf: (seed) => this.source.plan(entry.id, 'safe', seed),
      keep: (result) => this.keep(result),
      watch: (unchanged, dangers) => this.watched.push({ unchanged, dangers }),
      runPlans: runWhole,
      unchecked: (result, { step, mistake }) => {
        out.stderr(
          `There was no time to check whether the mistake causes this failure (step ${step.id}, ${mistake}).\n`,
        );
        out.stderr(foundText(out, result, this.keep(result)));
      },
      runInTime: (plans) => run(plans, Number.isFinite(endsAtMs) ? endsAtMs : undefined),
    });
    this.drills.push(done);
    for (const result of unchanged) {
      const again = againOf(result.plan, new Map([[entry.id, entry]]));
      const runMs = this.wallMs.get(result) ?? 0;
      this.unchanged.push({ result, expected: result.verdict === 'passed', wallMs: runMs, bundle: null, again });
    }
    if (options.json) return;
    out.stdout(drillText(viewOf(done), columnsOf(out)));
    out.stdout(done.problem === '' ? '\n' : `  ${this.unchanged.at(-1)!.again}\n\n`);
  }

  /** The other scenarios have time of their own. */
  giveUp({ id }: ScenarioEntry, error: unknown): void {
    if (!(error instanceof OutOfTime)) throw error;
    this.hasGivenUp = true;
    this.out.stderr(`firedrill drill: ${id}: ${untestedText(error)}\n`);
  }

  /** Saves the failures of all drills so far, as they were found. */
  soFar(): FoundSoFar {
    const failed = this.watched.flatMap(({ unchanged }) => unchanged.filter(({ verdict }) => verdict === 'failed'));
    const linesOf = (what: string, result: RunResult): string[] => {
      const path = this.keep(result);
      const replay = path === null ? [] : [`  ${commandFor('replay', path)}`];
      return [`${result.plan.scenario}: ${what}`, ...replay];
    };
    const dangers = this.watched.flatMap((each) => each.dangers);
    const lines = [
      ...failed.flatMap((result) => linesOf(`the unchanged procedure fails ${result.property}`, result)),
      ...dangers.flatMap(({ variation: { step, mistake }, property, result }) =>
        linesOf(`step ${step.id} fails ${property} when ${mistake}`, result),
      ),
    ];
    return { lines, isUnexpected: failed.length > 0 };
  }

  private keep(result: RunResult): string | null {
    // Two mistakes can lead to the same trace, so the plan names the file.
    const traceHash = hash('sha256', JSON.stringify(result.plan));
    const path = bundlePath(this.options.reports, { plan: result.plan, traceHash });
    const save = (): string => saveBundle(this.options.reports, result, this.engine.versions, path);
    return onUserError(save, ({ message }) => void (this.problem = message)) ?? null;
  }
}
