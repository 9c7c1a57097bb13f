/** Explanations of short runs of the benchmark's store, in which one fault is the cause and the others are not. */

import { expect, it } from 'vitest';
import { Runner } from '../../../src/campaign/reduce/runner.ts';
import { shrink } from '../../../src/campaign/reduce/shrink/shrink.ts';
import { systemOf } from '../../../src/commands/explore/seeds.ts';
import { explainChecked } from '../../../src/commands/investigate/causes/checks.ts';
import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from '../../../src/library/node.ts';
import type { FaultPlan } from '../../../src/plan/plan.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { explanationLines } from '../../../src/report/explanation.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../../fixtures/linux/regressions/definition.mjs';
import { compiled } from './kit.ts';

const SOURCES = ['bugs', 'disk', 'machine', 'main', 'raft'].map((name) => `../regressions/store/${name}.c`);
const root = compiled({ store: ['-g', '-static', ...SOURCES] });

const FOLLOWER = { kind: 'role', role: 'backup', index: 0 } as const;
const ALL = { kind: 'hosts', hosts: [0, 1, 2] } as const;

function fault(kind: string, atMs: number, more: Partial<FaultPlan> = {}): FaultPlan {
  const trigger = { kind: 'at', atUs: atMs * 1_000 } as const;
  return {
    label: `at-${atMs}`,
    kind,
    trigger,
    target: { kind: 'hosts', hosts: [0] },
    durationUs: 0,
    params: {},
    ...more,
  };
}

const on = (mark: string, after: string, nth = 1) => ({ kind: 'on', mark, after, nth, host: -1, delayUs: 0 }) as const;

const burst = (atMs: number, writes: number): FaultPlan =>
  fault('load.burst', atMs, { target: { kind: 'hosts', hosts: [3] }, params: { writes } });

async function failure(bug: string, faults: FaultPlan[]) {
  const definition = definitionOf({ bug, root, faults: [...USUAL_FAULTS, ...DISK_ERRORS] });
  for (const name in definition.services) definition.services[name].command[0] = './store';
  const system = await systemOf(
    defineSystem({ ...definition, durationMs: 3_000, timeoutMs: 3_000, finalRestart: false }),
  );
  const run = runOn.bind(undefined, system);
  const settings = { fileSystem: 'xfs', unsynced: 'lost' };
  // The last copy of a lost value may end only after the answer that shows the loss.
  const { endsEarly: _, ...plan } = system.draw(1);
  const recorded = await run({ ...plan, faults, settings, rarities: false }, { recording: true });
  expect(recorded.result.verdict).toBe('failed');
  return { system, run, recorded, text: explanationLines(explainRun(system, recorded)!).join('\n') };
}

it('ends at the first fatal line, and blames a fault and a file only after runs without them', async () => {
  const faults = [burst(100, 30), fault('host.power-loss', 700), fault('process.crash', 2_700, { target: ALL })];
  const { system, run, recorded, text } = await failure('snapshot-not-synced', faults);
  expect(text).toMatch(
    /^n1 failed at its start: .*\nn1 first failed at \S+ s \(FATAL the snapshot is corrupt\)\. In the end, .* It failed in load_snapshot/,
  );
  expect(text).toMatch(
    /snapshot.tmp, in save_snapshot.*<- no fsync yet.*fault host.power-loss.*FATAL.*such exits followed/s,
  );
  expect(text).not.toContain('process.crash');

  const { headline, tested } = (await explainChecked(system, recorded, run))!;
  expect(headline).toMatch(
    /After .*the host.power-loss fault on n1 and the loss of unsynced changes to data\/snapshot,/,
  );
  expect(headline).not.toMatch(/crash|shrink/);
  const options = { runsMax: 3, isQuick: true, hasSlowRuns: true, enough: tested!.faults };
  const shrunk = await shrink(recorded.result.plan, new Runner(run), options);
  expect(shrunk!.minimal.plan.faults.map(({ kind }) => kind)).toEqual(['load.burst', 'host.power-loss']);
});

it('shows a short write that the node did not finish', async () => {
  const faults = [
    fault('disk.short-write', 100, { target: ALL }),
    fault('host.power-loss', 101, { target: ALL, trigger: on('write-acknowledged', 'at-100', 4) }),
  ];
  const { text } = await failure('short-write-ignored', faults);
  expect(text).toMatch(
    /fault disk.short-write.*stores \d+ of \d+ bytes.*<- not resumed.*write_all.*does not write the rest/s,
  );
});

it('says which node has stopped advancing, when, and what hit it last', async () => {
  const faults = [fault('host.down', 100, { target: FOLLOWER, durationUs: 1_500_000 }), burst(150, 70)];
  const { text } = await failure('transfer-never-retried', faults);
  expect(text).toMatch(
    /^[^\n]+\n(n\d) stopped advancing at .*\1 +power loss.*fault host.down.*sending the snapshot at \d+ to \1/s,
  );
});

it('tells who acknowledged a lost value, which disks had it, and what removed its last copy', async () => {
  const followers = { kind: 'role', role: 'majority', index: 1 } as const;
  const { text } = await failure('ack-before-sync', [
    fault('disk.slow', 100, { target: followers, durationUs: 400_000, params: { factorPermille: 200_000 } }),
    fault('host.power-loss', 101, { target: followers, trigger: on('write-acknowledged', 'at-100') }),
    fault('host.down', 102, {
      target: { ...FOLLOWER, role: 'primary' },
      trigger: on('struck:at-101', 'at-101'),
      durationUs: 1_900_000,
    }),
  ]);
  expect(text).toMatch(
    /writes (v\d+) .*<- before the sync.*flush_peers.*(n\d) +acknowledges \1.*<- on 1 of 3 disks.*durable on \2 /s,
  );
  expect(text).toMatch(/durable on n\d .* until its truncation .*log_truncate/);
});
