import { isOk } from '../../engine/histories/workloads/attempt.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { answerCount, NO_ANSWER, NO_FINAL_READ, unanswered, unread } from './answers.ts';
import { type Attempts, type CheckResult, forEach } from './check.ts';
import type { CheckContext, ClientCheck } from './context.ts';

export const LEASES: ClientCheck = {
  meaning: 'With `leaseMs`, no member returns a key that may have had a lease, once no restart follows.',
  failures: [NO_FINAL_READ, NO_ANSWER],
  moments: ['end'],
  begin(context) {
    const { leaseMs } = context.reader.clients.script;
    return context.endsRun && leaseMs !== undefined ? [leaseAttempts(context, leaseMs)] : [];
  },
};

function leaseAttempts({ cluster, reader, pattern }: CheckContext, leaseMs: number): Attempts {
  const { clients } = reader;
  const { members } = cluster;
  let haveEnded = false;
  function look(node: Machine): CheckResult {
    const reads = reader.perform(reader.on(node, clients.script.readLeases?.() ?? broken('leases cannot be read')));
    const last = reads?.at(-1);
    if (reads?.every((read) => isOk(read) && read.output === null)) {
      haveEnded = true;
      return 'proved';
    }
    if (last !== undefined && isOk(last)) return unread(clients.lastError, [last]);
    if (!haveEnded) return unread(clients.lastError);
    if (members.isPassive(node)) return 'passive';
    if (members.isLearner(node)) return 'learner';
    return pattern.followersServe('get')
      ? unanswered(node, `${node.name} serves no client`, clients.lastError)
      : 'leader-only';
  }
  return {
    item: 'leases',
    nodes: members.serving,
    extraMs: leaseMs,
    count: answerCount('leases'),
    attempt: (open) => forEach(open, look),
  };
}
