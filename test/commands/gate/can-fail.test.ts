import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { projectOf } from '../../programs/linux/code/kit.ts';
import { compiled } from '../../programs/linux/kit.ts';
import { lightKvStore } from '../../programs/linux/kv-store.ts';
import { raftProject } from '../../programs/linux/raft-store.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';

const root = compiled({
  adapter: ['kv-adapter.c'],
  sound: ['-g', '-DSKIPS=0', 'kv.c'],
  unsynced: ['-DSKIPS=8', 'kv.c'],
  forgetful: ['-DSKIPS=0', '-DNAME=(unlink("1.log"),"1.log")', 'kv.c'],
  inMemory: ['-DSKIPS=0', '-DNAME="/dev/shm/1.log"', 'kv.c'],
});

const DEMANDS = 'read_back: all\ncanaries: {built_in: [no-sync, old-disks]}';

async function gateOf(definition: object, keys = DEMANDS, ...flags: string[]) {
  const folder = projectOf(definition, { 'firedrill.gate.yaml': `version: 1\nname: x\nrandom: {runs: 2}\n${keys}\n` });
  const { code, out, err } = await inProcess(folder, 'gate', '--verbose', '--commit', 'a', '--jobs', '1', ...flags);
  return { code, out, said: out + err, folder };
}

/** The sound store, with an adapter that has these exports. */
function withAdapter(exports: string) {
  const source = `import { connect } from 'node:net';
    const ask = (host, line, signal) => new Promise((resolve, reject) => {
      let answer = '';
      const socket = connect({ host, port: 7000, signal }, () => socket.write(line.padEnd(40)));
      socket.on('error', reject).on('close', () => reject(new Error('no answer'))).on('data', (bytes) => {
        if ((answer += bytes).length < 40) return;
        resolve(answer.slice(1).trim() || null);
        socket.destroy();
      });
    });
    ${exports}`;
  const store = lightKvStore(root, 'sound');
  const folder = scratch({ 'adapter.mjs': source });
  return {
    ...store,
    workload: { ...store.workload, clients: 1, adapter: { entry: join(folder, 'adapter.mjs'), root: folder } },
  };
}

it('a sound store finds both canaries, says so at once, and keeps their runs apart', async () => {
  const { code, out, said, folder } = await gateOf(lightKvStore(root, 'sound'));
  expect(code, said).toBe(0);
  for (const summary of [out, readFileSync(join(folder, 'reports/gate/summary.md'), 'utf8').replaceAll('\\', '')])
    expect(summary.split('\n', 12).join('\n')).toMatch(
      /2 runs with random faults.*crash points tried.*Canaries: found 2 of 2.*Data: .*1 of 1 node.*at least 40/s,
    );
  expect(out).toContain('2 runs: 2 passed');
  const [bundle] = /reports\/gate\/canaries\/\S+/.exec(out)!;
  for (const line of [`accept ${bundle} --reason x`, `corpus add ${bundle} --note x`])
    expect(await inProcess(folder, ...line.split(' '))).toMatchObject({
      code: 64,
      err: expect.stringContaining('planted a bug'),
    });
  expect((await inProcess(folder, 'replay', '--verbose', bundle)).out).toContain('firedrill has planted a bug');
});

it('a pass without a client says so in its first line, and is none if canaries are demanded', async () => {
  const idle = { name: 'idle', root, services: { n1: { command: ['./sound'] } }, requireWork: false };
  const { out, folder } = await gateOf(idle, '');
  expect(out).toMatch(/\ngate PASSED.*no client, so no answer was checked\n$/);
  expect((await inProcess(folder, 'fuzz', '--seed', '1', '--jobs', '1')).out).toMatch(
    /^fuzz PASSED.*no answer was checked/m,
  );
  expect(await gateOf(idle)).toMatchObject({ code: 1, out: expect.stringContaining('add `workload` and an adapter') });
});

it('an adapter that answers reads from its own memory misses the canaries', async () => {
  const forgetful = withAdapter(`const known = new Map();
    export const put = ({ node, key, value, signal }) => ask(node, key + ' ' + value, signal).then(() => void known.set(key, value));
    export const get = ({ node, key, signal }) => ask(node, key, signal).then(() => known.get(key) ?? null);`);
  const { code, said } = await gateOf(forgetful);
  expect([code, said]).toEqual([1, expect.stringMatching(/old-disks was not found.*nothing from its own memory/)]);
  expect(said).toContain('2 runs: 2 passed');
});

