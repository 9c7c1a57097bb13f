/** What a recording keeps of a failure of Linux programs: all that the views would take from the run or from its system. */
import type { Part } from '../../campaign/bundles/recording-form.ts';
import type { RunResult } from '../../plan/result.ts';
import type { ScenarioEntry } from '../../scenarios/selection/scenario-source.ts';
import type { Account } from '../account.ts';
import type { ReportDetail } from '../model.ts';
import type { ScenarioPage } from '../scenario-page.ts';
import { Chunk } from '../tui/recording/chunk.ts';
import type { RecordingFacts } from '../tui/recording/recording.ts';

/** Every view reads this part. */
export interface SavedSummary {
  readonly account: Omit<Account, 'output'>;
  /** The plan is in the bundle. */
  readonly result: Omit<RunResult, 'plan'>;
  readonly hosts: readonly string[];
  /** What the failed property says, and a line for each finding. */
  readonly meaning: string;
  readonly findings: readonly string[];
}

export interface SavedScenario {
  readonly entry: ScenarioEntry;
  readonly page: ScenarioPage | null;
}

export interface SavedReport {
  readonly subject: string;
  readonly detail: Omit<ReportDetail, 'run'>;
  /** Absent for a run with random faults. */
  readonly scenario?: SavedScenario;
}

/** The facts of the terminal view that the summary does not have. */
export type SavedFacts = Omit<RecordingFacts, 'result' | 'explanation' | 'explained' | 'reproduced'>;

type SavedChunk = Part<'view'>['items'][number];

export function savedChunk(chunk: Chunk): SavedChunk {
  const { firstRow, firstEvent, keyframe, rowCount } = chunk;
  const rows = Array.from({ length: rowCount }, (_, at): SavedChunk['rows'][number] => {
    const { atUs, event, kind, host, peer, op, flags, text } = chunk.rowAt(firstRow + at);
    const changes: number[] = [];
    chunk.changesAt(firstRow + at, (cell, value) => changes.push(cell, value));
    return [atUs, event, kind, host, peer, op, flags, text, changes];
  });
  return { firstRow, firstEvent, keyframe: [...keyframe], rows };
}

export function restoredChunk({ firstRow, firstEvent, keyframe, rows }: SavedChunk): Chunk {
  const chunk = new Chunk(firstRow, firstEvent, Float64Array.from(keyframe, Number));
  for (const [atUs, event, kind, host, peer, op, flags, text, changes] of rows) {
    chunk.add({ atUs, event, kind, host, peer, op, flags, text });
    for (let at = 0; at < changes.length; at += 2) chunk.change(Number(changes[at]), Number(changes[at + 1]));
  }
  chunk.close();
  return chunk;
}
