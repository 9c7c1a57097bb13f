import { describe, expect, it } from 'vitest';
import { narrowSignatureOf } from '../../src/campaign/known-failures/failure-key.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { Lesson } from '../../src/engine/deriver.ts';
import type { System } from '../../src/engine/system.ts';
import { defineSystem, USUAL_FAULTS } from '../../src/library/node.ts';
import { pointsOf } from '../../src/plan/crash-points.ts';
import { fromStoredMarks } from '../../src/plan/facts/stored.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { KnownFailures } from '../../src/replicated/search/known-failures.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';
import { stream } from '../../src/sim/random.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { searchOf } from '../campaign/searches.ts';
import { program } from '../programs/node/programs.ts';
import { resultOfSketch, sketched } from './members-store.ts';
import { richSystem } from './rich-stores.ts';

function lesson(marks: readonly string[], signature = '', isAccepted = false): Lesson {
  return {
    verdict: signature === '' ? 'passed' : 'failed',
    ...fromStoredMarks(marks.map((mark) => [mark, 1])),
    signature,
    isAccepted,
    cost: 1,
  } as unknown as Lesson;
}

describe('the runs of a known failure', () => {
  const [CRASH, PAUSE] = ['fault:process.crash', 'fault:process.pause'];
  const avoidedAfter = (...lessons: Lesson[]): string[] => {
    const known = new KnownFailures(['process.crash', 'process.pause']);
    for (const each of lessons) known.learn(each);
    return known.avoided().map(({ words }) => words);
  };

  it('are two, or one if it is accepted', () => {
    expect(avoidedAfter(lesson([CRASH], 'lost'), lesson([CRASH], 'stale'))).toEqual([]);
    expect(avoidedAfter(lesson([CRASH], 'lost', true))).toEqual(['process.crash']);
  });

  it('count by their cost, so that one busy livelock is enough', () => {
    const passed = Array.from({ length: 10 }, () => lesson([CRASH]));
    expect(avoidedAfter(...passed, { ...lesson([CRASH], 'stuck'), cost: 4 })).toEqual(['process.crash']);
    expect(avoidedAfter(...passed, { ...lesson([PAUSE], 'stuck'), cost: 1.9 })).toEqual([]);
  });

  it('correct a wrong guess', () => {
    const both = lesson([CRASH, PAUSE], 'lost');
    expect(avoidedAfter(both, both)).toEqual(['process.crash']);
    expect(avoidedAfter(both, both, lesson([PAUSE], 'lost'))).toEqual(['process.pause']);
  });

  it('share a crash point rather than its kind of fault', () => {
    const failed = lesson([CRASH, 'work:site a rename of log', 'work:tried a kill', 'work:tried b kill'], 'lost');
    expect(avoidedAfter(lesson([CRASH, 'work:tried b kill']), failed, failed)).toEqual(['a kill at rename of log']);
  });

  it('cost no fault that seldom leads to the failure', () => {
    const passed = Array.from({ length: 20 }, () => lesson([CRASH]));
    expect(avoidedAfter(...passed, lesson([CRASH], 'lost'), lesson([CRASH], 'lost'))).toEqual([]);
  });
});

/** The first runs of a search that ends with its time. */
async function resultsOf(system: System, count: number): Promise<RunResult[]> {
  const search = searchOf(system, 7_001, Infinity);
  const results: RunResult[] = [];
  while (results.length < count) {
    const slot = search.next()!;
    const plan = search.planOf(slot);
    expect(readPlan(plan).kind).toBe('plan');
    if (slot.derived === undefined) expect(plan).toEqual(system.draw(slot.seed));
    const { result } = await runOn(system, plan, { recording: false });
    search.report(slot, { ...result, signature: narrowSignatureOf(result) });
    results.push(result);
  }
  return results;
}

const failuresIn = (results: readonly RunResult[]): number => results.filter(({ property }) => property !== '').length;

it('a search goes around a failure that ends every run, says so, and still goes there now and then', async () => {
  const answer = ({ op }, { hasRestarted }) => (op === 'read' && hasRestarted ? [] : undefined);
  const more = { faults: ['process.pause', 'net.partition'], faultMsMax: 500, durationMs: 500, timeoutMs: 2_000 };
  const results = await resultsOf(await systemOf(sketched({ answer, more })), 80);
  expect(failuresIn(results.slice(0, 4))).toBe(4);
  expect(failuresIn(results.slice(20))).toBeGreaterThan(0);
  expect(failuresIn(results.slice(20))).toBeLessThanOrEqual(60 / 5);
  const { lines } = results.reduce((sum, result) => sum.add(result), new ExerciseSum()).result();
  expect(lines.join('\n')).toMatch(/Left out, to go around INV-.*: the last restart in \d+ runs/);
});

it('a plan without a kind of fault stays valid, and keeps the faults that waited for it', async () => {
  const system = await systemOf(sketched({ more: { faults: [...USUAL_FAULTS, 'action.tidy'] } }));
  for (const kind of ['host.power-loss', 'net.partition', 'action.tidy']) {
    const around = system.derivers!().find(({ amend }) => amend !== undefined)!;
    around.learn!(lesson([`fault:${kind}`], 'lost', true));
    const plans = Array.from({ length: 60 }, (_, seed) => around.amend!(system.draw(seed), stream(seed, 'test')));
    const amended = plans.filter(({ avoids }) => avoids !== undefined);
    expect(amended.length).toBeGreaterThan(45);
    for (const plan of amended) {
      expect(readPlan(plan).kind).toBe('plan');
      expect(JSON.stringify(plan.faults)).not.toContain(`${kind}"`);
      expect(plan.faults.length).toBeGreaterThanOrEqual(system.draw(plan.seed).faults.length);
    }
    for (const plan of amended.slice(0, 4))
      expect((await runOn(system, plan, { recording: false })).result.verdict).toBe('passed');
  }
});

