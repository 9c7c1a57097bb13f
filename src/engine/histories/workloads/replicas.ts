import { masked } from '../../../plan/secrets/masking.ts';
import { type Anomaly, type Attempt, anomaly, answersOf, type Course, isOk, only, writtenValue } from './attempt.ts';
import { attemptText } from './words.ts';

const SHOWN_MAX = 60;
const SHOWN_BEFORE = 20;

export const isFinalDump = (attempt: Attempt): boolean =>
  attempt.input.op === 'dump' && isOk(attempt) && attempt.isFinal === true;
const dataOf = ({ output }: Attempt): Map<string, string> => new Map(output as [string, string][]);

/** Final dumps with no other operation between them must be equal. */
export function checkReplicas(history: readonly Attempt[]): Anomaly | null {
  for (let at = 1; at < history.length; at++) {
    const [one, other] = [history[at - 1]!, history[at]!];
    const found = isFinalDump(one) && isFinalDump(other) ? difference(one, other) : null;
    if (found !== null) return { ...found, course: courseOf(history.slice(0, at + 1), one, other) };
  }
  return null;
}

export function difference(one: Attempt, other: Attempt): Anomaly | null {
  const [left, right] = [dataOf(one), dataOf(other)];
  const names = [...new Set([...left.keys(), ...right.keys()])];
  const differing = names.filter((name) => left.get(name) !== right.get(name));
  const [first] = differing;
  if (first === undefined) return null;
  const [here, there] = excerptsOf(left.get(first), right.get(first));
  const text = `${first} is ${here} on ${one.node} and ${there} on ${other.node} (${differing.length} of ${names.length} items differ)`;
  return anomaly('replicas differ', text, one, other);
}

/** Long values may begin alike, so they are shown from just before their first difference. */
function excerptsOf(...whole: [string | undefined, string | undefined]): string[] {
  // The end of a secret would not be recognised after the cut.
  const values = whole.map((value) => value && masked(value));
  const [one = '', other = ''] = values;
  let equal = 0;
  while (equal < one.length && one[equal] === other[equal]) equal++;
  const from = equal < SHOWN_MAX ? 0 : equal - SHOWN_BEFORE;
  return values.map((value) =>
    value === undefined ? 'missing' : (from > 0 ? '...' : '') + value.slice(from, from + SHOWN_MAX),
  );
}

/** The dumps of two nodes that were taken with no other kind of operation between them. */
function comparisons(history: readonly Attempt[], one: Attempt, other: Attempt): [Attempt, Attempt][] {
  const pairs: [Attempt, Attempt][] = [];
  let open: Attempt | undefined;
  for (const attempt of history) {
    if (attempt.input.op !== 'dump') open = undefined;
    else if (attempt.node === one.node) open = isOk(attempt) ? attempt : undefined;
    else if (attempt.node === other.node && isOk(attempt) && open !== undefined) pairs.push([open, attempt]);
  }
  return pairs;
}

const keyOf = ({ input }: Attempt): string | undefined => ('key' in input ? input.key : undefined);

/** The acknowledged writes whose effect a dump lacks. They are known only where its items are the workload's own values. */
function missedBy(dump: Attempt, peer: Attempt, history: readonly Attempt[]): Attempt[] {
  const own = dataOf(dump);
  const others = dataOf(peer);
  const writes = answersOf(only(history, 'put', 'cas', 'delete', 'append', 'add')).filter(
    ({ output }) => output !== false,
  );
  const byValue = new Map(writes.map((write) => [writtenValue(write), write]));
  const removals = only(history, 'delete', 'trim', 'lease');
  const stale = [...own].flatMap(([name, value]) => {
    const stored = byValue.get(value);
    if (stored === undefined || keyOf(stored) === undefined || others.get(name) === value) return [];
    return writes.find((next) => keyOf(next) === keyOf(stored) && next.callSeq > stored.returnSeq) ?? [];
  });
  const held = new Set(own.values());
  const absent = [...others].flatMap(([name, value]) => {
    const write = byValue.get(value);
    if (write === undefined || own.has(name) || held.has(value)) return [];
    const mayRemove = (each: Attempt): boolean =>
      keyOf(each) === keyOf(write) && (!isOk(each) || each.returnSeq > write.callSeq);
    return removals.some(mayRemove) ? [] : write;
  });
  return [...stale, ...absent];
}

/** Dumps are taken only at the end of a run, so the history gives bounds for the beginning of a difference, and no exact time. */
function courseOf(history: readonly Attempt[], one: Attempt, other: Attempt): Course {
  const pairs = comparisons(history, one, other);
  const lastEqual = pairs.findLastIndex((pair) => difference(...pair) === null);
  const equalUs = pairs[lastEqual]?.[1].returnUs ?? undefined;
  const untilUs = (pairs[lastEqual + 1]?.[1] ?? other).returnUs!;
  const dumps = `the dumps of ${one.node} and ${other.node}`;
  const facts =
    equalUs === undefined
      ? [
          {
            atUs: untilUs,
            text: `${dumps} already differ when they are first compared, and are never equal afterwards`,
          },
        ]
      : [
          { atUs: untilUs, text: `${dumps} differ from this comparison on` },
          { atUs: equalUs, text: `${dumps} are equal for the last time` },
        ];
  const missedByOne = missedBy(one, other, history);
  const [oldest] = answersOf([...missedByOne, ...missedBy(other, one, history)]);
  if (oldest !== undefined) {
    const { node } = missedByOne.includes(oldest) ? one : other;
    const text = `${attemptText(oldest)}, and is the oldest write that the last dump of ${node} is known to lack`;
    facts.push({ atUs: oldest.returnUs!, text });
  }
  return { fromUs: equalUs ?? oldest?.callUs ?? 0, untilUs, facts };
}
