/** The options of `replay` that choose a part of the trace. */
import type { DivergenceWindow } from '../../campaign/storage/bundles/divergence.ts';
import { nearest } from '../../plan/nearest.ts';
import type { RunResult } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import { TRACE_KINDS } from '../../report/recording/trace-lines.ts';
import type { TraceLine } from '../../report/trace-table.ts';

export interface PartOptions {
  /** Virtual times, both included; null: no bound. */
  readonly fromUs: number | null;
  readonly untilUs: number | null;
  /** A host, by number or name. */
  readonly node: number | string | null;
  readonly kinds: readonly string[];
}

/** Records before the first finding (or before the end) that are shown when no part is asked for, and after it. */
const BEFORE = 40;
const AFTER = 4;

export function checkKinds(kinds: readonly string[]): void {
  const unknown = kinds.find((kind) => !TRACE_KINDS.includes(kind));
  if (unknown === undefined) return;
  const meant = nearest(unknown, TRACE_KINDS);
  const hint = meant === undefined ? '' : `did you mean ${meant}? `;
  throw new UserError(`there is no trace kind ${unknown}`, `${hint}use some of ${TRACE_KINDS.join(', ')}`);
}

export function hostOf(node: PartOptions['node'], names: readonly string[]): number | null {
  const host = typeof node === 'string' ? names.indexOf(node) : node;
  if (host === null || host in names) return host;
  throw new UserError(
    `--node ${node}: there is no such host in this run`,
    `give a host from 0 to ${names.length - 1}, or one of ${names.join(', ')}`,
  );
}

export function asksForPart({ fromUs, untilUs, node, kinds }: PartOptions): boolean {
  return fromUs !== null || untilUs !== null || node !== null || kinds.length > 0;
}

/** The part that was asked for; else what leads up to the difference, the first finding or the end. */
export function partOf(
  lines: readonly TraceLine[],
  options: PartOptions,
  { findings }: RunResult,
  window: DivergenceWindow | null,
): readonly TraceLine[] {
  const { fromUs, untilUs, node, kinds } = options;
  if (asksForPart(options)) {
    return lines.filter(
      ({ atUs, host, kind }) =>
        (fromUs === null || atUs >= fromUs) &&
        (untilUs === null || atUs <= untilUs) &&
        (node === null || host === node) &&
        (kinds.length === 0 || kinds.includes(kind)),
    );
  }
  const found = findings[0];
  const isAfter = (line: TraceLine): boolean =>
    window !== null ? line.event >= window.firstEvent : found !== undefined && line.atUs > found.atUs;
  const first = lines.findIndex(isAfter);
  const centre = first === -1 ? lines.length : first;
  return lines.slice(Math.max(0, centre - BEFORE), centre + AFTER);
}
