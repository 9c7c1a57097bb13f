import { serveRuns } from '../../src/campaign/worker-protocol.ts';
import { fakeRunPlan } from './fake-run.ts';

const LAST_SEED = 200;

/** The fake engine, which gets no further than a seed: however fast the machine, a campaign is left to be interrupted. */
serveRuns(async () => async (plan, options) => {
  const { scenario, seed } = plan;
  return fakeRunPlan({ ...plan, scenario: seed > LAST_SEED ? 'fake-hang' : scenario }, options);
});
