import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { MEANINGS } from '../../../src/cluster/raftkv/judges/judges.ts';
import { MARKS } from '../../../src/cluster/raftkv/marks.ts';
import { MUTANTS } from '../../../src/cluster/raftkv/mutants.ts';
import { drawPlan } from '../../../src/cluster/raftkv/random/plans.ts';
import { planLimits } from '../../../src/cluster/raftkv/settings.ts';
import { RAFTKV } from '../../../src/cluster/raftkv/system.ts';
import { failsAsNamed } from '../../../src/commands/selfcheck/hunt.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { readPlan } from '../../../src/plan/plan-file.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { runPlan } from '../../../src/scenarios/run.ts';

const DRAWN = MUTANTS.filter(({ scenario }) => scenario === undefined);

const run = async (plan: RunPlan) => (await runPlan(plan, { recording: false })).result;

/** A seed that kills each. After a change of the model, `firedrill mutants --system raftkv --starts 1` gives new ones. */
const KILLS: Readonly<Record<string, number>> = {
  'raft-figure-8': 34,
  'raft-single-server-change': 28,
  'raft-changes-overlap': 1,
  'raft-votes-twice': 8,
  'raft-vote-not-synced': 34,
  'raft-half-elects': 5,
  'raft-vote-ignores-log': 4,
  'raft-longer-log-wins': 79,
  'raft-log-not-synced': 1,
  'raft-leader-cuts-log': 3,
  'raft-previous-term-ignored': 8,
  'raft-cut-suffix-returns': 38,
  'raft-commit-past-match': 2,
  'raft-old-leader-obeyed': 18,
  'raft-late-append-cuts': 17,
  'raft-non-voters-commit': 14,
  'raft-leader-counts-unsynced': 1,
  'raft-membership-outlives-cut': 5,
  'raft-read-without-majority': 18,
  'raft-read-before-no-op': 11,
  'raft-no-pre-vote': 1,
  'raft-candidate-gives-up': 5,
  'raft-append-not-resent': 2,
  'raftkv-wal-not-synced': 24,
  'raftkv-index-outlives-log': 6,
  'raftkv-snapshot-races': 13,
  'raftkv-cas-skips-cache': 1,
  'raftkv-cache-outlives-snapshot': 21,
  'raftkv-cache-ignores-ttl': 2,
  'raftkv-expiry-by-own-clock': 47,
  'raftkv-delete-before-commit': 41,
};

/** Plans of the general search, for the bugs that no written episode finds. */
const PINNED: readonly RunPlan[] = readFileSync(new URL('kills.jsonl', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line));

describe('drawn plans', () => {
  it('can be read back', () => {
    for (let seed = 1; seed <= 100; seed++)
      expect(readPlan(drawPlan(seed), planLimits)).toMatchObject({ kind: 'plan' });
  });

  it('run alike whether they are recorded or not', async () => {
    const { result } = await runPlan(drawPlan(1), { recording: true });
    expect(result.traceHash).toBe((await run(drawPlan(1))).traceHash);
  });

  it('know every mark of protocol and store', () => {
    const files = globSync('src/cluster/raft{,kv}/**/*.ts').filter((file) => !file.includes('operations'));
    const calls = files.flatMap((file) => readFileSync(file, 'utf8').match(/\.reached\([^)]*\)/g) ?? []);
    const marks = [...calls.join().matchAll(/'([^']+)'/g)].map(([, mark]) => mark);
    expect(new Set(MARKS.map(({ mark }) => mark))).toEqual(new Set(['ack', ...marks]));
  });
});

describe('planted bugs', () => {
  it.each(DRAWN)('$id fails by $property', async (mutant) => {
    const plan = PINNED.find((each) => each.mutant === mutant.id) ?? {
      ...drawPlan(KILLS[mutant.id]!),
      mutant: mutant.id,
    };
    const { result } = await runPlan(plan, { recording: false, stopAt: { property: mutant.property } });
    expect(failsAsNamed(result, mutant)).toBe(true);
  });

  it.each([...new Set(Object.values(KILLS))])('seed %i passes without one', async (seed) => {
    expect((await run(drawPlan(seed))).verdict).toBe('passed');
  });

  it.each(PINNED)('the plan that kills $mutant passes without it', async (plan) => {
    expect((await run({ ...plan, mutant: null })).verdict).toBe('passed');
  });

  it('name every property', () => {
    expect(new Set(DRAWN.map(({ property }) => property))).toEqual(new Set([...Object.keys(MEANINGS), 'INV-RECOVERS']));
  });
});

it.each([
  ['AMB-13', 116, 'lost-after-restore'],
  ['AMB-15', 6, 'acknowledged-not-stored'],
  ['AMB-56', 239, 'lost-after-power-loss'],
  ['AMB-58', 49, 'snapshot-differs'],
  ['AMB-59', 3, 'version-lost'],
  ['AMB-61', 641, 'lost-after-refused-write'],
])('as built, %s fails seed %i at %s, and no longer when it alone is mended', async (mended, seed, site) => {
  const plan = { ...drawPlan(seed), profile: 'as_built' };
  const { result, records } = await runPlan(plan, { recording: true });
  expect(result.findings[0]?.site).toBe(site);
  const defects = explainRun(RAFTKV, { result, records })?.steps.filter(({ kind }) => kind === 'defect');
  expect(defects?.map(({ text }) => text).join()).toContain(mended);
  expect((await run({ ...plan, settings: { ...plan.settings, mended } })).findings[0]?.site).not.toBe(site);
});
