/** Equal dumps prove nothing if they leave the data out, as with a wrong prefix of keys. */
import { type Attempt, isOk, only } from '../../engine/histories/workloads/attempt.ts';
import { difference } from '../../engine/histories/workloads/replicas.ts';

const keyOf = ({ input }: Attempt): string | undefined => ('key' in input ? input.key : undefined);

/** The latest acknowledged write that nothing can have removed. A later one may have replaced its value. */
function lastingWrite(history: readonly Attempt[]): Attempt | undefined {
  const removals = only(history, 'delete', 'trim').filter(({ outcome }) => outcome !== 'not-done');
  const writes = only(history, 'put', 'cas', 'append', 'add', 'transact').filter(
    ({ input, output }) =>
      output !== false && (input.op !== 'transact' || input.steps.some(({ op }) => op === 'append')),
  );
  return writes.findLast(
    (write) => isOk(write) && !removals.some((each) => keyOf(each) === keyOf(write) && each.returnSeq > write.callSeq),
  );
}

/** A team's own write may change nothing, and a message may be gone again. So only a dump that has never changed is taken for blind. */
function hidesAllWrites(dump: Attempt, history: readonly Attempt[]): boolean {
  const last = only(history, 'write', 'enqueue').findLast((each) => isOk(each) && !('isRepeat' in each.input));
  if (last === undefined) return false;
  const earlier = only(history, 'dump').filter((each) => isOk(each) && each.returnSeq < last.callSeq);
  const isConstant = earlier.length > 0 && earlier.every((each) => difference(each, dump) === null);
  return (dump.output as unknown[]).length === 0 || isConstant;
}

/** A dump may be a digest, so it need not have the values. But it must not be empty, nor the same as before a write. */
export function isBlind(dump: Attempt, history: readonly Attempt[]): boolean {
  const write = lastingWrite(history);
  if (write === undefined) return hidesAllWrites(dump, history);
  if ((dump.output as unknown[]).length === 0) return true;
  const earlier = only(history, 'dump').findLast((each) => isOk(each) && each.returnSeq < write.callSeq);
  return earlier !== undefined && difference(earlier, dump) === null;
}
