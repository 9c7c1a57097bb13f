import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { EVERYBODY, FaultScript } from '../../src/faults/script.ts';
import { defineSystem } from '../../src/library/node.ts';
import { stream } from '../../src/sim/random.ts';
import { onHost, type Script } from '../../src/system/planner/moves.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { program } from '../programs/node/programs.ts';
import { sketched } from './members-store.ts';

const entry = new URL('../fixtures/replicated/members-store.mjs', import.meta.url);
const NAMES = ['a', 'b', 'c', 'd', 'e'];
const ADAPTER = `const call = async (node, path) => (await fetch('http://' + node + '/' + path)).json();
  export const add = ({ node, value }) => call(node, 'add/' + value), list = ({ node }) => call(node, 'list');
  export const state = ({ node }) => call(node, 'state');
  export const actions = {
    remove: ({ node, via }) => call('a', 'remove/' + node + '/' + via),
    add: ({ node, via }) => call('a', 'join/' + node + '/' + via),
  };`;

const OVERLAP = { ifBusy: 'overlap' };
const at = (seconds: number) => ({ kind: 'at', atUs: seconds * 1e6 }) as const;
const act = (script: Script, name: string, seconds: number, node: string, params = {}) =>
  script.add(`action.${name}`, at(seconds), onHost(NAMES.indexOf(node)), params);

/** Returns the function that runs some faults on the store. */
async function storeWith(args: string[], more: object = {}) {
  const system = await systemOf(
    defineSystem({
      services: Object.fromEntries(NAMES.map((name) => [name, { entry, args, files: { given: 'its config' } }])),
      workload: { kind: 'set', adapter: program(ADAPTER), clients: 1, everyMs: 500, inFlightMax: 4 },
      state: 'adapter',
      faults: ['net.partition', 'action.remove', 'action.add'],
      http: 'portable',
      durationMs: 3_000,
      finalRestart: false,
      ...more,
    }),
  );
  return async (write: (script: Script) => void) => {
    const script = new FaultScript<string>(stream(1, 'test'));
    write(script);
    const plan = { ...system.draw(1), faults: script.faults, settings: {} };
    const { result, subject } = await runOn(system, plan, { recording: false });
    const logOf = (node: string): string[] => subject.evidence.logs(NAMES.indexOf(node));
    return { ...result, logOf, changes: logOf('a').slice(1), attempts: subject.evidence.attempts };
  };
}

describe('a second action', () => {
  const removals = (params: object) => (script: Script) => {
    act(script, 'remove', 1, 'd');
    act(script, 'remove', 1.1, 'e', params);
  };

  it('begins while the first is under way if it says so, and if enough voters stay', async () => {
    const run = await storeWith([], { wipeBeforeAdd: true });
    expect((await run(removals({}))).changes[1]).toBe('ends remove d');
    const { verdict, changes, faultsSuppressed } = await run((script) => {
      removals(OVERLAP)(script);
      act(script, 'remove', 1.1, 'c', OVERLAP);
      // Two changes of one node keep their order.
      act(script, 'add', 1.15, 'e', OVERLAP);
    });
    expect(changes).toEqual([
      ...['begins remove d', 'begins remove e', 'ends remove d', 'ends remove e'],
      // An overlap leaves the removal in doubt, so it is repeated before the node is wiped.
      ...['begins remove e', 'ends remove e', 'begins join e', 'ends join e'],
    ]);
    expect([verdict, faultsSuppressed]).toEqual(['passed', ['3-action.remove']]);
  });

  it('makes the run inconclusive if it undoes the first, which may be the doing of the adapter', async () => {
    const run = await storeWith(['racy']);
    expect((await run(removals({}))).verdict).toBe('passed');
    expect(await run(removals(OVERLAP))).toMatchObject({
      verdict: 'inconclusive',
      pending: expect.stringContaining('change of d, although its removal was acknowledged while another action'),
    });
  });
});

it('an action goes to a leader that is cut off, and a sustained load gets further lanes', async () => {
  const run = await storeWith([]);
  const { verdict, changes, attempts, faultsSuppressed } = await run((script) => {
    script.setting('load.sustained', at(0.4), onHost(1), { everyMs: 100, inFlight: 4 }, 0.3e6);
    act(script, 'remove', 0.5, 'd', { via: 'cut-off' });
    script.add('net.partition', at(1), { kind: 'hosts', hosts: [1, 0] }, {}, 1e6);
    act(script, 'remove', 1.1, 'e', { via: 'cut-off' });
  });
  expect([verdict, changes[0], faultsSuppressed]).toEqual(['passed', 'begins remove e via a', ['2-action.remove']]);
  const openAt = (atUs: number) => attempts.filter(({ callUs, returnUs }) => callUs <= atUs && returnUs! > atUs).length;
  expect(Math.max(...attempts.map(({ callUs }) => openAt(callUs)))).toBeGreaterThanOrEqual(4);
});

describe('with wipeBeforeAdd', () => {
  const FRESH = 'starts without data, and with its config';
  const used = (script: Script) => script.setting('load.sustained', at(0.2), onHost(4), { everyMs: 100 }, 0.5e6);

  it('only a node that is surely removed starts again with the disk of its first boot', async () => {
    const run = await storeWith([], { wipeBeforeAdd: true });
    const rejoined = await run((script) => {
      used(script);
      script.add('process.crash', at(0.8), onHost(4), {});
      act(script, 'remove', 1, 'e');
      act(script, 'add', 2.2, 'e');
      act(script, 'add', 2.2, 'd');
    });
    expect(rejoined.logOf('e')).toEqual([FRESH, 'starts with data, and with its config', FRESH]);
    expect([rejoined.verdict, rejoined.logOf('d')]).toEqual(['passed', [FRESH]]);

    const doubted = await run((script) => {
      act(script, 'remove', 1, 'd');
      act(script, 'remove', 1.1, 'e', OVERLAP);
      act(script, 'add', 1.6, 'e');
    });
    expect(doubted.changes.slice(4)).toEqual(['begins remove e', 'ends remove e', 'begins join e', 'ends join e']);
    expect([doubted.verdict, doubted.logOf('e')]).toEqual(['passed', [FRESH, FRESH]]);
  });

  it('the definition needs both actions', async () => {
    await expect(async () => systemOf(sketched({ more: { wipeBeforeAdd: true } }))).rejects.toThrow(
      'wipeBeforeAdd needs the faults action.remove and action.add',
    );
  });
});

it('the walk overlaps its steps, and sends them to a leader in a minority', async () => {
  const run = await storeWith([]);
  const params = { change: 'remove', meets: 'minority', steps: 2, ifBusy: 'overlap' };
  const { verdict, changes } = await run((script) => script.add('cluster.round', at(1), EVERYBODY, params));
  expect(changes.slice(0, 2)).toEqual(Array(2).fill(expect.stringMatching(/^begins remove . via a$/)));
  expect(verdict).toBe('passed');
});
