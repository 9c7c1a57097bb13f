import { join } from 'node:path';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { readBundle } from '../../../src/campaign/storage/bundles/bundle.ts';
import { register } from '../../../src/cluster/registry/registry.ts';
import { FuzzNews } from '../../../src/commands/fuzz/news.ts';
import { listedFailures } from '../../../src/commands/fuzz/report.ts';
import { firedrill } from '../../support/firedrill.ts';
import { userProject } from '../../support/user-project.ts';

afterAll(() => register());
afterEach(() => void vi.restoreAllMocks());

/** After a restart, one line throws one of two errors. */
const SERVER = `import fs from 'node:fs';
  const errors = ['the lock is stale', 'the index is missing'];
  if (fs.existsSync('lock')) throw new Error(errors[Math.floor(Math.random() * 2)]);
  fs.writeFileSync('lock', '');
  setInterval(() => {}, 100);`;
const CONFIG = `import { defineSystem } from 'firedrill/node';
  export default defineSystem({
    services: { n1: { entry: new URL('./server.mjs', import.meta.url) } },
    faults: [], durationMs: 9000, requireWork: false, finalRestart: false,
    strikes: [
      { fault: 'process.pause', host: 'n1', atMs: 200, forMs: 10 },
      { fault: 'process.crash', host: 'n1', atMs: 500 },
      { fault: 'process.pause', host: 'n1', atMs: 8000, forMs: 10 },
    ],
  });`;

it('a night lists both symptoms of a signature, says what it has put off, and shrinks them when it has time', async () => {
  const folder = userProject({ 'server.mjs': SERVER, 'firedrill.config.mjs': CONFIG });
  const places = ['--reports', folder, '--config', join(folder, 'firedrill.config.mjs')];
  const night = async (leftMs: number, ...words: string[]) => {
    vi.spyOn(FuzzNews.prototype, 'handOverEndsMs', 'get').mockImplementation(() => performance.now() + leftMs);
    const { signatures } = JSON.parse((await firedrill('fuzz', ...words, '--jobs', '1', '--json', ...places)).out);
    expect(signatures).toHaveLength(1);
    return listedFailures(signatures);
  };
  const hurried = await night(0, '--seed', '1', '--runs', '6');
  expect(hurried.map(({ headline }) => /lock is stale|index is missing/.exec(headline)?.[0]).sort()).toEqual([
    'index is missing',
    'lock is stale',
  ]);
  for (const { putOff, shrink } of hurried)
    expect(putOff).toEqual({
      work: expect.arrayContaining(['shrinking', 'checks']),
      command: `${shrink} --depth faults --for ${putOff.minutes}m`,
      minutes: expect.any(Number),
    });

  const resumed = await night(3_600_000, '--resume', '--for', '1h');
  expect(resumed.map(({ shrunk }) => shrunk.original)).toEqual(hurried.map(({ bundle }) => bundle));
  for (const { bundle, shrunk, putOff } of resumed) {
    expect([shrunk.before.faults, shrunk.after.faults, putOff]).toEqual([3, 1, undefined]);
    expect([shrunk.original, bundle].map((path) => readBundle(path).plan.faults.length)).toEqual([3, 1]);
  }
  const replay = await firedrill('replay', resumed[0].bundle, ...places.slice(2));
  expect(replay.out).toContain('reproduced');
  const report = await firedrill('report', join(folder, 'campaigns.db'), '--format', 'json', ...places);
  const bundlesOf = (rows) => rows.map(({ bundle }) => bundle).sort();
  expect(bundlesOf(JSON.parse(report.out).signatures)).toEqual(bundlesOf(resumed));
});
