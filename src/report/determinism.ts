import { countText } from '../plan/count-text.ts';
import { runTitle } from '../plan/run-name.ts';
import { instantText } from './duration.ts';
import type { TraceLine } from './trace-table.ts';

/** A plan that differed between two runs. */
export interface Divergence {
  readonly scenario: string;
  readonly variant: string;
  readonly seed: number;
  /** What differs, such as `hash A and B`. */
  readonly differences: readonly string[];
  /** The traces first differ among these events, both included; `lastEvent` -1: up to their end. */
  readonly firstEvent: number;
  readonly lastEvent: number;
  /**
   * The first records that differ, when two recorded runs in one process show the difference too. A side is null when
   * that trace had ended.
   */
  readonly records: { readonly first: TraceLine | null; readonly second: TraceLine | null } | null;
  /** For Linux programs, the lines that show the first differing system call. */
  readonly calls?: readonly string[];
}

/** What `--check-determinism` says. */
export function divergenceLines(divergences: readonly Divergence[], runs: number): string[] {
  if (divergences.length === 0) return [`determinism: ${countText(runs, 'plan')} ran twice with equal hashes`];
  const lines = [`NONDETERMINISM: ${divergences.length} of ${countText(runs, 'plan')} differed between two runs`];
  for (const each of divergences) {
    lines.push(`  ${runTitle(each)}: ${each.differences.join('; ')}`);
    lines.push(`    first difference ${windowText(each)}`);
    lines.push(...(each.calls ?? []).map((line) => `    ${line}`));
    if (each.records === null) continue;
    lines.push(`    first run:  ${lineText(each.records.first)}`);
    lines.push(`    second run: ${lineText(each.records.second)}`);
  }
  return lines;
}

export function windowText({ firstEvent, lastEvent }: Pick<Divergence, 'firstEvent' | 'lastEvent'>): string {
  return lastEvent === -1 ? `after event ${firstEvent - 1}` : `among events ${firstEvent} to ${lastEvent}`;
}

function lineText(line: TraceLine | null): string {
  if (line === null) return 'had already ended';
  return `event ${line.event} at ${instantText(line.atUs)} s, host ${line.host}, ${line.kind}: ${line.detail}`;
}
