import { SECOND } from '../../sim/time.ts';
import { healQuorum, isLasting } from '../run/healed-quorum.ts';
import type { Failure } from './check.ts';
import type { ClusterCheck } from './context.ts';
import { QUORUM_STALLS } from './outages.ts';
import { hintOf } from './switches.ts';

/** Requests that are under way, and a leader's lease, may hide a stall at first. So progress is demanded several times. */
const QUORUM_TRIES = 3;
const QUORUM_TRY_US = 2 * SECOND;

const STALLED: Failure = { ...QUORUM_STALLS, switch: 'healQuorum' };

export const HEALED_QUORUM: ClusterCheck = {
  meaning: 'While a minority stays faulty, the other nodes accept writes.',
  failures: [STALLED],
  monitor: ({ engine }, cluster) => ({
    beforeHealing() {
      const { nemesis, plan, world } = engine;
      const { clients, demands, members } = cluster;
      if (clients === undefined) return;
      nemesis.callOff(plan.faults.filter((fault) => !isLasting(fault)).map(({ label }) => label));
      // An action may be about to change who votes.
      if (!demands.wait(() => !clients.isActing) || members.electorates.length > 1 || cluster.hasDamage) return;
      const voters = members.voters.map(({ id }) => id);
      if (!engine.running || !healQuorum(engine, voters)) return;
      for (let tries = 0; tries < QUORUM_TRIES && engine.advance(world.nowUs + QUORUM_TRY_US); tries++)
        demands.write(STALLED.site, undefined, hintOf(STALLED));
    },
  }),
};
