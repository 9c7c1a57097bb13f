import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { acceptanceOf } from '../../src/campaign/known-failures/acceptance.ts';
import { Accepted } from '../../src/campaign/known-failures/accepted.ts';
import { matchedOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { longAbsent } from '../../src/campaign/known-failures/long-absent.ts';
import { isFarAbove } from '../../src/campaign/known-failures/rate.ts';
import { chosenWitness } from '../../src/campaign/known-failures/witness/choice.ts';
import { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import { DEFAULT_STRATEGY } from '../../src/campaign/strategy.ts';
import { expiredWitnesses } from '../../src/commands/verdict/known.ts';
import { digestedSign, writeSign } from '../../src/plan/signs.ts';
import { countsAsTried } from '../../src/plan/tried.ts';
import { samplePlan } from '../support/sample-plan.ts';
import { scratch } from '../support/scratch.ts';
import { failedRow, passedRow, SPEC } from './store/rows.ts';

const loop = (line: string): string => writeSign('keepsPrinting', line);
const [INSTALLS, REJECTS, TICKS] = [loop('installs a snapshot'), loop('rejects an append'), loop('tick')];
const STALL = { scenario: 'kv-swarm', signature: 'INV-RECOVERS @ no-progress' };
const ENTRY = withSignatureRead({
  ...STALL,
  witness: [INSTALLS, REJECTS],
  rate: { failed: 5, runs: 20 },
  reason: 'a loop',
});

it('a witness has the lines of a loop that are not routine, and passing runs must seldom have them all', () => {
  const passing = (...runs: string[][]) => runs.map((signs) => new Set([TICKS, ...signs].map(digestedSign)));
  const common = [INSTALLS, REJECTS, TICKS];
  expect(chosenWitness(common, passing([INSTALLS], [INSTALLS], [REJECTS], [], []))).toEqual([INSTALLS, REJECTS]);
  expect(chosenWitness(common, passing([INSTALLS, REJECTS], [INSTALLS, REJECTS], [], [], []))).toEqual([]);
});

it('a stall is known with all of its witness, at any check, and counts for nothing', () => {
  const stall = (witness: string[]) => [matchedOf({ ...STALL, signature: 'INV-RECOVERS @ nodes converge', witness })];
  const known = acceptanceOf([ENTRY], stall([TICKS, REJECTS, INSTALLS]));
  expect(known).toMatchObject({ isIdentified: true, known: [{ reason: 'a loop' }] });
  expect(countsAsTried({ ...known, verdict: 'failed', facts: { hasFinishedAtEnd: true } })).toBe(false);
  expect(acceptanceOf([ENTRY], stall([REJECTS]))).toEqual({ isAccepted: false });
  expect(acceptanceOf([{ ...ENTRY, rate: undefined }], stall([REJECTS, INSTALLS])).isIdentified).toBeUndefined();
});

it.each([
  [2, 20, 8, 40, false],
  [2, 20, 28, 40, true],
  [0, 20, 3, 3_000, false],
  [0, 20, 1, 1, false],
  [300, 3_000, 450, 3_000, false],
  [300, 3_000, 900, 3_000, true],
])('%i of %i runs, and now %i of %i, is far more: %s', (before, measured, failed, runs, isFar) => {
  expect(isFarAbove({ failed, runs }, { failed: before, runs: measured })).toBe(isFar);
});

it('an entry with a witness objects after its last day', () => {
  const entries = [{ ...ENTRY, expires: '2030-01-01' }];
  expect(['2030-01-01', '2030-01-02'].map((day) => expiredWitnesses(entries, day).length)).toEqual([0, 1]);
});

it('an entry can go when enough runs have passed since its failure last came', () => {
  const store = CampaignStore.open(join(scratch(), 'campaigns.db'));
  onTestFinished(() => store.close());
  const args = { signDigests: ENTRY.witness.map(digestedSign).join('\n') };
  const stalled = {
    ...failedRow(15, 'INV-RECOVERS', 'no-progress'),
    planJson: JSON.stringify(samplePlan({ system: 'kv', scenario: 'kv-swarm' })),
    detail: JSON.stringify({ findings: [{ property: 'INV-RECOVERS', site: 'no-progress', atUs: 1, args }] }),
  };
  const night = (...more: (typeof stalled)[]): string[] => {
    const id = store.create({ ...SPEC, system: 'kv', scenarios: ['kv-swarm'], strategy: DEFAULT_STRATEGY });
    store.putRuns(id, [...Array.from({ length: 15 }, (_, index) => passedRow(index)), ...more]);
    return longAbsent(store, id, new Accepted('accepted.yaml', [ENTRY], '2030-01-01'));
  };
  expect([night(), night(stalled), night()]).toEqual([[], [], []]);
  expect(night()).toEqual([expect.stringMatching(/"a loop" has not come in 30 runs since .*accepted.yaml can go/)]);
});
