import type { FaultPlan } from '../../plan/plan.ts';
import { type Definition, LYING_FSYNC, USUAL_FAULTS } from '../definition/definition.ts';
import { ERRORS_IN_CALLS, LIE } from '../faults/call-kinds.ts';
import type { Step } from './strategy.ts';

const DISK_ERROR = /^disk\.(fsync-error|read-error|lying-fsync)$/;

const withOwnLie = (fault: FaultPlan): FaultPlan =>
  fault.kind === LYING_FSYNC ? { ...fault, kind: LIE.kind, params: { count: fault.params['count'] ?? 1 } } : fault;

/** Lets the errors of the disk, where a definition has some, hit synchronous calls too. */
export function diskErrorsInCalls({ faults = USUAL_FAULTS, strikes = [] }: Definition<unknown>): Step {
  if (![...faults, ...strikes.map(({ fault }) => fault)].some((kind) => DISK_ERROR.test(kind))) return (plan) => plan;
  return (plan) => ({
    ...plan,
    faults: plan.faults.map(withOwnLie),
    settings: { ...plan.settings, [ERRORS_IN_CALLS]: 1 },
  });
}
