import { healthyPlan } from '../../src/cluster/kimberlite/random/swarm.ts';
import { describeLog } from '../../src/cluster/vsr/log-suffix.ts';
import { draft } from '../../src/cluster/vsr/message.ts';
import { MS, SECOND } from '../../src/sim/time.ts';
import { honestSimulation } from './simulation.ts';

/** A cluster at work with a standby. The tests change a replica behind its back, as a bug in it would. */
export function stage() {
  const plan = healthyPlan({ clientCount: 1, thinkUs: 100 * MS });
  const standbys = { count: 1, spare: 0, latencyUsMin: MS, latencyUsMean: MS, dnsTtlUs: SECOND };
  const run = honestSimulation({ ...plan, cluster: { ...plan.cluster, standbys } }, { recordOnly: true });
  const [replica, pass] = [
    (id: number) => run.cluster.nodes[id]!.vsr.replica,
    (us: number) => run.advance(run.world.nowUs + us),
  ];
  const sites: string[] = [];
  run.start();
  run.advanceUntil(() => replica(3).commit > 5, 50 * MS, 20 * SECOND);
  const [primary, backup, standby] = [replica(0), replica(1), replica(3)];
  const vote = (changes = {}) => ({
    ...draft('doViewChange', 0, 1),
    op: backup.op,
    suffix: describeLog(backup),
    tenures: [],
    ...changes,
  });
  const restart = () => [run.world.machines[1]!.stop('crash'), pass(2 * SECOND)];
  const cut = () =>
    run.world.network.cut(
      '',
      [1, 2].map((from) => ({ from, to: 0 })),
    );
  return {
    run,
    primary,
    backup,
    standby,
    vote,
    restart,
    cut,
    pass,
    sites,
    fail: (_: string, site: string) => void sites.push(site),
  };
}
export type Stage = ReturnType<typeof stage>;
