import { deriversOf, deriversOfStrategy } from '../../campaign/search/derivers.ts';
import { Search } from '../../campaign/search/search.ts';
import { sparedRuns } from '../../campaign/spared-runs.ts';
import type { CampaignStore } from '../../campaign/store/campaign-store.ts';
import { DEFAULT_NAMES, missingStrategyNote, strategyOf } from '../../campaign/strategy.ts';
import type { Waiver } from '../../campaign/waivers.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { countText } from '../../report/explain/words.ts';
import type { OpenCampaign } from './campaign.ts';

/** The search of a campaign, which goes on from what earlier ones have kept. `remember` stores its own memory at the end. */
export function beginSearch(
  { record: { id, spec }, order }: OpenCampaign,
  store: CampaignStore,
  waivers: readonly Waiver[],
  say: (line: string) => void,
): { readonly search: Search; remember(): void } {
  const { strategy, unrestricted } = spec;
  const system = systemOf(spec.system);
  const note = spec.variants.includes('swarm') ? missingStrategyNote(strategy, system) : undefined;
  if (note !== undefined) say(note);
  const profile = spec.profile === 'intended' ? undefined : spec.profile;
  const derivers = DEFAULT_NAMES.includes(strategy) ? deriversOf(system) : deriversOfStrategy(system, strategy);
  const spared = spec.variants.includes('swarm') ? sparedRuns(waivers) : [];
  const planOf = (seed: number): RunPlan => strategyOf(strategy, { system, unrestricted, profile })(seed);
  const search = new Search(order, planOf, [...derivers, ...spared]);
  const digest = system.learning ?? system.planningDigest;
  const lasting = derivers.filter(({ kind }) => kind !== 'branch' || system.learning !== undefined);
  if (digest === undefined || lasting.length === 0 || unrestricted) return { search, remember: () => search.finish() };
  const stored = JSON.parse(store.beginMemory(id, `${system.id} ${digest}`, '{}'));
  // Earlier versions stored the memory of the branches alone.
  const byKind = 'stems' in stored ? { branch: stored } : stored;
  for (const deriver of lasting) if (deriver.kind in byKind) deriver.recall?.(byKind[deriver.kind]);
  const stems: number = byKind.branch?.stems.length ?? 0;
  if (stems > 0 && DEFAULT_NAMES.includes(strategy))
    say(`the search goes on from ${countText(stems, 'run')} of earlier campaigns`);
  const remember = (): void => {
    search.finish();
    const learned = Object.fromEntries(lasting.map((each) => [each.kind, each.memory?.()]));
    store.endMemory(id, JSON.stringify({ ...byKind, ...learned }));
  };
  return { search, remember };
}
