import { SECOND } from '../../../sim/time.ts';
import { RELEASE_OF_UPGRADES } from '../../vsr/releases.ts';
import { promotionProblem } from '../../vsr/standby.ts';
import type { Simulation } from './simulation.ts';

/** Above the distance between two clocks that the cluster tolerates, which a standby takes for time in transit. */
const LAG_US_MAX = 2 * SECOND;

/** At rest, with all hosts up, a cluster of a generated plan has also done what no client waits for. */
export function checkFinishedWork(simulation: Simulation): void {
  const { cluster, maintenance, members } = simulation;
  if (maintenance === null) return;
  const lowest = Math.min(...members.map((host) => cluster.releases.of(host)));
  const active = cluster.nodes[cluster.primaryHost()]?.machine.activeRelease ?? 0;
  if (lowest >= RELEASE_OF_UPGRADES && active < lowest)
    simulation.report('INV-VERSION-GATE', 'release-not-activated', { active, lowest });
  for (const replica of maintenance.unused(true)) {
    const standby = cluster.observation(replica) === null ? undefined : cluster.nodes[replica]?.vsr.replica;
    const problem = standby === undefined || standby.op === 0 ? '' : promotionProblem(standby, LAG_US_MAX);
    if (problem !== '') simulation.report('INV-PROMOTE-CONSISTENT', 'never-promotable', { replica, problem });
  }
}
