/** Turns the output of an adapter into that of a history. */

import type { WatchEvent, WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';

/** A history has a dump as pairs of a name and a value. They are sorted, because an adapter's map may have any order. */
export function recorded({ op }: WorkloadInput, output: unknown): unknown {
  if (['write', 'query', 'acknowledge'].includes(op)) return output ?? null;
  if (op !== 'dump' || Object.prototype.toString.call(output) !== '[object Object]') return output;
  return Object.entries(output!).sort(([one], [other]) => (one < other ? -1 : 1));
}

/** A watch of a whole store also delivers keys that are not checked, such as those of `fill`. */
export function ownPart(workload: WorkloadKind, { op }: WorkloadInput, output: unknown): unknown {
  if (op !== 'poll' || kindOf(workload).hasOffsets || !Array.isArray(output)) return output;
  return output.filter(({ key }: WatchEvent) => /^(k|lease)\d+$/.test(key));
}
