import { deriversOf, deriversOfStrategy } from '../../campaign/search/derivers.ts';
import { sourcesOf } from '../../campaign/search/lanes.ts';
import { Search } from '../../campaign/search/search.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import { DEFAULT_STRATEGY, refuseMissingStrategy, strategyOf } from '../../campaign/strategy.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Sort } from '../../faults/search/targets.ts';
import { RARE_AFTER_RUNS } from '../../faults/search/weights.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { countText } from '../../report/explain/words.ts';
import type { OpenCampaign } from './campaign.ts';
import { memoryIn } from './merged-memory.ts';

/** The search of a campaign, which goes on from what earlier ones have kept. `remember` stores its own memory at the end. */
export function beginSearch(
  { record: { id, spec }, order, runsMax }: OpenCampaign,
  store: CampaignStore,
  say: (line: string) => void,
): { readonly search: Search; remember(): void } {
  const { strategy, unrestricted } = spec;
  const system = systemOf(spec.system);
  if (spec.variants.includes('swarm')) refuseMissingStrategy(strategy, system);
  const profile = spec.profile === 'intended' ? undefined : spec.profile;
  const isDefault = strategy === DEFAULT_STRATEGY;
  const sources = sourcesOf(system, (each) => (isDefault ? deriversOf(each) : deriversOfStrategy(each, strategy)));
  const planOf = (seed: number): RunPlan => strategyOf(strategy, { system, unrestricted, profile })(seed);
  const search = new Search(order, planOf, sources, { window: spec.window, runsMax });
  const digest = system.planningDigest;
  if (digest === undefined || !search.learns || unrestricted) return { search, remember: () => search.finish() };
  // Marks are places in the code, which the next build may not have.
  const sorts: Sort[] = ['crash point', 'circumstance', 'levels', 'request', 'sleep', 'message point'];
  // With those of earlier campaigns, their source would take runs from a campaign that has few.
  if (!isDefault || (spec.runs ?? Infinity) > RARE_AFTER_RUNS) sorts.push('rare step');
  const memory = memoryIn(store.beginMemory(id, `${system.id} ${digest}`, '{}'));
  const tables = [...search.targets].flatMap(([cluster, targets]) =>
    sorts.map((sort) => ({ sort, targets, name: cluster === '' ? sort : `${sort} with ${cluster}` })),
  );
  let runs = 0;
  for (const { sort, targets, name } of tables) {
    const table = memory[name];
    if (table !== undefined) targets.recall(sort, table);
    if (sort === 'crash point') runs += table?.runs.length ?? 0;
  }
  if (runs > 0 && isDefault)
    say(
      `the search goes on from ${countText(runs, 'run')} of earlier campaigns, but counts only its own runs and crash points`,
    );
  const remember = (): void => {
    search.finish();
    const learned = Object.fromEntries(tables.map(({ sort, targets, name }) => [name, targets.memory(sort)]));
    store.endMemory(id, JSON.stringify({ targets: { ...memory, ...learned } }));
  };
  return { search, remember };
}
