/** Tells a node whose data is wrong from one that is only behind. */
import { type Attempt, isOk, only, returnOf, writtenValue } from '../../engine/histories/workloads/attempt.ts';
import type { NodeCopy } from '../../engine/narrator.ts';

export const isSame = (one: NodeCopy, other: NodeCopy): boolean =>
  one.position === other.position && JSON.stringify(one.items) === JSON.stringify(other.items);

const pairsOf = (copies: readonly NodeCopy[]): [NodeCopy, NodeCopy][] =>
  copies.flatMap((one, at) => copies.slice(at + 1).map((other): [NodeCopy, NodeCopy] => [one, other]));

const differingPairs = (copies: readonly NodeCopy[]): [NodeCopy, NodeCopy][] =>
  pairsOf(copies).filter(([one, other]) => one.position === other.position && !isSame(one, other));

/** The items in which two nodes differ, although the one that is behind already has a later write than its peer's value. */
function beyondLag(one: NodeCopy, other: NodeCopy, history: readonly Attempt[]): string[] {
  const [first, second] = one.position <= other.position ? [one, other] : [other, one];
  const [behind, ahead] = [new Map(first.items), new Map(second.items)];
  const byValue = new Map(history.filter(writtenValue).map((write) => [writtenValue(write), write]));
  const reachedUs = [...behind].flat().reduce((most, text) => Math.max(most, byValue.get(text)?.callUs ?? 0), 0);
  const mayRemove = only(history, 'delete', 'lease').length > 0;
  const isOld = (name: string): boolean => {
    // A set has its values as names.
    const write = byValue.get(name) ?? byValue.get(ahead.get(name));
    if (write !== undefined) return isOk(write) && returnOf(write) < reachedUs;
    // Nothing that is still to come can remove a value, or replace it by one that no client has sent.
    return !mayRemove && byValue.has(behind.get(name));
  };
  return [...new Set([...behind.keys(), ...ahead.keys()])].filter(
    (name) => behind.get(name) !== ahead.get(name) && isOld(name),
  );
}

/**
 * The copies that a probe reports, given what the nodes `held` when they were cut off, and what they had `later`, after
 * catching up. Two of them differ at the same position only if they did so at both times. A difference that has only come
 * with catching up is none of the failed run's.
 */
export function withoutLag(
  held: readonly NodeCopy[],
  later: readonly NodeCopy[],
  history: readonly Attempt[],
): NodeCopy[] {
  const pairs = differingPairs(later);
  if (pairs.length === 0) return [...later];
  const heldBy = ({ host }: NodeCopy): NodeCopy | undefined => held.find((copy) => copy.host === host);
  const valueIn = (copy: NodeCopy | undefined, name: string): string | undefined =>
    copy?.items.find(([each]) => each === name)?.[1];
  for (const pair of pairs) {
    const [one, other] = pair.map(heldBy);
    if (one === undefined || other === undefined) continue;
    const staysOn = (copy: NodeCopy, name: string): boolean =>
      heldBy(copy) !== undefined && valueIn(copy, name) === valueIn(heldBy(copy), name);
    const name = beyondLag(one, other, history).find((each) => pair.every((copy) => staysOn(copy, each)));
    if (name !== undefined)
      return later
        .filter((copy) => staysOn(copy, name))
        .map((copy) => ({ ...copy, items: copy.items.filter(([each]) => each === name) }));
    if (one.position === other.position && !isSame(one, other))
      return [
        one,
        other,
        ...held.filter((copy) => copy !== one && copy !== other && (isSame(copy, one) || isSame(copy, other))),
      ];
  }
  return differingPairs(held).length === 0 ? [...held] : [];
}
