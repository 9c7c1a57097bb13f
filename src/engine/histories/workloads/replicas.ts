import { type Anomaly, type Attempt, anomaly, isOk } from './attempt.ts';

const SHOWN_MAX = 60;

const isFinalDump = (attempt: Attempt): boolean =>
  attempt.input.op === 'dump' && isOk(attempt) && attempt.isFinal === true;
const dataOf = ({ output }: Attempt): Map<string, string> => new Map(output as [string, string][]);

/** Final dumps with no other operation between them must be equal. */
export function checkReplicas(history: readonly Attempt[]): Anomaly | null {
  for (let at = 1; at < history.length; at++) {
    const [one, other] = [history[at - 1]!, history[at]!];
    const found = isFinalDump(one) && isFinalDump(other) ? difference(one, other) : null;
    if (found !== null) return found;
  }
  return null;
}

export function difference(one: Attempt, other: Attempt): Anomaly | null {
  const [left, right] = [dataOf(one), dataOf(other)];
  const names = [...new Set([...left.keys(), ...right.keys()])];
  const differing = names.filter((name) => left.get(name) !== right.get(name));
  const [first] = differing;
  if (first === undefined) return null;
  const [here, there] = [left, right].map((data) => data.get(first)?.slice(0, SHOWN_MAX) ?? 'missing');
  const text = `${first} is ${here} on ${one.node} and ${there} on ${other.node} (${differing.length} of ${names.length} items differ)`;
  return anomaly('replicas differ', text, one, other);
}
