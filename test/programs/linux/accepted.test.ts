import { describe, expect, it } from 'vitest';
import { accepts, failuresOf, narrowSignatureOf } from '../../../src/campaign/known-failures/failure-key.ts';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { wantFormerNames } from '../../../src/plan/former-names/wanted.ts';
import { crashIn } from '../../../src/programs/linux/last-words.ts';
import type { DefinedSystem } from '../../../src/system/definition/definition.ts';
import { compiled } from './kit.ts';
import { kvStore } from './kv-store.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const root = compiled({
  first: ['-g', 'crashes.c'],
  moved: ['-g', '-DMOVED', 'crashes.c'],
  adapter: ['kv-adapter.c'],
  log: ['-DSKIPS=8', 'kv.c'],
  edited: ['-DSKIPS=8', '-DLOG', '-DWRAPPED', '-DNAME="27.log"', 'kv.c'],
  batch: ['-DSKIPS=8', '-DWRITER=append_batch', 'kv.c'],
  table: ['-DSKIPS=8', '-DNAME="1.table"', 'kv.c'],
});

async function failureOf(defined: DefinedSystem, seed = 1) {
  const system = await systemOf(defined);
  const { result } = await runSeed(system, seed, false);
  return { ...failuresOf(system, result)[0]!, row: narrowSignatureOf(result) };
}

function crashOf(binary: string, words: string) {
  const db = { command: ['bash', '-c', `exec -a server ./${binary} ${words}`], tools: [`./${binary}`] };
  return failureOf(defineSystem({ root, services: { db }, faults: [], durationMs: 300, requireWork: false }));
}

it('one reason why a service stays down hides no other, unless its entry names none', async () => {
  const failureWith = async (reason: string) => {
    const script = `if [ -e started ]; then echo "${reason}"; exit 1; fi; : > started; echo 'error: old'; sleep 1000`;
    const services = { db: { command: ['bash', '-c', script], tools: ['sleep'] } };
    const limits = { bootMs: 100, durationMs: 500, timeoutMs: 5_000, requireWork: false };
    return failureOf(defineSystem({ root, services, faults: ['process.crash'], ...limits }));
  };
  const known = await failureWith('Caused by: java.io.IOException: epoch 1 is too old');
  const same = await failureWith('Caused by: java.io.IOException: epoch 4 is too old');
  const other = await failureWith('no snapshot was found');
  const { circumstance: _, message: _message, lines: _lines, ...earlier } = known.key;
  expect(known.key.signature).toBe('INV-RECOVERS @ service-stays-down');
  expect([accepts(known.key, same), accepts(known.key, other), accepts(earlier, other)]).toEqual([true, false, true]);
  expect(other.row).not.toBe(known.row);
  expect(other.key.circumstance).toBe('printing no snapshot was found');
  // Earlier versions took the error of the first start.
  expect(accepts({ ...other.key, circumstance: 'printing error old' }, other)).toBe(true);
});

describe('a crash is known by its function', () => {
  it('so that one segmentation fault hides no other, unless its entry names no function', async () => {
    const known = await crashOf('first', 'print_statistics');
    const other = await crashOf('first', 'replay_log');
    const { function: name, stack: _, ...earlier } = known.key;
    expect([name, other.key.function]).toEqual(['print_statistics', 'replay_log']);
    expect([accepts(known.key, other), accepts(earlier, other)]).toEqual([false, true]);
    expect([known, other].map((each) => accepts({ ...earlier, signature: known.row }, each))).toEqual([true, false]);
  });

  it.each([
    ['vote', 'vote'],
    ['compact', 'die < compact'],
    ['replay_log with-handler', 'replay_log'],
  ])('also when the lines of %s have moved', async (words, name) => {
    const before = await crashOf('first', words);
    expect(before.key.function).toBe(name);
    expect(accepts(before.key, await crashOf('moved', words))).toBe(true);
    expect(accepts({ scenario: before.key.scenario, signature: before.exact }, before)).toBe(true);
  });

  it.each([
    [
      'wal.(*Log).Cut',
      'panic: gap\nlog.Panicf({0x1, 0x2})\n\t/go/src/log/log.go:4 +0x1\nexample.com/db/wal.(*Log).Cut.func2(0xc0)\n\t/db/wal/log.go:9',
    ],
    [
      'db.Log.lambda$add',
      'Exception in thread "a" Gap\n\tat java.base/java.util.List.get(List.java:1)\n\tat db.Log.lambda$add$3(Log.java:4)',
    ],
    ['load', 'Traceback (most recent call last):\n  File "a.py", line 9, in main\n  File "a.py", line 3, in load\nGap'],
    ['assert < commit', 'thread 1 panic: no\nstd/debug.zig:4:1: 0x1f in assert (db)\nlog.zig:7:2: 0x2f in commit (db)'],
  ])('which is %s in a printed stack', (name, report) => {
    expect(crashIn(report.split('\n'), { code: 2, signal: '' })?.inFunction).toBe(name);
  });
});

it('an accepted loss covers the same writer in another build, and no other writer or kind of file', async () => {
  const known = await failureOf(defineSystem(kvStore(root, 'log')));
  const edited = await failureOf(defineSystem(kvStore(root, 'edited')), 2);
  const other = await failureOf(defineSystem(kvStore(root, 'table')));
  const { needs, ...earlier } = known.key;
  expect(needs).toEqual(['the loss of a write to *.log in append < main']);
  const otherWriter = await failureOf(defineSystem(kvStore(root, 'batch')));
  const ofFile = { ...earlier, needs: ['the loss of a write to *.log'] };
  expect([accepts(known.key, otherWriter), accepts(ofFile, otherWriter)]).toEqual([false, true]);
  expect([accepts(known.key, edited), accepts(known.key, other), accepts(earlier, other)]).toEqual([true, false, true]);
});
