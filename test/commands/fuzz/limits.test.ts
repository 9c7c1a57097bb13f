import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { Accepted } from '../../../src/campaign/known-failures/accepted.ts';
import { owedRuns } from '../../../src/campaign/known-failures/accepted-later.ts';
import { withSignatureRead } from '../../../src/campaign/known-failures/failure-key.ts';
import { Triage } from '../../../src/campaign/known-failures/triage.ts';
import { recordingPath } from '../../../src/campaign/storage/bundles/recording-file.ts';
import { CampaignStore } from '../../../src/campaign/storage/database/campaign-store.ts';
import { register } from '../../../src/cluster/registry/registry.ts';
import { compiled } from '../../programs/linux/kit.ts';
import { REPETITION, sweep } from '../../support/sweep.ts';
import { storedOf, storeProject } from './kit.ts';

afterAll(() => register());

const root = compiled({
  adapter: ['kv-adapter.c'],
  aborts: ['-g', '-DSKIPS=0', '-DABORTS=1', 'kv.c'],
  empties: ['-g', '-DSKIPS=0', '-DABORTS=2', 'kv.c'],
});
const STOPS = { faults: ['process.terminate', 'process.pause'] };

it('a first seed and a window give the same runs with any time and jobs', REPETITION, async () => {
  const { fuzz } = storeProject(root, 'aborts');
  const alone = await fuzz('--seed 7001 --runs 8 --window 2 --reports @/alone');
  const shared = await fuzz('--seed 7001 --runs 8 --window 2 --for 1h --reports @/shared', 3);
  expect(alone).toMatchObject({ campaign: { seedFrom: 7001, window: 2 }, summary: { runs: 8 } });
  expect(storedOf(shared)).toEqual(storedOf(alone));
  expect([alone, shared].map(({ err }) => err.includes('--window 9'))).toEqual([false, true]);
});

it('--fail-fast ends with a recorded failure, and replay --record makes a recording that is missing', async () => {
  const { fuzz, run } = storeProject(root, 'aborts', STOPS);
  const report = await fuzz('--seed 1 --for 8h --fail-fast --reports @/reports');
  expect(report).toMatchObject({ exitCode: 1, failedFast: true, campaign: { seedFrom: 1, seedTo: -1 } });
  expect(report.reasons.map(({ text }) => text).join()).not.toContain('interrupted');
  const { bundle, record } = report.signatures[0]!;
  expect(record).toBeUndefined();
  rmSync(recordingPath(bundle!));
  expect(await run(`replay ${bundle} --record`)).toMatchObject({ code: 0 });
  expect(existsSync(recordingPath(bundle!))).toBe(true);
  await expect(fuzz('--resume --for 1h --window 9 --reports @/reports')).rejects.toThrow('another --window (4, not 9)');
});

it.each(sweep(['empties'], ['empties', 'aborts']))(
  '--resume looks behind a crash that was accepted later: %s',
  async (binary) => {
    const { folder, fuzz } = storeProject(root, binary, STOPS);
    const first = await fuzz('--seed 1 --runs 3 --reports @/reports');
    expect(first.signatures.map(({ signature }) => signature)).toEqual([expect.stringContaining('crash')]);
    const waivers = [
      {
        scenario: 'kv-swarm',
        signature: first.signatures[0]!.signature,
        stack: 'close_statistics < shut_down',
        reason: 'harmless',
      },
    ];
    writeFileSync(join(folder, 'firedrill.accepted.yaml'), JSON.stringify({ version: 1, waivers }));
    const resumed = await fuzz('--resume --for 1h --reports @/reports');
    expect(resumed.session.runs).toBe(first.summary.failed);
    expect(resumed.exitCode).toBe(binary === 'empties' ? 1 : 0);
    const [store, accepted] = [
      CampaignStore.read(first.campaign.db),
      new Accepted('', waivers.map(withSignatureRead), ''),
    ];
    const triage = new Triage(store, 1, [], accepted);
    for (const { signature, unexpected } of resumed.signatures) expect(triage.isAccepted(signature)).toBe(!unexpected);
    expect(owedRuns(store, 1, accepted)).toEqual([]);
    store.close();
  },
);
