/** Gives a failure several chances in one run. Each further fault waits until the system acknowledges writes again. */

import { kindIn, systemOf } from '../../../engine/systems/known.ts';
import { partOf } from '../../../faults/kind.ts';
import { EVERYBODY, type Moment, next } from '../../../faults/script.ts';
import { STRUCK_MARK } from '../../../faults/triggers.ts';
import { readCircumstance } from '../../../plan/circumstance.ts';
import { isAtSite, timeOfHit } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Sought } from './sought.ts';

const BURST_WRITES = 12;
/** A fault that comes later than this after its trigger is no longer tied to an operation. */
const TIED_US_MAX = 50 * MS;
/** A plan is repeated only as often as this many faults allow, so one with very many hits is not repeated. */
const FAULTS_MAX = 48;
const ACKNOWLEDGED = 'write-acknowledged';
/** The first answers after a fault may have been sent before it. */
const WRITES_BETWEEN = 5;
const CALM_US = 1_500 * MS;
const WAIT_FOR_SITE_US = 4 * SECOND;
const ADDED_US_MAX = 60 * SECOND;

export function isRepeatable(fault: FaultPlan, plan: RunPlan): boolean {
  if (fault.purpose === 'lasting' || fault.params['mode'] === 'unreadable') return false;
  return isAtSite(fault) || kindIn(plan, fault.kind)?.isRepeatable === true;
}

export const nodesOf = (plan: RunPlan): readonly number[] =>
  systemOf(plan).own?.replicated?.nodes ?? [...Array(plan.cluster.replicaCount).keys()];

export const follows = (trigger: Trigger, label: string): boolean =>
  trigger.kind === 'on' && (trigger.after === label || trigger.mark === STRUCK_MARK + label);

const afterRecoveryFrom = ({ label, durationUs }: FaultPlan, delayUs: Us): Moment =>
  next(ACKNOWLEDGED, label, durationUs + delayUs, WRITES_BETWEEN);

/** With the setting `calmUs`, the workload goes on until no fault has come for so long. */
function extended(plan: RunPlan, faults: readonly FaultPlan[], calmUsMin = 0): RunPlan {
  const delaysUs = faults.map(({ trigger }) => (trigger.kind === 'on' ? trigger.delayUs : 0));
  const calmUs = Math.max(calmUsMin, Number(plan.settings?.['calmUs'] ?? 0), CALM_US + Math.max(0, ...delaysUs));
  return {
    ...plan,
    faults: [...plan.faults, ...faults],
    settings: { ...plan.settings, calmUs },
    faultPhaseUs: plan.faultPhaseUs + ADDED_US_MAX,
  };
}

/** A site such as that of a snapshot comes later in some runs, when their workload would be over. */
export function withLongerWorkload(given: RunPlan): RunPlan | undefined {
  const { leastWorkMs, ...settings } = given.settings ?? {};
  const plan = { ...given, settings };
  const hits = plan.faults.filter(isAtSite);
  if (hits.length > 0) return extended(plan, [], Math.min(...hits.map(timeOfHit)) + WAIT_FOR_SITE_US);
  return leastWorkMs ? plan : undefined;
}

export const powerLossOfAll = (label: string, trigger: Trigger): FaultPlan => ({
  label,
  kind: 'host.power-loss',
  trigger,
  target: EVERYBODY,
  durationUs: 0,
  params: { outageUs: 100 * MS, bootUs: 50 * MS },
});

/** The power loss at the end of each run is no fault of the plan. As one, it can be repeated. */
export function withPowerLoss(plan: RunPlan, { circumstance }: Sought): RunPlan | undefined {
  const isAcrossPowerLoss = readCircumstance(circumstance)?.restart === 'power-loss';
  if (!isAcrossPowerLoss || plan.faults.some(({ kind }) => kind === 'host.power-loss')) return undefined;
  const last = plan.faults.findLast((fault) => isRepeatable(fault, plan));
  const early: Moment = { kind: 'on', mark: ACKNOWLEDGED, nth: WRITES_BETWEEN, host: -1, delayUs: 0 };
  return extended(plan, [powerLossOfAll('added-power-loss', last === undefined ? early : afterRecoveryFrom(last, 0))]);
}

