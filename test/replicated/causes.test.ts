/** Explanations blame only what a changed run has shown to be needed. */

import { describe, expect, it } from 'vitest';
import { Runner } from '../../src/campaign/reduce/runner.ts';
import { shortestPrefix } from '../../src/campaign/reduce/shrink/prefix.ts';
import type { RunPlanFunction } from '../../src/campaign/workers/worker-protocol.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { Run } from '../../src/commands/investigate/causes/changed-runs.ts';
import { explainChecked } from '../../src/commands/investigate/causes/checks.ts';
import { notesOnExt4 } from '../../src/commands/investigate/causes/on-ext4.ts';
import { investigate } from '../../src/commands/investigate/investigate.ts';
import type { Attempt, WorkloadInput } from '../../src/engine/histories/workloads/attempt.ts';
import { checkLog } from '../../src/engine/histories/workloads/log.ts';
import { systemOf as findSystemOf } from '../../src/engine/systems/known.ts';
import { defineSystem, type SystemDefinition } from '../../src/library/node.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { explanationLines } from '../../src/report/explanation.ts';
import { rarityHappens } from '../../src/sim/rarity.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { program } from '../programs/node/programs.ts';
import { fakeClock } from '../support/fake-clock.ts';

/** `read` gets the answer from the socket. */
const adapter = (read: string): string => `import { connect } from 'node:net'; import { once } from 'node:events';
  import { text } from 'node:stream/consumers';
  async function ask(node, line) {
    const socket = connect(80, node).on('error', () => {}).end(line);
    const [status, ...values] = String(await ${read}).split(' ');
    if (status !== 'ok') throw new Error('no answer');
    return values;
  }
  export const add = ({ node, value }) => ask(node, value), list = ({ node }) => ask(node, '?');`;

/** `boot` sets `hangs`. */
const store = (boot: string): string => `import fs from 'node:fs'; import { createServer } from 'node:net';
  const values = []; let hangs = false; ${boot}
  createServer({ allowHalfOpen: true }, (socket) => {
    let line = '';
    socket.on('error', () => {}).on('data', (data) => (line += data)).on('end', () => {
      if (line !== '?') values.push(line);
      if (!hangs) socket.end(['ok', ...(line === '?' ? values : [])].join(' '));
    });
  }).listen(80);`;

/** Only some seeds split any reads. */
const SEEDS = [...Array(100).keys()].filter((seed) =>
  [...Array(200).keys()].some((key) =>
    rarityHappens({ seed, rarities: true, decisions: null, nowUs: 0 }, 'split-segment', 1, key),
  ),
);

const POWER_LOSS = { strikes: [{ fault: 'host.power-loss', host: 'n1', atMs: 800 }] } as const;

async function failure(
  boot: string,
  more: Partial<SystemDefinition>,
  settings: RunPlan['settings'],
  read = 'text(socket)',
) {
  const system = await systemOf(
    defineSystem({
      services: { n1: { entry: program(store(boot)), env: { MODE: '{{mode}}' } } },
      settings: { mode: ['usual', 'stuck'] },
      workload: { kind: 'set', adapter: program(adapter(read)), clients: 1, everyMs: 100, timeoutMs: 300, burstMax: 0 },
      faults: [],
      finalRestart: false,
      durationMs: 1_000,
      timeoutMs: 1_000,
      ...more,
    }),
  );
  const run: RunPlanFunction = (plan, how) => runOn(system, plan, how);
  for (const seed of SEEDS) {
    const recorded = await run(
      { ...system.draw(seed), rarities: true, settings: { 'chosen.mode': 'usual', ...settings } },
      { recording: true },
    );
    const explanation = await explainChecked(system, recorded, run);
    if (explanation !== null) return { recorded, run, ...explanation, text: explanationLines(explanation).join('\n') };
  }
  throw new Error('no seed fails');
}

it('says that a system has never served, and shows no later fault', async () => {
  const { text } = await failure("hangs = process.env.MODE === 'stuck';", POWER_LOSS, { 'chosen.mode': 'stuck' });
  expect(text).toMatch(/^[^\n]+\nNo write was ever acknowledged\. In the end, .*the first write fails/s);
  expect(text).not.toMatch(/fault host.power-loss|shrink/);
});

