/** What the search and a gate make of a small store whose pods are replaced. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { readConfig } from '../../../src/campaign/config.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import type { DefinedSystem } from '../../../src/library/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { REPETITION } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { needs } from '../linux/kit.ts';
import { FIXTURES, layerOf, workFolder, writeLayout } from './kit.ts';
import { claim, mount, service, statefulSet, textOf } from './manifests.ts';

const timeout = 300_000;
const root = workFolder();
if (needs('cc'))
  beforeAll(() => {
    execFileSync('cc', ['-static', '-pthread', '-o', 'store', join(FIXTURES, 'set-store.c')], {
      cwd: root,
      stdio: 'pipe',
    });
    writeLayout(join(root, 'image'), { layers: [layerOf({ 'bin/store': readFileSync(join(root, 'store')) })] });
  });

const ADAPTER = `import { connect } from 'node:net'; import { text } from 'node:stream/consumers';
  async function call({ node, signal }, line) {
    const lines = (await text(connect({ host: node, port: 7000, signal }).end(line + '\\n'))).split('\\n');
    if (lines.pop() !== '.') throw new Error('not stored');
    return [...new Set(lines)];
  }
  export const add = (request) => call(request, 'a ' + request.value), list = (request) => call(request, 'l');`;
const CONFIG = `import { defineSystem, kubernetes } from 'firedrill/node';
  export default defineSystem({
    name: 'pods', durationMs: 1000, timeoutMs: 8000, faults: ['process.terminate'],
    ...kubernetes(new URL('./log.yaml', import.meta.url), { images: { store: '${join(root, 'image')}' }, ignore: ['hostAliases'] }),
    workload: { kind: 'set', clients: 1, everyMs: 500, adapter: new URL('./adapter.mjs', import.meta.url) },
  });`;

function manifests({ resolves = 'always', hasClaim = true, ip = '192.0.2.1' }): string {
  const store = {
    name: 'store',
    image: 'store',
    command: ['store', 'log-0.peers', 'log-1.peers', 'log-2.peers'],
    env: [{ name: 'RESOLVE', value: resolves }],
    resources: { limits: { memory: '1Gi' } },
    volumeMounts: [mount('data', '/data')],
  };
  const pod = {
    containers: [store],
    volumes: [{ name: 'data', emptyDir: {} }],
    terminationGracePeriodSeconds: 1,
    hostAliases: [{ ip }],
  };
  const set = { replicas: 3, podManagementPolicy: 'Parallel', volumeClaimTemplates: hasClaim ? [claim('data')] : [] };
  return textOf([statefulSet(pod, set), service('peers', { clusterIP: 'None', publishNotReadyAddresses: true })]);
}

const projectOf = (choices: Parameters<typeof manifests>[0]): string =>
  userProject({ 'log.yaml': manifests(choices), 'adapter.mjs': ADAPTER, 'firedrill.config.mjs': CONFIG });

/** The first seeds of the default search that replace all pods together, and each in turn. */
async function searchIn(folder: string) {
  const system = await systemOf((await readConfig(join(folder, 'firedrill.config.mjs')))[0] as DefinedSystem);
  const seeds = Array.from({ length: 100 }, (_, at) => at + 1).filter((seed) => {
    const isReplacement = system.generators![0]!.strategyOf!(seed) === 'replacement';
    return isReplacement && system.draw(seed).settings!['podAddresses'] === 'new';
  });
  const [together, inTurn] = [1, 3].map((count) =>
    seeds.find((seed) => system.draw(seed).faults.filter(({ kind }) => kind === 'process.terminate').length === count),
  );
  return { together: together!, inTurn: inTurn!, run: (seed: number) => runSeed(system, seed, false) };
}

it('a store that resolves its peers once fails, and its steps name the old address', { timeout }, async () => {
  const folder = projectOf({ resolves: 'once' });
  const { inTurn } = await searchIn(folder);
  const { code } = await inProcess(folder, 'run', 'pods-swarm', '--seed', `${inTurn}`, '--jobs', '1');
  const bundle = readFileSync(globSync(join(folder, 'reports/runs/*.json'))[0]!, 'utf8');
  expect([code, bundle]).toEqual([1, expect.stringMatching(/still sends to 10\.0\.0\.\d, the old address of log-\d/)]);
});

it('its correction passes, although every pod has moved', { timeout }, async () => {
  const { together, inTurn, run } = await searchIn(projectOf({}));
  for (const seed of [together, inTurn]) {
    const { result, subject } = await run(seed);
    const addresses = subject.servers.map((host) => subject.world.machines[host]!.address).sort();
    expect([result.verdict, ...addresses]).toEqual(['passed', '10.0.0.100', '10.0.0.101', '10.0.0.102']);
  }
});

it('rounds shut pods down, and the store passes the checks after them', { timeout, ...REPETITION }, async () => {
  const words = 'fuzz --strategy rounds --runs 1 --seed 1 --jobs 1 --json'.split(' ');
  const folder = projectOf({});
  writeFileSync(join(folder, 'firedrill.config.mjs'), CONFIG.replace('faults: [', "faults: ['net.partition', "));
  const { code, out } = await inProcess(folder, ...words);
  const { levels } = JSON.parse(out).exercised.rounds;
  expect(levels.find(({ level }) => level === 'shutdown').rounds).toBeGreaterThan(0);
  expect(code).toBe(0);
});

it('a store on an emptyDir loses its data', { timeout }, async () => {
  const { together, run } = await searchIn(projectOf({ hasClaim: false }));
  expect((await run(together)).result.findings[0]?.site).toBe('lost');
});

it('a pass lists what was not simulated, and --verify notices a change in it', { timeout }, async () => {
  const folder = projectOf({ hasClaim: false });
  writeFileSync(join(folder, 'gate.yaml'), 'version: 1\nname: small\nscenarios: {names: [clock-skew], seeds: 1}\n');
  const { code, out } = await inProcess(
    folder,
    'gate',
    '--verbose',
    '--policy',
    'gate.yaml',
    '--jobs',
    '1',
    '--commit',
    'a',
  );
  const file = join(folder, 'reports/gate/attestation.json');
  const { notSimulated } = JSON.parse(readFileSync(file, 'utf8'));
  expect(notSimulated).toEqual(
    ['on an emptyDir', 'hostAliases', 'limits'].map((word) => expect.stringContaining(word)),
  );
  expect([code, out]).toEqual([0, expect.stringContaining(notSimulated.join('; '))]);
  writeFileSync(join(folder, 'log.yaml'), manifests({ hasClaim: false, ip: '192.0.2.2' }));
  expect(JSON.parse((await inProcess(folder, 'gate', '--verify', file, '--json')).out).problems).toEqual([
    `pods: ${notSimulated[1]}: changed`,
  ]);
});