/** A fault that comes at a time has met an operation only by chance. In a burst, some are always under way. */
export function inBursts(plan: RunPlan): RunPlan | undefined {
  const faults = plan.faults.flatMap((fault): FaultPlan[] => {
    const { trigger, kind } = fault;
    const isTimed = trigger.kind === 'at' || (trigger.mark === ACKNOWLEDGED && trigger.delayUs > TIED_US_MAX);
    const label = `burst-for-${fault.label}`;
    const hasBurst = partOf(kind) === 'load' || plan.faults.some((each) => each.label === label);
    if (!isTimed || hasBurst || !isRepeatable(fault, plan) || isAtSite(fault)) return [fault];
    const burst = {
      label,
      kind: 'load.burst',
      trigger,
      target: EVERYBODY,
      durationUs: 0,
      params: { writes: BURST_WRITES },
    };
    return [burst, { ...fault, trigger: next(ACKNOWLEDGED, label, 0, WRITES_BETWEEN) }];
  });
  return faults.length === plan.faults.length ? undefined : extended({ ...plan, faults }, []);
}

/** A mark such as `io:n1 syncs a file` comes only on its own host. */
const namesHost = ({ trigger }: FaultPlan): boolean => trigger.kind === 'on' && /^(io|code):/.test(trigger.mark);

/** Each node takes the part of the one that comes so many places before it. */
function onLaterNodes(fault: FaultPlan, nodes: readonly number[], places: number): FaultPlan {
  const { target, trigger, endsOn } = fault;
  const later = (host: number): number =>
    nodes.includes(host) ? nodes[(nodes.indexOf(host) + places) % nodes.length]! : host;
  return {
    ...fault,
    ...(target.kind === 'hosts' && { target: { ...target, hosts: target.hosts.map(later) } }),
    ...(trigger.kind === 'on' && { trigger: { ...trigger, host: later(trigger.host) } }),
    ...(endsOn && { endsOn: { ...endsOn, host: later(endsOn.host) } }),
  };
}

/** A copy of the faults that begins after `previous`. They keep their distances, and wait for each other as before. */
function copyOf(faults: readonly FaultPlan[], previous: FaultPlan, suffix: string, laterUs: Us): FaultPlan[] {
  const firstUs = Math.min(...faults.map(({ trigger }) => (trigger.kind === 'at' ? trigger.atUs : Infinity)));
  const within = (moment: Moment): Moment => ({
    ...moment,
    ...(faults.some(({ label }) => moment.mark === STRUCK_MARK + label) && { mark: moment.mark + suffix }),
    ...(faults.some(({ label }) => moment.after === label) && { after: moment.after + suffix }),
  });
  const triggerOf = ({ trigger }: FaultPlan): Trigger => {
    if (trigger.kind === 'at') return afterRecoveryFrom(previous, trigger.atUs - firstUs);
    if (faults.some(({ label }) => follows(trigger, label))) return within(trigger);
    // It has followed a fault that is not repeated, and whose mark will not come again.
    if (trigger.mark.startsWith(STRUCK_MARK)) return afterRecoveryFrom(previous, trigger.delayUs);
    return { ...trigger, after: previous.label };
  };
  return faults.map((fault) => ({
    ...fault,
    label: fault.label + suffix,
    trigger: triggerOf(fault),
    ...(fault.endsOn && { endsOn: within(fault.endsOn) }),
    ...(isAtSite(fault) && { params: { ...fault.params, time: `${timeOfHit(fault) + laterUs}` } }),
  }));
}

export function repeated(plan: RunPlan, timesMax: number, changesNodes: boolean): RunPlan | undefined {
  const faults = plan.faults.filter((fault) => isRepeatable(fault, plan));
  const times = Math.min(timesMax, Math.floor(FAULTS_MAX / faults.length));
  if (faults.length === 0 || times < 2) return undefined;
  const periodUs = Math.max(...faults.map(timeOfHit)) + 1;
  const copies: FaultPlan[] = [];
  for (let turn = 1; turn < times; turn++) {
    // The number of faults keeps apart the labels of a plan that is repeated twice.
    const suffix = `-again-${plan.faults.length + copies.length}`;
    const moved = faults.map((fault) =>
      changesNodes && !namesHost(fault) ? onLaterNodes(fault, nodesOf(plan), turn) : fault,
    );
    copies.push(...copyOf(moved, copies.at(-1) ?? faults.at(-1)!, suffix, turn * periodUs));
  }
  const labels = new Set(plan.faults.map(({ label }) => label));
  return copies.some(({ label }) => labels.has(label)) ? undefined : extended(plan, copies);
}
