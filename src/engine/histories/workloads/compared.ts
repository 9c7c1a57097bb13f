/** Which answers of a history its checkers could have objected to. */

import { type Attempt, itemsOf, partitionOf, type WorkloadInput } from './attempt.ts';
import type { WorkloadKind } from './check.ts';

type Op = WorkloadInput['op'];

/** No checker looks at the outcome of these. */
export const UNCOMPARED: readonly Op[] = ['watch', 'unwatch', 'fill', 'action'];

/** `history` is in the order of the calls. A write counts, because the later reads are compared with it. */
export function comparedIn(history: readonly Attempt[]): Attempt[] {
  const withCommit = new Set<number | undefined>();
  return history.filter((attempt) => {
    const { input, output, outcome } = attempt;
    if (outcome !== 'ok' || UNCOMPARED.includes(input.op)) return false;
    switch (input.op) {
      case 'commit':
        if (input.offset > 0) withCommit.add(partitionOf(attempt));
        return true;
      // The loss of offset 0 does not show.
      case 'committed':
        return withCommit.has(partitionOf(attempt));
      // A refusal is always allowed.
      case 'acquire':
      case 'renew':
        return output !== false;
      case 'poll':
      case 'dump':
        return itemsOf(attempt).length > 0;
      default:
        return true;
    }
  });
}

/** The options that make a checker demand more of the same operations, each with the operation that shows it. */
export function promisesOf(workload: WorkloadKind): [option: string, operation: Op][] {
  if (workload.kind === 'transactions') return [[workload.isolation, 'transact']];
  return 'revisions' in workload && workload.revisions ? [['revisions', 'put']] : [];
}
