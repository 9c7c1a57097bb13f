import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { defineSystem, replay } from '../../../../src/library/node.ts';
import type { SystemDefinition } from '../../../../src/system/definition/programs.ts';
import { IDLE } from '../kit.ts';
import { explanationOf, ledgerFolder, lineOf } from './kit.ts';

const root = ledgerFolder();
const at = (comment: string): string => `(c/ledger.c:${lineOf('c/ledger.c', `// ${comment}`)})`;

function system(command: string[], more: Partial<SystemDefinition> = {}) {
  return defineSystem({
    root,
    services: { db: { command } },
    faults: [],
    durationMs: 1_000,
    finalRestart: false,
    ...more,
  });
}

const crashingAt = (call: string, nth = 1, atMs = 0, program = './ledger') =>
  system([program, 'append'], { strikes: [{ fault: 'process.crash', host: 'db', atMs, call, nth }] });

it.each([
  ['a function', 'append', 3, 0, 2],
  ['an inlined function', 'announce', 2, 0, 1],
  ['a function of a library, whose first call is in a forked child', 'checksum', 4, 0, 3],
  ['a function, counted from a time on', 'append', 2, 150, 3],
])('a crash comes exactly at the nth call of %s', async (_, call, nth, atMs, entries) => {
  const { logs, story } = await replay(crashingAt(call, nth, atMs), 1);
  expect(logs('db').slice(entries, entries + 2)).toEqual([`entry ${entries}`, 'child 7']);
  expect(story).toContain(`calls ${call}, the moment for which a fault was planned`);
});

it('a run in which the call never comes is inconclusive', async () => {
  expect((await replay(crashingAt('install_snapshot'), 1)).verdict).toBe('inconclusive');
});

it('an unknown function is rejected with the nearest names, or with what the binary lacks', async () => {
  await expect(replay(crashingAt('apend'), 1)).rejects.toThrow(/no function apend on db\n.*nearest names are append/);
  await expect(replay(crashingAt('append', 1, 0, './stripped'), 1)).rejects.toThrow('stripped has no symbols');
});

it.each([40, 5_000, -100])('an executable that is cut off at byte %i is rejected', async (length) => {
  writeFileSync(join(root, `cut${length}`), readFileSync(join(root, 'ledger')).subarray(0, length), { mode: 0o755 });
  await expect(replay(system([`./cut${length}`]), 1)).rejects.toThrow('is damaged or truncated: it has');
});

it('a held thread shows a race between two locked sections, with both lines', async () => {
  const voting = (...more: string[]) =>
    system(['./ledger', 'vote', ...more], {
      faults: ['thread.delay', 'process.pause'],
      atEnd: ({ logs, fail }) => void (logs('db').includes('2 votes') && fail('two votes')),
    });
  const text = await explanationOf(voting(), { seeds: 60, shrinkRuns: 30, shrinkMs: 180_000 });
  expect(text).toContain(`in vote ${at('act')}`);
  expect(text).toContain(`after it has synchronised in vote ${at('check')}`);
  expect(await explanationOf(voting('fixed'), { seeds: 30 })).toBe('passed');
});

it('the variable that once turned on guidance by code changes no run', async () => {
  const crashing = system(['./ledger', 'append'], { faults: ['process.crash'] });
  const { hash } = await replay(crashing, 2);
  vi.stubEnv('FIREDRILL_CODE_GUIDANCE', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await replay(crashing, 2)).hash).toBe(hash);
});

it('a hang shows where the threads wait', async () => {
  const text = await explanationOf(system(IDLE.command, { clients: { user: { command: ['./ledger', 'deadlock'] } } }));
  expect(text).toContain(`1 waits for a lock in cross ${at('deadlock')}, from twice`);
  expect(text).toContain(`1 waits for a lock in cross ${at('deadlock')}\n`);
});
