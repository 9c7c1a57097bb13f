import { expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Sketch, sketched } from './members-store.ts';

/** The leader n1 serves reads from its own copy for 150 ms after a pause, as under a lease that its timers measure. */
function withLease(): Sketch['answer'] {
  let [latestMs, lostMs, leaseUntilMs] = [0, 0, 0];
  let copy = new Map<string, string>();
  return ({ op, key }, { node, upMs, store }) => {
    if (store.seen.size <= 1) [latestMs, lostMs, leaseUntilMs] = [0, 0, 0];
    latestMs = Math.max(latestMs, upMs);
    if (node !== 'n1') return undefined;
    if (latestMs - upMs > lostMs + 100) [lostMs, leaseUntilMs] = [latestMs - upMs, upMs + 150];
    if (upMs >= leaseUntilMs) copy = new Map(store.keys);
    return op === 'get' ? (copy.get(key) ?? null) : undefined;
  };
}

it('a client reads from a leader as it wakes from a pause in which others have written', async () => {
  const more = { faults: ['net.partition', 'process.pause'], faultMsMax: 3_000, finalRestart: false };
  const sketch: Sketch = { workload: { kind: 'key-value', cas: false }, state: () => false, answer: withLease(), more };
  const system = await systemOf(sketched(sketch));
  const plan = strategyOf('takeover', { system })(1);
  const at = plan.faults.findIndex(({ kind }) => kind === 'load.reader');
  // The script alone: its pause, its partition and its reader, and a second after the start.
  const [pause, ...rest] = plan.faults.slice(at - 2, at + 1);
  const faults = [{ ...pause!, trigger: { kind: 'at', atUs: 1e6 } as const }, ...rest];
  const { result } = await runOn(system, { ...plan, faults }, { recording: false });
  expect(result.faultsFired).toEqual(faults.map(({ label }) => label));
  expect(result.findings[0]?.site).toBe('not linearizable');
});
