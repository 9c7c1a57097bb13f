/** The entry of a worker process: see `pool.ts`. */
import { flushCompileCache } from 'node:module';
import './quick-load.ts';
import { serveRuns } from './worker-protocol.ts';

serveRuns(async () => {
  await (await import('./config.ts')).loadConfig();
  const { runPlan } = await import('../scenarios/run.ts');
  // Node writes its cache at exit, and a worker is mostly killed.
  flushCompileCache();
  return runPlan;
});
