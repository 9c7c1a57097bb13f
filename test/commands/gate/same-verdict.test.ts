import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { serveQueue } from '../../../src/campaign/workers/bullmq/worker-bullmq.ts';
import { LocalEngine } from '../../../src/campaign/workers/engine-local.ts';
import { type GateOptions, gate } from '../../../src/cli/gate/gate.ts';
import { readAttestation } from '../../../src/commands/gate/attestation.ts';
import { Builds } from '../../../src/commands/gate/builds.ts';
import { emptyRecords, packRuns } from '../../../src/commands/gate/records.ts';
import { readShards, writeShard } from '../../../src/commands/gate/shard-file.ts';
import type { Deriver } from '../../../src/engine/deriver.ts';
import { register, systemOf } from '../../../src/engine/systems/known.ts';
import { PrivateRedis } from '../../campaign/redis-kit.ts';
import { fakeEngine, listen } from '../../cli/kit.ts';
import { fakeClock } from '../../support/fake-clock.ts';
import { firedrill } from '../../support/firedrill.ts';
import { isInstalled } from '../../support/programs.ts';
import { samplePlan } from '../../support/sample-plan.ts';
import { scratch } from '../../support/scratch.ts';
import { sweep } from '../../support/sweep.ts';

const worker = new URL('moody-worker.ts', import.meta.url);
const draw = (seed: number) => samplePlan({ system: 'toy', scenario: 'toy-swarm', variant: 'swarm', seed });
const signatures: unknown[] = [];

/** Each of its plans depends on every result that it has heard of, and on their order. */
function sensitive(): Deriver {
  let state = 0;
  return {
    kind: 'crash',
    share: { weight: 64, from: 3, every: 1 },
    learn({ events, signature }) {
      state = (state * 31 + events) % 1_000_003;
      signatures.push(signature);
    },
    derive: () => draw(state),
  };
}

function useBuild(digest: string) {
  const { generators: _, ...model } = systemOf('kimberlite');
  register({ ...model, id: 'toy', digest, draw, derivers: () => [sensitive()] });
}

beforeEach(() => useBuild('one'));
afterEach(() => void vi.unstubAllEnvs());

const policyOf = (keys: object) =>
  join(scratch({ 'gate.yaml': JSON.stringify({ version: 1, name: 'x', ...keys }) }), 'gate.yaml');

async function run(policy: string, changes: Partial<GateOptions> = {}) {
  const options = {
    policy,
    baseline: null,
    commit: 'a',
    configFrom: null,
    configSchema: false,
    out: scratch(),
    jobs: 1,
    json: false,
    ...changes,
  };
  const heard = listen({ isVerbose: true });
  const code = await gate(options, heard, { ...fakeEngine(), worker }, { ids: [], page: () => null });
  return { code, folder: options.out, said: heard.out };
}

/** All of an attestation but its times and its folder. */
function attested({ folder }: { folder: string }) {
  const { startedAt: _, wallSeconds: _seconds, ...rest } = readAttestation(join(folder, 'attestation.json'));
  return JSON.parse(JSON.stringify(rest).replaceAll(folder, ''));
}

const runShards = (policy: string, count: number, jobs = 1) =>
  Promise.all(Array.from({ length: count }, (_, index) => run(policy, { shard: { index, count }, jobs })));

async function onQueue(policy: string) {
  const redis = await PrivateRedis.start();
  const stop = new AbortController();
  const inner = new LocalEngine({ jobs: 2, worker, watchdogMs: 60_000 });
  const serving = serveQueue({
    redis: redis.url,
    version: '9.9.9',
    inner,
    ranges: 3,
    codes: ['one'],
    report() {},
    stop: stop.signal,
  });
  onTestFinished(async () => {
    stop.abort();
    await serving;
    await redis.end();
  });
  return run(policy, { redis: redis.url });
}

const GENERATED = (
  await fc.sample(
    fc.record({
      size: fc.integer({ min: 14, max: 60 }),
      window: fc.constantFrom(undefined, 4, 9, 32),
      strategies: fc.constantFrom(['portfolio'], ['swarm', 'portfolio']),
      scenarioSeeds: fc.integer({ min: 1, max: 5 }),
      jobs: fc.integer({ min: 2, max: sweep(3, 6) }),
      count: fc.integer({ min: 2, max: sweep(2, 4) }),
    }),
    { seed: 1, numRuns: sweep(2, 12) },
  )
).map((each, at) => ({ ...each, key: at % 2 === 0 ? 'runs' : 'seeds', fails: at % 3 === 1 }));

