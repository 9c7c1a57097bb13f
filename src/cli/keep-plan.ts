import { firedrill } from '../campaign/project.ts';
import { planPath, writePlan } from '../campaign/storage/bundles/bundle.ts';
import { targetWords } from '../campaign/target-words.ts';
import { planHash } from '../campaign/workers/expand.ts';
import { isBuiltIn } from '../engine/systems/known.ts';
import { planOfError } from '../plan/run-error.ts';
import { isUserError } from '../plan/user-error.ts';
import type { Command } from './command-table.ts';

/** If a run of the user's system has ended with this error, its plan is saved, and the error says how to repeat it. */
export function keepPlanOf(error: Error, { name, options }: Command): void {
  const plan = planOfError(error);
  if (plan === undefined || isBuiltIn(plan.system) || !(name === 'gate' || 'reports' in options)) return;
  const reports: string = name === 'gate' ? options.out : (Object(options).reports ?? 'reports');
  const path = planPath(reports, plan, planHash(JSON.stringify(plan)));
  try {
    writePlan(path, plan);
    error.message += `\n  again: ${firedrill()} run --plan ${targetWords(path)}`;
  } catch (unwritten) {
    if (!isUserError(unwritten)) throw unwritten;
    error.message += `\n${unwritten.message}`;
  }
}
