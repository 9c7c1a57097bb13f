import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { DEFECTS, PROFILES } from '../../../src/cluster/raftkv/guards.ts';
import { failsAsDeclared } from '../../../src/plan/expected.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { expectedIn, toPlan } from '../../../src/scenarios/format/expand.ts';
import { run, scenarioOf } from './rehearsals.ts';

/** The catalogue's `expected_results`: how the steps end as written, in `intended` and in `as_built`. C: it depends. */
const ROWS = readFileSync(new URL('expected-results.tsv', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => line.split('\t') as [id: string, intended: string, asBuilt: string]);

/** Where the catalogue expects a pass of the binary and overlooks a defect that it records elsewhere. */
const OVERLOOKED: ReadonlyMap<string, string> = new Map([['raftkv-ts-write-latency-snapshot-too-frequent', 'AMB-58']]);

/** Here the correction avoids the blamed defects, so only the failure of the literal steps is checked, not its cause. */
const AVOIDED: readonly string[] = [
  'backup-cluster-from-follower',
  'backup-snapshot-plus-wal',
  'maint-monthly',
  'maint-rollback',
  'maint-weekly',
  'op-add-node',
  'p1-data-corruption',
  'restore-single-node',
  'ts-write-latency-failing-disk',
];

/** Entries of the catalogue that tell of two defects together. */
const PARTNERS: ReadonlyMap<string, string> = new Map([
  ['AMB-21', 'AMB-22'],
  ['AMB-61', 'AMB-56'],
]);

/** The catalogue speaks of the steps. No cluster of the binary survives the restart of all nodes that follows them. */
async function stepsSucceed(plan: RunPlan): Promise<boolean> {
  return (await run(plan)).reached.some(([mark]) => mark === 'closing-restart');
}

it('has a row for each of the 85 scenarios', () => {
  expect(new Set(ROWS.map(([id]) => id)).size).toBe(85);
});

it.each(ROWS)('%s: %s; as built %s', async (id, intended, asBuilt) => {
  const scenario = scenarioOf(id);
  const variant = scenario.variants.literal === undefined ? 'safe' : 'literal';
  const plan = toPlan(scenario, variant, scenario.variants.literal?.fails.pinned ?? 1);
  for (const each of Object.values(scenario.variants)) expect(Object.keys(each?.in ?? {})).toEqual(PROFILES.slice(1));

  if (intended === 'P') expect([variant, (await run(plan)).verdict]).toEqual(['safe', 'passed']);
  if (intended.startsWith('F')) expect(failsAsDeclared(await run(plan))).toBe(true);

  const built = { ...plan, profile: 'as_built', expectedFailure: expectedIn(scenario, variant, 'as_built') ?? null };
  if (asBuilt === 'P') {
    const mended = OVERLOOKED.get(id);
    expect(await stepsSucceed(built)).toBe(mended === undefined);
    if (mended !== undefined)
      expect(await stepsSucceed({ ...built, settings: { ...plan.settings, mended } })).toBe(true);
  }
  if (!asBuilt.startsWith('F')) return;
  const result = await run(built);
  expect(failsAsDeclared(result)).toBe(true);
  expect(result.reached.map(([mark]) => mark)).not.toContain('closing-restart');

  // The defects that the catalogue blames are enough by themselves, even against the corrected steps.
  const blamed = asBuilt.replace(/AMB-\d+/g, (ambiguity) => `${ambiguity} ${PARTNERS.get(ambiguity) ?? ''}`);
  const guardsOff = DEFECTS.filter(([, ambiguity]) => blamed.includes(ambiguity)).map(([guard]) => guard);
  if (guardsOff.length === 0 && variant === 'literal') return;
  const { verdict } = await run(toPlan(scenario, 'safe', 1, { guardsOff }));
  expect(verdict).toBe(AVOIDED.includes(id.replace('raftkv-', '')) ? 'passed' : 'failed');
});
