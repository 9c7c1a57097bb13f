import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { recordingPath } from '../../../src/campaign/storage/bundles/recording-file.ts';
import { register } from '../../../src/cluster/registry/registry.ts';
import { memoryIn, mergedMemory } from '../../../src/commands/fuzz/merged-memory.ts';
import { compiled } from '../../programs/linux/kit.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { storedOf, storeProject } from './kit.ts';

afterAll(() => register());

it('a merged table counts earlier nights once, and keeps the plan of the shard that has reached a target', () => {
  const table = (targets: unknown[], seed = 0) => {
    const runs = [{ plan: { seed }, depth: 0, passed: [['a', 1]] }];
    return JSON.stringify({ targets: { 'crash point': { targets, runs } } });
  };
  const night = { digest: 'd', atStart: table([['a', 5, 0]]) };
  const { atEnd } = mergedMemory([
    {
      ...night,
      atEnd: table(
        [
          ['a', 5, 1],
          ['b', 1, 0],
        ],
        1,
      ),
    },
    { ...night, atEnd: table([['a', 7, 0]], 2) },
    // This one has missed the cache.
    {
      ...night,
      atStart: '{}',
      atEnd: table(
        [
          ['a', 1, 0],
          ['b', 2, 0],
        ],
        3,
      ),
    },
  ]);
  expect(atEnd).toBe(
    table(
      [
        ['b', 3, 0],
        ['a', 8, 0],
      ],
      2,
    ),
  );
});

it('the report of a merge does not pass if the time of one shard ended before its first run', async () => {
  const folder = scratch();
  const run = (line: string) => inProcess(folder, ...line.split(' '));
  for (const shard of [1, 2]) await run(`fuzz --seeds 1..1 --shard ${shard}/2 --jobs 1 --reports s/${shard}`);
  const stem = join(folder, 's/2/campaign-2-of-2');
  const { sha256: _, ...manifest } = JSON.parse(readFileSync(`${stem}.json`, 'utf8'));
  manifest.ending.nothingTested = 'the time ended';
  const sha256 = createHash('sha256')
    .update(JSON.stringify(manifest))
    .update(readFileSync(`${stem}.db`))
    .digest('hex');
  writeFileSync(`${stem}.json`, JSON.stringify({ ...manifest, sha256 }));
  expect((await run('fuzz --merge s --reports all --verbose')).code).toBe(2);
  const { conclusion } = JSON.parse((await run('report all/campaigns.db --format json')).out);
  expect(conclusion).toMatchObject({ exitCode: 2, reasons: [expect.stringContaining('in shard 2/2, the time ended')] });
});

it('a shard without a seed spoils no merge, but one with a further option does', async () => {
  const folder = scratch();
  const run = (line: string) => inProcess(folder, ...line.split(' '));
  const shard = (number: number, more = '') =>
    run(`fuzz --seeds 1..1 --shard ${number}/2 --jobs 1 --reports s/${number} --json${more}`);
  await shard(1);
  await shard(2, ' --runs 1');
  expect(await run('fuzz --merge s')).toMatchObject({
    code: 64,
    err: expect.stringContaining('another --runs: 1 there'),
  });
  await shard(2);
  const { format, ending } = JSON.parse(readFileSync(join(folder, 's/2/campaign-2-of-2.json'), 'utf8'));
  expect([format, ending.nothingTested]).toEqual(['firedrill-fuzz-shard', '']);
  expect((await run('fuzz --merge s')).code).toBe(0);
});

