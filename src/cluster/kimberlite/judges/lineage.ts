import type { World } from '../../../sim/world.ts';
import type { Checks } from '../../vsr/properties/always-on.ts';
import type { CommittedOps } from '../../vsr/properties/log/committed-ops.ts';
import type { PropertySet } from '../../vsr/properties/set.ts';
import type { ForcedLeader } from '../fleet/events.ts';

/** What of a simulation a new lineage changes. */
interface Judged {
  readonly world: World;
  readonly checks: Checks;
  readonly heard: PropertySet;
  members: readonly number[];
}

/**
 * An operator has forced one node to be the only member: the engine expects no more of the others, and properties judge
 * what it does as a lineage of its own. Acknowledged ops that its log does not have are declared lost where a loss was
 * approved before (R16); otherwise they stay owed, and whoever puts others in their place is found.
 */
export function takeForcedLeader(simulation: Judged, forced: ForcedLeader): void {
  const { checks, heard } = simulation;
  const { declaredUs } = forced;
  if (declaredUs !== undefined) checks.promotions.promoted({ ...forced, declaredUs });
  const members = forced.members ?? [forced.host];
  simulation.members = [...members];
  checks.voters.force(forced.host, forced.epoch, members, forced.newEpoch);
  if (!forced.approved) return;
  const position = commonPosition(checks.committed, forced);
  const isLoss = position < checks.committed.head;
  if (isLoss) simulation.world.mark('data-loss-declared', forced.host);
  // A backup that holds every op may still have an older checkpoint than the disks that it replaces.
  if (isLoss || forced.members !== undefined) heard.onDeclaredLoss(position, simulation.members);
  if (forced.members !== undefined) checks.quorums?.onRestored(forced.head, members);
}

/** The last op up to which the forced node's log is the committed one. */
export function commonPosition(committed: CommittedOps, { head, sumAt }: ForcedLeader): number {
  let op = Math.min(head, committed.head);
  for (; op > 0; op--) {
    const sum = sumAt(op);
    // Below its checkpoint there are no entries to compare: what a checkpoint holds was committed.
    if (sum === null || committed.compare(op, sum) !== 0) return op;
  }
  return 0;
}
