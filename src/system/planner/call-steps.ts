import type { FaultPlan } from '../../plan/plan.ts';
import { LYING_FSYNC } from '../definition/definition.ts';
import { LIE } from '../faults/call-kinds.ts';
import type { Step } from './strategy.ts';

const withOwnLie = (fault: FaultPlan): FaultPlan =>
  fault.kind === LYING_FSYNC ? { ...fault, kind: LIE.kind, params: { count: fault.params['count'] ?? 1 } } : fault;

/** A lying fsync of a user's system may hit any file. */
export const withOwnLies: Step = (plan) => ({ ...plan, faults: plan.faults.map(withOwnLie) });
