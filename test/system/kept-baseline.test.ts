import {
  appendFileSync,
  copyFileSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { setActiveConfig } from '../../src/campaign/active-config.ts';
import { noteRepeated } from '../../src/campaign/settle/first-run.ts';
import { loadConfig } from '../../src/cli/load-config.ts';
import { type BaselineUse, prepared } from '../../src/engine/systems/defined.ts';
import { defineSystem } from '../../src/library/node.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { ProgramsSubject } from '../../src/system/run/programs-subject.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { userProject } from '../support/user-project.ts';

needs('perl');

const SCRIPT = 'cat data "$MOUNT/data" >copy; test -e flag; echo conf/*; exec ./node infinity';
const STATUS_SERVER = `use IO::Socket::INET; $server = IO::Socket::INET->new(LocalPort => 80, Listen => 5, ReuseAddr => 1);
  while ($client = $server->accept) { <$client>; print $client "up $ENV{API_TOKEN}"; close $client }`;
let root: string;
let mount: string;
let cache: string;

beforeEach(async () => {
  root = scratch({ data: 'one', 'conf/a': '', 'client.mjs': 'import "./part.mjs"', 'part.mjs': '1', unread: '' });
  mount = scratch({ data: 'one' });
  copyFileSync('/bin/sleep', join(root, 'node'));
  // The tracer is compiled into the usual cache.
  (await import('../../src/system/programs/tracer.ts')).tracer();
  cache = scratch();
  vi.stubEnv('FIREDRILL_CACHE', cache);
});
afterEach(() => void vi.unstubAllEnvs());

const services = (more: object = {}) => ({
  n1: { command: ['sh', '-c', SCRIPT], mounts: [mount], env: { MOUNT: mount }, ...more },
});

async function prepare(more: Partial<SystemDefinition> = {}, use?: BaselineUse) {
  const starts = vi.spyOn(ProgramsSubject.prototype, 'start');
  const clients = { client: join(root, 'client.mjs') };
  const definition = { root, services: services(), clients, logLines: { harmless: [/one/] }, ...more };
  const system = await prepared(defineSystem(definition), use)!;
  const hasRun = starts.mock.calls.length > 0;
  starts.mockRestore();
  return { system, hasRun };
}

const runsWith = async (more?: Partial<SystemDefinition>) => (await prepare(more)).hasRun;

/** The file keeps its size and its time. */
function overwrite(path: string, text: string): undefined {
  const { atime, mtime } = statSync(path);
  writeFileSync(path, text);
  utimesSync(path, atime, mtime);
}

it('a kept baseline gives the same system as a fresh one', async () => {
  const described = async (use: BaselineUse) => {
    const { system, hasRun } = await prepare({ operations: {} }, use);
    const { digest, environment, firstRun } = system;
    const plans = Array.from({ length: 100 }, (_, seed) => system.draw(seed));
    const { traceHash } = (await runOn(system, plans[13]!, { recording: false })).result;
    return { hasRun, digest, environment, firstRun, plans, traceHash };
  };
  const first = await described('kept');
  expect(first.hasRun).toBe(true);
  writeFileSync(join(root, 'unread'), 'changed');
  expect(await described('kept')).toEqual({ ...first, hasRun: false });
  expect(await described('fresh')).toEqual(first);
});

it.each<[string, () => Partial<SystemDefinition> | undefined]>([
  ['a binary that a script starts', () => void appendFileSync(join(root, 'node'), '\0')],
  ['a file of the project', () => overwrite(join(root, 'data'), 'two')],
  ['a mounted file', () => overwrite(join(mount, 'data'), 'two')],
  ['a module of a client', () => overwrite(join(root, 'part.mjs'), '2')],
  ['a file that is gone', () => void rmSync(join(root, 'data'))],
  ['a file that was absent', () => void writeFileSync(join(root, 'flag'), '')],
  ['a folder that was listed', () => void writeFileSync(join(root, 'conf/b'), '')],
  ['a variable', () => ({ services: services({ env: { MOUNT: mount, MODE: 'fast' } }) })],
  ['a given file', () => ({ services: services({ files: { data: 'two' } }) })],
  ['a number in the config', () => ({ durationMs: 300 })],
  ['a pattern in the config', () => ({ logLines: { harmless: [/two/] } })],
  ['the kept file', () => overwrite(join(cache, 'baselines', readdirSync(join(cache, 'baselines'))[0]!), 'damaged')],
])('a change of %s is noticed', async (_, change) => {
  expect([await runsWith(), await runsWith()]).toEqual([true, false]);
  expect(await runsWith(change())).toBe(true);
});

const reporting = (term: () => number, env = {}): Partial<SystemDefinition> => ({
  services: { n1: { command: ['perl', '-e', STATUS_SERVER], env } },
  state: { port: 80, body: '\n', read: ({ text }) => ({ role: 'leader', term: term(), extra: { text } }) },
  durationMs: 500,
});

it('a change of a value that state.read closes over is noticed', async () => {
  let term = 1;
  const definition = reporting(() => term);
  expect([await runsWith(definition), await runsWith(definition)]).toEqual([true, false]);
  term = 2;
  expect(await runsWith(definition)).toBe(true);
});

it('a baseline is kept for as long as ready and atEnd answer as they did', async () => {
  let readyUs = 0;
  const definition: Partial<SystemDefinition> = {
    ready: ({ logs, nowUs }) => logs('n1').includes('conf/a') && nowUs > readyUs,
    atEnd: ({ logs, fail }) => logs('n1').length > 0 || fail('silent'),
  };
  const fresh = await prepare(definition, 'fresh');
  expect(await runsWith(definition)).toBe(true);
  const kept = await prepare(definition);
  expect([kept.hasRun, kept.system.digest]).toEqual([false, fresh.system.digest]);
  readyUs = 500_000;
  expect(await runsWith(definition)).toBe(true);
});

it('a failed baseline is kept once it has come twice', async () => {
  const failing = (...words: string[]) => ({ clients: { client: { command: ['false', ...words] } } });
  expect([await runsWith(failing()), await runsWith(failing()), await runsWith(failing())]).toEqual([
    true,
    true,
    false,
  ]);
  const { system } = await prepare(failing('again'));
  noteRepeated((await runOn(system, system.firstRun!.failedPlans[0]!, { recording: false })).result);
  const kept = await prepare(failing('again'));
  expect([kept.hasRun, kept.system.firstRun]).toEqual([false, { ...system.firstRun, isRepeated: true }]);
});

it.each<[string, () => Partial<SystemDefinition>]>([
  ['has an asynchronous atEnd', () => ({ async atEnd() {} })],
  ['has an atEnd that collects what it sees', (seen: unknown[] = []) => ({ atEnd: ({ nowUs }) => seen.push(nowUs) })],
  [
    'reads a file that changes meanwhile',
    () => {
      const perl = { command: ['perl', '-e', `open FILE, "data"; ${STATUS_SERVER}`] };
      return { ...reporting(() => overwrite(join(root, 'data'), 'two') ?? 1), services: { n1: perl } };
    },
  ],
])('a baseline that %s is not kept', async (_, definition) => {
  expect([await runsWith(definition()), await runsWith(definition())]).toEqual([true, true]);
});

it('a baseline that shows a secret of the definition is kept, and its file does not show it', async () => {
  const definition = reporting(() => 1, { API_TOKEN: 'x7Kq92mVb41Lp0sT' });
  expect([await runsWith(definition), await runsWith(definition)]).toEqual([true, false]);
  const file = readFileSync(join(cache, 'baselines', readdirSync(join(cache, 'baselines'))[0]!));
  const content = zstdDecompressSync(file.subarray(20));
  expect(['x7Kq92mVb41Lp0sT', 'leader'].filter((each) => content.includes(each))).toEqual([]);
});

const PROJECT = {
  'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
    const ready = () => { throw new Error('the system has run'); };
    export default defineSystem({ name: 'db', services: { n1: { command: ['sleep', '1000'] } }, operations: {}, ready });`,
  'scenarios/db/crash.yaml': 'id: crash\nsystem: db\ninject: [{label: crash, fault: process.crash, target: n1}]',
};

it('lint starts no cluster', () => {
  vi.unstubAllEnvs();
  const args = ['lint', 'scenarios/db/crash.yaml', '--config', 'firedrill.config.mjs'];
  expect(firedrillIn(userProject(PROJECT), ...args)).toMatchObject({ code: 0, err: '' });
});

it('list and explain ask for no baseline, and a gate for a fresh one', async () => {
  onTestFinished(() => setActiveConfig(undefined));
  const config = join(userProject(PROJECT), 'firedrill.config.mjs');
  const uses: unknown[] = [];
  for (const command of ['list', 'explain', 'gate'])
    await loadConfig(
      command,
      { config },
      () => {},
      async (_, use) => void uses.push(use),
    );
  expect(uses).toEqual(['none', 'none', 'fresh']);
});
