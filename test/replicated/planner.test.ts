import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readConfig } from '../../src/campaign/config.ts';
import { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import { hasStrategy, refuseMissingStrategy, strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { validateFault } from '../../src/faults/kinds.ts';
import type { DefinedSystem } from '../../src/library/firedrill.ts';
import { defineSystem, type SystemDefinition, USUAL_FAULTS } from '../../src/library/node.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { withReasonToRead } from '../../src/replicated/search/read-errors.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { alone } from '../campaign/searches.ts';
import { program } from '../programs/node/programs.ts';
import { inProcess } from '../support/in-process.ts';
import { REPETITION, sweep } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const entry = new URL('../fixtures/replicated/compacting-store.mjs', import.meta.url);
const ADAPTER = `const call = async (path) => (await fetch('http://a/' + path)).json();
  export const add = ({ value }) => call('add/' + value), list = () => call('list');
  export const actions = { compact: () => call('compact') };`;

function store(bug: string, more: Partial<SystemDefinition> = {}) {
  return systemOf(
    defineSystem({
      services: { a: { entry, args: [bug] } },
      workload: { kind: 'set', adapter: program(ADAPTER), clients: 1, burstMax: 8 },
      faults: ['process.crash', 'action.compact'],
      http: 'portable',
      durationMs: 2_000,
      timeoutMs: 5_000,
      ...more,
    }),
  );
}

const ALLOWED_BY = {
  'host.power-loss-at-risk': 'host.power-loss',
  'process.crash-in-call': 'process.crash',
  'net.firewall': 'net.partition',
};

const seeds = (length: number): number[] => Array.from({ length }, (_, at) => at + 1);

async function firstFailure(bug: string, strategy: string, count: number): Promise<string | undefined> {
  const system = await store(bug);
  for (const plan of seeds(count).map(strategyOf(strategy, { system }))) {
    const [finding] = (await runOn(system, plan, { recording: false })).result.findings;
    if (finding !== undefined) return finding.site;
  }
  return undefined;
}

it.each([
  ['maintenance', 'compaction'],
  ['ordeal', 'recovery'],
])('the strategy %s ends a node in the middle of a %s', async (strategy, bug) => {
  expect(await firstFailure(bug, strategy, 30)).toBe('lost');
  expect(await firstFailure('none', strategy, sweep(3, 100))).toBeUndefined();
});

it('a plan with only a read error also restarts the node, which may read only at its start', async () => {
  const system = await store('none');
  const moves = { having: () => ['process.crash'] };
  const place = { trigger: { kind: 'at', atUs: 1e6 }, target: { kind: 'hosts', hosts: [0] }, durationUs: 0 };
  const plan = { ...system.draw(1), faults: [{ ...place, label: 'f1', kind: 'disk.read-error', params: {} }] };
  const firedIn = async (each) => (await runOn(system, each, { recording: false })).result.faultsFired;
  expect(await firedIn(plan)).toEqual([]);
  expect(await firedIn(withReasonToRead(plan, moves))).toContain('f1-restart');
  expect(withReasonToRead(system.draw(1), moves)).toEqual(system.draw(1));
});

it('a node is ended before a write that it has put off until after its answer', REPETITION, async () => {
  const system = await store('deferred compaction');
  let result: RunResult | undefined;
  for (const plan of seeds(30).map(strategyOf('maintenance', { system }))) {
    result = (await runOn(system, plan, { recording: false })).result;
    if (result.verdict === 'failed') break;
  }
  expect(result!.findings).toMatchObject([
    { site: 'lost', args: { circumstance: 'across a restart just after compact' } },
  ]);
});

it.each<[NonNullable<SystemDefinition['faults']>]>([
  [[...USUAL_FAULTS, 'action.compact', 'action.remove']],
  [['process.pause']],
  [['host.power-loss', 'disk.full']],
  [['clock.step']],
])('every strategy keeps to the faults and the longest time of definition %#', async (faults) => {
  const system = await store('none', { services: { a: entry, b: entry, c: entry }, faults, faultMsMax: 700 });
  const strategies = system.generators!.filter(
    ({ name }) => !['portfolio', 'swarm', 'uniform', 'crash-points'].includes(name),
  );
  expect(strategies.length).toBeGreaterThan(2);
  const isAllowed = ({ kind, params }): boolean =>
    kind === 'cluster.round'
      ? [...faults, undefined].includes(params['awayFault'])
      : kind.startsWith('load.') || [...faults, 'host.crash-points'].includes(ALLOWED_BY[kind] ?? kind);
  // A heavy load breaks nothing, and must outlast a fault and the recovery from it.
  const isShort = ({ kind, durationUs }): boolean => durationUs <= (kind === 'load.sustained' ? 2 : 1) * 700_000;
  for (const { draw } of strategies) {
    expect(draw(7)).toEqual(draw(7));
    const planned = seeds(60).flatMap((seed) => draw(seed).faults);
    expect(planned.flatMap((fault) => validateFault(fault, system.faults) ?? [])).toEqual([]);
    expect(planned.filter((fault) => !isAllowed(fault) || !isShort(fault))).toEqual([]);
  }
});

it('a node falls far behind with every value of a setting, and mostly with the first', async () => {
  const services = { a: { entry, args: ['{{every}}'] }, b: entry };
  const system = await store('none', { services, settings: { every: [1, 2] }, faults: ['process.pause'] });
  const plans = seeds(200).map(strategyOf('storm', { system }));
  const groups = Map.groupBy(plans, ({ faults }) => faults[0]!.endsOn?.mark === 'burst-done');
  const countOf = (isBehind: boolean, value: string) =>
    groups.get(isBehind)!.filter(({ settings }) => settings!['chosen.every'] === value).length;
  expect(countOf(true, '1')).toBeGreaterThan(2 * countOf(true, '2'));
  expect(Math.min(countOf(true, '2'), countOf(false, '1'), countOf(false, '2'))).toBeGreaterThan(0);
});

it('the search repeats an action, and hits it at one crash point after another', async () => {
  // Otherwise the recovery from the first hit would pass the same sites, and get their hits.
  const system = await store('no rewrite at the start');
  const source = alone(system.derivers!()[0]!);
  const { result } = await runOn(system, source.derive('crash-1')!, { recording: false });
  expect(result.verdict).toBe('passed');
  expect(new ExerciseSum().add(result).result().overlaps!.disturbedActions).toBeGreaterThan(1);
  expect((await runOn(system, result.plan, { recording: false })).result.traceHash).toBe(result.traceHash);

  // When all points have been tried, some of them come round again.
  const hitPoints = result.facts!.passedPoints!.map(({ point }) => ({ point, count: 1 }));
  source.learn({ reached: result.reached, facts: { ...result.facts, hitPoints }, plan: () => result.plan });
  const plans = ['crash-2', 'crash-3', 'crash-4'].map((name) => source.derive(name)!);
  const { open, tries } = plans.at(-1)!.crashTable!;
  expect(Object.keys(open).filter((point) => tries[point]! > 0)).not.toEqual([]);
});

it('no fault of a round waits for a client to reach something', async () => {
  const faults = ['process.crash', 'net.partition'] as const;
  const system = await store('none', { services: { a: entry, b: entry, c: entry }, faults });
  const plans = ['storm', 'activities'].flatMap((name) => seeds(200).map(strategyOf(name, { system })));
  const ofReachers = plans.flatMap(({ faults }) => faults).filter(({ target }) => target.role === 'reacher');
  expect(ofReachers.length).toBeGreaterThan(100);
  expect(ofReachers.filter(({ trigger }) => /^struck:.*load\./.test(trigger.mark))).toEqual([]);
});

it('most rounds of a plan concern one node', async () => {
  const system = await store('none', { services: { a: entry, b: entry, c: entry } });
  const shares = seeds(20).map((seed) => {
    const actions = strategyOf('maintenance', { system })(seed).faults.filter(({ kind }) => kind === 'action.compact');
    const byNode = Map.groupBy(actions, ({ target }) => JSON.stringify(target));
    return Math.max(...[...byNode.values()].map(({ length }) => length)) / actions.length;
  });
  expect(Math.min(...shares)).toBeGreaterThanOrEqual(1 / 2);
  expect(Math.min(...shares)).toBeLessThan(1);
});

it('hits at crash points go on after the check of a healed quorum', async () => {
  const services = { a: { entry, args: ['none'] }, b: entry, c: entry };
  const system = await store('none', { services, faults: ['process.crash'], healQuorum: true, durationMs: 300 });
  const trigger = { kind: 'on', mark: 'write-acknowledged', nth: 1, host: -1, delayUs: 0 } as const;
  const place = { trigger, target: { kind: 'hosts', hosts: [0] }, durationUs: 0 } as const;
  const sweep = { ...place, label: 'points', kind: 'host.crash-points', params: { hits: 8, within: 1 } };
  const plan = { ...strategyOf('swarm', { system })(1), faults: [sweep] };
  const { result } = await runOn(system, plan, { recording: false });
  // Each restart takes 100 ms, so at most four hits fit into the work.
  expect([result.verdict, result.faultsFired.length]).toEqual(['passed', 8]);
});

it('a run chooses new hits for only ten seconds after its other faults', async () => {
  const system = await store('none', { faults: ['process.crash'], durationMs: 300 });
  const place = { target: { kind: 'hosts', hosts: [0] }, durationUs: 0 } as const;
  const trigger = { kind: 'on', mark: 'write-acknowledged', nth: 1, host: -1, delayUs: 0 } as const;
  const sweep = { ...place, trigger, label: 'points', kind: 'host.crash-points', params: { hits: 1_000, within: 1 } };
  const plan = { ...strategyOf('swarm', { system })(1), faults: [sweep] };
  const { result } = await runOn(system, plan, { recording: false });
  const lastUs = Math.max(...result.plan.faults.map(({ params }) => Number(params['time'] ?? 0)));
  expect(result.verdict).toBe('passed');
  expect(lastUs).toBeGreaterThan(8e6);
  expect(lastUs).toBeLessThan(12e6);
});

it('a search without rounds takes the situations in turn, and none of them takes a spare for a member', async () => {
  const services = { a: entry, b: entry, spare: entry };
  const faults = ['process.crash', 'host.power-loss', 'net.partition'] as const;
  const system = await store('none', { services, faults, spares: ['spare'] });
  const source = alone(system.derivers!().find(({ kind }) => kind === 'storm')!);
  const plans = seeds(4).flatMap((count) => source.derive('storm', count) ?? []);
  const planned = plans.flatMap((plan) => plan.faults);
  expect(planned.filter(({ params }) => params['only'] === 'unfinished-sync')).toHaveLength(1);
  expect(planned.flatMap(({ target }) => target.hosts ?? [])).not.toContain(2);
});

it('storm has plans where none of its situations is possible', async () => {
  const system = await store('none', { faults: ['process.pause'] });
  expect(hasStrategy('storm', system)).toBe(true);
  const { result } = await runOn(system, strategyOf('storm', { system })(1), { recording: false });
  expect(result.faultsFired.join()).toContain('-process.pause');
});

it('a partition of a lone node cuts off its clients, so that it takes effect', async () => {
  const system = await store('none', { faults: ['net.partition'] });
  const { result } = await runOn(system, strategyOf('ordeal', { system })(1), { recording: false });
  expect(result.faultsFired.join()).toContain('-net.partition');
});

it('a disk error that finds nothing to hit holds up no later round', async () => {
  // Only a write across two pages can be short.
  const system = await store('none', { faults: ['host.power-loss', 'disk.short-write'], faultMsMax: 500 });
  const { result } = await runOn(system, strategyOf('copies', { system })(1), { recording: false });
  expect(result.faultsFired.join()).not.toContain('short-write');
  // This store never syncs, which the last check finds.
  expect([result.verdict, new ExerciseSum().add(result).result().quietChecks]).toEqual(['failed', 3]);
});

it('a firewall blocks the connections to a node, and lets its own work in both directions', async () => {
  const pinging = (peer: string) =>
    program(`import { connect, createServer } from 'node:net';
      createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(90);
      setTimeout(() => {
        const socket = connect(90, '${peer}').on('error', () => {});
        socket.on('data', () => performance.now() < 1900 && console.log('echo'));
        setTimeout(() => socket.write('.'), 1000);
      }, 100);`);
  const system = await store('none', {
    services: { a: entry, b: pinging('c'), c: pinging('b') },
    nodes: ['a'],
    finalRestart: false,
  });
  const place = { trigger: { kind: 'at', atUs: 5e5 }, target: { kind: 'hosts', hosts: [1] }, durationUs: 15e5 };
  const plan = { ...system.draw(1), faults: [{ ...place, label: 'wall', kind: 'net.firewall', params: {} }] };
  const { evidence } = (await runOn(system, plan, { recording: false })).subject;
  expect([evidence.logs(1), evidence.logs(2)]).toEqual([['echo'], []]);
});

it('a system without a workload has strategies too, and its default is swarm', async () => {
  const system = await systemOf(defineSystem({ services: { a: entry }, http: 'portable', durationMs: 500 }));
  const plansOf = (name: string) => seeds(20).map(strategyOf(name, { system }));
  expect(plansOf('portfolio')).toEqual(plansOf('swarm'));
  expect(plansOf('mix')).not.toEqual(plansOf('swarm'));
  expect((await runOn(system, plansOf('mix')[0]!, { recording: false })).result.faultsFired).not.toEqual([]);
  expect(hasStrategy('mix', system)).toBe(true);
  expect(() => refuseMissingStrategy('storm', system)).toThrow(/no strategy storm.*swarm, uniform, mix/s);
});

describe('the search', { timeout: 300_000 }, () => {
  // The node prints a line only after a long pause, and a crash within the next millisecond loses its data.
  const config = `import { defineProtocol, message } from 'firedrill';
    const disks = new WeakMap();
    function node(host, { print }) {
      if (!disks.has(host)) disks.set(host, new Set());
      const values = disks.get(host);
      let tickedMs = performance.now();
      const tick = () => host.setTimer(0, 1e5, 1e5, 0);
      return {
        onStart: tick,
        onTimer(slot) {
          if (slot === 1) return void disks.set(host, values);
          if (performance.now() - tickedMs > 2000) {
            print('rebuilding after ' + tickedMs);
            disks.delete(host);
            host.setTimer(1, 1000, 1000, 0);
          }
          tickedMs = performance.now();
          tick();
        },
        onMessage(from, { body: { id, input } }) {
          if (input.op === 'add') values.add(input.value);
          host.send(from, message('answer', { id, output: [...values] }));
        },
      };
    }
    export default defineProtocol({
      services: { node },
      workload: { kind: 'set', clients: 1, burstMax: 4, adapter: (await import('${new URL('./stores.ts', import.meta.url)}')).adapter },
      faults: ['process.pause', 'process.crash'], durationMs: 2000, faultMsMax: 2500, timeoutMs: 5000,
    });`;

  it('crashes a node just after a rare line, in a plan that replays', async () => {
    const [defined] = await readConfig(join(userProject({ 'firedrill.config.js': config }), 'firedrill.config.js'));
    const system = await systemOf(defined as DefinedSystem);
    let result: RunResult | undefined;
    for (const plan of seeds(200).map(strategyOf('activities', { system }))) {
      result = (await runOn(system, plan, { recording: false })).result;
      if (result.verdict === 'failed') break;
    }
    const { findings, plan, traceHash } = result!;
    expect(findings).toMatchObject([{ site: 'lost' }]);
    expect((await runOn(system, plan, { recording: false })).result.traceHash).toBe(traceHash);
  });

  it('a campaign goes on from the last one, with the same plans for any workers', async () => {
    const folder = userProject({
      'adapter.mjs': ADAPTER,
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
        export default defineSystem({
          services: { a: { entry: new URL('${entry}'), args: ['none'] } },
          workload: { kind: 'set', adapter: new URL('./adapter.mjs', import.meta.url), clients: 1, burstMax: 8 },
          faults: ['process.crash'], http: 'portable', durationMs: 500, timeoutMs: 5000,
        });`,
    });
    const fuzz = (range: string, jobs: string) => ['fuzz', '--seeds', range, '--jobs', jobs, '--db', 'c.db'];
    expect((await inProcess(folder, ...fuzz('1..4', '1'))).err).not.toContain('goes on from');
    expect((await inProcess(folder, ...fuzz('101..104', '1'))).err).toContain('goes on from');
    await inProcess(folder, ...fuzz('101..104', '2'));
    const stored = CampaignStore.read(join(folder, 'c.db'));
    const [second, repeated] = [2, 3].map((id) => stored.runs(id, 0, 4).map(({ planHash }) => planHash));
    stored.close();
    expect([second!.length, repeated]).toEqual([5, second]);
  });
});
