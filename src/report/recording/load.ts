/** Reads a bundle's recording for the views. Nothing here knows the system, so it works without its config. */

import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { hasRecording, RecordingFile } from '../../campaign/storage/bundles/recording-file.ts';
import { ROW_NUMBERS } from '../../campaign/storage/bundles/recording-form.ts';
import type { RunResult } from '../../plan/result.ts';
import type { OutputLine, TraceModel } from '../trace-model.ts';
import type { TraceLine } from '../trace-table.ts';
import { type RecordedParts, StateLayout } from '../tui/recording/layout.ts';
import { Recording } from '../tui/recording/recording.ts';
import { restoredChunk, type SavedFacts, type SavedReport, type SavedSummary } from './saved.ts';

/** The end of a list, and the number of items before it for which the recording had no room. */
export interface Kept<Item> {
  readonly items: readonly Item[];
  readonly leftOut: number;
}

/** Undefined if the bundle has none. Throws a `UserError` if either file is damaged, or if they do not belong together. */
export function recordingBeside(bundle: string): SavedRun | undefined {
  return hasRecording(bundle) ? new SavedRun(bundle) : undefined;
}

export class SavedRun {
  readonly bundle: BundleContent;
  readonly file: RecordingFile;
  readonly summary: SavedSummary;
  readonly result: RunResult;

  constructor(path: string) {
    this.bundle = readIntact(path).content as unknown as BundleContent;
    this.file = new RecordingFile(path, this.bundle.expected);
    this.summary = this.file.part('summary') as unknown as SavedSummary;
    this.result = { ...this.summary.result, plan: this.bundle.plan };
  }

  logs(): Kept<OutputLine> {
    const { items, leftOut } = this.file.part('logs');
    return { leftOut, items: items.map(([atUs, node, kind, text]) => ({ atUs, node, kind, text }) as OutputLine) };
  }

  calls(): Kept<{ readonly atUs: number; readonly host: number; readonly line: string }> & {
    readonly gapsUs: readonly number[];
  } {
    const { items, leftOut, gapsUs = [] } = this.file.part('calls');
    return { leftOut, gapsUs, items: items.map(([atUs, host, line]) => ({ atUs, host, line })) };
  }

  records(): Kept<TraceLine> {
    const { items, leftOut } = this.file.part('records');
    return { leftOut, items: items.map(([event, atUs, host, kind, detail]) => ({ event, atUs, host, kind, detail })) };
  }

  report(): SavedReport {
    return this.file.part('report') as unknown as SavedReport;
  }

  trace(): TraceModel {
    return this.file.part('trace') as unknown as TraceModel;
  }

  /** For the terminal view. */
  view(otherBuild?: string): Recording {
    const { layout: parts, facts, items } = this.file.part('view');
    const layout = new StateLayout({ ...(parts as unknown as RecordedParts), unused: new Set(parts.unused) });
    const fits = items.every(({ firstRow, keyframe, rows }, at) => {
      const nextRow = firstRow + rows.length / ROW_NUMBERS;
      return keyframe.length === layout.cellCount && (items[at + 1]?.firstRow ?? nextRow) === nextRow;
    });
    if (!fits) throw this.file.error('the recording is damaged: the rows of its part "view" do not fit together');
    const { account, meaning } = this.summary;
    const known = { result: this.result, explanation: meaning, explained: account.explanation, otherBuild };
    const all = { ...(facts as unknown as SavedFacts), ...known, reproduced: 'unknown' } as const;
    return new Recording(layout, all, items.map(restoredChunk));
  }
}
