import { savePlan } from '../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../campaign/target-words.ts';
import { isBuiltIn } from '../engine/systems/known.ts';
import { planOfError } from '../plan/run-error.ts';
import { onUserError } from '../plan/user-error.ts';
import type { Command } from './command-table.ts';

/** If a run of the user's system has ended with this error, its plan is saved, and the error says how to repeat it. */
export function keepPlanOf(error: Error, { name, options }: Command): void {
  const plan = planOfError(error);
  if (plan === undefined || isBuiltIn(plan.system) || !(name === 'gate' || 'reports' in options)) return;
  const reports: string = name === 'gate' ? options.out : (Object(options).reports ?? 'reports');
  const again = (): string => `  again: ${commandFor('run --plan', savePlan(reports, plan))}`;
  error.message += `\n${onUserError(again, ({ message }) => message)}`;
}
