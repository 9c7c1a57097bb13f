import type { FaultPlan } from '../../plan/plan.ts';
import type { Resolved } from '../definition/defaults.ts';
import { LYING_FSYNC } from '../definition/definition.ts';
import { ERRORS_IN_CALLS, LIE } from '../faults/call-kinds.ts';
import type { Step } from './strategy.ts';

const DISK_ERROR = /^disk\.(fsync-error|read-error|lying-fsync)$/;

const withOwnLie = (fault: FaultPlan): FaultPlan =>
  fault.kind === LYING_FSYNC ? { ...fault, kind: LIE.kind, params: { count: fault.params['count'] ?? 1 } } : fault;

const hasDiskErrors = ({ faults, strikes }: Resolved): boolean =>
  [...faults, ...strikes.map(({ fault }) => fault)].some((kind) => DISK_ERROR.test(kind));

/** Lets the errors of the disk, where a definition has some, hit synchronous calls too. */
export const diskErrorSettings = (definition: Resolved): Record<string, number> =>
  hasDiskErrors(definition) ? { [ERRORS_IN_CALLS]: 1 } : {};

export function diskErrorsInCalls(definition: Resolved): Step {
  if (!hasDiskErrors(definition)) return (plan) => plan;
  return (plan) => ({
    ...plan,
    faults: plan.faults.map(withOwnLie),
    settings: { ...plan.settings, ...diskErrorSettings(definition) },
  });
}
