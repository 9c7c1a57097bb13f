import { describe, expect, it } from 'vitest';
import { CampaignOrder, SEED, type Slot } from '../../src/campaign/order.ts';
import { deriversOf } from '../../src/campaign/search/derivers.ts';
import { Search } from '../../src/campaign/search/search.ts';
import { windowFor } from '../../src/campaign/search/window.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { strategyOfSeed } from '../../src/engine/systems/generators.ts';
import { defineSystem } from '../../src/library/node.ts';
import { fromStoredMarks } from '../../src/plan/facts/stored.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { hitsMessages } from '../../src/plan/rounds.ts';
import type { Repertoire } from '../../src/replicated/search/repertoire.ts';
import type { Fault } from '../../src/system/definition/definition.ts';
import { alone, searchOf } from '../campaign/searches.ts';
import { program } from '../programs/node/programs.ts';

const entry = new URL('../fixtures/replicated/compacting-store.mjs', import.meta.url);
const ADAPTER = `const call = async (path) => (await fetch('http://a/' + path)).json();
  export const add = ({ value }) => call('add/' + value), list = () => call('list');
  export const actions = { compact: () => call('compact') };`;

function faultsOf({ faults }: RunPlan): string {
  const walks = faults.some(({ target }) => target.kind === 'role' && target.role === 'in-turn');
  const counts = [...Map.groupBy(faults, ({ kind }) => kind)].map(([kind, { length }]) => `${length} ${kind}`);
  return `${counts.join(', ')}${walks ? ' (walks)' : ''}`;
}

/** The results are made up, so that only a change of the search changes the file. */
function outcomeOf({ faults, crashTable }: RunPlan, index: number) {
  const point = `site${index % 5} kill`;
  const marks = [`seen:line ${index % 7}`, `work:point ${point}`, ...(crashTable ? [`work:tried ${point}`] : [])];
  const observed = fromStoredMarks(marks.map((mark) => [mark, 2]));
  return { verdict: 'passed', reason: '', property: '', events: 2_000 + 100 * faults.length, ...observed };
}

const smallCluster = (...faults: Fault[]) =>
  systemOf(
    defineSystem({
      services: { a: entry, b: entry, c: entry },
      workload: { kind: 'set', adapter: program(ADAPTER), clients: 1, burstMax: 8 },
      faults: ['process.crash', 'host.power-loss', 'net.partition', 'process.pause', 'action.compact', ...faults],
      http: 'portable',
      durationMs: 2_000,
    }),
  );

it.each([40, 400])('a search of %i runs begins with rounds and scripts, on any number of workers', async (runs) => {
  const system = await smallCluster();
  const namesWith = (workers: number): string[] => {
    const order = new CampaignOrder([{ scenario: 'swarm', variant: 'swarm' }], 1, Infinity);
    const search = new Search(order, system.draw, deriversOf(system), { window: windowFor(runs), runsMax: runs });
    const names: string[] = [];
    const underWay: Slot[] = [];
    while (names.length < Math.min(runs, 90)) {
      const slot = underWay.length < workers ? search.next() : undefined;
      if (slot === undefined) {
        const ended = underWay.pop()!;
        search.report(ended, outcomeOf(search.planOf(ended), ended.index));
      } else {
        underWay.push(slot);
        names.push(`${slot.derived?.kind ?? SEED} ${slot.seed}`);
      }
    }
    return names;
  };
  const names = namesWith(1);
  const sources = names.slice(0, 12).map((name) => name.split(' ')[0]);
  expect(sources).toEqual(expect.arrayContaining(['round', 'scripts']));
  expect(sources.slice(0, 2)).toEqual([SEED, 'round']);
  expect(namesWith(16)).toEqual(names);
});

it('the first 40 runs of a small cluster are those of first-runs.txt', async () => {
  const system = await smallCluster();
  const search = searchOf(system, 1, 1_000);
  const lines = Array.from({ length: 40 }, () => {
    const slot = search.next()!;
    const plan = search.planOf(slot);
    search.report(slot, outcomeOf(plan, slot.index));
    const strategy = slot.derived?.strategy ?? strategyOfSeed(system, 'portfolio', slot.seed);
    return `${(plan.derived ?? `${SEED} ${slot.seed}`).padEnd(16)}${(strategy || '-').padEnd(13)}${faultsOf(plan)}\n`;
  });
  await expect(lines.join('')).toMatchFileSnapshot('first-runs.txt');
});

it('the first run with rounds has late messages, and chooses message points', async () => {
  const system = await smallCluster('net.clog', 'net.reset');
  const search = new Search(new CampaignOrder([{}], 1, Infinity), system.draw, deriversOf(system));
  const [, { faults, messageTries }] = [1, 2].map(() => search.planOf(search.next()!)) as [RunPlan, RunPlan];
  expect(faults.filter(({ params }) => 'messages' in params).length).toBeGreaterThanOrEqual(3);
  expect([faults.some(hitsMessages), messageTries]).toEqual([true, {}]);
});

describe('a costly cluster', () => {
  /** The first plans of a search, if the run without faults had made so many system calls in its two seconds of work. */
  async function firstPlans(work: number, runsMax: number): Promise<RunPlan[]> {
    const system = await smallCluster('net.clog', 'net.reset', 'dns.failure', 'net.flap', 'disk.slow');
    const { repertoire } = deriversOf(system).find(({ kind }) => kind === 'kinds') as unknown as {
      repertoire: Repertoire;
    };
    Object.assign(repertoire.ground.baseline, { calls: { starts: 1_000, work } });
    const search = new Search(new CampaignOrder([{}], 1, Infinity), system.draw, deriversOf(system), { runsMax });
    return Array.from({ length: runsMax }, () => {
      const slot = search.next()!;
      search.report(slot, outcomeOf(search.planOf(slot), slot.index));
      return search.planOf(slot);
    });
  }

  it('gets each kind of fault before the first seed, and then runs with more and more rounds', async () => {
    const plans = await firstPlans(100_000, 30);
    expect(plans.slice(0, 4).map(({ derived }) => derived)).toEqual(['kinds-0', 'kinds-1', undefined, 'round-3']);
    const kinds = new Set(plans.slice(0, 2).flatMap(({ faults }) => faults.map(({ kind }) => kind)));
    expect([...kinds].filter((kind) => !kind.startsWith('load.'))).toHaveLength(10);
    const ofRounds = plans.filter(({ derived }) => derived?.startsWith('round'));
    expect(ofRounds.slice(0, 4).map(({ faults }) => faults.length)).toEqual([2, 4, 6, 6]);
  });

  it('still gets its seed in a search of one run', async () => {
    expect((await firstPlans(100_000, 1)).map(({ derived, seed }) => [derived, seed])).toEqual([[undefined, 1]]);
  });
});

it('the source for kinds of faults leaves out those that have taken effect, and gives up on the others', async () => {
  const source = alone(deriversOf(await smallCluster()).find(({ kind }) => kind === 'kinds')!);
  const reached = ['process.crash', 'host.power-loss', 'action.compact'].map((kind) => [`fault:${kind}`, 1]);
  source.learn({ reached });
  const kindsOf = (name: string): string[] | undefined => {
    const faults = source.derive(name)?.faults;
    source.learn({ reached, derived: name });
    return faults?.flatMap(({ kind }) => (kind.startsWith('load.') ? [] : kind)).sort();
  };
  const open = ['net.partition', 'process.pause'];
  expect(['kinds-2', 'kinds-3', 'kinds-4'].map(kindsOf)).toEqual([open, open, undefined]);
});