it.each(GENERATED)(
  'workers, the queue and the order of shards change nothing: %j',
  async ({ key, size, window, strategies, scenarioSeeds, jobs, count, fails }) => {
    const policy = policyOf({
      scenarios: { names: ['fake-raft'], seeds: scenarioSeeds },
      random: { [key]: size, window, strategies },
    });
    vi.stubEnv('FAILS_ONE_IN', fails ? '5' : '');
    const alone = attested(await run(policy));
    const calmShards = await runShards(policy, count);
    // Vacuous derived runs are among them, and the policy allows no inconclusive run.
    expect([alone.exitCode, alone.totals.inconclusive > 0]).toEqual([Number(fails), true]);
    expect(new Set(signatures), 'a gate goes around no failure').toEqual(new Set([undefined]));

    const moods = scratch();
    vi.stubEnv('MOODS', moods);
    expect(attested(await run(policy, { jobs }))).toEqual(alone);
    expect(existsSync(join(moods, 'killed'))).toBe(true);
    vi.stubEnv('MOODS', scratch());
    if (isInstalled('redis-server')) expect(attested(await onQueue(policy))).toEqual(alone);

    const merged = await run(policy, { merge: calmShards.map(({ folder }) => folder) });
    const others = (await runShards(policy, count, 2)).map(({ folder }) => folder).reverse();
    expect(attested(await run(policy, { merge: others }))).toEqual(attested(merged));
    const { runs } = JSON.parse(readFileSync(join(merged.folder, 'report.json'), 'utf8'));
    const seedsOf = (id: string) =>
      runs.flatMap(({ scenario, seed }) => (scenario === id ? seed - alone.seeds.from : []));
    expect(seedsOf('fake-raft').sort()).toEqual([...Array(scenarioSeeds).keys()]);
    if (key === 'seeds') expect(seedsOf('toy-swarm')).toEqual(expect.arrayContaining([...Array(size).keys()]));
    else expect(seedsOf('toy-swarm').length).toBeGreaterThanOrEqual(size);
  },
);

it('a shard has no verdict, and a merge takes only the whole set of one gate', async () => {
  const keys = { random: { seeds: 4 } };
  const policy = policyOf(keys);
  const shards = await runShards(policy, 2);
  const [one, two] = shards.map(({ folder }) => folder);
  expect([shards[0].code, /PASSED/.test(shards[0].said), existsSync(join(one, 'attestation.json'))]).toEqual([
    0,
    false,
    false,
  ]);
  const { folder: out, said } = await run(policy, { merge: [one, two] });
  expect(said).toMatch(/in 2 shards[\s\S]*gate PASSED/);

  await expect(run(policy, { merge: [two], out })).rejects.toThrow('shard 1/2 is missing');
  expect(existsSync(join(out, 'attestation.json'))).toBe(false);
  await expect(run(policy, { merge: [out] })).rejects.toThrow('there is no shard');
  const copy = scratch();
  cpSync(two, copy, { recursive: true });
  await expect(run(policy, { merge: [one, two, copy] })).rejects.toThrow('shard 2/2 is there twice');
  const file = join(copy, 'shard-2-of-2.json.gz');
  const bytes = readFileSync(file);
  for (const damaged of [
    bytes.subarray(0, -9),
    '',
    gzipSync(String(gunzipSync(bytes)).replace('"seeds":2', '"seeds":3')),
  ]) {
    writeFileSync(file, damaged);
    await expect(run(policy, { merge: [one, copy] })).rejects.toThrow(`${file} is damaged`);
  }
  const third = await run(policy, { shard: { index: 1, count: 3 } });
  await expect(run(policy, { merge: [one, third.folder] })).rejects.toThrow(/is one of \d shards/);
  await expect(run(policy, { merge: [one, two], commit: 'b' })).rejects.toThrow('another commit: a there, and b here');
  await expect(run(policyOf({ ...keys, faults: 'none' }), { merge: [one, two] })).rejects.toThrow('another policy');
  useBuild('other');
  await expect(run(policy, { merge: [one, two] })).rejects.toThrow('another build of toy');
});

it('a shard with many runs is never one string', async () => {
  const records = emptyRecords({ index: 0, count: 1 }, '', false);
  for (let at = 0; at < 3_500; at++) records.settled[`plan ${at}`] = packRuns([]);
  const path = writeShard(scratch(), {}, records);
  const lines = String(gunzipSync(readFileSync(path))).split('\n');
  expect(lines).toHaveLength(5);
  expect(await readShards([path], {}, new Builds([]))).toEqual([records]);
  writeFileSync(path, gzipSync(lines[0]));
  await expect(readShards([path], {}, new Builds([]))).rejects.toThrow(`${path} is damaged`);
});

it('a gate without a run names its own system and commit', async () => {
  const silent = vi.spyOn(LocalEngine.prototype, 'run').mockReturnValue(new Promise(() => {}));
  onTestFinished(() => silent.mockRestore());
  register({ ...systemOf('toy'), subject: () => 'the toy' });
  expect(attested(await run(policyOf({ random: { seeds: 1 }, time_max: '1s' })))).toMatchObject({
    subject: 'Subject: the toy',
    commit: 'a',
    totals: { runs: 0 },
  });
});

it('a policy with a time runs eight seeds however slow the machine is, and lint suggests a number of runs', async () => {
  let nowMs = 0;
  fakeClock(() => (nowMs += 10_000));
  const policy = policyOf({ random: { time: '1s' } });
  const { seeds, totals } = attested(await run(policy));
  expect([seeds.drawn, totals.runs > 8]).toEqual([8, true]);
  expect(await firedrill('lint', policy)).toMatchObject({ code: 0, out: expect.stringContaining('"runs: 100"') });
});

it.each([
  ['--shard 0/3', 'names no shard'],
  ['--shard 4/3', 'names no shard'],
  ['--merge', 'needs the folders'],
  ['--merge a --shard 1/2', 'exclude each other'],
  ['gate.yaml', 'write --policy'],
  ['--engine bullmq', 'needs --redis'],
])('gate %s is rejected', async (line, words) => {
  expect(await firedrill('gate', ...line.split(' '))).toMatchObject({ code: 64, err: expect.stringContaining(words) });
});
