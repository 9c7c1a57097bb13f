/** The store replaces two files for a change of members. With the regression, it trusts the old one of them after a crash. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { strategyOf } from '../../../src/campaign/strategy.ts';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { register } from '../../../src/engine/systems/known.ts';
import { defineSystem, USUAL_FAULTS } from '../../../src/library/node.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../../fixtures/linux/vsr-regressions/definition.mjs';
import { needs } from './kit.ts';

const root = join(import.meta.dirname, '../../fixtures/linux/vsr-regressions');

needs();
beforeAll(() => void execFileSync('sh', ['firedrill.build.sh'], { cwd: root }));

it.for([
  ['old-epoch-wal-trusted', 'lost'],
  ['', 'passed'],
] as const)('the late returns of a walk end the store with the bug "%s" as %s', async ([bug, ending]) => {
  const system = await systemOf(defineSystem(definitionOf({ bug, root, faults: USUAL_FAULTS })));
  register(system);
  const walk = strategyOf('members', { system })(503);
  const faults = walk.faults.filter(({ params }) => params['meets'] === 'late-return');
  expect(new Set(faults.map(({ params }) => params['nth'])).size).toBeGreaterThan(1);
  const { result } = await runOn(system, { ...walk, faults }, { recording: false });
  expect(result.findings[0]?.site ?? result.verdict).toBe(ending);
});
