/** A pass must show that the operator's steps have repaired the incident. These say why a run cannot, or give ''. */
import type { Stage } from './stage.ts';

const UNMET = {
  'quorum-lost': 'the cluster had a quorum and accepted writes',
  'node-down': 'every node was running',
} as const;

/** To be asked when the operator begins. */
export function unmetRequirement({ engine, operations }: Stage): string {
  const requires = engine.plan.operator?.requires;
  if (requires === undefined || operations.holds?.(requires) === true) return '';
  return `the scenario requires ${requires}, but ${UNMET[requires]} when the operator began`;
}

/** To be asked before the first step that repairs. An alert that still fires may be about more than the service. */
export function needlessRepair({ engine, operations, monitor, paging }: Stage): string {
  const isPaging = monitor.firing().some((id) => paging.includes(id));
  if (!engine.plan.operator?.mustRepair || isPaging || operations.hasRecovered?.() !== true) return '';
  const state = engine.nemesis.firstFiredUs < 0 ? 'no fault had come' : 'the system had recovered by itself';
  const remedy = 'make the incident last, or add `heals_alone: REASON` if the scenario only rehearses a procedure';
  return `${state} before the first step under resolve; ${remedy}`;
}
