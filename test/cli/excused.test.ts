import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { workerEntry } from '../../src/campaign/workers/pool.ts';
import { readCommandLine } from '../../src/cli/command-line.ts';
import { replay } from '../../src/cli/replay/replay.ts';
import { run } from '../../src/cli/run/run.ts';
import { healthyPlan } from '../../src/cluster/kimberlite/random/swarm.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { recordRun } from '../../src/report/recording/record.ts';
import { headerLines } from '../../src/report/tui/panes/header.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { plainText } from '../report/tui/kit.ts';
import { fakeEngine, listen } from './kit.ts';

/** One slot of the journal is zeroed on every replica, and the cold restart finds no copy of its entry. */
const PLAN: RunPlan = {
  ...healthyPlan({ clientCount: 1, thinkUs: 200_000, faultPhaseUs: 7_000_000 }),
  budget: 'unrestricted',
  faults: [0, 1, 2].map(
    (host): FaultPlan => ({
      label: `zeros-${host}`,
      kind: 'disk.zeroed',
      trigger: { kind: 'at', atUs: 6_000_000 },
      target: { kind: 'hosts', hosts: [host] },
      durationUs: 0,
      params: { slot: 3 },
    }),
  ),
};
const EXCUSE = 'excused by zeros-0 (disk.zeroed on replica-0, op 3) and zeros-1';

async function typed(...argv: string[]): Promise<string> {
  const line = await readCommandLine(argv, '0');
  const heard = listen();
  const engine = { ...fakeEngine({ runPlan }), worker: workerEntry() };
  if (line.kind === 'command' && line.command.name === 'run') await run(line.command.options, heard, engine);
  if (line.kind === 'command' && line.command.name === 'replay') await replay(line.command.options, heard, engine);
  return heard.out;
}

it('run names the faults that excuse a run, and writes a bundle whose replay names them', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-excused-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'plan.json'), JSON.stringify(PLAN));
  const ran = await typed('run', '--plan', join(folder, 'plan.json'), '--reports', folder, '--jobs', '1');
  expect(ran).toContain(EXCUSE);
  const replayed = await typed('replay', /firedrill replay (\S+)/.exec(ran)?.[1] ?? '');
  expect(replayed).toContain(EXCUSE);
  expect(replayed).toContain('reproduced: hash');
});

it('the terminal view names them', async () => {
  const recording = await recordRun(PLAN, runPlan, { expectedHash: null });
  expect(plainText(headerLines(recording, 0, null, 80))).toContain('inconclusive (excused by zeros-0 +2)');
  expect(recording.facts.explanation).toContain(EXCUSE);
});
