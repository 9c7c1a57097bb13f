import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runHere, runSeed, systemOf } from '../../../../src/commands/explore/seeds.ts';
import type { System } from '../../../../src/engine/system.ts';
import { Targets } from '../../../../src/faults/search/targets.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import type { FaultPlan, RunPlan } from '../../../../src/plan/plan.ts';
import { placeMistake, sleepMistakes, sleepsOf } from '../../../../src/plan/sleeps.ts';
import { binaryAt } from '../../../../src/programs/linux/symbols/binaries.ts';
import { MS } from '../../../../src/sim/time.ts';
import type { SystemDefinition } from '../../../../src/system/definition/programs.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { compiled, needs } from '../kit.ts';
import { explanationOf, FIXTURES, lineOf } from './kit.ts';

const root = compiled({ reign: ['-g', '-O2', 'reign.c'], rebuilt: ['-g', '-O0', '-DREBUILT', 'reign.c'] });
const STALE = ['deposed', 'stale write'];
const BEFORE_WRITE = { function: 'lead', place: 'lock 2' };

const defined = (program: string, more: Partial<SystemDefinition> = {}) =>
  defineSystem({
    root,
    services: { db: { command: [`./${program}`] } },
    faults: ['process.pause', 'thread.sleep'],
    durationMs: 2_500,
    finalRestart: false,
    ...more,
  });

const sleeper = (params: FaultPlan['params'], more: Partial<FaultPlan> = {}): FaultPlan => ({
  label: 'sleeper',
  kind: 'thread.sleep',
  trigger: { kind: 'at', atUs: 150 * MS },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 1_200 * MS,
  params,
  ...more,
});

async function run(system: System, faults: RunPlan['faults'], more: Partial<RunPlan> = {}) {
  const { result, records, subject } = await runHere(system, { ...system.draw(1), faults, ...more }, true);
  const steps = records.filter(({ event }) => event?.type === 'sleep' || event?.type === 'wake');
  return {
    result,
    steps,
    sleptMs: ((steps[1]?.atUs ?? 0) - (steps[0]?.atUs ?? 0)) / MS,
    logs: subject.evidence.logs(0),
  };
}

it.each(['reign', 'rebuilt'])('a thread of %s sleeps at the named lock for the time of its fault', async (program) => {
  const system = await systemOf(defined(program));
  const { logs, sleptMs } = await run(system, [sleeper(BEFORE_WRITE)]);
  expect([logs, Math.round(sleptMs)]).toEqual([STALE, 1_200]);
  expect((await run(system, [sleeper({ function: 'lead', place: 'lock 1' })])).logs).toEqual(['deposed']);
});

it('an event ends a sleep', async () => {
  const endsOn = { kind: 'on', mark: 'struck:sleeper', nth: 1, host: -1, delayUs: 290 * MS } as const;
  const { sleptMs } = await run(await systemOf(defined('reign')), [sleeper({ place: 'wait' }, { endsOn })]);
  expect(Math.round(sleptMs)).toBe(300);
});

it('a shard takes its own place among those with equal tries', async () => {
  const system = await systemOf(defined('reign'));
  const shards = Array.from({ length: 64 }, (_, index) => ({ index, count: 64 }));
  for (const key of ['lock 1', 'lock 2', 'wait 1'].map((place) => `follower lead ${place}`)) {
    const sleepShard = shards.find((shard) => new Targets(shard).isOwn(key))!;
    const { result } = await run(system, [sleeper({})], { sleepShard });
    expect(sleepsOf(result)).toEqual([[key, 1]]);
    expect(result.plan).not.toHaveProperty('sleepShard');
  }
});

it('a run takes the least tried place, and its plan repeats it without the table', async () => {
  const system = await systemOf(defined('reign'));
  const keys = ['lock 1', 'lock 2', 'wait 1'].map((place) => `follower lead ${place}`);
  const faults = [sleeper({}), sleeper({ withinUs: MS }, { label: 'impatient' })];
  for (const least of keys) {
    const sleepTries = Object.fromEntries(keys.map((key) => [key, key === least ? 3 : 4]));
    const { result } = await run(system, faults, { sleepTries });
    expect(sleepsOf(result)).toEqual([[least, 1]]);
    expect(result.plan.faults.map(({ params }) => params['place'])).toEqual([least.slice(-6), 'none']);
    expect(result.plan).not.toHaveProperty('sleepTries');
    expect((await runHere(system, result.plan, false)).result.traceHash).toBe(result.traceHash);
  }
});

it('seeds find the stale write, and its explanation has the function and the line', async () => {
  const system = defined('reign', {
    durationMs: 1_500,
    faultMsMax: 1_000,
    atEnd: ({ logs, fail }) => void (logs('db').includes('stale write') && fail('a stale write')),
  });
  const text = await explanationOf(system, { seeds: 100, shrinkRuns: 20 });
  expect(text.match(/a thread falls asleep before a lock/g)).toHaveLength(1);
  expect(text).toContain(`in lead (c/reign.c:${lineOf('c/reign.c', '// act')})`);
});

