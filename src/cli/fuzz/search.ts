import type { Branching, Memory } from '../../campaign/branching.ts';
import type { CampaignStore } from '../../campaign/store/campaign-store.ts';
import type { CampaignRecord } from '../../campaign/store/rows.ts';
import { missingStrategyNote } from '../../campaign/strategy.ts';
import type { System } from '../../engine/system.ts';
import { countText } from '../../report/explain/words.ts';

const NOTHING: Memory = { visits: [], stems: [] };

/** Lets a campaign go on from the runs that earlier ones have kept. Returns the function that stores its own at its end. */
export function beginSearch(
  system: System | undefined,
  branching: Branching | null,
  { id, spec }: CampaignRecord,
  store: CampaignStore,
  say: (line: string) => void,
): () => void {
  const note = system && missingStrategyNote(spec.strategy, system);
  if (note !== undefined) say(note);
  if (system?.learning === undefined || branching === null || spec.unrestricted) return () => {};
  const memory: Memory = JSON.parse(store.beginMemory(id, `${system.id} ${system.learning}`, JSON.stringify(NOTHING)));
  branching.recall(memory);
  if (memory.stems.length > 0)
    say(`the search goes on from ${countText(memory.stems.length, 'run')} of earlier campaigns`);
  return () => store.endMemory(id, JSON.stringify(branching.finish()));
}
