import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { answerCount } from './answers.ts';
import { type CheckResult, type Failure, forEach } from './check.ts';
import type { ClientCheck } from './context.ts';
import { hintOf } from './switches.ts';

const HAS_LEFT: Failure = {
  site: 'node has left',
  words: '{on} is reported as removed, although no action has removed it',
  switch: 'allow',
  isAfterWrites: true,
};

/** Some clusters evict a node that was away. In any other, a node that is outside without an action has lost its place. */
export const PLACES: ClientCheck = {
  meaning: 'With `state`, no node is reported as removed unless an action has removed it.',
  failures: [HAS_LEFT],
  moments: ['end'],
  begin({ run, cluster }) {
    const { site } = HAS_LEFT;
    const look = (node: Machine): CheckResult => {
      checksIn(run.engine.world).compared('member', site, node.name);
      return cluster.excuseOf(node) === 'says-removed'
        ? { site, args: { on: node.name, ...hintOf(HAS_LEFT) } }
        : 'proved';
    };
    if (cluster.states === undefined || cluster.mayBeUnavailable) return [];
    const count = answerCount('place');
    return [{ item: 'place', nodes: cluster.nodes, triesExcused: true, count, attempt: (open) => forEach(open, look) }];
  },
};