it('seeds keep to faultMsMax', async () => {
  const system = await systemOf(defined('reign', { faultMsMax: 300 }));
  const faults = Array.from({ length: 50 }, (_, seed) => system.draw(seed).faults).flat();
  const durations = faults.filter(({ kind }) => kind === 'thread.sleep').map(({ durationUs }) => durationUs);
  expect(durations.length).toBeGreaterThan(20);
  expect(durations.filter((us) => us === 0 || us > 300 * MS)).toEqual([]);
});

it('a verdict names the fault as left out if no thread can sleep', async () => {
  const leftOut = async (more: Partial<SystemDefinition>) => {
    const { result } = await runSeed(await systemOf(defined('reign', more)), 1, false);
    return result.facts!.idleChecks!.filter(({ name }) => name === 'thread.sleep');
  };
  const services = { db: { command: ['sleep', '1000'] } };
  expect(await leftOut({ services })).toHaveLength(1);
  expect(await leftOut({ services, faults: ['process.pause'] })).toEqual([]);
  expect(await leftOut({})).toEqual([]);
});

it('a config must allow pauses, and a named place must exist', async () => {
  await expect(async () => systemOf(defined('reign', { faults: ['thread.sleep'] }))).rejects.toThrow(
    'needs process.pause',
  );
  const binaries = (await systemOf(defined('reign'))).binaries!();
  const remedyFor = (name: string, place: string) => sleepMistakes({ function: name, place }, binaries)[0]?.remedy;
  expect(remedyFor('lead', 'lock')).toBeUndefined();
  expect(remedyFor('lead', 'lock 3')).toBe('its places are lock 1, lock 2, wait 1');
  expect(remedyFor('laed', '')).toContain('the nearest names are lead');
  expect(placeMistake('line 7')).toContain('give one of lock, unlock');
});

describe('in Go', () => {
  if (needs('go'))
    beforeAll(() => {
      const options = { cwd: join(FIXTURES, 'go'), env: { ...process.env, CGO_ENABLED: '0' } };
      execFileSync('go', ['build', '-ldflags=-s -w', '-o', join(root, 'go'), 'reign.go'], options);
    }, 900_000);

  it('a goroutine keeps the results of its select through collections, while the others go on', async () => {
    const { logs, steps, sleptMs } = await run(await systemOf(defined('go')), [sleeper({ place: 'select' })]);
    const frame = { name: 'main.lead', source: `go/reign.go:${lineOf('go/reign.go', '// select')}` };
    expect([logs, Math.round(sleptMs / 10)]).toEqual([STALE, 120]);
    expect(steps[0]!.event).toMatchObject({ type: 'sleep', isGoroutine: true, stack: [frame] });
  });

  it('several goroutines sleep at one place', async () => {
    const faults = ['one', 'other'].map((label) => sleeper({ place: 'send' }, { label }));
    const { logs, steps } = await run(await systemOf(defined('go')), faults);
    expect([logs, steps.map(({ event }) => event!.type)]).toEqual([['deposed'], ['sleep', 'sleep', 'wake', 'wake']]);
  });

  it('unsafe places and unknown releases are left out', async () => {
    const [binary] = (await systemOf(defined('go'))).binaries!();
    const functions = new Set(binary!.sleepPlaces!().places.map((each) => each.function));
    expect([...functions].sort()).toEqual(['main.currentTerm', 'main.lead', 'main.main', 'main.main.func1']);
    const future = readFileSync(join(root, 'go'), 'latin1').replace(/go1\.\d\d/g, 'go1.99');
    writeFileSync(join(root, 'future'), future, 'latin1');
    expect(binaryAt(join(root, 'future'))!.sleepAddresses(() => true)).toEqual({
      addresses: [],
      lack: expect.stringContaining('was not built with a release from Go 1.18'),
    });
  });
});

describe.each([
  ['c++', '-O0', 'c/reign.cc'],
  ['c++', '-O2', 'c/reign.cc'],
  ['rustc', '-Copt-level=0', 'rust/reign.rs'],
  ['rustc', '-Copt-level=3', 'rust/reign.rs'],
])('built by %s %s', (compiler, level, source) => {
  needs(compiler);

  it('a thread sleeps at a lock and at a wait', REPETITION, async () => {
    execFileSync(compiler, ['-g', level, '-o', join(root, compiler + level), join(FIXTURES, source)]);
    const system = await systemOf(defined(compiler + level));
    // An optimiser may inline the lock inside a channel, which then comes first.
    const { places } = system.binaries!()[0]!.sleepPlaces!();
    const locks = places.filter((each) => each.function.endsWith('lead') && each.operation === 'lock');
    const place = `lock ${new Set(locks.map((each) => each.place)).size}`;
    expect((await run(system, [sleeper({ function: 'lead', place })])).logs).toEqual(STALE);
    expect((await run(system, [sleeper({ function: 'lead', place: 'wait' })])).steps).toHaveLength(2);
  });
});
