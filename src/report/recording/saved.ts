/** What a recording keeps of a failure of Linux programs: all that the views would take from the run or from its system. */

import type { Part } from '../../campaign/storage/bundles/recording-form.ts';
import { topicOfRow } from '../../plan/older-files/documents.ts';
import type { RunResult } from '../../plan/result.ts';
import type { ScenarioEntry } from '../../scenarios/selection/scenario-source.ts';
import { RECORD } from '../../sim/trace.ts';
import type { Account } from '../account.ts';
import type { ReportDetail } from '../model.ts';
import type { ScenarioPage } from '../scenario-page.ts';
import { Chunk } from '../tui/recording/chunk.ts';
import type { RecordingFacts } from '../tui/recording/recording.ts';
import { FLAG } from '../tui/recording/words.ts';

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

/** JSON has no other numbers. */
const finite = (value: number): number => (Number.isFinite(value) ? value : 0);

export function savedChunk(chunk: Chunk): SavedChunk {
  const { firstRow, firstEvent, keyframe, rowCount } = chunk;
  const saved: SavedChunk = {
    firstRow,
    firstEvent,
    keyframe: [...keyframe].map(finite),
    rows: [],
    changes: [],
    texts: [],
  };
  for (let row = firstRow; row < firstRow + rowCount; row++) {
    const { atUs, event, kind, host, peer, op, flags, text } = chunk.rowAt(row);
    const textNumber = chunk.textNumberAt(row);
    saved.texts[textNumber] = text;
    chunk.changesAt(row, (cell, value) => saved.changes.push(cell, finite(value)));
    saved.rows.push(atUs, event, kind, host, peer, op, flags, textNumber, saved.changes.length);
  }
  return saved;
}

export function restoredChunk({ firstRow, firstEvent, keyframe, rows, changes, texts }: SavedChunk): Chunk {
  const chunk = new Chunk(firstRow, firstEvent, Float64Array.from(keyframe));
  let at = 0;
  let changed = 0;
  const next = (): number => rows[at++]!;
  while (at < rows.length) {
    const [atUs, event, kind, host, peer, op, flags] = [next(), next(), next(), next(), next(), next(), next()];
    const text = texts[next()] ?? '';
    const isOlder = kind === RECORD.log && flags < FLAG.output;
    const topic = isOlder ? FLAG[topicOfRow(text)] : 0;
    chunk.add({ atUs, event, kind, host, peer, op, flags: flags | topic, text });
    const end = Math.min(next(), changes.length);
    for (; changed < end; changed += 2) chunk.change(changes[changed]!, changes[changed + 1]!);
  }
  chunk.close();
  return chunk;
}
