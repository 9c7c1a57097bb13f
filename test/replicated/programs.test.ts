import { describe, expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import {
  defineMaelstrom,
  defineSystem,
  explore,
  type Isolation,
  type MaelstromDefinition,
  postgres,
  replay,
  STORAGE_FAULTS,
  type SystemDefinition,
} from '../../src/library/node.ts';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { program } from '../programs/node/programs.ts';
import { skipWithout } from '../support/servers.ts';
import { everyNth, REPETITION } from '../support/sweep.ts';
import { endings } from './runs.ts';

const fixture = (name: string) => new URL(`../fixtures/replicated/${name}`, import.meta.url);
const SHORT = { faults: [], durationMs: 1_000, timeoutMs: 3_000 };

function fileStore(bug: string, more: Partial<SystemDefinition>) {
  return defineSystem({
    services: { store: { entry: fixture('file-store.mjs'), args: [bug], restartMs: 2_000 } },
    workload: { kind: 'set', adapter: fixture('file-store-adapter.mjs'), clients: 1 },
    http: 'portable',
    ...SHORT,
    ...more,
  });
}

it('a lost write is explained by the rename that was never synced', async () => {
  await expect(
    explore(fileStore('rename', { faults: ['host.power-loss'] }), { shrinkRuns: 10, shrinkMs: 180_000 }),
  ).rejects.toThrow(/^(?=.*#1 add v\d+ on store is acknowledged).*never synced: the rename of set.new to set/s);
});

it('a node may refuse damaged data, but must not serve it', async () => {
  const strikes = [
    { fault: 'disk.bit-rot', host: 'store', atMs: 900 },
    { fault: 'host.power-loss', host: 'store', atMs: 901 },
  ] as const;
  const refusing = await replay(fileStore('', { strikes }), 1);
  expect([refusing.verdict, refusing.story]).toEqual(['passed', expect.stringContaining('the file is damaged')]);
  expect(await endings(fileStore('trusts', { strikes }), 5, 'invented')).toContain('invented');
});

it.each(everyNth(2, STORAGE_FAULTS))('%s hits no more nodes than `damage` allows', async (fault) => {
  const node = program(`import { appendFileSync } from 'node:fs';
    setInterval(() => appendFileSync('log', 'x'.repeat(9000), { flush: true }), 200);`);
  const strikes = ['a', 'b', 'c'].map((host, at) => ({ fault, host, atMs: 500 + 400 * at }));
  const system = defineSystem({ services: { a: node, b: node, c: node }, ...SHORT, strikes, damage: { nodes: 2 } });
  expect((await runSeed(await systemOf(system), 1, false)).result.faultsFired).toEqual(['s1', 's2']);
});

it('a client keeps up to `inFlight` operations under way, and each gets its own answer', async () => {
  const workload = { kind: 'set', adapter: fixture('file-store-adapter.mjs'), clients: 1, inFlight: 4 } as const;
  const system = await systemOf(fileStore('', { workload }));
  const { result, subject } = await runOn(system, system.draw(1), { recording: false });
  const answered = subject.evidence.attempts.filter(({ outcome }) => outcome === 'ok');
  const openAt = (seq: number) => answered.filter(({ callSeq, returnSeq }) => callSeq <= seq && seq < returnSeq).length;
  expect(Math.max(...answered.map(({ callSeq }) => openAt(callSeq)))).toBe(4);
  expect(result.verdict).toBe('passed');
});

it('an action of the adapter runs as a fault', () => explore(fileStore('', { faults: ['action.look'] }), { seeds: 1 }));

it('the seed chooses among listed settings, and the plan records its choice', async () => {
  const entry = program(`import { readFileSync } from 'node:fs';
    console.log(process.argv[2], process.env.SIZE, readFileSync('config', 'utf8'));`);
  const a = { entry, args: ['-s{{size}}'], env: { SIZE: '{{size}}' }, files: { config: '{{size}} {{own}}' } };
  const withSettings = (settings: Record<string, number[]>) =>
    systemOf(defineSystem({ services: { a }, ...SHORT, settings }));
  const system = await withSettings({ size: [1, 2] });
  const sizes = new Set();
  for (let seed = 1; seed <= 8; seed++) {
    const { result, subject } = await runOn(system, system.draw(seed), { recording: false });
    const size = result.plan.settings!['chosen.size'];
    expect(subject.evidence.logs(0)[0]).toBe(`-s${size} ${size} ${size} {{own}}`);
    sizes.add(size);
  }
  expect(sizes).toEqual(new Set(['1', '2']));
  await expect(withSettings({ seize: [1] })).rejects.toThrow('nothing uses seize');
});

const serving = (module: string, answer: string) =>
  `(await import('node:${module}')).createServer(${answer}).listen(80, '127.0.0.1')`;

it.each<[string, SystemDefinition['state']]>([
  ["(await import('firedrill/probes')).exposeState(() => ({ term }))", 'exposed'],
  [
    serving('http', `(_, out) => out.end('term{of="a"} 9\\nterm{of="b"} ' + term)`),
    { port: 80, path: '/metrics', read: ({ metric }) => ({ term: metric('term', { of: 'b' }) }) },
  ],
  [
    serving('net', "(socket) => socket.on('data', () => socket.end(String(term)))"),
    { port: 80, body: 'term', read: ({ text }) => ({ term: Number(text) }) },
  ],
])('the state is read from %s', async (source, state) => {
  const withEnd = (end: string) => {
    const entry = program(`let term = 0; setInterval(() => ++term > 2 && (${end}), 400); ${source}`);
    return defineSystem({ services: { a: { entry, restart: 'always' } }, state, ...SHORT, durationMs: 2_500 });
  };
  expect(await endings(withEnd('term = 0'), 1)).toEqual(['term never falls']);
  expect(await endings(withEnd('process.exit()'), 1)).toEqual(['passed']);
});

it.each([
  ['export const add = () => {}', /main.mjs has no function list/],
  ['export const add = () => {}, list = () => [1]', /returned \[ 1 \] for list.*expected an array of strings/],
  ['\nexport const add = () => fecth(), list = add', /fecth is not defined at main.mjs:2/],
  ["export const add = () => fetch('http://store:81'), list = add", /no successful add.*ECONNREFUSED/],
  [
    "setTimeout(() => { throw new Error('closed') }); export const add = () => {}, list = () => []",
    /crashes with Error: closed at main.mjs:1/,
  ],
  ['export const add = (', /main.mjs/],
])('the adapter %j is bad input', async (source, text) => {
  const system = fileStore('', { workload: { kind: 'set', adapter: program(source), clients: 1 } });
  await expect(replay(system, 1)).rejects.toMatchObject({ code: 'bad-input', message: expect.stringMatching(text) });
});

describe('Maelstrom', () => {
  const cluster = (workload: MaelstromDefinition['workload'], ...args: string[]) =>
    defineMaelstrom({ command: ['node', ...args], workload, nodes: 2, root: fixture('.'), ...SHORT });

  it.each(['lin-kv', 'kafka', 'txn-list-append'] as const)(
    '%s passes on lin-kv, and fails on lww-kv',
    async (workload) => {
      expect(await endings(cluster(workload, 'maelstrom-node.mjs', 'lin-kv'), 1)).toEqual(['passed']);
      const { result } = await runSeed(await systemOf(cluster(workload, 'maelstrom-node.mjs', 'lww-kv')), 1, false);
      expect(result.property).toBe('INV-WORKLOAD');
    },
  );

  it('kafka checks the committed offsets', async () => {
    const forgetful = cluster('kafka', 'maelstrom-node.mjs', 'lin-kv', 'forgets');
    expect(await endings(forgetful, 10, 'lost commit')).toContain('lost commit');
  });

  it.each([
    ['hello', 'not a message: hello'],
    ['{"src":"n0","dest":"c1","body":{"type":"send_ok","in_reply_to":1}}', 'lacks an integer offset'],
  ])('a node that prints %s is bad input', async (line, problem) => {
    await expect(replay(cluster('kafka', '-e', `console.log('${line}')`), 1)).rejects.toThrow(problem);
  });
});

describe('PostgreSQL', REPETITION, () => {
  skipWithout(POSTGRES);

  it.each<[string, Isolation, string]>([
    ['REPEATABLE READ', 'serializable', 'G2'],
    ['SERIALIZABLE', 'serializable', 'passed'],
  ])('under %s, checked as %s, ends with %s', async (level, isolation, ending) => {
    const setup = `CREATE TABLE lists (key text PRIMARY KEY, items text[]); CREATE TABLE level AS SELECT '${level}' AS name`;
    const workload = { kind: 'transactions', isolation, adapter: fixture('postgres-adapter.mjs') } as const;
    const system = defineSystem({ services: { db: postgres({ setup }) }, workload, faults: [], durationMs: 4_000 });
    const seen = await endings(system, ending === 'passed' ? 2 : 20, 'G2');
    expect(seen.filter((each) => each !== 'passed')).toEqual(ending === 'passed' ? [] : [ending]);
  });
});