it('runs go to a known failure again when it has had little of the cost', async () => {
  const system = await systemOf(sketched({ more: { faults: ['process.pause', 'net.partition'] } }));
  const around = system.derivers!().find(({ amend }) => amend !== undefined)!;
  const avoidsAfter = (each: Lesson) => {
    around.learn!(each);
    return around.amend!(system.draw(1), stream(1, 'test')).avoids?.map(({ key }) => key);
  };
  const failed = lesson(['fault:process.pause'], 'lost', true);
  expect(avoidsAfter(failed)).toEqual(['process.pause']);
  expect(avoidsAfter({ ...lesson([]), cost: 10 })).toBeUndefined();
  expect(avoidsAfter(failed)).toEqual(['process.pause']);
});

it('a failure in a watch is gone around with and without the watches', async () => {
  const system = await systemOf(richSystem({ kind: 'key-value', revisions: true, watch: true }));
  const around = system.derivers!().find(({ amend }) => amend !== undefined)!;
  around.learn!({ ...lesson([], 'goes back', true), facts: { hasLastRestart: true, hasFailedInWatch: true } });
  const plans = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => around.amend!(system.draw(1), stream(seed, 'test')));
  const polls = new Map<string, boolean>();
  for (const [key, [plan]] of Map.groupBy(plans, ({ avoids }) => avoids![0]!.key)) {
    const { result, subject } = await runOn(system, plan!, { recording: false });
    expect(result.verdict).toBe('passed');
    polls.set(
      key,
      subject.evidence.attempts.some(({ input }) => input.op === 'poll'),
    );
  }
  expect(Object.fromEntries(polls)).toEqual({ watches: false, 'last-restart': true });
});

it('only a run that fails in a watch says so', async () => {
  const isInWatch = async (wrong: string): Promise<boolean> => {
    const answer = ({ op, from }) => (op === wrong && from === 0 ? [{ offset: 0, value: 'v99999' }] : undefined);
    const { property, facts } = await resultOfSketch({ workload: { kind: 'log', watch: true }, answer });
    expect(property).toBe('INV-WORKLOAD');
    return facts!.hasFailedInWatch === true;
  };
  expect([await isInWatch('poll'), await isInWatch('read')]).toEqual([true, false]);
});

it('the value of a setting is left out, unless every value has a failure', async () => {
  const server = program(`import { createServer } from 'node:http';
    const values = [];
    createServer(({ url }, response) => response.end(JSON.stringify(url === '/' ? values : values.push(url.slice(1))))).listen(80);`);
  const adapter = program(`const call = async (path) => (await fetch('http://a/' + path)).json();
    export const add = ({ value }) => call(value), list = () => call('');`);
  const system = await systemOf(
    defineSystem({
      services: { a: { entry: server, args: ['{{queue}}'] } },
      settings: { queue: [1024, 1] },
      workload: { kind: 'set', adapter, clients: 1 },
      faults: ['process.pause', 'clock.step'],
      finalRestart: false,
      http: 'portable',
      durationMs: 500,
    }),
  );
  const around = system.derivers!().find(({ amend }) => amend !== undefined)!;
  const planWith = (queue: string) => ({ ...system.draw(1), settings: { 'chosen.queue': queue } });
  const amendedAfter = (queue: string, failure: string) => {
    around.learn!({ ...lesson(['fault:clock.step'], failure, true), plan: () => planWith(queue) });
    const { settings, avoids } = around.amend!(planWith('1'), stream(1, 'test'));
    return [settings!['chosen.queue'], ...avoids!.map(({ words }) => words)];
  };
  expect(amendedAfter('1', 'hangs')).toEqual(['1024', 'the setting queue = 1']);
  expect(amendedAfter('1024', 'crashes')).toEqual(['1']);
});

it('a crash point that is left out is passed, but neither hit nor counted as tried', async () => {
  const entry = new URL('../fixtures/replicated/compacting-store.mjs', import.meta.url);
  const adapter = program(`const call = async (path) => (await fetch('http://a/' + path)).json();
    export const add = ({ value }) => call('add/' + value), list = () => call('list');`);
  const workload = { kind: 'set', adapter, clients: 1 } as const;
  const system = await systemOf(
    defineSystem({ services: { a: entry }, workload, faults: ['process.crash'], http: 'portable', durationMs: 500 }),
  );
  const place = { trigger: { kind: 'at', atUs: 0 }, target: { kind: 'hosts', hosts: [0] }, durationUs: 0 } as const;
  const sweep = { ...place, label: 'points', kind: 'host.crash-points', params: { hits: 6, within: 1 } };
  const plan = { ...system.draw(1), faults: [sweep] };
  const [key] = pointsOf((await runOn(system, plan, { recording: false })).result).tried.keys();
  const avoids = [{ key: key!.split('-')[0]!, words: 'a kill', failure: 'lost' }];
  const { result } = await runOn(system, { ...plan, avoids }, { recording: false });
  expect([pointsOf(result).passed.has(key!), pointsOf(result).hit.has(key!)]).toEqual([true, false]);
  expect((await runOn(system, result.plan, { recording: false })).result.traceHash).toBe(result.traceHash);
});
