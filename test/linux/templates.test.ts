import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/explore/seeds.ts';
import { defineSystem, explore, replay } from '../../src/library/node.ts';
import { CACHE_USE, cacheSize, clearCache, keepTemplate } from '../../src/linux/templates/cache.ts';
import { SWEEP } from '../../src/plan/crash-points.ts';
import { POINTS_FROM } from '../../src/system/faults/call-kinds.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { scratch } from '../support/scratch.ts';
import { compiled } from './kit.ts';

const root = compiled({ starts: ['starts.c', '-lm'], second: ['starts.c', '-lm', '-DBUILD=2'] });
const [REAL_SEED, SEED] = [1, 2];

afterEach(clearCache);

const system = (mode: string, more = {}) =>
  defineSystem({
    root,
    services: { db: { command: ['./starts', mode] } },
    faults: [],
    templates: true,
    durationMs: 1_000,
    requireWork: false,
    ...more,
  });

async function run(defined, seed = SEED, isRecorded = false) {
  const before = CACHE_USE.forks;
  const { result, subject } = await runSeed(await systemOf(defined), seed, isRecorded);
  const lines = subject.evidence.logs(0);
  return {
    shown: [result.verdict, result.traceHash, ...lines],
    lines,
    plan: result.plan,
    forks: CACHE_USE.forks - before,
  };
}

const linesWith = (lines: readonly string[], word: string) => lines.filter((line) => line.startsWith(word));

it.each([
  ['plain', true],
  ['executes', true],
  ['forks', true],
  ['spins', true],
  ['shares', false],
  ['wipes', false],
])('a start that is "%s" gives the same run with a cold and a warm cache', async (mode, canFork) => {
  const defined = system(mode);
  const cold = await run(defined);
  expect(cold.shown[0]).toBe('passed');
  expect(linesWith(cold.lines, 'build')).toEqual(['build 1 counts 41', 'build 1 counts 41']);
  expect(linesWith(cold.lines, 'the helper')).toEqual(['the helper rounds upward', 'the helper rounds upward']);
  const warm = await run(defined);
  expect(warm.shown).toEqual(cold.shown);
  expect(warm.forks > 0).toBe(canFork);
  expect((await run(defined, SEED, true)).shown).toEqual(cold.shown);
});

it('the plan says which starts it has, and only the first part of a start repeats', async () => {
  const [real, forked, other] = [
    await run(system('plain'), REAL_SEED),
    await run(system('plain')),
    await run(system('plain'), 3),
  ];
  const differing = (word, ...runs) => new Set(runs.flatMap(({ lines }) => linesWith(lines, word))).size;
  expect([real.plan.settings?.starts, forked.plan.settings?.starts]).toEqual([undefined, 'templates']);
  expect([differing('began', real), differing('began', forked, other)]).toEqual([2, 1]);
  expect(differing('went on', forked, other)).toBe(4);
  expect((await run(system('plain', { templates: undefined }))).plan.settings?.starts).toBeUndefined();
});

it('a failure that repeated ids may have caused says so', async () => {
  const atEnd = ({ logs }) => {
    const ids = linesWith(logs('db'), 'began');
    if (new Set(ids).size < ids.length) throw new Error('two lives have one id');
  };
  const defined = system('plain', { atEnd });
  expect((await replay(defined, REAL_SEED)).verdict).toBe('passed');
  await expect(explore(defined, { seeds: 2, corpus: false })).rejects.toThrow(
    /started from templates.*same time, pid and random bytes/s,
  );
});

it('a crash in the first part of a start ends it, although one of its threads sleeps', async () => {
  const ready = await systemOf(system('ticks', { faults: ['process.crash'] }));
  const plan = ready.draw(SEED);
  const [target, trigger] = [
    { kind: 'hosts', hosts: [0] },
    { kind: 'at', atUs: 0 },
  ];
  const faults = [{ label: 'points', kind: SWEEP, trigger, target, durationUs: 0, params: { hits: 20, within: 1 } }];
  const { result } = await runOn(
    ready,
    { ...plan, faults, settings: { starts: 'templates', [POINTS_FROM]: 0 } },
    { recording: false },
  );
  expect([result.verdict, result.faultsFired.length > 5]).toEqual(['passed', true]);
});

it('a template does not hide a new build', async () => {
  const folder = scratch();
  copyFileSync(join(root, 'starts'), join(folder, 'starts'));
  await run(system('plain', { root: folder }));
  copyFileSync(join(root, 'second'), join(folder, 'next'));
  renameSync(join(folder, 'next'), join(folder, 'starts'));
  const { lines } = await run(system('plain', { root: folder }));
  expect(linesWith(lines, 'build')).toEqual(['build 2 counts 41', 'build 2 counts 41']);
});

it('a template that was killed is made again, and none keeps this process on one core', async () => {
  const cores = () => /Cpus_allowed_list:.*/.exec(readFileSync('/proc/self/status', 'utf8'))![0];
  const children = () => readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').split(' ').filter(Boolean);
  const [defined, coresBefore, others] = [system('plain'), cores(), children()];
  const first = await run(defined);
  const templates = children().filter((pid) => !others.includes(pid));
  expect([templates.length, cores()]).toEqual([1, coresBefore]);
  execFileSync('kill', ['-KILL', ...templates]);
  expect((await run(defined)).shown).toEqual(first.shown);
  clearCache();
  expect(children()).toEqual(others);
});

it.each([
  ['number', 1, 64],
  ['memory', 300 << 20, 3],
])('the oldest templates go when their %s is too large', (_, bytes, kept) => {
  const ended: number[] = [];
  for (let index = 0; index < 70; index++) keepTemplate({ next: [] }, { bytes, end: () => ended.push(index) });
  expect(cacheSize().templates).toBe(kept);
  expect(ended).toEqual([...Array(70 - kept).keys()]);
});
