/** What the faults of message points do to the messages of programs. */
import { beforeAll, describe, expect, it } from 'vitest';
import { runHere, systemOf } from '../../src/commands/explore/seeds.ts';
import type { System } from '../../src/engine/system.ts';
import { validateFault } from '../../src/faults/kinds.ts';
import { defineSystem } from '../../src/library/node.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { type Circumstances, SendSites } from '../../src/replicated/message-points/sites.ts';
import { rareFirst } from '../../src/replicated/message-points/sweep.ts';
import { stream } from '../../src/sim/random.ts';
import { MS, SECOND } from '../../src/sim/time.ts';

const fixture = (name: string): URL => new URL(`../fixtures/replicated/messages/${name}.mjs`, import.meta.url);

let system: System;
let sites: readonly { id: string; words: string }[];

const hit = (kind: string, params: FaultPlan['params']): FaultPlan => ({
  label: 'hit',
  kind,
  trigger: { kind: 'at', atUs: 0 },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 0,
  params,
});

async function runWith(fault: FaultPlan) {
  const plan = { ...system.draw(1), faults: [fault], rarities: false, settings: {} };
  const { result, records } = await runHere(system, plan, true);
  const linesOf = (host: number): string[] =>
    records.flatMap(({ event, host: own }) => (own === host && event?.type === 'print' ? event.line : []));
  const got = (letter: string): string =>
    linesOf(1)
      .filter((line) => line[0] === letter)
      .join(' ');
  return { result, records, linesOf, got };
}

const third = (size: string): string =>
  sites.find(({ words }) => words.startsWith(`send of under ${size} from a node to a node, the 3rd`))!.id;

beforeAll(async () => {
  const workload = { kind: 'set', adapter: fixture('adapter'), clients: 1, burstMax: 0 } as const;
  const services = { a: fixture('sender'), b: fixture('receiver') };
  system = await systemOf(
    defineSystem({
      services,
      workload,
      faults: ['net.reset'],
      http: 'portable',
      durationMs: 1_200,
      finalRestart: false,
    }),
  );
  sites = (await runWith(hit('net.reset-at-send', { site: 'none' }))).result.facts!.sites!;
});

it.each([
  ['before', 'x1 x2'],
  ['after', 'x1 x2 x3'],
])('a reset %s a message breaks both ends of that connection, and no other', async (when, arrived) => {
  const { result, linesOf, got } = await runWith(hit('net.reset-at-send', { site: third('16 B'), when }));
  expect([result.verdict, got('x'), got('y')]).toEqual(['passed', arrived, 'y1 y2 y3 y4 y5 y6']);
  expect([linesOf(0), got('E')]).toEqual([['ECONNRESET'], 'ECONNRESET']);
});

it('a held message arrives late, with all behind it in order, while the other connection overtakes it', async () => {
  const { linesOf } = await runWith(hit('net.hold-at-send', { site: third('16 B'), forUs: 150 * MS }));
  const lines = linesOf(1).filter((line) => /^[xy][3-5]/.test(line));
  expect(lines.slice(0, 4)).toEqual(['y3', 'y4', 'x3', 'x4']);
});

it('a hold ends with all other faults', async () => {
  const { result, records, got } = await runWith(hit('net.hold-at-send', { site: third('16 B'), forUs: 600 * SECOND }));
  expect([result.verdict, got('x')]).toEqual(['passed', 'x1 x2 x3 x4 x5 x6']);
  expect(records.find(({ event }) => event?.type === 'fault-end')!.atUs).toBeLessThan(60 * SECOND);
});

it.each([
  ['net.loss-at-send', {}, 'u1 u2 u4 u5 u6'],
  ['net.hold-at-send', { forUs: 150 * MS }, 'u1 u2 u4 u3 u5 u6'],
])('%s hits a single datagram', async (kind, params, arrived) => {
  expect((await runWith(hit(kind, { site: third('256 B'), ...params }))).got('u')).toBe(arrived);
});

it('a connection loses no bytes without a reset', async () => {
  const { result, got } = await runWith(hit('net.loss-at-send', { site: third('16 B') }));
  expect([result.verdict, got('x')]).toEqual(['inconclusive', 'x1 x2 x3 x4 x5 x6']);
});

