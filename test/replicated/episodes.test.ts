import { describe, expect, it } from 'vitest';
import { Runner } from '../../src/campaign/reduce/runner.ts';
import { shrink } from '../../src/campaign/reduce/shrink/shrink.ts';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { register } from '../../src/engine/systems/known.ts';
import { defineSystem, type SystemDefinition } from '../../src/library/node.ts';
import { episodesIn } from '../../src/plan/cluster-episodes.ts';
import { inEpisodes } from '../../src/replicated/search/episodes.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { program } from '../programs/node/programs.ts';

const ADAPTER = `const call = async (path) => (await fetch('http://a/' + path)).json();
  export const add = ({ value }) => call('add/' + value), list = () => call('list');`;

/** A set in a file. `refuses` is a condition on the number of its earlier starts. */
const service = (refuses = 'false') =>
  program(`import { appendFileSync, existsSync, readFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const starts = read('starts').length;
  appendFileSync('starts', '.');
  createServer(({ url }, response) => {
    const [, op, value] = url.split('/');
    if (${refuses}) return response.destroy();
    if (op === 'add') appendFileSync('log', value + ';');
    response.end(JSON.stringify(op === 'list' ? (read('log').match(/v\\d+/g) ?? []) : null));
  }).listen(80);`);

const definitionOf = (more: Partial<SystemDefinition>, refuses?: string) =>
  defineSystem({
    services: { a: service(refuses) },
    workload: { kind: 'set', adapter: program(ADAPTER), clients: 1, burstMax: 0 },
    faults: ['process.crash', 'process.pause'],
    http: 'portable',
    ready: 'first-write',
    finalRestart: false,
    durationMs: 2_000,
    faultMsMax: 500,
    timeoutMs: 3_000,
    episodes: 3,
    ...more,
  });

/** A plan of three episodes, each with one fault of the given kind. */
async function withKinds(kinds: string[], refuses?: string) {
  const system = await systemOf(definitionOf({}, refuses));
  const place = { trigger: { kind: 'at', atUs: 500_000 }, target: { kind: 'hosts', hosts: [0] } } as const;
  const single = (blank) => {
    const kind = kinds.shift()!;
    return { ...blank, faults: [{ label: kind, kind, ...place, durationUs: 100_000, params: {} }] };
  };
  const ground = { definition: { episodes: 3 }, baseline: { fromUs: 0 } } as never;
  const run = (plan, how = { recording: false }) => runOn(system, plan, how);
  return { system, run, plan: inEpisodes(single, ground)({ ...system.draw(6), settings: {}, seed: 1 }) };
}

describe('the episodes of a cluster', () => {
  it('each have their own faults, which come in their turn', async () => {
    const system = await systemOf(definitionOf({}));
    for (const strategy of ['swarm', 'activities']) {
      const plan = strategyOf(strategy, { system })(1);
      const { result } = await runOn(system, plan, { recording: false });
      const episodes = episodesIn(plan).map(({ faults }) => faults.map(({ label }) => label));
      const own = result.faultsFired.filter((label) => !/^(points|tear)/.test(label));
      const order = own.map((label) => episodes.findIndex((all) => all.includes(label))).filter((at) => at >= 0);
      expect([result.verdict, [...new Set(order)], order]).toEqual(['passed', [0, 1, 2], order.toSorted()]);
      expect(new Map(result.reached).get('fault-episode')).toBe(3);
      expect((await runOn(system, result.plan, { recording: false })).result.traceHash).toBe(result.traceHash);
    }
  });

  it('each end with checks, which show a stall that the next would cure', async () => {
    const { run, plan } = await withKinds(['process.pause', 'process.crash', 'process.crash'], 'starts === 1');
    const { result } = await run(plan);
    expect(result.findings[0]?.site).toBe('no-progress');
    expect(result.faultsFired).toEqual(['process.pause', 'setting-episode-2', 'e2-process.crash']);
  });

  it.each([
    ['starts === 1', ['process.pause', 'process.pause', 'process.crash'], ['e3-process.crash']],
    ['starts === 2', ['process.crash', 'process.pause', 'process.crash'], ['process.crash', 'e3-process.crash']],
  ])('shrink to what a failure at %s needs', async (refuses, kinds, needed) => {
    const { system, run, plan } = await withKinds(kinds, refuses);
    register(system);
    const left = new Map<string, number>();
    const onPass = ({ pass, counts }) => left.set(pass, counts.faults);
    const { minimal } = (await shrink(plan, new Runner(run), { runsMax: 25, onPass, hasSlowRuns: true }))!;
    const labels = minimal.plan.faults.filter(({ kind }) => kind !== 'load.episode').map(({ label }) => label);
    expect(labels).toEqual(needed);
    expect(left.get('episodes') ?? left.get('last faults')).toBe(needed.length === 1 ? 1 : 5);
  });

  it('are not added to checked rounds', async () => {
    const system = await systemOf(definitionOf({ faults: ['process.crash', 'host.power-loss'] }));
    const counts = ['copies', 'activities'].map((name) => episodesIn(strategyOf(name, { system })(1)).length);
    expect(counts).toEqual([1, 3]);
  });

  it('are refused beside strikes, whose times would fall into any of them', async () => {
    const strikes = [{ fault: 'process.crash', host: 'a', atMs: 500 }] as const;
    await expect(systemOf(definitionOf({ strikes }))).rejects.toThrow('has only one episode');
  });

  it.each([
    [{ starts: 160_000, work: 13_000 }, {}, [6, 1]],
    [{ starts: 42_000, work: 22_000 }, {}, [1, 1]],
    [{ starts: 42_000, work: 22_000 }, { episodes: 4 }, [4, 1]],
    [{ starts: 2_000, work: 100 }, {}, [1, 1]],
    [{ starts: 160_000, work: 13_000 }, { episodes: 1 }, [1, 1]],
    [{ starts: 160_000, work: 13_000 }, { strikes: [{}] }, [1, 1]],
  ])('with the calls %j and %j are %j for the seeds 5 and 6', (calls, definition, counts) => {
    const planOf = inEpisodes((blank) => blank, { definition, baseline: { calls } } as never);
    expect([5, 6].map((seed) => episodesIn(planOf({ seed, faults: [] } as never)).length)).toEqual(counts);
  });
});
