import { describe, expect, it } from 'vitest';
import { accepts, failuresOf } from '../../src/campaign/known-failures/failure-key.ts';
import { rowOf } from '../../src/campaign/storage/run-row.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { type DefinedSystem, explore, type Host } from '../../src/library/firedrill.ts';
import { defineSystem } from '../../src/library/node.ts';
import { kindOfLine, levelOf } from '../../src/plan/line-kinds.ts';
import { needs } from '../programs/linux/kit.ts';
import { keyValue, serverOf, storeSystem } from './stores.ts';

const KEYS = { kind: 'key-value' } as const;
const SLOWED = { fault: 'net.degrade', host: 'store', atMs: 200, forMs: 100 };

/** One run of shrinking removes no fault. */
const messageOf = (system: DefinedSystem): Promise<string> =>
  explore(system, { seeds: 5, shrinkRuns: 1, shrinkMs: 180_000 }).then(
    () => 'it passed',
    ({ message }) => message,
  );

it('a headline names no fault if the failure needs none', async () => {
  const message = await messageOf(storeSystem(KEYS, 'stale', { faults: [], strikes: [{ ...SLOWED, atMs: 0 }] }));
  expect(message).toMatch(/^Without any injected fault, .*Shrunk from \d faults? to 0/ms);
});

it('a headline names the action that the failure needs, and not the fault beside it', async () => {
  const store = (host: Host) => {
    let data = keyValue();
    return serverOf(host, (input) => (input.op === 'action' ? void (data = keyValue()) : data(input)));
  };
  const strikes = [SLOWED, { fault: 'action.compact', host: 'store', atMs: 2_000 }];
  const message = await messageOf(storeSystem(KEYS, '', { services: { store }, faults: [], strikes }));
  expect(message).toMatch(/^After the action compact on store, .* the action compact is requested/ms);
});

it.each([
  [50, /fault disk.full just after the action compact:/],
  [900, /^(?!.*just after the action).*Not shown: .*disk.full at/s],
])('a fault of %d ms is tied to an action only if it meets no later one', async (forMs, text) => {
  const store = (host: Host) => {
    let data = keyValue();
    // The run must come as far as the second action.
    const compact = () => void (data = performance.now() > 1_900 ? keyValue() : data);
    return serverOf(host, (input) => (input.op === 'action' ? compact() : data(input)));
  };
  const actions = [1_500, 2_000].map((atMs) => ({ fault: 'action.compact', host: 'store', atMs }));
  const strikes = [...actions, { fault: 'disk.full', host: 'store', atMs: 1_700, forMs }];
  const system = storeSystem(KEYS, '', { services: { store }, faults: [], strikes });
  await expect(explore(system, { seeds: 5, shrinkRuns: 0 })).rejects.toThrow(text);
});

it('two bugs with one symptom are two findings, and an earlier waiver covers both', async () => {
  const failureOf = async (bug: string, strikes: object[]) => {
    const system = await systemOf(storeSystem(KEYS, bug, { faults: [], strikes }));
    for (let seed = 1; seed < 20; seed++) {
      const { result } = await runSeed(system, seed, false);
      const [failure] = failuresOf(system, result);
      const slot = { index: 0, seed, scenario: '', variant: 'safe' } as const;
      if (failure !== undefined) return { ...failure, row: rowOf(slot, 'drawn', { result, wallMs: 0 }, null) };
    }
    throw new Error('no seed fails');
  };
  const stale = await failureOf('stale', []);
  const lost = await failureOf('', [{ fault: 'process.crash', host: 'store', atMs: 2_100 }]);
  const { circumstance, needs, ...earlier } = stale.key;
  const blind = await failureOf('blind cas', []);
  expect([needs, blind.key]).toEqual([
    ['a wrong answer to a get', expect.stringMatching(/^(a missing|an overwritten) value$/)],
    { ...stale.key, needs: ['a wrong answer to a cas'] },
  ]);
  expect([stale.key, blind.key, { ...earlier, circumstance }].map((key) => accepts(key, blind))).toEqual([
    false,
    true,
    true,
  ]);
  expect([circumstance, lost.key]).toEqual(['without a restart', { ...earlier, circumstance: 'across a restart' }]);
  expect([stale, lost].map((each) => accepts(stale.key, each))).toEqual([true, false]);
  expect([stale, lost].map((each) => accepts(earlier, each))).toEqual([true, true]);
  expect(accepts({ ...earlier, circumstance: 'across a power loss' }, lost)).toBe(false);
  // A campaign keeps them apart too, under names that a waiver can use.
  expect(lost.row.signature).toBe(`${earlier.signature}: across a restart`);
  expect([stale, lost].map((each) => accepts({ ...earlier, signature: lost.row.signature }, each))).toEqual([
    false,
    true,
  ]);
});

it.each([
  ['2026-02-06 10:00:06.006 C | wal: cannot open 00af.wal', 'error', 'wal cannot open wal'],
  ['E0206 10:00:06.1 log.cc:7] gap at 17', 'error', 'log cc gap at'],
  ['[7] 2026/02/06 10:00:01 [WRN] peer n2 had an error', 'warning', 'WRN peer had an error'],
  ['06 Feb 2026 INFO no error', 'other', 'INFO no error'],
])('the line %j has the level %s', (line, level, kind) => {
  expect([levelOf(line), kindOfLine(line)]).toEqual([level, kind]);
});

describe('a Linux program that loses power', () => {
  needs('/usr/bin/python3');
  const root = new URL('../fixtures/replicated/', import.meta.url);
  const withBug = (bug: string) =>
    defineSystem({
      root,
      services: { n1: { command: ['/usr/bin/python3', '-S', 'forgetful-store.py', bug] } },
      workload: { kind: 'set', adapter: new URL('forgetful-adapter.mjs', root), clients: 1, burstMax: 0 },
      faults: ['host.power-loss'],
      ...{ bootMs: 200, durationMs: 500, timeoutMs: 2_000 },
    });

  it('is explained by the lost file that it looks for, and by its error', async () => {
    // Until it is shrunk, the run may have crash points at the other file.
    const { message } = await explore(withBug('identity'), { shrinkRuns: 15, shrinkMs: 180_000, reports: false }).catch(
      (error) => error,
    );
    expect(message).toMatch(/^The last write .* After .*changes to identity, which the restarted program looked for/m);
    expect(message).toMatch(/writes identity +<- no fsync yet.*n1 +"ERROR this node is a stranger"/s);
    expect(message).not.toMatch(/scratch|before that write|INFO started/);
  });

  it('is explained by the write of the lost value, and by the answer to that request', async () => {
    const message = await messageOf(withBug('no sync'));
    expect(message).toMatch(/writes \d+ bytes to \/app\/set\n.*before that write is synced: ok v/s);
    expect(message).not.toMatch(/scratch|hello/);
  });
});
