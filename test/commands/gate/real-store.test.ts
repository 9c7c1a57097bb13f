import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { projectOf } from '../../programs/linux/code/kit.ts';
import { compiled } from '../../programs/linux/kit.ts';
import { lightKvStore } from '../../programs/linux/kv-store.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { everyNth, sweep } from '../../support/sweep.ts';

const root = compiled({
  adapter: ['kv-adapter.c'],
  sound: ['-g', '-DSKIPS=0', 'kv.c'],
  unsynced: ['-g', '-DSKIPS=8', 'kv.c'],
  aborts: ['-g', '-DSKIPS=0', '-DABORTS=1', 'kv.c'],
  empties: ['-g', '-DSKIPS=0', '-DABORTS=2', 'kv.c'],
});

describe('behind an accepted crash', () => {
  const waiver = {
    scenario: 'kv-swarm',
    signature: 'INV-NO-EXCEPTION @ crash at kv',
    stack: 'close_statistics < shut_down',
    reason: 'harmless',
  };
  const files = {
    'firedrill.accepted.yaml': JSON.stringify({ version: 1, waivers: [waiver] }),
    'firedrill.gate.yaml': 'version: 1\nname: x\nrandom: {runs: 3}\nwaived_max: 100%\n',
  };
  const ending = async (binary: string, line: string) => {
    copyFileSync(join(root, binary), join(root, 'kv'));
    const folder = projectOf({ ...lightKvStore(root, 'kv'), faults: ['process.terminate', 'process.pause'] }, files);
    const { code, out, err } = await inProcess(folder, ...line.split(' '), '--jobs', '1');
    return { code, said: out + err };
  };
  const lines = ['fuzz --seeds 1..3 --verbose', 'explore --seeds 1..3 --shrink-for 1s', 'gate --commit a --verbose'];

  it.each(everyNth(2, lines))('%s finds lost data', async (line) => {
    expect(await ending('empties', line)).toMatchObject({
      code: 1,
      said: expect.stringMatching(/spared-\d+|a run behind an accepted failure/),
    });
  });

  it.each(sweep(lines.slice(0, 1), lines))('%s passes if nothing else is wrong', async (line) => {
    expect(await ending('aborts', line)).toMatchObject({ code: 0, said: expect.stringContaining('harmless') });
  });
});

it.each(['fuzz --seeds 1', 'gate --commit a --policy ../firedrill.gate.yaml'])(
  '%s reads the corpus beside a config in another folder',
  async (line) => {
    const policy = { 'firedrill.gate.yaml': 'version: 1\nname: x\nrandom: {runs: 1}\n' };
    const project = projectOf(lightKvStore(root, 'sound'), policy);
    for (const name of ['corpus', 'below']) mkdirSync(join(project, name));
    writeFileSync(join(project, 'corpus/broken.json'), '{');
    const config = readdirSync(project).find((name) => name.startsWith('firedrill.config'));
    const ended = await inProcess(join(project, 'below'), ...line.split(' '), '--config', `../${config}`);
    expect(ended).toMatchObject({ code: 64, err: expect.stringContaining('broken.json') });
  },
);

it('shards in folders of their own make every retest, find the canary, and give an attestation that holds', {
  timeout: 900_000,
}, async () => {
  const store = { ...lightKvStore(root, 'kv'), operations: { releases: { bad: { command: ['./unsynced'] } } } };
  const policy =
    'version: 1\nname: x\nrandom: {seeds: 2}\ncanaries: {releases: [bad]}\ncoverage: {functions: [append]}\n';
  const [home, ...others] = [0, 1, 2].map(() => projectOf(store, { 'firedrill.gate.yaml': policy }));
  const run = (folder: string, line: string) => inProcess(folder, ...line.split(' '));
  copyFileSync(join(root, 'unsynced'), join(root, 'kv'));
  await run(home, 'run kv-swarm --seed 1 --bundle --jobs 1');
  const bundle = readdirSync(join(home, 'reports/runs')).find((name) => name.endsWith('.json'));
  expect(await run(home, `corpus add reports/runs/${bundle} --note unsynced --runs 4 --jobs 1`)).toMatchObject({
    code: 0,
  });
  const [name] = readdirSync(join(home, 'corpus'));
  const entry = readFileSync(join(home, 'corpus', name));
  for (const folder of [home, ...others]) {
    mkdirSync(join(folder, 'corpus'), { recursive: true });
    for (const each of [name, `second-${name}`]) writeFileSync(join(folder, 'corpus', each), entry);
  }
  copyFileSync(join(root, 'sound'), join(root, 'kv'));
  for (const [at, folder] of others.entries()) {
    const { code, err } = await run(folder, `gate --commit a --jobs 1 --shard ${at + 1}/2`);
    expect([code, err.match(/retesting corpus file/g)?.length], err).toEqual([0, 1]);
  }
  const merge = `gate --verbose --commit a --merge ${others.map((folder) => join(folder, 'reports')).join(' ')}`;
  const { code, out, err } = await run(home, merge);
  expect([code, out.match(/corpus file [^;]* and none failed/g)?.length], out + err).toEqual([0, 2]);
  expect(out).toContain('1 of 1 canary found');
  expect(firedrillIn(home, 'gate', '--verify', 'reports/gate/attestation.json').code).toBe(0);
  copyFileSync(join(root, 'aborts'), join(root, 'kv'));
  expect(await run(home, merge)).toMatchObject({ code: 64, err: expect.stringContaining('another build of kv') });
});
