import { expect, it } from 'vitest';
import { accepts, failuresOf } from '../../src/campaign/known-failures/failure-key.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import type { Call, DefinedSystem } from '../../src/library/firedrill.ts';
import { defineMaelstrom, defineSystem } from '../../src/library/node.ts';
import { program } from '../programs/node/programs.ts';
import { storeSystem } from './stores.ts';

const SHORT = { faults: [], finalRestart: false, durationMs: 2_000, timeoutMs: 2_000 } as const;

/** The adapter keeps the set itself, and its second `list` does something else. */
function listing(second: string): DefinedSystem {
  const adapter = program(`
    const values = [];
    let lists = 0;
    export const add = ({ value }) => values.push(value);
    export const list = () => { if (++lists === 2) { ${second} } return values; };
    export const wrong = (error) => error instanceof RangeError;`);
  const services = { n1: { entry: program('setInterval(() => {}, 1000)') } };
  return defineSystem({ services, workload: { kind: 'set', adapter, clients: 1, everyMs: 20 }, ...SHORT });
}

const ofProtocol = storeSystem({ kind: 'set' }, '', {
  workload: { kind: 'set', adapter: () => ({ perform: (call: Call) => call.wrong('two replies') }) },
});

/** Its third reply to a read lacks the value. */
const NODE = `
  let reads = 0;
  const keys = {};
  require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body: { type, msg_id, key, value, from, to } } = JSON.parse(line);
    const body = { type: type + '_ok', in_reply_to: msg_id };
    if (type === 'read' && ++reads !== 3) body.value = keys[key] ?? null;
    if (type === 'cas' && keys[key] !== from) Object.assign(body, { type: 'error', code: 22 });
    else if (type !== 'read') keys[key] = value ?? to;
    console.log(JSON.stringify({ src: dest, dest: src, body }));
  });`;

async function runOf(defined: DefinedSystem) {
  const system = await systemOf(defined);
  const { result } = await runSeed(system, 1, false);
  return { result, failure: failuresOf(system, result)[0] };
}

it.each([
  ['malformed answer', /asked n1, returned 7 for list; expected an array of strings/, () => listing('return 7')],
  ['wrong answer', /answer of n1 to list wrong: RangeError: twice/, () => listing("throw new RangeError('twice')")],
  ['wrong answer', /answer of store to .* wrong: two replies/, () => ofProtocol],
  [
    'malformed answer',
    /n0 sent a reply that lacks a value/,
    () => defineMaelstrom({ command: ['node', '-e', NODE], workload: 'lin-kv', nodes: 1, ...SHORT }),
  ],
])('a run fails with "%s" and %s, and its replay is the same', async (site, problem, define) => {
  const defined = define();
  const { result } = await runOf(defined);
  expect(result.findings).toMatchObject([{ site, args: { problem: expect.stringMatching(problem) } }]);
  expect((await runOf(defined)).result).toMatchObject({ traceHash: result.traceHash, findings: result.findings });
});

it('any other error is an unknown outcome, which needs a fault', async () => {
  const { findings } = (await runOf(listing("throw new Error('twice')"))).result;
  expect(findings).toMatchObject([
    { site: 'unexplained error', args: { adapterError: expect.stringContaining('twice') } },
  ]);
});

it('an accepted wrong answer does not cover one with another reason', async () => {
  const known = (await runOf(listing("throw new RangeError('a value twice')"))).failure!;
  const other = (await runOf(listing("throw new RangeError('an unsorted list')"))).failure!;
  expect([accepts(known.key, known), accepts(known.key, other)]).toEqual([true, false]);
});