it('names the split read that an adapter takes for a whole answer', async () => {
  const { text } = await failure('', { durationMs: 4_000 }, {}, "once(socket, 'data')");
  expect(text).toMatch(/^[^\n]+\nAfter a split read on workload-\d, .*only the first \d+ of \d+ bytes from n1/s);
});

describe('a node that hangs after any restart, and loses a file that it does not need', () => {
  const BOOT = `hangs = fs.existsSync('started');
    fs.writeFileSync('started', 'x', { flush: true }); fs.fsyncSync(fs.openSync('.'));
    try { fs.readFileSync('hint'); } catch {}
    fs.writeFileSync('hint', 'x');`;
  const failed = () => failure(BOOT, POWER_LOSS, { unsynced: 'lost', fileSystem: 'xfs' });

  it('has a headline without that file', async () => {
    const { headline, recorded } = await failed();
    expect(recorded.records.some(({ text }) => /^never synced: .* hint/.test(text))).toBe(true);
    expect(headline).toContain('After the host.power-loss fault on n1, no write');
  });

  it('keeps the result of a check that ended in time, and says that the checks were not finished', async () => {
    const { recorded, run } = await failed();
    let begun = 0;
    fakeClock(() => begun);
    const withTimeFor = async (runs: number) => {
      begun = 0;
      const counting: Run = (plan, how) => {
        begun++;
        return run(plan, how);
      };
      const given = { system: findSystemOf(recorded.result.plan.system), first: recorded, recording: { recorded } };
      const budget = { runs: new Runner(counting), untilMs: runs + 1 };
      const { tested, notes } = (await investigate(given, 'none', budget))!.shown!.explanation;
      return [tested?.needed.length ?? 0, notes.filter((note) => note.includes('too short'))];
    };
    const unfinished = [expect.stringContaining('too short to finish the checks of what this failure depends on')];
    expect(await withTimeFor(0)).toEqual([0, unfinished]);
    expect(await withTimeFor(1)).toEqual([1, unfinished]);
    expect(await withTimeFor(Infinity)).toEqual([1, []]);
  });

  it('is not said to be safe on ext4 after runs that lacked its fault', async () => {
    const { recorded, run } = await failed();
    const missing: Run = (plan, how) => run({ ...plan, faults: [] }, how);
    expect(await notesOnExt4(recorded, recorded.result.findings[0]!, missing)).toEqual([
      expect.stringMatching(/^It is not known .* no longer took effect in 9 of them/),
    ]);
  });
});

it('finds the last needed item from any guess, and takes an unclear run for no proof', async () => {
  for (let least = 0; least <= 9; least++)
    for (let guess = 0; guess <= 9; guess++)
      for (const other of ['gone', 'unclear'] as const)
        expect(await shortestPrefix(9, guess, async (count) => (count >= least ? 'same' : other))).toEqual({
          count: least,
          isLastNeeded: least > 0 && other === 'gone',
        });
});

it.each([
  [['v101', 'v101', 'v102'], 'v101 is a duplicate: n2 has it at offsets 0 and 1, and has v102 at 2 instead of 1'],
  [[null, 'v101', 'v102'], 'v102 has moved from offset 1 to 2 on n2, as if duplicates had come before it'],
  [['v101', 'v101'], 'v102 was acknowledged at offset 1, but later v101 is at that offset'],
])('the log %j keeps the stored name of its anomaly, and is told as: %s', (values, text) => {
  const rows: [string, WorkloadInput, unknown][] = [
    ['n1', { op: 'append', value: 'v101' }, 0],
    ['n1', { op: 'append', value: 'v102' }, 1],
    ['n2', { op: 'read', from: 0 }, values.flatMap((value, offset) => (value ? { offset, value } : []))],
  ];
  const history = rows.map(([node, input, output], at): Attempt => {
    const times = { callSeq: 2 * at, returnSeq: 2 * at + 1, callUs: 10 * at, returnUs: 10 * at + 1 };
    return { client: 3, node, input, output, outcome: 'ok', isFinal: false, ...times };
  });
  expect(checkLog(history)).toMatchObject({ name: 'lost', text });
});
