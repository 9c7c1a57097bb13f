import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { Accepted } from '../../src/campaign/known-failures/accepted.ts';
import { withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { CampaignOrder } from '../../src/campaign/order.ts';
import { Search } from '../../src/campaign/search/search.ts';
import { overLimits } from '../../src/commands/verdict/outcomes.ts';
import { FUZZ } from '../../src/commands/verdict/presets.ts';
import type { Deriver } from '../../src/engine/deriver.ts';
import { systemOf } from '../../src/engine/systems/known.ts';
import { Targets } from '../../src/faults/search/targets.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { failedResult } from '../support/sample-plan.ts';
import { scratch } from '../support/scratch.ts';
import { campaignIn, comparable, PretendedEngine, SPEC, totalsOf } from './coordinator-kit.ts';
import { searchOf } from './searches.ts';

const system = systemOf('kimberlite');
const newCampaign = (seedTo: number) => campaignIn(join(scratch(), 'c.db'), { ...SPEC, seedTo });
const crashes = (): Deriver => ({
  kind: 'crash',
  share: { weight: 32, from: 3, every: 1 },
  derive: () => system.draw(1_000),
});

describe('the run behind an accepted failure', () => {
  const known = { scenario: 'swarm', signature: 'INV-WORKLOAD @ sample-site', reason: 'known' };
  const accepted = new Accepted('', [known, { ...known, files: ['log'] }].map(withSignatureRead), '2026-01-01');
  const result = (plan: RunPlan) => failedResult([plan.derived ? 'INV-RECOVERS' : 'INV-WORKLOAD'], { plan });

  it('is made although the time is over', async () => {
    const campaign = newCampaign(9);
    const engine = new PretendedEngine({
      rangesMax: 1,
      rangeRuns: 1,
      result,
      delayMs: ({ priority }) => (priority === 'retest' ? 600 : 0),
    });
    const task = { accepted, endsMs: -Infinity, isOver: () => engine.jobs.length > 1 };
    expect((await campaign.run(engine, task)).owed).toBeUndefined();
    expect(campaign.rows()).toMatchObject([{ source: 'spared', property: 'INV-RECOVERS' }]);
  });

  it('is owed after an interrupt, and made when the campaign is resumed', async () => {
    const campaign = newCampaign(1);
    const stop = new AbortController();
    const delayMs = ({ priority }) => {
      if (priority === 'retest') stop.abort();
      return 1;
    };
    const end = await campaign.run(new PretendedEngine({ result, delayMs }), { accepted, signal: stop.signal });
    expect([end.owed, campaign.rows()]).toEqual([1, []]);
    await campaign.run(new PretendedEngine({ result }), { accepted });
    expect(campaign.rows()).toMatchObject([{ property: 'INV-RECOVERS' }]);
  });
});

it.each([true, false])('a vacuous run is within the limit only if it is derived: %s', async (isDerived) => {
  const campaign = newCampaign(8);
  const result = ({ derived }: RunPlan) =>
    Boolean(derived) === isDerived ? { verdict: 'inconclusive', reason: 'vacuous' } : {};
  await campaign.run(new PretendedEngine({ result }), { search: searchOf(system, 1, 8, [crashes()]) });
  const { counts, outcomes } = totalsOf(campaign.store, campaign.id);
  const isWithin = overLimits({ outcomes, systems: [] }, FUZZ).length === 0;
  expect([counts.inconclusive > 0, isWithin]).toEqual([true, isDerived]);
});

it('seeds run while the search waits for a result, once each, and that changes no row', async () => {
  const [narrow, wide] = [1, 32].map((rangesMax) => ({
    ...newCampaign(12),
    engine: new PretendedEngine({ rangesMax, rangeRuns: 1 }),
  }));
  for (const { run, engine } of [narrow, wide]) await run(engine, { search: searchOf(system, 1, 12, [crashes()]) });
  expect(comparable(wide.rows())).toEqual(comparable(narrow.rows()));
  expect([wide.engine.mostAtOnce >= 12, wide.engine.jobs.length]).toEqual([true, narrow.engine.jobs.length]);
});

it('the search goes on while a failure is run again, and that changes no row', async () => {
  const result = (plan: RunPlan) => (plan.seed === 1 ? failedResult(['INV-RECOVERS'], { plan }) : {});
  const [usual, held] = [newCampaign(12), newCampaign(12)];
  await usual.run(new PretendedEngine({ rangeRuns: 1, result }), { search: searchOf(system, 1, 12, [crashes()]) });
  const [engine, search] = [new PretendedEngine({ rangeRuns: 1, result }), searchOf(system, 1, 12, [crashes()])];
  const run = engine.run.bind(engine);
  engine.run = async (job) => {
    if (job.priority === 'retest' && job.firstIndex === 0) await vi.waitUntil(() => search.isDone, 60_000);
    return run(job);
  };
  await held.run(engine, { search });
  expect(held.rows()[0]).toMatchObject({ verdict: 'failed' });
  expect(comparable(held.rows())).toEqual(comparable(usual.rows()));
});

it('a search hands out its window without any result, but leaves half of its runs to be derived', () => {
  const handedOut = (runsMax: number) => {
    const order = new CampaignOrder([{ scenario: 'swarm', variant: 'swarm' }], 1, Infinity);
    const search = new Search(order, system.draw, [crashes()], { window: 64, runsMax });
    while (search.next());
    return search.count;
  };
  expect([handedOut(1_000), handedOut(40)]).toEqual([63, 19]);
});

it('shards divide the crash points, and one that has none left takes the rest', () => {
  const points = Array.from({ length: 90 }, (_, at) => new Targets().get('crash point', `point ${at}`));
  const tables = [0, 1, 2].map((index) => new Targets({ index, count: 3 }));
  const parts = tables.map((table) => table.ownFirst(points));
  expect([parts.flat().length, new Set(parts.flat()).size]).toEqual([90, 90]);
  expect(tables[0].ownFirst(parts[1])).toEqual(parts[1]);
});
