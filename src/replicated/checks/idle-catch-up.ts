import type { Machine } from '../../sim/host/machine.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Failure } from './check.ts';
import type { CheckedCluster, ClusterCheck } from './context.ts';
import { CONVERGENCE } from './convergence.ts';
import { promised } from './promises.ts';
import { countPromise, hintOf, notice } from './switches.ts';

type Lag = Readonly<Record<string, number | string>>;

const NEEDS_A_WRITE: Failure = {
  site: 'catch-up-needs-a-write',
  words:
    '{on} had committed {has} of {committed} after {waitedUs} without a fault, and caught up only after a new write',
  switch: 'promises.idleCatchUp',
};

export const IDLE_CATCH_UP: ClusterCheck = {
  meaning: 'Between faults, a follower catches up without a new write.',
  failures: [NEEDS_A_WRITE],
  monitor(run, cluster) {
    let lag: Lag | undefined;
    /** Showing it again would take the whole wait again. */
    let hasListedLag = false;
    return {
      onQuiet(withholdsWrites, isHit) {
        lag = withholdsWrites && !hasListedLag ? lagWithoutWrites(run, cluster, isHit) : undefined;
      },
      // A node that a write does not help either has failed by now, in the usual way.
      afterQuiet() {
        if (lag === undefined) return;
        hasListedLag = true;
        if (promised(run, 'idleCatchUp'))
          cluster.demands.stall(NEEDS_A_WRITE.site, { ...lag, ...hintOf(NEEDS_A_WRITE) });
        else notice(run.engine, 'a follower that caught up only after a new write', 'idleCatchUp');
      },
    };
  },
};

/**
 * A voter must get as far as the leader and another follower are. No more is demanded, because followers may hear of a
 * commit only with the next write, and a new leader may commit nothing until then.
 */
function lagWithoutWrites(run: ClusterRun, cluster: CheckedCluster, isHit: () => boolean): Lag | undefined {
  const { engine, definition } = run;
  const { states, members, demands } = cluster;
  const isPromised = promised(run, 'idleCatchUp') === true;
  const leader = engine.world.machines[states?.leader ?? -1];
  if (states === undefined || leader === undefined || definition.properties?.[CONVERGENCE.name] === false)
    return undefined;
  const commitOf = ({ name }: Machine): number => states.current.get(name)?.commit_number ?? -1;
  const termNow = (): number | undefined => states.current.get(leader.name)?.term;
  const followers = members.voters.filter((node) => node !== leader && !members.isPassive(node));
  const committed = Math.min(commitOf(leader), Math.max(-1, ...followers.map(commitOf)));
  const term = termNow();
  const lagging = (): Machine | undefined => followers.find((node) => commitOf(node) < committed);
  const isVoid = (): boolean => isHit() || states.leader !== leader.id || termNow() !== term;
  const isOver = (): boolean => isVoid() || lagging() === undefined;
  const positions = (): string =>
    followers.map((node) => [commitOf(node), states.current.get(node.name)?.op_number]).join();
  const mayEndSooner = engine.plan.endsEarly === 'in-waits' && !isPromised;
  const hasEnded = mayEndSooner ? demands.observe(isOver, positions) : demands.insist(isOver);
  const node = lagging();
  if (isPromised && !isVoid() && committed > 0)
    for (const { name } of followers) countPromise(engine, NEEDS_A_WRITE, name);
  if (hasEnded || node === undefined || commitOf(node) < 0) return undefined;
  return { on: node.name, has: commitOf(node), committed, waitedUs: engine.patienceUs };
}
