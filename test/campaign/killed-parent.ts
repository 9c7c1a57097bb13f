import { Pool } from '../../src/campaign/workers/pool.ts';
import { samplePlan } from '../support/sample-plan.ts';

// A parent that a test kills while both of its workers are in a run that has no end.
const worker = new URL('./runaway-worker.ts', import.meta.url);
const pool = new Pool({ jobs: 2, worker, watchdogMs: 600_000, onRun: () => {} });
await pool.run([1, 2].map((seed) => samplePlan({ scenario: 'runaway-told', seed })));
