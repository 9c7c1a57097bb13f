import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CampaignOrder } from '../../src/campaign/order.ts';
import { deriversOf } from '../../src/campaign/search/derivers.ts';
import { sourcesOf } from '../../src/campaign/search/lanes.ts';
import { runSearch } from '../../src/campaign/search/loop.ts';
import { Search } from '../../src/campaign/search/search.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { System } from '../../src/engine/system.ts';
import { defineSystem, type VaryingDefinition } from '../../src/library/node.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { ROUND } from '../../src/plan/rounds.ts';
import { clusterDefinitionsOf } from '../../src/system/definition/clusters.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

const FIXTURES = join(import.meta.dirname, '../fixtures/replicated');
const WORKLOAD = { kind: 'set', adapter: join(FIXTURES, 'file-store-adapter.mjs'), clients: 1, burstMax: 0 } as const;

describe('the key `cluster`', () => {
  const namesOf = (settings: VaryingDefinition['settings'], cluster: VaryingDefinition['cluster']): string[] =>
    clusterDefinitionsOf({ settings, cluster, workload: WORKLOAD }).map(({ values }) => Object.values(values).join());
  const reading =
    (...names: string[]): VaryingDefinition['cluster'] =>
    (values) => ({ services: Object.fromEntries(names.map((name) => [`n${values[name]}`, 'a.js'])) });

  it('gives a cluster for each combination of the settings that it reads, and first those with new values', () => {
    const settings = { voters: [3, 1, 5], learners: [0, 1], batch: [64, 2] };
    expect(namesOf(settings, reading('voters', 'learners'))).toEqual(['3,0', '1,1', '5,0', '3,1', '1,0', '5,1']);
  });

  it('finds a setting that it reads only for a later value of another', () => {
    const cluster: VaryingDefinition['cluster'] = (values) => reading(values['a'] === 2 ? 'b' : 'a')(values);
    expect(namesOf({ a: [1, 2], b: [7, 8] }, cluster).sort()).toEqual(['1,7', '1,8', '2,7', '2,8']);
  });

  it.each<[VaryingDefinition['cluster'], RegExp]>([
    [reading('votres'), /it reads votres, which is not a setting/],
    [reading('a', 'b'), /which give 25 clusters, and the limit is 24/],
    [() => ({}), /has no `services`/],
    [() => ({ services: {}, workload: WORKLOAD }), /it returns `workload`, which all clusters share/],
    [() => JSON.parse('{'), /cluster: SyntaxError/],
  ])('is checked: %#', (cluster, message) => {
    expect(() => namesOf({ a: [1, 2, 3, 4, 5], b: [1, 2, 3, 4, 5] }, cluster)).toThrow(message);
  });
});

/** Only n1 has data, and n2 passes requests on. With BROKEN=2, the cluster of two does not sync its renames. */
const CONFIG = `import { defineSystem } from 'firedrill/node';
export default defineSystem({
  name: 'set',
  settings: { voters: process.env.SIZES?.split(',').map(Number) ?? [1, 2], mode: ['first', 'other'] },
  cluster({ voters }) {
    const n1 = { entry: 'file-store.mjs', args: [process.env.BROKEN == voters ? 'rename' : '', '{{mode}}'] };
    return { services: voters === 1 ? { n1 } : { n1, n2: { entry: 'relay.mjs' } } };
  },
  workload: { kind: 'set', adapter: './file-store-adapter.mjs', clients: 1, burstMax: 0 },
  faults: ['host.power-loss'],
  writesNeedQuorum: false,
  durationMs: 500,
});`;

function project(): string {
  const folder = userProject({ 'firedrill.config.mjs': CONFIG });
  for (const name of ['file-store.mjs', 'file-store-adapter.mjs', 'relay.mjs'])
    cpSync(join(FIXTURES, name), join(folder, name));
  return folder;
}

const distinct = (items: readonly unknown[]): unknown[] => [...new Set(items)].sort();

