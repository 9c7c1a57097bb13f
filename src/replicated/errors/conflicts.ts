/** The errors that the specification of a workload explains: clients compete for a lock, and transactions for their keys. */
import { type Attempt, type InputOf, isOk, only } from '../../engine/histories/workloads/attempt.ts';
import { MS, type Us } from '../../sim/time.ts';

/** For so long, a node may begin a transaction without one that another node has committed. A round figure of our own. */
const LAG_US = 100 * MS;

/** A store may detect conflicts by pages or ranges, so the keys are not compared. */
function hasRival(attempt: Attempt, history: readonly Attempt[], timeoutUs: Us): boolean {
  const isRival = (other: Attempt): boolean => {
    const endUs = other.returnUs ?? other.callUs + timeoutUs;
    return other !== attempt && endUs + (other.node === attempt.node ? 0 : LAG_US) >= attempt.callUs;
  };
  return history.findLast((other) => other.input.op === 'transact' && isRival(other)) !== undefined;
}

function mayBeHeld({ input, callSeq }: Attempt<InputOf<'acquire'>>, history: readonly Attempt[]): boolean {
  const releases = only(history, 'release').filter((each) => isOk(each) && each.returnSeq < callSeq);
  const gone = new Set([input.owner, ...releases.map((each) => each.input.owner)]);
  return only(history, 'acquire').some(
    (each) => each.outcome !== 'not-done' && each.output !== false && !gone.has(each.input.owner),
  );
}

/** To be called when the operation has failed. The loser of a conflict is refused or kept waiting, and gets no other error. */
export function hasLostConflict(attempt: Attempt, history: readonly Attempt[], nowUs: Us, timeoutUs: Us): boolean {
  const { input, outcome, callUs } = attempt;
  if (outcome !== 'not-done' && nowUs - callUs < timeoutUs) return false;
  if (input.op === 'acquire') return mayBeHeld({ ...attempt, input }, history);
  return input.op === 'transact' && hasRival(attempt, history, timeoutUs);
}
