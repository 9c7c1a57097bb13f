import type { Property } from '../../../engine/property.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { FleetEvent } from '../fleet/events.ts';
import { isHealthy, type ReplicaView, viewOf } from '../monitoring/replica-view.ts';
import { CAUGHT_UP_OPS } from '../storage/wipe-guard.ts';
import type { Simulation } from '../subject/simulation.ts';

const ID = 'INV-QUORUM-KEPT';

/**
 * INV-QUORUM-KEPT (catalogue, invariants.operations): no step of a procedure that is no outage itself takes the voting,
 * caught-up replicas below a quorum. Judged when a command is about to end a server, by ground truth and not by what the
 * operator sees; a stop while there is no quorum anyway takes none. For the scenarios that name it.
 */
export function quorumKept(simulation: Simulation): Property<FleetEvent> {
  return {
    id: ID,
    onEvent(event) {
      if (event.kind === 'stopping') judgeStop(simulation, event.host, event.command);
      else if (event.kind === 'fault' && event.fault.kind === 'host.site-down') judgeSites(simulation);
    },
  };
}

function judgeStop(simulation: Simulation, host: number, command: string): void {
  const { cluster } = simulation;
  const views = simulation.members.map((member) => viewOf(cluster, member, true));
  let commit = 0;
  for (const view of views) if (view.commit > commit) commit = view.commit;
  const voters = views.filter((view) => keepsUp(view, commit)).map((view) => view.host);
  const quorum = Math.floor(simulation.members.length / 2) + 1;
  const left = voters.filter((voter) => voter !== host).length;
  if (voters.length < quorum || left >= quorum) return;
  simulation.report(ID, 'server-ended', { host, command, voters: voters.length, left, quorum });
}

/**
 * A voter whose durable log and whose state reach to within a few ops of what is committed. That it waits for a single
 * entry which came out of order (a busy replica often does) takes nothing from the quorum.
 */
function keepsUp(view: ReplicaView, commit: number): boolean {
  const durableOp = view.node?.vsr.replica?.durableOp ?? 0;
  return isHealthy(view) && Math.min(view.commit, durableOp) + CAUGHT_UP_OPS >= commit;
}

/** A rack or zone that fails takes a quorum only where an operator has put one: replicas stand apart by themselves. */
function judgeSites(simulation: Simulation): void {
  const { world } = simulation.cluster;
  const { members } = simulation;
  const quorum = Math.floor(members.length / 2) + 1;
  const dark = members.filter((host) => !(world.machines[host] as Machine).powered);
  const moved = dark.filter((host) => world.topology.moved.has(host));
  const left = members.length - dark.length;
  if (left >= quorum || moved.length === 0) return;
  const site = world.topology.siteOf(moved[0] as number);
  simulation.report(ID, 'one-failure-domain', {
    moved: moved.join(' '),
    zone: site.zone,
    left,
    quorum,
  });
}