describe('a search of several clusters', () => {
  const defined = defineSystem({
    name: 'sizes',
    settings: { voters: [1, 2], mode: ['first', 'other'] },
    cluster: ({ voters }) => ({
      services: {
        n1: { entry: join(FIXTURES, 'file-store.mjs'), args: ['', '{{mode}}'] },
        ...(voters === 2 && { n2: { entry: join(FIXTURES, 'relay.mjs') } }),
      },
    }),
    workload: WORKLOAD,
    durationMs: 500,
  });

  /** Every run passes at once, so nothing is simulated but the runs without faults. */
  async function plansOf(system: System, runsMax: number, width: number): Promise<RunPlan[]> {
    const order = new CampaignOrder([{ scenario: 'sizes-swarm', variant: 'swarm' }], 1, Infinity);
    const search = new Search(order, system.draw, sourcesOf(system, deriversOf), { runsMax });
    const plans: RunPlan[] = [];
    await runSearch(search, {
      width: () => width,
      isOver: () => false,
      async run(slots) {
        await Promise.resolve();
        for (const slot of slots) {
          plans[slot.index] = search.planOf(slot);
          search.report(slot, { verdict: 'passed', reason: '', property: '', events: 1_000, reached: [] });
        }
      },
    });
    return plans;
  }

  it('prepares a cluster only when a run needs it', async () => {
    const system = await systemOf(defined);
    const prepared = (): boolean[] => system.clusters!.all.map(({ isPrepared }) => isPrepared);
    await plansOf(system, 1, 4);
    expect(prepared()).toEqual([true, false]);
    expect((await plansOf(system, 2, 4)).map(({ cluster }) => [cluster.chosen, cluster.replicaCount])).toEqual([
      [{ voters: '1' }, 1],
      [{ voters: '2' }, 2],
    ]);
    expect(prepared()).toEqual([true, true]);
  });

  it('gives every value the rounds and the scripts, with any number of workers', async () => {
    const system = await systemOf(defined);
    const plans = await plansOf(system, 30, 1);
    expect(await plansOf(system, 30, 3)).toEqual(plans);
    const sizesOf = (source: string): unknown[] =>
      distinct(plans.filter(({ derived }) => derived?.startsWith(source)).map(({ cluster }) => cluster.replicaCount));
    expect(['round', 'scripts', 'storm'].map(sizesOf)).toEqual(Array(3).fill([1, 2]));
    for (const { name, draw } of system.generators!.filter(({ name }) => ['rounds', 'copies'].includes(name))) {
      const modes = Array.from({ length: 16 }, (_, seed) => draw(seed).settings!['chosen.mode']);
      expect([name, distinct(modes)]).toEqual([name, ['first', 'other']]);
    }
    const rounds = plans.flatMap(({ cluster, faults }) => (cluster.replicaCount === 1 ? faults : []));
    const ways = rounds.filter(({ kind }) => kind === ROUND).map(({ params }) => params['away'] ?? 'cut');
    expect(ways).toContain('power');
    expect(ways).not.toContain('cut');
  });
});

describe('the commands', () => {
  it('claim no value that no run had', async () => {
    const folder = project();
    const { code, out } = await inProcess(folder, 'fuzz', '--seeds', '1', '--jobs', '1');
    expect(out).toMatch(/^Clusters +voters=1: 1 run\n +voters=2: no run$/m);
    expect(out).toMatch(/^Left out +voters=2 and mode=\w+, with which no run got to its last checks/m);
    expect(code).toBe(0);
    writeFileSync(join(folder, 'firedrill.gate.yaml'), 'version: 1\nname: short\nrandom: {seeds: 1}\n');
    const gate = await inProcess(folder, 'gate', '--commit', 'c0ffee', '--jobs', '1');
    expect([gate.code, gate.out]).toEqual([2, expect.stringContaining('no run with voters=2 got to its last checks')]);
  });

  it('pass a gate where the config lists only one size', async () => {
    const folder = project();
    vi.stubEnv('SIZES', '2');
    onTestFinished(() => void vi.unstubAllEnvs());
    writeFileSync(join(folder, 'firedrill.gate.yaml'), 'version: 1\nname: short\nrandom: {seeds: 2}\n');
    const { code, out } = await inProcess(folder, 'gate', '--commit', 'c0ffee', '--jobs', '1');
    expect(code, out).toBe(0);
  });

  it('find the bug of one size, and replay it while the config lists that size', async () => {
    const folder = project();
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('BROKEN', '2');
    const { code, out } = await inProcess(folder, 'fuzz', '--runs', '4', '--seed', '1', '--jobs', '1', '--fail-fast');
    expect([code, out]).toEqual([1, expect.stringContaining('the run without faults on voters=2')]);
    const [bundle] = globSync(join(folder, 'reports/runs/*.json'));
    expect(JSON.parse(readFileSync(bundle!, 'utf8')).plan.cluster.chosen).toEqual({ voters: '2' });
    vi.stubEnv('SIZES', '2,1');
    expect((await inProcess(folder, 'replay', bundle!, '--rerun')).out).toContain('exactly reproduced');
    vi.stubEnv('SIZES', '1');
    const without = await inProcess(folder, 'replay', bundle!, '--rerun');
    expect([without.code, without.err]).toEqual([64, expect.stringContaining('was made for voters=2')]);
  });

  it('run the cluster that an option or a scenario names', async () => {
    const folder = project();
    mkdirSync(join(folder, 'scenarios/set'), { recursive: true });
    writeFileSync(
      join(folder, 'scenarios/set/relay.yaml'),
      'id: relay\nsettings: {chosen.voters: 2}\ninject: [{label: down, fault: host.down, target: n2, for: 1s}]\n',
    );
    const membersIn = async (...words: string[]): Promise<string | undefined> => {
      const { code, out, err } = await inProcess(folder, 'run', ...words, '--seed', '1', '--jobs', '1', '--table');
      expect(code, out + err).toBe(0);
      return /read back from (\d of \d)/.exec(out)?.[1];
    };
    expect(await membersIn('relay')).toBe('2 of 2');
    expect(await membersIn('set-swarm', '--setting', 'voters=2,mode=other')).toBe('2 of 2');
    expect(await membersIn('quorum-loss')).toBe('1 of 1');
    const file = join(folder, 'scenarios/set/relay.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('voters: 2', 'voters: 7').replace('n2', 'n1'));
    expect((await inProcess(folder, 'run', 'relay')).err).toContain('selects no cluster of set');
    const wrong = await inProcess(folder, 'run', 'quorum-loss', '--setting', 'voters=7');
    expect([wrong.code, wrong.err]).toEqual([64, expect.stringContaining('does not list 7 for voters')]);
  });
});
