/**
 * Gives a stored plan today's form. Earlier releases kept the purpose of a fault in its label, and scenario files still do.
 * No label changes, because labels are the keys of a run's random choices.
 */
import { attempt } from '../attempt.ts';
import type { FaultPlan, RunPlan, Trigger } from '../plan.ts';

/** Only the planner asks for the other purposes, and it reads no stored plan. */
const PREFIXES = ['setting', 'lasting', 'optional', 'unmasked'] as const;

const RETIRED = new Map<string, Pick<FaultPlan, 'kind' | 'params'>>([
  ['host.power-loss-at-sync', { kind: 'host.power-loss-in-call', params: { call: 'fsync', file: 0 } }],
  ['process.crash-in-write', { kind: 'process.crash-in-call', params: { when: 'between-pages', file: 0 } }],
]);

const presentKindMark = (mark: string): string =>
  mark.replace(/(?<=^fault:).*/, (kind) => RETIRED.get(kind)?.kind ?? kind);

const presentTrigger = <Some extends Trigger>(trigger: Some): Some =>
  trigger.kind === 'on' ? { ...trigger, mark: presentKindMark(trigger.mark) } : trigger;

export function presentFault(stored: FaultPlan): FaultPlan {
  const { label, kind, trigger, endsOn, params } = stored;
  const purpose = stored.purpose ?? PREFIXES.find((each) => label.startsWith(`${each}-`));
  const round = stored.round ?? (params['site'] ? /^(.+?)-message-/.exec(label)?.[1] : undefined);
  const successor = RETIRED.get(kind);
  return {
    ...stored,
    trigger: presentTrigger(trigger),
    ...(endsOn && { endsOn: presentTrigger(endsOn) }),
    ...(purpose && { purpose }),
    ...(round && { round }),
    ...(successor && { kind: successor.kind, params: { ...successor.params, ...params } }),
  };
}

export const presentPlan = (stored: RunPlan): RunPlan => ({
  ...stored,
  faults: stored.faults.map(presentFault),
  mustReach: stored.mustReach.map(presentKindMark),
});

/** For a row of a database, which may have no plan. */
export const presentPlanJson = (stored: string): string =>
  stored && attempt(() => JSON.stringify(presentPlan(JSON.parse(stored))), stored);

/** A stored name that was computed from a plan has covered neither field. */
export const withoutPurposes = (plan: RunPlan): RunPlan => ({
  ...plan,
  faults: plan.faults.map(({ purpose: _purpose, round: _round, ...fault }) => fault),
});
