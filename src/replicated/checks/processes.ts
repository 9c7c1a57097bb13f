import type { Machine } from '../../sim/host/machine.ts';
import { answerCount, NO_ANSWER, unanswered } from './answers.ts';
import { type CheckResult, forEach } from './check.ts';
import { type ClientCheck, downtimeOf } from './context.ts';

/** This also covers the nodes that no client asks, and one that has ended after its last answer. */
export const PROCESSES: ClientCheck = {
  meaning: 'The process of each member is still running.',
  failures: [NO_ANSWER],
  moments: ['end'],
  begin({ run, cluster }) {
    const look = (node: Machine): CheckResult => {
      const downtime = downtimeOf(run, node);
      if (downtime === '') return 'proved';
      return cluster.mayBeUnavailable ? 'damaged-quorum' : unanswered(node, downtime);
    };
    const nodes = cluster.nodes.filter((node) => !cluster.members.isPassive(node));
    return [{ item: 'process', nodes, count: answerCount('process'), attempt: (open) => forEach(open, look) }];
  },
  real({ states, down }) {
    const node = down().find((each) => !states.members.isPassive(each));
    return node && unanswered(node, `${node.name} has exited`);
  },
};
