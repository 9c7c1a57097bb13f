import type { Setting } from '../../src/campaign/reduce/retest/setting.ts';
import { Runner } from '../../src/campaign/reduce/runner.ts';
import type { RunPlanFunction } from '../../src/campaign/workers/worker-protocol.ts';

/** The setting of a retest whose plans run in this process. */
export const oneByOne = (runPlan: RunPlanFunction): Setting => ({ execute: new Runner(runPlan).execute, width: 1 });
