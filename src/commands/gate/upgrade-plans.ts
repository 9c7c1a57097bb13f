/** The runs in which a gate rolls a release out, node by node, and back. */
import type { System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { toPlan } from '../../scenarios/format/expand.ts';
import { fillOwnDefaults } from '../../scenarios/format/own-defaults.ts';
import { scenarioSchema } from '../../scenarios/format/schema.ts';
import { type Stream, stream } from '../../sim/random.ts';

export interface Upgrade {
  readonly system: System;
  readonly from: string;
  readonly to: string;
  readonly rollback: boolean;
  readonly seeds: number;
}

/** An entry of `inject`, as a scenario file has it. */
type Fault = { readonly label: string } & Record<string, unknown>;

const COURSES = [
  { id: 'rolling-upgrade', isHalfway: false, rollsBack: false },
  { id: 'rolling-upgrade-halfway', isHalfway: true, rollsBack: false },
  { id: 'rolling-back', isHalfway: false, rollsBack: true },
  { id: 'rolling-back-halfway', isHalfway: true, rollsBack: true },
] as const;

export const UPGRADE_SCENARIOS: readonly string[] = COURSES.map(({ id }) => id);

/** One of these may hit any node while another restarts. */
const MISHAPS = [
  { fault: 'host.power-loss' },
  { fault: 'process.crash' },
  { fault: 'net.degrade', for: '{500..2000 ms}', params: { lossPer65536: '10%' } },
  { fault: 'disk.slow', for: '{500..2000 ms}', params: { factorPermille: 100_000 } },
];

/** The same plan on another release. */
export const onRelease = (plan: RunPlan, release: string): RunPlan => ({
  ...plan,
  settings: { ...plan.settings, release },
});

/** A run of a release with these faults. Without any, the cluster only starts and takes a write. */
export function releasePlan(system: string, release: string, id: string, inject: Fault[], seed: number): RunPlan {
  const checks = { must_reach: ['every-fault-took-effect'], properties: ['INV-QUORUM-SERVES'] };
  const scenario = { id, system, inject, fault_phase: '30m', ...checks };
  fillOwnDefaults(scenario);
  return onRelease(toPlan(scenarioSchema.parse(scenario), 'safe', seed), release);
}

/** One deployment. That of a set rolls its pods as Kubernetes does, from the highest ordinal down to the partition. */
interface Step {
  readonly host: number;
  readonly partition?: number;
}

/** The places at which a rollout can stop: before each node, or before each set and each pod of a stateful set. */
function stepsOf({ own }: System): Step[] {
  const { nodes, sets } = own!.replicated!;
  if (sets === undefined) return nodes.map((host) => ({ host }));
  return sets.flatMap(({ hosts, isStateful }) =>
    (isStateful ? [...hosts.keys()].reverse() : [0]).map((partition) => ({ host: hosts.at(-1)!, partition })),
  );
}

function upgradedIn(system: System, isHalfway: boolean, draw: Stream): Step[] {
  const all = system.own!.replicated!.sets === undefined ? draw.shuffle(stepsOf(system)) : stepsOf(system);
  const taken = all.slice(0, isHalfway ? draw.int(1, all.length - 1) : all.length);
  // A set is deployed once, and then waits for nothing but the readiness of its pods.
  return taken.filter(({ host }, at) => taken[at + 1]?.host !== host);
}

function faultsOf({ system, from, to }: Upgrade, course: (typeof COURSES)[number], draw: Stream): Fault[] {
  const { nodes } = system.own!.replicated!;
  const upgraded = upgradedIn(system, course.isHalfway, draw);
  const faults: Fault[] = [];
  const whenHealthy = (fault: Fault): void => {
    const last = faults.at(-1);
    const on = last ? { after_fault: last.label, after: '{200..800 ms}' } : { after: '{1..2 s}' };
    faults.push({ ...fault, on: { mark: 'cluster-healthy', ...on } });
  };
  const deploy = (label: string, { host, partition }: Step, release: string): void => {
    whenHealthy({
      label,
      fault: 'release.deploy',
      target: [host],
      params: { release, ...(partition && { partition }) },
    });
    const on = { mark: `struck:${label}`, after: partition === undefined ? '{1..40 ms}' : '{1..30000 ms}' };
    if (draw.chance(1, 3)) faults.push({ ...draw.pick(MISHAPS), label: `during-${label}`, target: 'any-replica', on });
  };
  for (const [at, step] of upgraded.entries()) deploy(`upgrade-${at + 1}`, step, to);
  // Without its leader a mixed cluster must hold an election, and no node can be left out of a quorum of three.
  const until = { mark: 'second-served' };
  if (course.isHalfway && nodes.length > 2)
    whenHealthy({ label: 'leader-down', fault: 'host.down', target: 'primary', until });
  if (!course.isHalfway && draw.chance(1, 2))
    whenHealthy({ label: 'blackout', fault: 'host.power-loss', target: 'all-replicas' });
  if (course.rollsBack)
    for (const [at, step] of upgraded.toReversed().entries())
      deploy(`roll-back-${at + 1}`, { ...step, ...(step.partition && { partition: 0 }) }, from);
  return faults;
}

export function upgradePlans(upgrade: Upgrade, firstSeed: number): RunPlan[] {
  const { system, from, rollback, seeds } = upgrade;
  const hasHalf = stepsOf(system).length > 1;
  return COURSES.filter(({ isHalfway, rollsBack }) => (rollback || !rollsBack) && (hasHalf || !isHalfway)).flatMap(
    (course) =>
      Array.from({ length: seeds }, (_, at) => {
        const seed = firstSeed + at;
        return releasePlan(system.id, from, course.id, faultsOf(upgrade, course, stream(seed, course.id)), seed);
      }),
  );
}
