/** A store has a known bug with a witness. Searches and gates pass with it, and never with a second bug of its symptom. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { failuresOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { withDigests } from '../../src/campaign/known-failures/identity/digests.ts';
import { witnessOf } from '../../src/campaign/known-failures/witness/witness.ts';
import { variationOf } from '../../src/campaign/reduce/retest/variations.ts';
import { outcomeAlone } from '../../src/campaign/settle/settle.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { planOfSeed } from '../../src/engine/systems/generators.ts';
import { register } from '../../src/engine/systems/known.ts';
import { defineSystem } from '../../src/library/node.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { inProcess } from '../support/in-process.ts';
import { everyNth, sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const filesIn = (name: string) => {
  const folder = join(import.meta.dirname, '../fixtures', name);
  return globSync('*', { cwd: folder }).map((file) => [file, readFileSync(join(folder, file), 'utf8')]);
};

/** The setting `bug` has this many values, and the run without faults takes the first. */
const definitionOf = (values: number, root = '') => ({
  name: 'store',
  services: Object.fromEntries(
    ['n1', 'n2', 'n3'].map((name) => [name, { entry: join(root, 'store.mjs'), args: [name, '{{bug}}'] }]),
  ),
  settings: { bug: Array.from({ length: values }, (_, at) => at) },
  workload: {
    kind: 'key-value',
    burstMax: 2,
    everyMs: 200,
    cas: false,
    dump: true,
    adapter: join(root, 'adapter.mjs'),
  },
  faults: ['process.crash'],
  ...{ durationMs: 1_200, faultMsMax: 300, timeoutMs: 6_000, episodes: 1, ready: 'first-write' },
});

const projectOf = (bugs: readonly object[], files: Record<string, string> = {}): string =>
  userProject({
    ...Object.fromEntries([...filesIn('misbehaving'), ...filesIn('witnessed')]),
    'bugs.json': JSON.stringify([null, ...bugs]),
    ...files,
  });

const WORDS = ['the cache is cold', 'the cache is warm'];
const BUGS = ['stale read', 'stall', 'divergence'].flatMap((harm) => [
  ...['as it acts', 'at its start', ...(harm === 'stall' ? ['in its error'] : [])].flatMap((voice) =>
    WORDS.map((words) => ({ harm, voice, words: `${words} ${voice}` })),
  ),
  { harm, voice: 'silent', words: '' },
]);

it('no second bug with the same harm passes under the entry of a known one', async ({ annotate }) => {
  const system = await systemOf(defineSystem(definitionOf(8 * BUGS.length, projectOf(BUGS)) as never));
  register(system);
  const made = new Map<string, RunResult>();
  const run = async (plan: RunPlan): Promise<RunResult> => {
    const key = JSON.stringify(plan);
    if (!made.has(key)) made.set(key, (await runOn(system, plan, { recording: false })).result);
    return made.get(key)!;
  };
  const execute = async (plans: readonly RunPlan[]) => [await run(plans[0]!)];
  const seed = planOfSeed(system, 1);
  const planOf = (bug: object): RunPlan => ({
    ...seed,
    faults: seed.faults.slice(0, 1),
    settings: { ...seed.settings, 'chosen.bug': `${BUGS.indexOf(bug as never) + 1}` },
  });
  let pairs = 0;
  for (const known of everyNth(7, BUGS)) {
    const failed = await run(planOf(known));
    const found = await witnessOf(failed, failuresOf(system, failed)[0]!, undefined, { execute, width: 1, runs: 6 });
    expect('key' in found, JSON.stringify([known, found])).toBe(known.voice !== 'silent');
    if (!('key' in found)) continue;
    const entries = [withSignatureRead({ ...withDigests(found.key), rate: found.rate, reason: 'known' })];
    expect(outcomeAlone(await run(variationOf(planOf(known), 1)), entries), known.words).toBe('accepted');
    for (const second of BUGS.filter((each) => each !== known && each.harm === known.harm)) {
      expect(outcomeAlone(await run(planOf(second)), entries), JSON.stringify([known, second])).toBe('failed');
      pairs++;
    }
  }
  await annotate(`${pairs} pairs`);
}, 1_200_000);

it('a store with an accepted stale read passes a search and a gate, until a second bug comes', async () => {
  const runs = sweep(8, 40);
  const known = BUGS[0]!;
  const cwd = projectOf([known], {
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      export default defineSystem(${JSON.stringify(definitionOf(4))});`,
    'firedrill.gate.yaml': 'version: 1\nname: small\nrandom: {seeds: 4}\n',
  });
  const firedrill = async (...words: string[]) => {
    const { code, out, err } = await inProcess(cwd, ...words, '--jobs', '1');
    return { code, screen: `${err}${out}`.replace(/\s+/g, ' ') };
  };
  const search = (...more: string[]) => firedrill('fuzz', '--seed', '1', '--runs', `${runs}`, ...more);
  expect(await search('--fail-fast')).toMatchObject({ code: 1 });
  const accept = (...more: string[]) =>
    firedrill('accept', globSync(`${cwd}/reports/runs/*.json`)[0]!, '--reason', 'a cold cache', '--runs', '6', ...more);
  expect(await accept('--witness', 'warm')).toMatchObject({ code: 64, screen: expect.stringContaining(known.words) });
  expect(await accept('--witness', 'is cold')).toMatchObject({
    code: 0,
    screen: expect.stringContaining('its witness'),
  });
  const named = { code: 0, screen: expect.stringMatching(/PASSED: .*known: "a cold cache" in \d+ runs? ?$/) };
  expect(await search()).toMatchObject(named);
  const gate = await firedrill('gate', '--commit', 'a');
  expect(gate, gate.screen).toMatchObject(named);
  expect(gate.screen).toMatch(/further seeds? ran/);
  const summary = readFileSync(join(cwd, 'reports/gate/summary.md'), 'utf8');
  expect(summary).toMatch(/Tested: \d+ runs: (\d+) passed, .*; \1 runs with random faults/);

  writeFileSync(join(cwd, 'bugs.json'), JSON.stringify([null, { ...known, voice: 'silent' }]));
  expect(await search('--fail-fast')).toMatchObject({ code: 1, screen: expect.stringContaining('failure before') });
}, 1_200_000);