describe('shards of a real store', () => {
  const root = compiled({
    adapter: ['kv-adapter.c'],
    sound: ['-g', '-DSKIPS=0', 'kv.c'],
    unsynced: ['-g', '-DSKIPS=8', 'kv.c'],
  });

  const projectWith = (binary: string) => storeProject(root, binary, {}, (...words) => inProcess('.', ...words));

  it('give one campaign in any order, from which the next night goes on', async () => {
    const [home, other] = [projectWith('sound'), projectWith('sound')];
    const shards = [
      await home.fuzz('--seed 4294967294 --runs 9 --shard 1/2 --reports @/one'),
      await other.fuzz(`--seed 4294967294 --runs 9 --shard 2/2 --reports ${home.folder}/two`),
    ];
    const merged = await home.fuzz('--merge @/one @/two --reports @/all');
    expect(merged).toMatchObject({ exitCode: 0, summary: { runs: 9 }, campaign: { shards: 2, state: 'finished' } });
    expect(storedOf(await home.fuzz('--merge @/two @/one --reports @/reversed'))).toEqual(storedOf(merged));
    expect(storedOf(merged).rows.filter(({ verdict, planJson }) => verdict === 'passed' && planJson)).toEqual([]);
    const hashes = (report: typeof merged) => storedOf(report).rows.map(({ traceHash }) => traceHash);
    expect([...new Set(hashes(merged))].sort()).toEqual(shards.flatMap(hashes).sort());
    const [all, one, two] = [merged, ...shards].map((report) =>
      memoryIn(storedOf(report).memory.atEnd)['crash point']!.targets.reduce((sum, [, tries]) => sum + tries, 0),
    );
    expect([all, one! > 0, two! > 0]).toEqual([one! + two!, true, true]);
    const next = await home.fuzz('--seed 9 --runs 2 --shard 2/2 --reports @/all');
    expect(storedOf(next).memory.atStart).toBe(storedOf(merged).memory.atEnd);
    await expect(home.fuzz('--merge @/one @/all')).rejects.toThrow('made with other seeds');
    const rebuilt = projectWith('unsynced');
    await expect(rebuilt.fuzz(`--merge ${home.folder}/one ${home.folder}/two`)).rejects.toThrow('another build');
  });

  it('bring their failures along, and are refused unless all are there once and whole', async () => {
    const { folder, fuzz, run } = projectWith('unsynced');
    for (const shard of [1, 2]) await fuzz(`--seed 1 --runs 2 --shard ${shard}/2 --reports @/s/${shard} --db @/all.db`);
    const { exitCode, signatures } = await fuzz('--merge @/s --reports @/all --db @/all.db');
    const { bundle, triage } = signatures[0]!;
    expect([exitCode, triage.seen, existsSync(recordingPath(bundle!))]).toEqual([1, 'new', true]);
    expect(readdirSync(join(folder, 'all/runs/pack'))).toEqual(readdirSync(join(folder, 's/1/runs/pack')));
    const again = await fuzz('--merge @/s --reports @/all --db @/all.db');
    expect([again.campaign.id, again.signatures]).toEqual([3, signatures]);
    const refuses = async (places: string, text: RegExp): Promise<void> =>
      expect(await run(`fuzz --merge ${places} --reports @/none`)).toMatchObject({
        code: 64,
        err: expect.stringMatching(text),
      });
    await refuses('@/s/1', /shard 2\/2 is missing/);
    cpSync(join(folder, 's/2'), join(folder, 'copy'), { recursive: true });
    await refuses('@/s @/copy', /shard 2\/2 is there twice/);
    const files = readdirSync(join(folder, 's/1'), { recursive: true, encoding: 'utf8' });
    for (const kind of [/-2\.db$/, /-2\.json$/, /^runs.*json$/, /recording$/, /pack\//]) {
      const path = join(folder, 's/1', files.find((file) => kind.test(file))!);
      const whole = readFileSync(path);
      writeFileSync(
        path,
        whole.map((byte, at) => (at === whole.length - 20 ? byte ^ 1 : byte)),
      );
      await refuses('@/s', /s\/1\//);
      writeFileSync(path, whole);
    }
    rmSync(join(folder, 's/1/runs'), { recursive: true });
    await refuses('@/s', /s\/1\/runs/);
    const waivers = [{ scenario: 'kv-swarm', signature: signatures[0]!.signature, reason: 'later' }];
    writeFileSync(join(folder, 'firedrill.accepted.yaml'), JSON.stringify({ version: 1, waivers }));
    await refuses('@/s', /other accepted failures/);
    expect(existsSync(join(folder, 'none'))).toBe(false);
  });
});
