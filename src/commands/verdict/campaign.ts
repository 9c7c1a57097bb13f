/** The verdict of a stored campaign. `fuzz`, its merge and the campaign's report all ask here, so that they agree. */

import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord } from '../../campaign/storage/database/rows.ts';
import { countText } from '../../plan/count-text.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import { hadTriedRaces, NO_RUN } from '../../report/clients/older-files.ts';
import type { RunTotals } from '../totals/totals.ts';
import { FUZZ, type Preset, UNRESTRICTED } from './presets.ts';
import { type Verdict, verdictOf } from './rules.ts';

export const presetOfCampaign = ({ unrestricted }: { readonly unrestricted: boolean }): Preset =>
  unrestricted ? UNRESTRICTED : FUZZ;

/** A campaign that ends with its time goes on only with new time. */
export function resumeWords({ seedTo, runs }: Pick<CampaignRecord['spec'], 'seedTo' | 'runs'>, state: string): string {
  return seedTo < 0 && (runs === undefined || state === 'finished') ? '--resume --for 10m' : '--resume';
}

/** `stored` is the error that has stopped the campaign, or what its last session has left open. */
function gapsOf({ state, spec }: CampaignRecord, stored: string, totals: RunTotals): string[] {
  if (spec.prunedFrom !== undefined)
    return [`of its ${countText(spec.prunedFrom, 'run')}, the database has kept only the first of each new failure`];
  const advice = spec.shards === undefined ? `, and ${resumeWords(spec, state)} continues it` : '';
  // Only the strategy of that name promises to try all crash points.
  const hasOpenPoints = spec.strategy === CRASH_POINTS && totals.exercised.result().crashPoints?.open.length !== 0;
  return [
    ...(stored === '' ? [] : [state === 'finished' ? stored : `an error has stopped the search: ${stored}`]),
    ...(state === 'finished' ? [] : [`the search is ${state}${advice}`]),
    ...(hasOpenPoints ? ['the strategy crash-points has not tried every crash point; give it more runs or time'] : []),
  ];
}

/** `noWork` says why the system was not put to work, if that is known. */
export function campaignVerdict(
  store: CampaignStore,
  id: number,
  totals: RunTotals,
  { noWork, gaps = [] }: { readonly noWork: string; readonly gaps?: readonly string[] },
): Verdict {
  const record = store.campaign(id)!;
  const { spec } = record;
  const hasTested = totals.counts.runs > 0 || (store.hasTriedRaces(id) ?? hadTriedRaces(store.racesOf(id)));
  const untested = noWork || spec.untested || (hasTested || spec.prunedFrom !== undefined ? '' : NO_RUN);
  return verdictOf(
    {
      outcomes: totals.outcomes,
      systems: [{ id: spec.system, totals, noWork: untested }],
      gaps: [...gapsOf(record, store.errorOf(id), totals), ...gaps],
      isPart: spec.shard !== undefined,
    },
    presetOfCampaign(spec),
  );
}
