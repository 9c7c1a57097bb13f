/** Probes find the moment at which a node began to differ, in repetitions of the failed run. */
import { expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { defineProtocol, type Host, message } from '../../src/library/firedrill.ts';
import type { Run } from '../../src/report/explain/changed-runs.ts';
import { explain } from '../../src/report/explain/explain.ts';
import { probesOf } from '../../src/report/explain/probes.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { adapter, type Json, REFUSED } from './stores.ts';

const NODES = [0, 1, 2];

/**
 * A set that `a` takes and sends to its followers. With `forgets`, `c` drops the first value in its second life. With
 * `lags` it shows its values only as far as the message before the last, although it reports all as committed.
 */
function nodeWith(bug: string) {
  return (host: Host) => ({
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
        this.shown = isFaulty && bug === 'forgets' ? body.slice(1) : isFaulty && bug === 'lags' ? this.values : body;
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
}

async function runWith(bug: string, dump: boolean) {
  const system = await systemOf(
    defineProtocol({
      services: { a: nodeWith(bug), b: nodeWith(bug), c: nodeWith(bug) },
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
  const { system, recorded, run } = await runWith('forgets', dump);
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

it('a probe leaves out a node that only lags, even at the same commit number', async () => {
  const { system, recorded, run } = await runWith('lags', true);
  const lengths = new Set<number | undefined>();
  // Only a probe between the two messages after a write meets the lag.
  const written = recorded.records.filter(({ host, event }) => host === 2 && event?.type === 'state');
  for (const atUs of [written.at(-2)!.atUs, written.at(-2)!.atUs + 60_000]) {
    const probing = {
      ...system,
      narrator: { ...system.narrator!, nextProbeUs: ({ probes }: Json) => (probes.length === 0 ? atUs : undefined) },
    };
    const [probe] = await probesOf(probing, recorded, { atUs } as Json, run);
    lengths.add(probe?.copies.length);
  }
  expect([...lengths]).toEqual([0, NODES.length]);
});
