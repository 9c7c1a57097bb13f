import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { systemOf } from '../../../engine/systems/known.ts';
import { faultKind } from '../../../faults/kinds.ts';
import { withFault } from '../../../plan/changes.ts';
import type { PlanDecision } from '../../../plan/decision.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { withWorkload } from './load.ts';
import type { Search } from './search.ts';

/** One number of a plan: where it stands, what it may become, and how to put another in its place. */
export interface Scalar {
  readonly path: string;
  readonly value: number;
  readonly arbitrary: fc.Arbitrary<number>;
  readonly put: (plan: RunPlan, value: number) => RunPlan;
}

/** Smaller values that are tried for one number in one cycle; the first are the boldest. */
const TRIES_MAX = 12;
/** The least value and half of the way there. Most runs of a full search go into the last digits. */
const TRIES_QUICK = 2;
/** More operations than this make a run long. */
const OPERATIONS_MAX = 100;
/** Numbers of listed decisions shrink only in lists this short. */
const DECISIONS_MAX = 12;

/**
 * Shrinks single numbers (R26, 5). The values come from fast-check arbitraries that shrink a value which they did not
 * generate, because plans come out of files: integers, and integers of milliseconds through a mapping that has an
 * inverse. Nothing is chained.
 */
export async function shrinkScalars(search: Search, thorough: boolean, isQuick = false): Promise<void> {
  for (const calm of [calmClocks, calmNetwork, calmDisk, calmLoad, calmCluster]) {
    const calmer = calm(search.best.plan);
    if (!isDeepStrictEqual(calmer, search.best.plan)) await search.simplify(calmer);
  }
  // Single numbers of a long run are dear and help little: first it has to become short.
  const long = search.best.counts.operations > OPERATIONS_MAX && !thorough;
  for (const { path } of long ? phaseScalars(search.best.plan) : scalarsOf(search.best.plan)) {
    for (let again = true; again && search.over === '';) {
      const scalar = scalarsOf(search.best.plan).find((each) => each.path === path);
      if (scalar === undefined) break;
      again = await shrinkOne(search, scalar, isQuick);
    }
  }
}

async function shrinkOne(search: Search, scalar: Scalar, isQuick: boolean): Promise<boolean> {
  const values = smallerValues(scalar).slice(0, isQuick ? TRIES_QUICK : TRIES_MAX);
  const plans = values.map((value) => scalar.put(search.best.plan, value));
  for (const [at, plan] of plans.entries()) if (await search.simplify(plan, plans.slice(at + 1))) return true;
  return false;
}

/** Smaller values for a number that came from anywhere, the smallest first. */
export function smallerValues({ arbitrary, value }: Scalar): number[] {
  if (!arbitrary.canShrinkWithoutContext(value)) return [];
  return [...arbitrary.shrink(value, undefined).take(TRIES_MAX)].map((each) => each.value);
}

/** Every number of a plan that may shrink, in the order in which they are tried. */
export function scalarsOf(plan: RunPlan): Scalar[] {
  return [
    ...plan.faults.flatMap((fault, index) => faultScalars(fault, index, plan.system)),
    ...decisionScalars(plan),
    ...phaseScalars(plan),
  ];
}

/** Which packet it is about, and how late it comes: while the list is short enough to be worth it. */
function decisionScalars({ decisions = [] }: RunPlan): Scalar[] {
  if (decisions.length > DECISIONS_MAX) return [];
  const put =
    (index: number, change: (decision: PlanDecision, value: number) => PlanDecision) =>
    (plan: RunPlan, value: number): RunPlan => ({
      ...plan,
      decisions: (plan.decisions ?? []).map((each, place) => (place === index ? change(each, value) : each)),
    });
  return decisions.flatMap((decision, index) => {
    if (decision.kind !== 'packet') return [];
    const at = `decisions[${index}]`;
    const number = (each: PlanDecision, id1: number): PlanDecision =>
      each.kind === 'packet' ? { ...each, id1 } : each;
    const late = (each: PlanDecision, delayUs: number): PlanDecision =>
      each.kind === 'packet' ? { ...each, delayUs } : each;
    const scalars: Scalar[] = [];
    if (decision.id1 > 0) scalars.push(scalar(`${at}.id1`, decision.id1, 0, put(index, number)));
    if (decision.delayUs > 1) scalars.push(scalar(`${at}.delayUs`, decision.delayUs, 1, put(index, late)));
    return scalars;
  });
}

