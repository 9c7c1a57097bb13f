/** The entry of a worker process: see `pool.ts`. */
import { flushCompileCache } from 'node:module';
import './quick-load.ts';
import { systemOf } from '../engine/systems/known.ts';
import { collectReached } from './code-coverage/reached.ts';
import { inheritKnownSystems } from './known-systems.ts';
import { sendRunProgress } from './run-progress.ts';
import { serveRuns } from './worker-protocol.ts';

inheritKnownSystems();
sendRunProgress();
serveRuns(async () => {
  const { needSystem } = await import('./config.ts');
  const { runPlan } = await import('../scenarios/run.ts');
  const folder = process.env['FIREDRILL_COVERAGE'];
  const collector =
    folder === undefined ? undefined : new (await import('./code-coverage/collector.ts')).Collector(folder);
  await collector?.start();
  const reportReached = collectReached();
  let isFirst = true;
  return async (plan, options) => {
    await needSystem(plan.system);
    const outcome = await runPlan(plan, options);
    reportReached(outcome.result.traceHash);
    await collector?.take(systemOf(plan.system));
    // Node writes its cache at exit, and a worker is mostly killed.
    if (isFirst) flushCompileCache();
    isFirst = false;
    return outcome;
  };
});
