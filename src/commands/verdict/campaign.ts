/** The verdict of a stored campaign. `fuzz`, its merge and the campaign's report all ask here, so that they agree. */

import { type Accepted, todayInUtc } from '../../campaign/known-failures/accepted.ts';
import { hasExpired } from '../../campaign/known-failures/failure-key.ts';
import { longAbsent } from '../../campaign/known-failures/long-absent.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord } from '../../campaign/storage/database/rows.ts';
import { countText } from '../../plan/count-text.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import type { ReportRow } from '../../report/report-row.ts';
import { boundOf, type RowItems, type RowSource, rowsOf } from '../../report/rows.ts';
import type { CampaignSummary, CampaignTotals } from '../totals/campaign-summary.ts';
import { expiredWitnesses } from './known.ts';
import { FUZZ, type Preset, UNRESTRICTED } from './presets.ts';
import { reason, type Verdict, verdictOf } from './rules.ts';

export const presetOfCampaign = ({ unrestricted }: { readonly unrestricted: boolean }): Preset =>
  unrestricted ? UNRESTRICTED : FUZZ;

/** A campaign that ends with its time goes on only with new time. */
export function resumeWords({ seedTo, runs }: Pick<CampaignRecord['spec'], 'seedTo' | 'runs'>, state: string): string {
  return seedTo < 0 && (runs === undefined || state === 'finished') ? '--resume --for 10m' : '--resume';
}

/** `stored` is the error that has stopped the campaign, or what its last session has left open. */
function gapsOf({ state, spec }: CampaignRecord, stored: string, totals: CampaignTotals, isAsAsked: boolean): string[] {
  if (spec.prunedFrom !== undefined)
    return [`of its ${countText(spec.prunedFrom, 'run')}, the database has kept only the first of each new failure`];
  const advice = spec.shards === undefined ? `, and ${resumeWords(spec, state)} continues it` : '';
  // Only the strategy of that name promises to try all crash points.
  const hasOpenPoints = spec.strategy === CRASH_POINTS && totals.exercised.result().crashPoints?.open.length !== 0;
  return [
    ...(stored === '' ? [] : [state === 'finished' ? stored : `an error has stopped the search: ${stored}`]),
    ...(state === 'finished' || isAsAsked ? [] : [`the search is ${state}${advice}`]),
    ...(hasOpenPoints ? ['the strategy crash-points has not tried every crash point; give it more runs or time'] : []),
  ];
}

/** What is known beside the stored runs. */
export interface Beside extends Pick<RowSource, 'exercised' | 'firstRunErrors'> {
  /** Why the system was not put to work, or ''. */
  readonly noWork: string;
  readonly gaps: readonly string[];
  /** `--fail-fast` has ended the session. Beside its failure, that is no reason against a pass. */
  readonly failedFast?: boolean | undefined;
  /** Undefined without the config. */
  readonly accepted: Accepted | undefined;
  /** The items that only the session which has just ended knows. */
  readonly own?: Pick<RowItems, 'Left out' | 'Caveats'>;
}

interface JudgedCampaign extends Verdict {
  readonly summary: CampaignSummary;
  readonly rows: readonly ReportRow[];
}

export function judgeCampaign(
  store: CampaignStore,
  id: number,
  totals: CampaignTotals,
  beside: Beside,
): JudgedCampaign {
  const record = store.campaign(id)!;
  const { spec } = record;
  const races = store.racesOf(id);
  const hasTested = totals.counts.runs > 0 || store.hasTriedRaces(id) === true;
  const error = store.errorOf(id);
  // Each of these is a gap, which gives the cause of the missing runs.
  const isExplained = spec.prunedFrom !== undefined || (error !== '' && record.state !== 'finished');
  const noWork =
    beside.noWork || spec.untested || (hasTested || isExplained ? '' : 'nothing was tested: the campaign has no run');
  const summary = totals.summary(store, id);
  const hasFailed = summary.unexpected > 0;
  const tested = {
    outcomes: totals.outcomes,
    systems: [{ id: spec.system, totals, noWork }],
    gaps: [...gapsOf(record, error, totals, hasFailed && beside.failedFast === true), ...beside.gaps],
    isPart: spec.shard !== undefined,
  };
  const { accepted, unrepeated } = summary;
  const expected = totals.outcomes.count('expected');
  const expired = beside.accepted?.counts(spec.scenarios).filter((each) => hasExpired(each, todayInUtc())).length;
  const rows = rowsOf(
    { ...beside, totals: summary, hasFailed },
    {
      Work: [races[0]],
      'Left out': hasFailed ? [] : [spec.unchecked, ...(beside.own?.['Left out'] ?? [])],
      Ignored: [
        accepted > 0 && `accepted failures in ${countText(accepted, 'run')}`,
        expected > 0 && `failures that the scenario expects in ${countText(expected, 'run')}`,
      ],
      Caveats: [
        tested.isPart && !hasFailed && 'only fuzz --merge demands that each check ran and each condition held',
        ...(beside.own?.Caveats ?? []),
        !!unrepeated && `${countText(unrepeated, 'failed run was', 'failed runs were')} not repeated`,
        ...(beside.accepted && !tested.isPart ? longAbsent(store, id, beside.accepted) : []),
        !!expired && `the acceptance of ${countText(expired, 'failure')} has expired`,
        boundOf(summary)?.text,
      ],
    },
  );
  const entries = beside.accepted?.counts(spec.scenarios) ?? [];
  const overdue = expiredWitnesses(entries, todayInUtc()).map((text) => reason('waiver-expired', text));
  return { ...verdictOf(tested, presetOfCampaign(spec), overdue), summary, rows };
}
