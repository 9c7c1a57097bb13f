/** Probes find the moment at which a node began to differ, in repetitions of the failed run. */
import { expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { Run } from '../../src/commands/investigate/causes/changed-runs.ts';
import { probesOf } from '../../src/commands/investigate/causes/probes.ts';
import type { Attempt } from '../../src/engine/histories/workloads/attempt.ts';
import type { NodeCopy } from '../../src/engine/narrator.ts';
import { defineProtocol, type Host, message } from '../../src/library/firedrill.ts';
import { isSame, withoutLag } from '../../src/replicated/run/lag.ts';
import { explain } from '../../src/report/explain/explain.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { adapter, type Json, REFUSED } from './stores.ts';

/** A set that `a` takes and sends to its followers. `c` drops the first value in its second life. */
const node = (host: Host) => ({
  values: [] as string[],
  shown: [] as string[],
  onStart: () => host.setTimer(0, 50_000, 50_000, 0),
  onTimer() {
    if (host.id === 0) for (const peer of [1, 2]) host.send(peer, message('values', this.values));
    this.onStart();
  },
  onMessage(from: number, { kind, body }: Json) {
    const isFaulty = host.id === 2 && host.incarnation > 1;
    if (kind === 'values' && body.length >= this.values.length) {
      this.shown = isFaulty ? body.slice(1) : body;
      this.values = body;
    }
    if (kind !== 'request') return;
    const { op, value } = body.input;
    if (op === 'add' && host.id === 0 && !this.values.includes(value))
      this.shown = this.values = [...this.values, value];
    const outputs: Json = { add: host.id === 0 || REFUSED, list: this.shown, dump: { all: this.shown.join() } };
    host.send(from, message('answer', { id: body.id, output: outputs[op] }));
  },
});

async function runWith(dump: boolean) {
  const system = await systemOf(
    defineProtocol({
      services: { a: node, b: node, c: node },
      workload: { kind: 'set', adapter, dump, timeoutMs: 300, burstMax: 0 },
      state: ({ values }) => ({ commit_number: values.length }),
      faults: [],
      strikes: [{ fault: 'process.crash', host: 'c', atMs: 3_000 }],
      durationMs: 8_000,
      timeoutMs: 2_000,
      finalRestart: false,
    }),
  );
  const recorded = await runOn(system, system.draw(1), { recording: true });
  const run: Run = (plan, options) => runOn(system, plan, options);
  return { system, recorded, run };
}

it.each([
  ['dumps', true, /^item all is v\d+/],
  ['local reads', false, /^item v\d+ is missing, and there on a/],
])('%s show that a node differs since its restart, long before the final reads', async (_, dump, item) => {
  const { system, recorded, run } = await runWith(dump);
  const finding = recorded.result.findings[0]!;
  const probes = await probesOf(system, recorded, finding, run);
  const { firstWrong, brief } = explain(system, recorded, finding, undefined, { probes });
  const shown = brief!.steps.find(({ mark }) => mark === 'first difference')!;

  expect(probes.length).toBeLessThanOrEqual(5);
  expect(firstWrong).toMatchObject({ kind: 'restart', node: 'c' });
  expect(brief!.facts.slice(0, 2)).toEqual([
    expect.stringMatching(/^c still agreed .* differed from a /),
    'In between c had restarted.',
  ]);
  expect(shown.text).toMatch(item);
  expect(shown.atUs).toBeLessThan(finding.atUs - 3_000_000);

  const other = { ...recorded, result: { ...recorded.result, traceCheckpoints: [1] } };
  expect(await probesOf(system, other, finding, run)).toEqual([]);
});

const copy = (host: number, position: number, items: Record<string, string>): NodeCopy => ({
  host,
  position,
  items: Object.entries(items),
});
const WRITES = [1, 2, 3].map((at) => ({
  input: { op: 'put', key: 'k', value: `v${at}` },
  outcome: 'ok',
  callUs: 10 * at,
  returnUs: 10 * at + 1,
})) as Attempt[];

it.each<[string, NodeCopy, Record<string, string>, boolean]>([
  ['has not applied a committed entry', copy(1, 3, { k: 'v1' }), { k: 'v2', j: 'v3' }, false],
  ['is behind', copy(1, 1, { k: 'v1' }), { k: 'v2', j: 'v3' }, false],
  ['goes wrong only when it catches up', copy(1, 1, { k: 'v1' }), { k: 'v1', j: 'v3' }, false],
  ['lacks a write, and has a later one', copy(1, 2, { k: 'v1', j: 'v3' }), { k: 'v1', j: 'v3' }, true],
  ['has other data at the same position', copy(1, 3, { k: 'x', j: 'v3' }), { k: 'y', j: 'v3' }, true],
])('whether a probe counts a node as different that %s', (_, held, later, differs) => {
  const peer = copy(0, 3, { k: 'v2', j: 'v3' });
  const [one, other] = withoutLag([peer, held], [peer, copy(1, 3, later)], WRITES);
  expect(one!.position === other!.position && !isSame(one!, other!)).toBe(differs);
});
