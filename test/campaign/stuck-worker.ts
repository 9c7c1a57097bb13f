import { serveRuns } from '../../src/campaign/workers/worker-protocol.ts';
import { fakeRunPlan } from './fake-run.ts';

const LAST_SEED = 200;

/** The fake engine, which gets no further than a seed: however fast the machine, a campaign is left to be interrupted. */
serveRuns(async () => async (plan, options) => {
  return fakeRunPlan(plan.seed > LAST_SEED ? { ...plan, scenario: 'fake-hang' } : plan, options);
});
