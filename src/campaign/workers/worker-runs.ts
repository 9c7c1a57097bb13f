import { flushCompileCache } from 'node:module';
import { systemOf } from '../../engine/systems/known.ts';
import { collectReached } from '../code-coverage/reached.ts';
import { inheritKnownSystems } from './known-systems.ts';
import { sendRunProgress } from './run-progress.ts';
import { type RunPlanFunction, serveRuns } from './worker-protocol.ts';

/** Makes this process a worker that runs the plans of any system. */
export function servePlans(): void {
  inheritKnownSystems();
  sendRunProgress();
  serveRuns(loadRunner);
}

async function loadRunner(): Promise<RunPlanFunction> {
  const { needSystem } = await import('../config.ts');
  const { runPlan } = await import('../../scenarios/selection/run-any.ts');
  const folder = process.env['FIREDRILL_COVERAGE'];
  const collector =
    folder === undefined ? undefined : new (await import('../code-coverage/collector.ts')).Collector(folder);
  await collector?.start();
  const reportReached = collectReached();
  return async (plan, options) => {
    await needSystem(plan.system);
    const outcome = await runPlan(plan, options);
    reportReached(outcome.result.traceHash);
    await collector?.take(systemOf(plan));
    // A worker is mostly killed, and any run may have loaded further modules.
    flushCompileCache();
    return outcome;
  };
}
