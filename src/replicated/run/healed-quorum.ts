/** Heals a majority of the nodes, and leaves the others faulty. */

import type { Engine } from '../../engine/engine.ts';
import { leaveNote } from '../../engine/narrator.ts';
import type { FaultKind } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { listText } from '../../report/explain/words.ts';
import { itemAt } from '../../sim/invariant.ts';

/** The mark at which the lasting faults start. */
export const QUORUM_HEALED = 'quorum-healed';

/** The other shapes also cut links within the quorum, or hide a healthy leader from the clients. */
const SHAPES_AROUND_HOSTS = ['symmetric', 'one-way', 'isolate-one', 'isolate-each', 'region'];

export const isLasting = ({ purpose }: FaultPlan): boolean => purpose === 'lasting';

/** Consensus does not promise to replace a leader that is only slow or short of space, so such faults must end. */
function mayStay({ kind, params }: FaultPlan, { excuses }: FaultKind): boolean {
  if (kind === 'net.partition') return SHAPES_AROUND_HOSTS.includes(String(params['shape'] ?? 'symmetric'));
  return excuses.includes('lag');
}

/**
 * The faults in force stay as far as they fit into a minority of `voters`, and the plan's lasting faults fill that
 * minority up. Returns false if no fault is left.
 */
export function healQuorum(engine: Engine, voters: readonly number[]): boolean {
  const { nemesis, plan, subject, world } = engine;
  const faultyMax = (voters.length - 1) >> 1;
  let faulty = new Set<number>();
  for (const { fault, hosts } of [...nemesis.inForce]) {
    const widened = new Set([...faulty, ...hosts]);
    if (
      mayStay(fault, nemesis.kindOf(fault)) &&
      widened.size <= faultyMax &&
      hosts.every((host) => voters.includes(host))
    ) {
      nemesis.prolong(fault.label);
      faulty = widened;
    } else engine.mend(fault.label);
  }
  // A bridge splits all other services in two, which leaves a quorum only if they all vote and are healthy.
  const mayBridge = faulty.size === 0 && voters.length === subject.servers.length;
  const lasting = plan.faults.filter(isLasting);
  const added = lasting
    .filter(({ params }) => mayBridge || params['shape'] !== 'bridge')
    .slice(0, faultyMax - faulty.size);
  nemesis.callOff(lasting.filter((fault) => !added.includes(fault)).map(({ label }) => label));
  if (faulty.size + added.length === 0) return false;
  const names = [...faulty].map((host) => itemAt(world.machines, host).name);
  const kept = names.length === 0 ? '' : `keeps the faults of ${listText(names)} and `;
  leaveNote(world, 'phase', `${kept}heals only a quorum, which must be enough to accept writes`);
  world.mark(QUORUM_HEALED, -1);
  return true;
}
