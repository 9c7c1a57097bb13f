/** Each step of each failure of the benchmarks must rest on a recorded event of the node that it names. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { register } from '../../../src/engine/systems/known.ts';
import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from '../../../src/library/node.ts';
import { explainRun, failedRun } from '../../../src/report/explain/explain.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf as raftDefinition } from '../../fixtures/linux/regressions/definition.mjs';
// @ts-expect-error The fixture has no types.
import { definitionOf as vsrDefinition } from '../../fixtures/linux/vsr-regressions/definition.mjs';
import { scratch } from '../../support/scratch.ts';
import { sweep } from '../../support/sweep.ts';
import { unfoundedSteps } from '../../support/true-steps.ts';
import { needs } from './kit.ts';

const SCRIPT = join(import.meta.dirname, '../../../scripts/measure/regressions.mjs');
const FOLDERS = { raft: 'regressions', vsr: 'vsr-regressions' };

const rootOf = (store: keyof typeof FOLDERS): string =>
  join(import.meta.dirname, '../../fixtures/linux', FOLDERS[store]);
const ALL = (['raft', 'vsr'] as const).flatMap((store) =>
  [...readFileSync(join(rootOf(store), 'BUGS.md'), 'utf8').matchAll(/^\| `([\w-]+)` .* \w+ \|$/gm)].map(
    ([, bug]) => [store, bug!, '--runs 40'] as const,
  ),
);

needs();

it.for(sweep([['raft', 'sync-error-ignored', '--runs 0 --seed 3 --incidents disk-full'] as const], ALL))(
  'the steps for the store %s with %s rest on its events',
  { timeout: 3_600_000 },
  async ([store, bug, words], { skip }) => {
    const [root, plans] = [rootOf(store), scratch()];
    execFileSync(process.execPath, [SCRIPT, bug, '--store', store, '--plans', plans, ...words.split(' ')]);
    const definitionOf = store === 'raft' ? raftDefinition : vsrDefinition;
    const system = await systemOf(defineSystem(definitionOf({ bug, root, faults: [...USUAL_FAULTS, ...DISK_ERRORS] })));
    register(system);
    let failures = 0;
    for (const name of readdirSync(plans)) {
      const recorded = await runPlan(JSON.parse(readFileSync(join(plans, name), 'utf8')), { recording: true });
      const explanation = explainRun(system, recorded);
      if (explanation === null) continue;
      failures++;
      const run = { ...failedRun(system, recorded, recorded.result.findings[0]!), records: recorded.records };
      expect.soft(unfoundedSteps(explanation, run), name).toEqual([]);
    }
    skip(failures === 0 && sweep(false, true), 'the search does not find this bug');
    expect(failures).toBeGreaterThan(0);
  },
);
