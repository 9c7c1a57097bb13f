import type { Engine } from '../../../engine/engine.ts';
import { type IncidentLog, type Operations, reachOf, type Target } from '../../../engine/operations.ts';
import type { Lack } from '../../../engine/property.ts';
import { launch } from '../../../platform/host/kubernetes/controllers.ts';
import { SECOND } from '../../../sim/time.ts';
import { parseRelease, releaseText } from '../../vsr/releases.ts';
import { kimberliteCommands } from '../commands/table.ts';
import type { FleetEvent } from '../fleet/events.ts';
import { FleetFiles } from '../fleet/files.ts';
import { KimberliteFleet } from '../fleet/fleet.ts';
import { CaughtUp } from '../judges/caught-up.ts';
import { compactionSafe } from '../judges/compaction-safe.ts';
import { factsOf, incidentAudit } from '../judges/incident-audit.ts';
import { takeForcedLeader } from '../judges/lineage.ts';
import { LossApproved } from '../judges/loss-approved.ts';
import { quorumKept } from '../judges/quorum-kept.ts';
import { Redundancy } from '../judges/redundancy.ts';
import { configSane, temporaryReverted } from '../judges/temporary.ts';
import { guardsOf } from '../mutants/table.ts';
import type { Simulation } from './simulation.ts';

/** The cluster as its monitoring and its operators meet it. */
export function operationsOf(simulation: Simulation, log: IncidentLog): Operations {
  const { plan, engine } = simulation;
  const fleet = new KimberliteFleet(
    simulation.cluster,
    guardsOf(plan, (mark) => engine.world.mark(mark, -1)),
  );
  simulation.fleet = fleet;
  fleet.mend = (label) => engine.mend(label);
  fleet.incident = () => factsOf(simulation, fleet, log);
  fleet.tell = (event) => {
    engine.tell<FleetEvent>(event);
    // Only now: a loss is judged by the lineage that it ends.
    if (event.kind === 'forced') takeForcedLeader(simulation, event);
  };
  const caughtUp = new CaughtUp(simulation);
  const whereNamed = [
    caughtUp,
    new Redundancy(simulation),
    incidentAudit(simulation, fleet),
    new LossApproved(simulation, fleet),
    compactionSafe(simulation, fleet),
    quorumKept(simulation),
  ].filter(({ id }) => plan.properties.includes(id));
  return {
    properties: [...whereNamed, temporaryReverted(simulation, fleet), configSane(simulation, fleet)],
    acts: fleet.people.records,
    reach: reachOf({
      fleet,
      table: kimberliteCommands(),
      files: new FleetFiles(fleet),
      resolveHost: (name) => fleet.resolve(name),
      canReach: (from, to) => fleet.canReach(from, to),
    }),
    targets: () => targetsOf(fleet),
    lack: (answered) => lackOf(simulation, whereNamed.includes(caughtUp) ? caughtUp : null, answered),
    start: () => startDaemons(engine, fleet),
  };
}

/** Each server, and the log agent of its host, which answers also when the server is dead. */
function targetsOf(fleet: KimberliteFleet): Target[] {
  const { cluster, metrics } = fleet;
  return cluster.serverHosts.flatMap((host) => {
    // Service discovery goes by the role, so a promoted standby changes its job.
    const isStandby = cluster.standbyHosts.includes(host) && !fleet.promoted.has(host);
    if (isStandby && cluster.isSpare(host) && !fleet.isRunning(host)) return [];
    return [
      { host, job: isStandby ? 'kimberlite-standby' : 'kimberlite', scrape: () => metrics.scrape(host) },
      { host, job: 'log-agent', scrape: () => metrics.scrapeHost(host) },
    ];
  });
}

/** The servers' own compaction with the reads that old segments cost, and the Kubernetes controllers, where there are any. */
function startDaemons(engine: Engine, { cluster, compaction, kubernetes }: KimberliteFleet): void {
  if (compaction !== null) {
    engine.repeat(compaction.plan.pollUs, () => compaction.tick() - engine.world.nowUs);
    if (compaction.plan.upkeepPerMille > 0) {
      for (const host of cluster.serverHosts) engine.repeat(SECOND + host, () => compaction.upkeep(host));
    }
  }
  if (kubernetes !== null) engine.repeat(SECOND, launch(kubernetes));
}

/** Full redundancy is every member normal and caught up, one primary, and a request of a client that it answers. */
function lackOf(simulation: Simulation, caughtUp: CaughtUp | null, answered: boolean): Lack | null {
  const { pending, isLag } = healthOf(simulation);
  // A replica that lags goes by that name where the scenario asks for it, whatever the last instant happens to show.
  const lags = caughtUp === null ? null : { pending: 'a replica lags', property: caughtUp.id };
  if (pending !== '') return lags !== null && isLag ? lags : { pending };
  const steady = caughtUp?.look() ?? true;
  // After a change of name clients come when their name server's answer expires: no target counts that (AMB-DNS).
  if (!answered && !simulation.world.marks.has('dns-changed')) return { pending: 'no request is answered' };
  return steady ? null : lags;
}

/** Where a change is the aim, the host has to run the release that was aimed at. */
function wrongRelease({ plan, cluster }: Simulation, host: number): string {
  const goal = plan.deployment?.goal;
  const runs = cluster.releases.of(host);
  if (goal === undefined || runs === parseRelease(goal)) return '';
  return `replica ${host} runs ${releaseText(runs)}, not ${goal}`;
}

/** As at rest, but clients go on working: their requests in flight do not count. */
function healthOf(simulation: Simulation): { pending: string; isLag?: true } {
  const { cluster } = simulation;
  const joining = simulation.plan.deployment?.joining ?? -1;
  if (joining >= 0 && !simulation.members.includes(joining)) return { pending: 'new-node has not joined' };
  for (const host of simulation.members) {
    const status = cluster.nodes[host]?.status;
    if (cluster.observation(host) === null) return { pending: `replica ${host} is down` };
    if (status !== 'normal') return { pending: `replica ${host} is ${status}` };
    const wrong = wrongRelease(simulation, host);
    if (wrong !== '') return { pending: wrong };
    const seen = cluster.observation(host);
    if (seen !== null && seen.commitMax - seen.commit > simulation.plan.cluster.pipelineMax)
      return { pending: `replica ${host} lags`, isLag: true };
  }
  const primary = cluster.nodes[cluster.primaryHost()]?.vsr.replica;
  if (primary === undefined) return { pending: 'no primary' };
  const hasEpoch = primary.clock.isSynchronised(primary.host.monotonicUs());
  return { pending: hasEpoch ? '' : 'the primary has no clock epoch and refuses writes' };
}
