import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it } from 'vitest';
import { costOf } from '../../src/campaign/search/cost.ts';
import { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import { derivedName } from '../../src/campaign/storage/run-row.ts';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import type { Deriver } from '../../src/engine/deriver.ts';
import { scratch } from '../support/scratch.ts';
import { campaignIn, PretendedEngine, SPEC, summaryOf } from './coordinator-kit.ts';
import { searchOf } from './searches.ts';

const system = systemOf('kimberlite');

/** Twelve seeds, and derived runs whose source has the name of a strategy. Only those get to a second coverage point. */
async function storedCampaign(path: string): Promise<void> {
  const storm: Deriver = {
    kind: 'storm',
    strategy: 'storm',
    share: { weight: 1_000, from: 4, every: 4 },
    derive: (name) => (['storm-4', 'storm-9', 'storm-14'].includes(name) ? system.draw(1_000) : null),
  };
  const campaign = campaignIn(path, { ...SPEC, strategy: 'portfolio', seedFrom: 1, seedTo: 12 });
  const result = ({ derived }: { derived?: string }) => ({ events: 100, reached: [[derived ? 'b' : 'a', 1]] as const });
  await campaign.run(new PretendedEngine({ result }), {
    plans: { strategy: 'portfolio', unrestricted: false },
    search: searchOf(system, 1, 12, [storm]),
  });
  campaign.store.close();
}

function contentOf(store: CampaignStore) {
  const rows = store.runs(1, 0, 99);
  const summary = summaryOf(store, 1);
  store.close();
  return { rows, summary, names: rows.flatMap((row) => derivedName(row) ?? []) };
}

it('a campaign stores the source and the strategy of each run, and adds up what they cost and find', async () => {
  const path = join(scratch(), 'c.db');
  await storedCampaign(path);
  const { rows, summary, names } = contentOf(CampaignStore.read(path));
  const seeds = rows.filter(({ source }) => source === 'seed');
  expect(new Set(seeds.map(({ strategy }) => strategy)).size).toBeGreaterThan(2);
  for (const { seed, strategy } of seeds)
    expect(strategyOf(strategy!, { system })(seed)).toEqual(strategyOf('portfolio', { system })(seed));
  expect([seeds.length, summary.derived, names]).toEqual([12, 3, ['storm-4', 'storm-9', 'storm-14']]);
  expect(summary.sources.filter(({ source }) => source === 'storm')).toEqual([
    { source: 'storm', strategy: 'storm', runs: 3, cost: 300, newTargets: 1, failures: 0 },
  ]);
});

it.each(['read', 'open'] as const)('%s tells the derived runs of a database of version 7 from seeds', async (how) => {
  const path = join(scratch(), 'c.db');
  await storedCampaign(path);
  const { rows, names } = contentOf(CampaignStore.read(path));
  new Database(path)
    .exec('DROP TABLE source; DROP TABLE error; DROP TABLE races_tried; PRAGMA user_version = 7')
    .close();
  const old = contentOf(CampaignStore[how](path));
  expect(rows).toMatchObject(old.rows);
  expect([old.names, old.summary.derived]).toEqual([names, names.length]);
});

it('the cost of a run counts its events and its system calls', () => {
  expect(costOf({ events: 10, facts: { systemCalls: 500 } })).toBe(510);
});
