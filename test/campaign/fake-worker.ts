import { serveRuns } from '../../src/campaign/workers/worker-protocol.ts';
import { fakeRunPlan } from './fake-run.ts';

serveRuns(async () => fakeRunPlan);
