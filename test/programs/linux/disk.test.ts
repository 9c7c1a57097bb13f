import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { compiled } from './kit.ts';

const root = compiled({ calls: ['../storage/calls.c'] });

/** The distinct lines that a case prints in so many seeds. */
async function linesOf(name: string, seeds: number, more: object = {}): Promise<string[]> {
  const system = defineSystem({
    root,
    services: { db: { command: ['./calls', name] } },
    faults: [],
    durationMs: 500,
    finalRestart: false,
    ...more,
  });
  const lines = [];
  for (let seed = 1; seed <= seeds; seed++) lines.push(...(await replay(system, seed)).logs('db'));
  return [...new Set(lines)];
}

const at = (atMs: number, fault: string) => ({ strikes: [{ fault, host: 'db', atMs }] });

describe('the file calls of Linux programs', () => {
  it('a synced write and msync cover only their range', async () => {
    const expected = ['O_DSYNC', 'RWF_DSYNC', 'msync'].flatMap((way) => [`${way} nn`, `${way} on`]);
    expect((await linesOf('ranges', 12, at(200, 'host.power-loss'))).sort()).toEqual(expected);
  });

  it('a store through a mapping is written back in time', async () => {
    expect(await linesOf('mapping', 8, at(110_000, 'host.power-loss'))).toEqual(['n']);
    expect(await linesOf('mapping', 8, { ...at(110_000, 'host.power-loss'), writeBack: false })).toContain('o');
  });

  // Both were seen on images of the real file systems.
  it('only ext4 commits a truncation together with the page that it cuts', async () => {
    const on = (fileSystem: string) => linesOf('cut_mapping', 8, { ...at(200, 'host.power-loss'), fileSystem });
    expect(await on('ext4')).toEqual(['n']);
    expect(await on('xfs')).toContain('o');
  });

  it('O_DIRECT needs an aligned buffer', async () => {
    expect(await linesOf('direct', 1)).toEqual(['aligned write ok', 'odd write EINVAL', 'odd read EINVAL']);
  });

  it('a full disk has room for reserved space, and none for a hole', async () => {
    expect(await linesOf('full', 1, at(200, 'disk.full'))).toEqual(['reserved ok', 'sparse ENOSPC']);
  });

  it('each descriptor hears of a failed sync once', async () => {
    expect(await linesOf('failed_sync', 1, at(200, 'disk.fsync-error'))).toEqual([
      'flusher EIO',
      'writer EIO',
      'again ok',
    ]);
  });

  it('an installed link stays a link when it is renamed or linked, alone or with its folder', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'firedrill-links-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    mkdirSync(join(folder, 'sub'));
    for (const name of ['a', 'b', 'sub/c']) symlinkSync(`to-${name}`, join(folder, name));
    const script = `cd ${folder}; mv a x; ln b y; mv sub z; readlink x y z/c; exec sleep 999`;
    const db = { command: ['sh', '-c', script], mounts: [folder] };
    expect(await linesOf('', 1, { services: { db } })).toEqual(['to-a', 'to-b', 'to-sub/c']);
  });

  it('bit rot hits records, their padding and pages of zeros', async () => {
    const lines = await linesOf('rot', 40, at(200, 'disk.bit-rot'));
    expect(lines.sort()).toEqual(['padding', 'record', 'zeros']);
  });

  it('the order of a folder depends on the seed', async () => {
    expect((await linesOf('listing', 8)).length).toBeGreaterThan(2);
  });
});