it('an adapter that asks one node does not pass', REPETITION, async () => {
  const store = withAdapter(`export const get = ({ key, signal }) => ask('n1', key, signal);
    export const put = async ({ key, value, signal }) => void (await ask('n1', key + ' ' + value, signal));`);
  const { code, said } = await gateOf({
    ...store,
    services: { ...store.services, n2: store.services.n1 },
    writesNeedQuorum: false,
  });
  expect([code, said]).toEqual([2, expect.stringContaining('send each request to the `node` that it names')]);
});

describe('a log whose writes return offsets, and which has dumps', () => {
  /** The store of the benchmark, with these changes to its adapter and its definition. */
  function gateWith(changes: Record<string, [RegExp, string]>) {
    const folder = raftProject();
    for (const [file, [pattern, text]] of Object.entries(changes))
      writeFileSync(join(folder, file), readFileSync(join(folder, file), 'utf8').replace(pattern, text));
    const policy =
      'version: 1\nname: x\nrandom: {runs: 1}\nread_back: all\ncanaries: {built_in: [old-disks], seeds_max: 1}';
    writeFileSync(join(folder, 'firedrill.gate.yaml'), policy);
    // With the seeds of this commit, a check sees the repeated offset before the last reads would begin.
    return inProcess(folder, 'gate', '--verbose', '--commit', 'b', '--jobs', '1');
  }

  it('does not pass if the adapter remembers its reads, although an offset comes twice', REPETITION, async () => {
    const remembering = `const known = [];
      export const append = (request) => write(request, 'append', request.value).then((offset) => (known.push({ offset, value: request.value }), offset));
      export const read = (request) => askNode(request, 'status').then(() => known.filter(({ offset }) => offset >= request.from));`;
    const { code, out } = await gateWith({
      'adapter.mjs': [/export const append.*\n.*/, remembering],
      'definition.mjs': [/dump: true/, 'clients: 1'],
    });
    expect([code, out]).toEqual([1, expect.stringMatching(/old-disks was not found: a read returned a value/)]);
  });

  it('does not pass if all reads and dumps come from one node', async () => {
    const asked = "await attempt(command === 'status' ? node : 'n1', command)";
    const { code, out } = await gateWith({ 'adapter.mjs': [/await attempt\(node, command\)/, asked] });
    expect([code, out]).toEqual([2, expect.stringContaining('send each request to the `node` that it names')]);
  });
});

it('a power loss takes data in /dev/shm, and a kill does not', async () => {
  const store = lightKvStore(root, 'inMemory');
  const { code, said } = await gateOf(store);
  expect([code, said]).toEqual([1, expect.stringContaining('keep it on a disk instead')]);
  expect(said).toContain('0 of 2 canaries found and 2 undecided');
  expect(said).not.toMatch(/canary-survived|NOT found/);
  expect((await gateOf({ ...store, faults: ['process.crash'] }, '')).code).toBe(0);
});

it('data that a restart loses anyway does not count as finding old disks', async () => {
  const store = { ...lightKvStore(root, 'forgetful'), faults: ['process.pause'], finalRestart: false };
  expect(await gateOf(store, 'canaries: {built_in: [old-disks], seeds_max: 1}')).toMatchObject({
    code: 1,
    out: expect.stringMatching(/a restart of all nodes ends in INV-WORKLOAD.*even without it/),
  });
});

it('a store that promises no durability has to say so', async () => {
  const store = { ...lightKvStore(root, 'unsynced'), faults: ['process.crash'] };
  expect(await gateOf(store)).toMatchObject({ code: 1, out: expect.stringContaining('"durability: none"') });
  const keys = `${DEMANDS}\ndurability: none\nscenarios: {names: [disk-full]}`;
  expect(await gateOf(lightKvStore(root, 'unsynced'), keys)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Canaries: found 1 of 1.*\nLeft out: .*power losses kept all writes/s),
  });
});

it('a store in memory is spared the scenarios that cut the power of its quorum', REPETITION, async () => {
  const store = { ...lightKvStore(root, 'forgetful'), faults: ['process.pause'], finalRestart: false };
  expect(await gateOf(store, `${DEMANDS}\ndurability: none\nscenarios: {names: [torn-writes]}`)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Left out: .*; torn-writes, in which a store in memory/s),
  });
});

it('the report of strength notices the sync of the log, and not that of its folder, which the other covers', async () => {
  const { code, out, said } = await gateOf(lightKvStore(root, 'sound'), '', '--strength', '--json');
  expect(code, said).toBe(0);
  expect(JSON.parse(out).sites).toMatchObject([
    { file: '*.log', functions: ['main'], failure: expect.stringContaining('INV-WORKLOAD') },
    { file: '.', failure: null, runs: 2, reached: 2 },
  ]);
});
