/** Which answers of a history its checkers could have objected to. */

import { type Attempt, itemsOf, partitionOf } from './attempt.ts';

/** No checker looks at the outcome of these. */
export const UNCOMPARED: readonly string[] = ['watch', 'unwatch', 'fill', 'action'];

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
      case 'acknowledge':
        return output !== false;
      case 'receive':
        return output !== null || attempt.isFinal === true;
      case 'poll':
      case 'dump':
        return itemsOf(attempt).length > 0;
      default:
        return true;
    }
  });
}
