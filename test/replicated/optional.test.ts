import { join } from 'node:path';
import { expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { WorkloadKind } from '../../src/library/firedrill.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { runAndWriteHistory } from '../../src/report/recording/write-history.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { folder } from '../programs/node/programs.ts';
import { firedrill } from '../support/firedrill.ts';
import { sweep } from '../support/sweep.ts';
import { richSystem } from './rich-stores.ts';
import { endings } from './runs.ts';
import { type Json, LEASE_MS, storeSystem } from './stores.ts';

const KINDS = {
  keys: {
    kind: 'key-value',
    delete: true,
    revisions: true,
    watch: true,
    dump: true,
    fill: true,
    leaseMs: LEASE_MS,
    valueBytesMax: 2_000,
  },
  log: { kind: 'log', partitions: 2, commit: true, trim: true, watch: true, valueBytesMax: 2_000 },
  lock: { kind: 'lock', leaseMs: LEASE_MS, renew: true },
} as const;
type Name = keyof typeof KINDS;

it.each(Object.keys(KINDS) as Name[])('a correct store passes with all optional functions: %s', async (name) => {
  expect(await endings(richSystem(KINDS[name]), sweep(15, 300))).toEqual(['passed']);
});

it.each<[Name, string, string]>([
  ['keys', 'revives', 'deleted key is back'],
  ['keys', 'reuses revisions', 'revision repeats'],
  ['keys', 'wraps around', 'revision falls'],
  ['keys', 'redelivers', 'watch goes back'],
  ['keys', 'hides deletes', 'watch skips a delete'],
  ['keys', 'resumes late', 'watch skips a put at its start'],
  ['keys', 'falls silent', 'watch stalls'],
  ['keys', 'mixes keys up', 'watch diverges'],
  ['keys', 'logs twice', 'watch invents'],
  ['keys', 'ignores renewals', 'lease ends early'],
  ['keys', 'never expires', 'lease never ends'],
  ['keys', 'expires late', 'lease ends late'],
  ['keys', 'renews late', 'ended lease is back'],
  ['keys', 'drifts', 'replicas differ'],
  ['keys', 'cuts values', 'invented'],
  ['log', 'one partition', 'invented'],
  ['log', 'forgets commits', 'lost commit'],
  ['log', 'commits the end', 'invented commit'],
  ['log', 'trims one more', 'trimmed too far'],
  ['log', 'ignores trims', 'trimmed entry stays'],
  ['log', 'starts again', 'lost'],
  ['log', 'redelivers', 'reordered in a watch'],
  ['log', 'resumes late', 'lost in a watch'],
  ['log', 'falls silent', 'lost in a watch'],
  ['lock', 'ignores renewals', 'two holders'],
  ['lock', 'expires late', 'lock expires late'],
  ['lock', 'never expires', 'lock expires late'],
])('%s: the bug "%s" is found as %s', async (name, bug, finding) => {
  expect(await endings(richSystem(KINDS[name], bug), 60, finding)).toContain(finding);
});

it.each<[Name, string]>([
  ['keys', 'hides deletes'],
  ['keys', 'drifts'],
  ['log', 'forgets commits'],
])('check-history agrees with the run on %s with "%s"', async (name, bug) => {
  const checked = async (planted: string): Promise<number> => {
    const [system, file] = [
      await systemOf(richSystem(KINDS[name], planted, { faults: [] })),
      join(folder(), 'h.ndjson'),
    ];
    await runAndWriteHistory(file, { ...system.draw(0), isBaseline: true }, (plan, how) => runOn(system, plan, how), {
      recording: false,
    });
    return (await firedrill('check-history', file)).code;
  };
  expect([await checked(''), await checked(bug)]).toEqual([0, 1]);
});

it('a short run without faults measures the leases of keys', async () => {
  const system = await systemOf(richSystem(KINDS.keys, 'expires late', { faults: [], durationMs: 100 }));
  const { result } = await runOn(system, { ...system.draw(0), isBaseline: true }, { recording: false });
  expect(result.findings[0]).toMatchObject({
    site: 'lease ends late',
    args: { hint: expect.stringContaining('allow') },
  });
});

async function underLoad(workload: WorkloadKind, kind: string, params: FaultPlan['params']) {
  const system = await systemOf(storeSystem(workload, '', { faults: [], durationMs: 8_000 }));
  const place = { trigger: { kind: 'at', atUs: 1e6 }, target: { kind: 'hosts', hosts: [0] } } as const;
  const faults = [{ label: 'load', kind, ...place, durationUs: 0, params }];
  const { result, subject } = await runOn(system, { ...system.draw(1), faults, settings: {} }, { recording: false });
  return { result, attempts: subject.evidence.attempts, isUndecided: subject.undecided() };
}

it.each<WorkloadKind>([{ kind: 'key-value' }, { kind: 'log' }, { kind: 'set' }])(
  '%j is checked after a burst of 3,000 writes',
  async (kind) => {
    const { result, attempts, isUndecided } = await underLoad(kind, 'load.burst', { writes: 3_000 });
    expect(attempts.length).toBeGreaterThan(3_000);
    expect([result.findings, isUndecided, new Map(result.reached).get('burst-done')]).toEqual([[], false, 1]);
  },
);

it('no client sends anything in an idle stretch', async () => {
  const { attempts } = await underLoad({ kind: 'set' }, 'load.idle', { forUs: 2e6 });
  expect([...new Set(attempts.map(({ callUs }) => Math.floor(callUs / 1e6)))].slice(0, 2)).toEqual([0, 3]);
});

it.each<[Name, string]>([
  ['keys', 'delete'],
  ['log', 'trim'],
])('%s: a plan can let the work before an idle stretch end with a %s', async (name, op) => {
  const system = await systemOf(richSystem({ ...KINDS[name], watch: false }));
  const faults = ['load.idle', 'load.remove'].map((kind, at): FaultPlan => {
    const trigger = { kind: 'at', atUs: (at + 1) * 1e6 } as const;
    return { label: kind, kind, trigger, target: { kind: 'hosts', hosts: [0] }, durationUs: 0, params: {} };
  });
  const { subject } = await runOn(system, { ...system.draw(0), isBaseline: true, faults }, { recording: false });
  const last = subject.evidence.attempts.findLast(({ callUs }) => callUs >= 2e6 && callUs < 3e6);
  expect(last).toMatchObject({ input: { op }, outcome: 'ok' });
});

it('the seeds vary the load', async () => {
  const system = await systemOf(richSystem(KINDS.keys));
  const plans = Array.from({ length: 100 }, (_, at) => system.draw(at + 1));
  const chosen = (name: string) => new Set(plans.map(({ settings }) => settings?.[name]));
  expect([chosen('clients'), chosen('valueBytes')]).toEqual([new Set([1, 2, 3]), new Set([undefined, 31, 250, 2_000])]);
  expect(plans.flatMap(({ faults }) => faults.map(({ kind }) => kind))).toEqual(
    expect.arrayContaining(['load.burst', 'load.idle']),
  );
});

it.each<[Json, RegExp]>([
  [{ kind: 'key-value', watch: true }, /watch needs `revisions: true`/],
  [{ kind: 'lock', renew: true }, /renew needs `leaseMs`/],
  [{ kind: 'key-value', revisions: true }, /returned true for put .* expected its revision/],
])('the workload %j is bad input here', async (kind, text) => {
  await expect(endings(storeSystem(kind), 1)).rejects.toThrow(text);
});
