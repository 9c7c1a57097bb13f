import { describe, expect, it } from 'vitest';
import { runHere, systemOf } from '../../../../src/commands/explore/seeds.ts';
import type { System } from '../../../../src/engine/system.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import type { FaultPlan } from '../../../../src/plan/plan.ts';
import { sleepMistakes } from '../../../../src/plan/sleeps.ts';
import { MS } from '../../../../src/sim/time.ts';
import { sweep } from '../../../support/sweep.ts';
import { lineOf } from '../code/kit.ts';
import { JDKS, type Jdk, javaFolder, toolOf } from './kit.ts';

const root = javaFolder('Lease.java');
/** It takes seconds to find out that a thread spins. */
const SPIN = sweep([], ['spin']);
const TIME = { timeout: 600_000 };
/** The comment of its line, its function, its place, and what the program prints after a sleep there. */
const PLACES = [
  ['access', 'Lease.afterLookUp', 'access 1'],
  ['block', 'Lease.inBlock', 'lock 2'],
  ['lock', 'Lease.underLock', 'lock 1'],
  ['method', 'Lease.append', 'lock 1'],
  ['permit', 'Lease.permit', 'unlock 1'],
  ['wait', 'Lease.afterWait', 'wait 1'],
] as const;

const systemFor = (jdk: Jdk): Promise<System> =>
  systemOf(
    defineSystem({
      root,
      services: { db: { command: [toolOf(jdk), '-Xmx16m', '-cp', 'classes', 'org.acme.Lease', ...SPIN] } },
      faults: ['process.pause', 'thread.sleep'],
      durationMs: 1_800,
      finalRestart: false,
      requireWork: false,
    }),
  );

const sleeper = (label: string, params: FaultPlan['params']): FaultPlan => ({
  label,
  kind: 'thread.sleep',
  trigger: { kind: 'at', atUs: 300 * MS },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 1_000 * MS,
  params,
});

async function run(system: System, faults: FaultPlan[]) {
  const { result, records, subject, calls } = await runHere(system, { ...system.draw(1), faults }, true);
  const sleeps = records.flatMap(({ event }) => (event?.type === 'sleep' ? [event.stack![0]!] : []));
  return { result, sleeps, calls: calls!.results.rows, logs: subject.evidence.logs(0).toSorted() };
}

describe.each(JDKS)('in Java $release', (jdk) => {
  let known: Promise<System> | undefined;
  const system = (): Promise<System> => (known ??= systemFor(jdk));

  it('threads sleep at each kind of place, and block no collection', TIME, async () => {
    const faults = PLACES.map(([label, name, place]) => sleeper(label, { function: name, place }));
    const { logs, sleeps } = await run(await system(), faults);
    expect(logs).toEqual([...PLACES.map(([word]) => `late ${word}`), 'no stall']);
    const expected = PLACES.map(([word, name]) => ({
      name,
      source: `Lease.java:${lineOf('java/Lease.java', `// ${word}\n`)}`,
    }));
    expect(new Set(sleeps)).toEqual(new Set(expected));
  });

  it('a thread sleeps for the whole time although no other fault is waiting', TIME, async () => {
    const { logs } = await run(await system(), [sleeper('alone', { function: 'Lease.underLock', place: 'lock 1' })]);
    expect(logs).toEqual(['late lock', 'no stall']);
  });

  it('a fault that waits in vain leaves no trace in the calls of the program', TIME, async () => {
    const never = sleeper('never', { function: 'unused' });
    const waiting = await run(await system(), [never]);
    const without = await run(await system(), [{ ...never, trigger: { kind: 'at', atUs: 1_700 * MS } }]);
    expect(waiting.logs).toEqual(['no stall']);
    expect(waiting.calls).toEqual(without.calls);
  });

  it('a run chooses places, and its plan repeats them', TIME, async () => {
    const chosen = await run(await system(), [sleeper('first', {}), sleeper('second', {})]);
    const { faults } = chosen.result.plan;
    const binaries = (await system()).binaries!();
    for (const { params } of faults) {
      expect(params).toMatchObject({ function: expect.stringMatching(/^org\.acme\.Lease\./) });
      expect(sleepMistakes({ function: `${params['function']}`, place: `${params['place']}` }, binaries)).toEqual([]);
    }
    const again = await run(await system(), [...faults]);
    expect([again.sleeps.length, again.result.traceHash]).toEqual([2, chosen.result.traceHash]);
  });

  it('the search knows that threads can sleep, and a wrong place is rejected with the right ones', TIME, async () => {
    const own = await system();
    const kinds = Array.from({ length: 20 }, (_, seed) => own.draw(seed + 1).faults.map(({ kind }) => kind));
    expect(kinds.flat()).toContain('thread.sleep');
    const remedyFor = (name: string, place: string) =>
      sleepMistakes({ function: name, place }, own.binaries!())[0]?.remedy;
    expect(remedyFor('inBlock', 'wait')).toBe('its places are lock 1, lock 2, unlock 1, unlock 2');
    expect(remedyFor('unused', 'lock 2')).toBe('its places are lock 1, unlock 1');
    expect(remedyFor('Lease.apend', '')).toContain('the nearest names are org.acme.Lease.append');
  });
});