function faultScalars(fault: FaultPlan, index: number, system: string): Scalar[] {
  const scalars: Scalar[] = [];
  const add = (path: string, value: number, min: number, change: (value: number) => Partial<FaultPlan>): void => {
    const put: Scalar['put'] = (plan, to) => withFault(plan, { ...fault, ...change(to) });
    scalars.push(scalar(`faults[${index}].${path}`, value, min, put));
  };
  const { trigger, params } = fault;
  if (trigger.kind === 'on') {
    add('trigger.nth', trigger.nth, 1, (nth) => ({ trigger: { ...trigger, nth } }));
    add('trigger.delayUs', trigger.delayUs, 0, (delayUs) => ({ trigger: { ...trigger, delayUs } }));
  } else {
    add('trigger.atUs', trigger.atUs, 0, (atUs) => ({ trigger: { kind: 'at', atUs } }));
  }
  if (fault.durationUs > 1) add('durationUs', fault.durationUs, 1, (durationUs) => ({ durationUs }));
  for (const spec of faultKind(fault.kind, systemOf(system).faults)?.params ?? []) {
    const value = params[spec.name];
    if (spec.kind !== 'number' || typeof value !== 'number' || value <= Math.max(0, spec.min)) continue;
    add(`params.${spec.name}`, value, Math.max(0, spec.min), (to) => ({ params: { ...params, [spec.name]: to } }));
  }
  return scalars;
}

function phaseScalars(plan: RunPlan): Scalar[] {
  const { faultPhaseUs, workload } = plan;
  return [
    scalar('faultPhaseUs', faultPhaseUs, 0, (each, value) => ({ ...each, faultPhaseUs: value })),
    scalar('workload.bodyBytesMax', workload.bodyBytesMax, workload.bodyBytesMin, (each, bodyBytesMax) =>
      withWorkload(each, { bodyBytesMax }),
    ),
    scalar('workload.streamCount', workload.streamCount, 1, (each, streamCount) => withWorkload(each, { streamCount })),
  ];
}

const THOUSAND = 1_000;

/** Times shrink through whole milliseconds where they stand on one, so that what is left reads well. */
function scalar(path: string, value: number, min: number, put: Scalar['put']): Scalar {
  const isTime = /Us(Min|Max|Mean)?$/.test(path);
  const whole = isTime && value >= 10 * THOUSAND && value % THOUSAND === 0;
  const arbitrary = whole ? milliseconds(Math.ceil(min / THOUSAND), value / THOUSAND) : fc.integer({ min, max: value });
  return { path, value, arbitrary, put };
}

/** Microseconds that are whole milliseconds; the unmapper lets a value shrink that was read from a file. */
export function milliseconds(minMs: number, maxMs: number): fc.Arbitrary<number> {
  return fc.integer({ min: minMs, max: maxMs }).map(
    (ms) => ms * THOUSAND,
    (us) => {
      if (typeof us !== 'number' || us % THOUSAND !== 0) throw new Error('not a whole number of milliseconds');
      return us / THOUSAND;
    },
  );
}

function calmClocks(plan: RunPlan): RunPlan {
  const { wallOffsetUs, driftPpm } = plan.clock;
  return { ...plan, clock: { wallOffsetUs: wallOffsetUs.map(() => 0), driftPpm: driftPpm.map(() => 0) } };
}

/** Constant latency, no bound on bandwidth or queue. */
function calmNetwork(plan: RunPlan): RunPlan {
  const { network } = plan;
  return { ...plan, network: { ...network, latencyUsMean: network.latencyUsMin, bytesPerMs: 0, queueMax: 0 } };
}

function calmDisk(plan: RunPlan): RunPlan {
  const { disk } = plan;
  const { writeLatencyUsMin, readLatencyUsMin, fsyncLatencyUsMin } = disk;
  const means = {
    writeLatencyUsMean: writeLatencyUsMin,
    readLatencyUsMean: readLatencyUsMin,
    fsyncLatencyUsMean: fsyncLatencyUsMin,
  };
  return { ...plan, disk: { ...disk, ...means } };
}

function calmLoad(plan: RunPlan): RunPlan {
  const { workload } = plan;
  return { ...plan, workload: { ...workload, readPer65536: 0, streamCount: 1, bodyBytesMax: workload.bodyBytesMin } };
}

function calmCluster(plan: RunPlan): RunPlan {
  return systemOf(plan).shrinking?.calmer?.(plan) ?? plan;
}
