/** Makes the recording of a failure of Linux programs from the run that explains it. */
import { recordingBytes } from '../../campaign/storage/bundles/recording-file.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import { systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Account } from '../account.ts';
import { withCommands } from '../explain/commands.ts';
import { explanation, findingText, hostNames } from '../findings.ts';
import type { OutputLine } from '../trace-model.ts';
import { detailWithoutRun } from './detail.ts';
import { factsOf } from './record.ts';
import { type SavedReport, type SavedScenario, type SavedSummary, savedChunk } from './saved.ts';
import { traceLine } from './trace-lines.ts';
import { isRecorded, type TracedRun, traceRun } from './trace-of-run.ts';

/** A run with its trace. That of Linux programs is also watched, and `traced` then has what a recording needs. */
export async function runForRecording(
  plan: RunPlan,
  runPlan: RunPlanFunction,
  options: Omit<RunOptions, 'recording'> = {},
): Promise<{ readonly recorded: RunOutcome; readonly traced?: TracedRun }> {
  if (!isRecorded(plan)) return { recorded: await runPlan(plan, { ...options, recording: true }) };
  const traced = await traceRun(plan, (each, how) => runPlan(each, { ...options, ...how }));
  return { recorded: traced.recorded, traced };
}

/** What the layers above know about a failed run. */
export interface Surroundings {
  readonly account: Account;
  readonly output: readonly OutputLine[];
  readonly scenario?: SavedScenario | undefined;
}

/** The content of the file. Undefined for a run without Linux programs, which is quickly made again anywhere. */
export function recordingOf(traced: TracedRun, { account, output, scenario }: Surroundings): Uint8Array | undefined {
  const { result, recorded, watched, trace } = traced;
  if (watched === undefined) return undefined;
  const { plan, ...said } = result;
  const system = systemOf(plan);
  const { output: _lastLines, ...explained } = account;
  const summary: SavedSummary = {
    account: explained,
    result: said,
    hosts: system.hosts(plan).map(({ name }) => name),
    meaning: explanation(result),
    findings: result.findings.map((finding) => findingText(finding, hostNames(plan))),
  };
  const report: SavedReport = {
    subject: `Subject: ${system.subject(`profile ${plan.profile}`)}`,
    detail: detailWithoutRun(traced, account.explanation, output),
    ...(scenario && { scenario }),
  };
  const { layout, writer } = watched.recorder.made;
  const lines = withCommands(result, recorded.records).map(traceLine);
  return recordingBytes(
    { hash: result.traceHash, events: result.events },
    {
      summary,
      report,
      trace: trace,
      calls: watched.calls.kept,
      logs: whole(output.map(({ atUs, node, kind, text }) => [atUs, node, kind, text])),
      records: whole(lines.map(({ event, atUs, host, kind, detail }) => [event, atUs, host, kind, detail])),
      view: {
        ...whole(writer.chunks.map(savedChunk)),
        layout: { ...layout.parts, unused: [...(layout.parts.unused ?? [])] },
        facts: factsOf(watched.plan, watched.recorder, recorded),
      },
    },
  );
}

const whole = (items: readonly unknown[]) => ({ leftOut: 0, items });
