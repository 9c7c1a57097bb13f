import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serveRuns } from '../../src/campaign/workers/worker-protocol.ts';
import { FOLDER_KEY, fakeRunPlan } from './fake-run.ts';

const leaked: Uint8Array[] = [];

/** A fake engine that runs away for real: what a plan's scenario says is done, without a pause and without an end. */
serveRuns(async () => async (plan, options) => {
  // Says who it is before it is lost.
  if (plan.scenario === 'runaway-told') writeFileSync(join(process.env[FOLDER_KEY] ?? '', String(process.pid)), '');
  switch (plan.scenario) {
    case 'runaway-told':
      for (let turn = 0; ; turn++) Math.imul(turn, 3);
    case 'runaway-stack':
      overflow(0);
      break;
    case 'runaway-heap':
      for (const kept: string[][] = []; ;) kept.push(new Array<string>(1_000).fill(`${kept.length}`));
    case 'runaway-buffers':
      // Touched, because memory that is only reserved costs the machine nothing.
      while (leaked.length < 64) leaked.push(new Uint8Array(16 << 20).fill(1));
      // The parent looks only now and then, and later on a busy machine.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      break;
    case 'runaway-leak':
      leaked.push(new Uint8Array(300 << 20).fill(1));
      break;
    case 'runaway-exit':
      process.exit(0);
  }
  return fakeRunPlan(plan, options);
});

function overflow(depth: number): number {
  return overflow(depth + 1) + 1;
}
