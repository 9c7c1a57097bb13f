/** What generated plans do with a workload, the nodes' roles and storage faults. */

import { faultKind } from '../../faults/kinds.ts';
import { EVERYBODY, following, inLine, REACHER } from '../../faults/script.ts';
import type { FaultPlan, RunPlan, Target, Trigger } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { Resolved } from '../../system/definition/defaults.ts';
import { ACTION, nodeHostsOf } from '../../system/definition/hosts.ts';
import { MOMENTS, ROLES } from '../../system/definition/roles.ts';
import { isStorageFault } from '../../system/definition/storage-faults.ts';
import type { Baseline, Generated } from '../../system/planner/draw.ts';
import { damagedNodesMax, limitsDamage } from '../faults/damage.ts';
import { QUORUM_HEALED } from '../run/healed-quorum.ts';

/** A definition without a workload, `state` or storage faults keeps its plan as it is. */
export function forCluster({ plan, unaimed }: Generated, definition: Resolved, baseline: Baseline): RunPlan {
  const draw = stream(plan.seed, 'cluster');
  const nodes = nodeHostsOf(definition);
  const damaged = limitsDamage(definition) ? draw.shuffle(nodes).slice(0, damagedNodesMax(definition)) : [];
  const isAimed = definition.workload !== undefined || definition.state !== undefined;
  const faults = plan.faults.flatMap((fault, at): FaultPlan[] => {
    const { kind, target } = fault;
    if (isStorageFault(kind))
      return damaged.length > 0 ? revealed(fault, draw.pick(damaged), definition, draw) : [fault];
    if (target.kind !== 'hosts') return [fault];
    if (!nodes.some((node) => node === target.hosts[0]))
      return [kind.startsWith(ACTION) ? onHost(fault, draw.pick(nodes)) : fault];
    if (!isAimed || !unaimed.has(fault) || draw.chance(1, 3)) return [fault];
    return [aimed(fault, plan.faults[at - 1], definition, baseline, draw)];
  });
  return { ...plan, faults };
}

export function withLastingFaults(plan: RunPlan, definition: Resolved): RunPlan {
  if (!definition.healQuorum) return plan;
  const added = lasting(nodeHostsOf(definition).length, definition, stream(plan.seed, 'lasting'));
  return { ...plan, faults: [...plan.faults, ...added] };
}

const onHost = (fault: FaultPlan, host: number): FaultPlan => ({ ...fault, target: { kind: 'hosts', hosts: [host] } });

/** A node meets damage only when it reads the disk itself, so a power loss follows where the definition allows one. */
function revealed(fault: FaultPlan, host: number, { faults }: Resolved, draw: Stream): FaultPlan[] {
  const damage = onHost(fault, host);
  if (!faults.includes('host.power-loss') || draw.chance(1, 4)) return [damage];
  const trigger = following(fault.label, draw.int(MS, SECOND));
  return [
    damage,
    { ...damage, label: `${fault.label}-reboot`, kind: 'host.power-loss', trigger, durationUs: 0, params: {} },
  ];
}

/** The fault at a role or a moment of the protocol, and often long enough to cause an election. */
function aimed(
  fault: FaultPlan,
  previous: FaultPlan | undefined,
  { faultMsMax }: Resolved,
  { marks, hasLeader }: Baseline,
  draw: Stream,
): FaultPlan {
  const countOf = (name: string): number =>
    marks.reduce((sum, { mark, count }) => sum + (mark === name ? count : 0), 0);
  const writes = countOf(MOMENTS.acknowledgement);
  const on = { kind: 'on', host: -1, delayUs: draw.pick([0, 0, draw.int(0, 5 * MS)]) } as const;
  const triggers: Trigger[] = [fault.trigger];
  // Another seed has another mix of operations, and may have far fewer writes.
  if (writes > 0) triggers.push({ ...on, mark: MOMENTS.acknowledgement, nth: draw.int(1, Math.ceil(writes / 3)) });
  if (hasLeader && previous !== undefined)
    triggers.push({ ...on, mark: MOMENTS.election, nth: 1, after: previous.label });
  const trigger = draw.pick(triggers);
  const targets: Target[] = [trigger === fault.trigger ? fault.target : REACHER];
  if (hasLeader) targets.push(ROLES.leader, ROLES.leader, { ...ROLES.follower, index: draw.int(0, 3) });
  if (faultKind(fault.kind)?.stops)
    targets.push(draw.pick([ROLES.majority, { ...ROLES.majority, index: 1 }, EVERYBODY]));
  const longUs = Math.ceil((faultMsMax * MS) / draw.int(1, 8));
  const durationUs = fault.durationUs > 0 && draw.chance(2, 3) ? Math.max(fault.durationUs, longUs) : fault.durationUs;
  return { ...fault, trigger, target: draw.pick(targets), durationUs };
}

/** Faults without an end on a minority, which in half of the runs has the leader in it. */
function lasting(nodes: number, { faults }: Resolved, draw: Stream): FaultPlan[] {
  const partition = (shape: string, direction = 'both') => ({ kind: 'net.partition', params: { shape, direction } });
  const choices = [
    partition('one-way', 'in'),
    partition('one-way', 'out'),
    partition('isolate-one'),
    ...(faults.includes('host.down') ? [{ kind: 'host.down', params: {} }] : []),
  ];
  // Two groups that reach each other only through one node leave just one quorum, so nothing else may fail then.
  const chosen = draw.chance(1, 5)
    ? [partition('bridge')]
    : Array.from({ length: (nodes - 1) >> 1 }, () => draw.pick(choices));
  const first = draw.pick([0, draw.int(1, nodes - 1)]);
  return chosen.map((fault, at) => ({
    ...fault,
    label: `lasting-${at + 1}`,
    purpose: 'lasting',
    trigger: { kind: 'on', mark: QUORUM_HEALED, nth: 1, host: -1, delayUs: 0 },
    target: inLine(first + at),
    durationUs: 0,
  }));
}
