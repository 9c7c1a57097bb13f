import type { Machine } from '../../sim/host/machine.ts';
import { type Ends, endsIn, type Watchers } from '../workloads/watchers.ts';
import { answerCount, NO_ANSWER, unanswered } from './answers.ts';
import { type Attempts, type CheckResult, forEach } from './check.ts';
import type { CheckContext, ClientCheck } from './context.ts';

/** A watch may break by chance, so only so many failures are a refusal. */
const REFUSALS_MIN = 3;

export const WATCHES: ClientCheck = {
  meaning: 'With `watch`, a watch on each member delivers the last change of each partition.',
  failures: [NO_ANSWER],
  moments: ['end'],
  begin(context) {
    const { watchers } = context.reader.clients;
    return watchers === undefined ? [] : [watchAttempts(context, watchers)];
  },
};

/** A watch that was opened before `trustedFromUs` is replaced once if it may be dead. */
function watchAttempts({ cluster, reader, pattern, trustedFromUs }: CheckContext, watchers: Watchers): Attempts {
  const { clients } = reader;
  const { members } = cluster;
  const caughtUp = new Set<Machine>();
  const refusals = new Map<Machine, number>();
  let ends: Ends | undefined;
  function follow(node: Machine, isLast: boolean): CheckResult {
    ends ??= endsIn(clients.checked);
    const progress = reader.perform(watchers.catchUp(node, ends, trustedFromUs), clients.watching);
    const isVoter = !members.isPassive(node) && !members.isLearner(node);
    if (progress === 'caught-up') {
      if (isVoter) caughtUp.add(node);
      pattern.severalWatch ||= caughtUp.size > 1 && !pattern.onlyOneServes;
      return 'proved';
    }
    if (!isVoter && !pattern.servingNonVoters.has(node)) return members.isPassive(node) ? 'passive' : 'learner';
    const open = unanswered(node, `${node.name} serves no watch`, clients.lastError);
    if (typeof progress === 'object' && !(isLast && progress.isNew && refusals.has(node)))
      return { ...open, lacking: [progress.poll] };
    const refused = (refusals.get(node) ?? 0) + 1;
    refusals.set(node, refused);
    if (caughtUp.size === 0 || (refused < REFUSALS_MIN && !isLast)) return open;
    if (!isVoter) return members.isPassive(node) ? 'passive' : 'learner';
    return pattern.severalWatch ? open : 'leader-only';
  }
  return {
    item: 'watch',
    nodes: members.serving,
    count: answerCount('watch'),
    attempt: (open, isLast) => forEach(open, (node) => follow(node, isLast)),
  };
}