describe('a fault of all messages of a moment', () => {
  /** It begins between the second and the third message. */
  const during = (kind: string, params: FaultPlan['params'], forMs: number) =>
    runWith({ ...hit(kind, params), trigger: { kind: 'at', atUs: 350 * MS }, durationUs: forMs * MS });

  it('delivers the held ones at its end, and resets the receiver behind them', async () => {
    const { linesOf, got } = await during('net.late-messages', { direction: 'out', withinUs: 100 * MS }, 600);
    expect([got('x'), got('y'), got('u')]).toEqual(['x1 x2 x3', 'y1 y2 y3', 'u1 u2 u4 u5 u6 u3']);
    expect(linesOf(1).indexOf('x3')).toBeGreaterThan(linesOf(1).indexOf('u6'));
    expect([linesOf(0).join(' '), got('E')]).toEqual(['ECONNRESET ECONNRESET', 'ECONNRESET ECONNRESET']);
  });

  it('resets nothing if it ends while it still takes messages', async () => {
    const { linesOf, got } = await during('net.late-messages', { direction: 'out', withinUs: 300 * MS }, 200);
    expect([got('x'), got('E'), linesOf(0)]).toEqual(['x1 x2 x3 x4 x5 x6', '', []]);
  });

  it('breaks one connection at both ends, and no other', async () => {
    const { linesOf, got } = await during('net.broken-connection', { direction: 'out' }, 200);
    expect([got('x'), got('y'), got('u')]).toEqual(['x1 x2', 'y1 y2 y3 y4 y5 y6', 'u1 u2 u3 u4 u5 u6']);
    expect([linesOf(0), got('E')]).toEqual([['ECONNRESET'], 'ECONNRESET']);
  });

  it('forgets idle connections, of which only an end that sends ever learns', async () => {
    const { linesOf, got } = await during('net.forgotten-connections', { idleUs: 10 * MS }, 500);
    expect([got('x'), got('y'), got('u')]).toEqual(['x1 x2', 'y1 y2', 'u1 u2 u3 u4 u5 u6']);
    expect([linesOf(0).join(' '), got('E')]).toEqual(['ECONNRESET ECONNRESET', '']);
  });

  it('forgets no connection that is in use', async () => {
    const { result, got } = await during('net.forgotten-connections', { idleUs: 100 * MS }, 500);
    expect([result.verdict, got('x')]).toEqual(['inconclusive', 'x1 x2 x3 x4 x5 x6']);
  });
});

it('has sites on the connections of clients, and rejects a hit without a site', () => {
  expect(sites.map(({ words }) => words).join()).toMatch(/from a client to a node, the 1st of an operation/);
  expect(validateFault(hit('net.hold-at-send', {}), system.faults)).toContain('site is missing');
});

it('tells the messages of one loop apart by their position', () => {
  const [all, connection] = [new SendSites(), {}];
  const end = { role: 'a node', startedUs: 0 };
  const position = (send: object, now: Partial<Circumstances> = {}): string | undefined => {
    const whole = { host: 0, peer: 1, bytes: 10, connection, isFirst: false, ...send };
    const site = all.of(whole as never, { from: end, to: end, elections: 0, nowUs: 1, ...now }, undefined);
    return site!.message.split(', ')[1];
  };
  expect(position({ isFirst: true })).toBe('the 1st since a start');
  expect([1, 2, 3, 4].map(() => position({})?.slice(4, 7))).toEqual(['2nd', '3rd', '4th', undefined]);
  expect(position({ connection: {}, isFirst: true })).toBe('the 1st since a connect');
  position({ host: 1, peer: 0, connection: {}, bytes: 5_000 });
  expect(position({})).toBe('the 1st since a large one');
  expect(position({}, { nowUs: 2 * SECOND })).toBe('the 1st since a silence');
  expect(position({}, { elections: 1 })).toBe('the 1st since an election');
});

it('prefers rare sites, rare functions and untried faults', () => {
  const tries: Record<string, number> = { 'tried hold': 9, 'tried loss': 9, 'half hold': 1 };
  const choose = rareFirst({ of: (point) => tries[point] ?? 0, usual: 0 }, stream(1, 'test'), {
    common: 999,
    rare: 999,
  });
  const chosen = (site: string, passes: number, passesOfCode: number) =>
    Array.from(
      { length: 400 },
      () => choose({ site, faults: ['hold', 'loss'], passes, passesOfCode, nowUs: 0 }) ?? [],
    ).flat();
  const rare = chosen('new', 1, 1_000).length;
  expect(chosen('new', 1, 1).length).toBeGreaterThan(150);
  expect(4 * chosen('new', 1_000, 1_000).length).toBeLessThan(rare);
  expect(4 * chosen('tried', 1, 1_000).length).toBeLessThan(rare);
  expect(new Set(chosen('half', 1, 1))).toEqual(new Set(['loss']));
});

it('keeps hits for rare functions when a common loop has used up its own', () => {
  const choose = rareFirst({ of: () => 0, usual: 0 }, stream(1, 'test'), { common: 1, rare: 2 });
  const hitsAt = (passesOfCode: number): number =>
    Array.from({ length: 99 }, () => choose({ site: 's', faults: ['hold'], passes: 1, passesOfCode, nowUs: 0 })).filter(
      Boolean,
    ).length;
  expect([hitsAt(1_000), hitsAt(1)]).toEqual([1, 2]);
});
