/** Puts together what a span of nights has shown, from the stored runs alone. */
import type { CampaignStore } from '../../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord } from '../../../campaign/storage/database/rows.ts';
import type { Nights, Outlook } from '../../../report/nights.ts';
import { campaignsUpTo, ROWS_MAX } from '../trend.ts';
import { failureHistories } from './failure-histories.ts';
import { NightReader, type ReadNight, sumOf } from './read-nights.ts';

const HOUR_MS = 3_600_000;
const SHORTER_STEPS_MS = [600_000, 60_000, 10_000, 1_000];
/** A chart with fewer bars shows no course, and one with more has no room for them. */
const STEPS = { min: 12, max: 400 };
/** So many nights decide the outlook, because a single one may have had bad luck. */
const LATEST_NIGHTS = 3;
/** If so many runs bring nothing, fewer than one in ten would, with 95 % confidence. */
const RUNS_MIN = 30;
/** Rare combinations of faults trickle in for ever. Below this share of all targets, they are no reason for longer nights. */
const SHARE_OF_TARGETS = 0.01;

/**
 * The span ends with `last`, and begins at `sinceMs` or else has a month of nights. Without `sinceMs`, a single night is
 * no span. Earlier nights still decide what is new.
 */
export function nightsOf(store: CampaignStore, last: CampaignRecord, sinceMs?: number): Nights | undefined {
  const records = campaignsUpTo(store, last.spec.system, last.id);
  if (records.length < (sinceMs === undefined ? 2 : 1)) return undefined;
  const reader = new NightReader(store);
  const all = records.map((record) => reader.read(record));
  const isInSpan = ({ row }: ReadNight): boolean => Date.parse(row.startedAt) >= sinceMs! || row.campaign === last.id;
  const span = sinceMs === undefined ? all.slice(-ROWS_MAX) : all.filter(isInSpan);
  return {
    rows: span.map(({ row }) => row),
    failures: failureHistories(all, span),
    ...growthOf(span),
    outlook: outlookOf(span, sumOf(all.map(({ row }) => row)).targets),
  };
}

function growthOf(span: readonly ReadNight[]): Pick<Nights, 'stepMs' | 'growth'> {
  const totalMs = span.reduce((sum, { row }) => sum + row.searchMs, 0);
  const hoursMs = HOUR_MS * Math.max(1, Math.ceil(totalMs / HOUR_MS / STEPS.max));
  const stepMs = [hoursMs, ...SHORTER_STEPS_MS].find((ms) => totalMs >= STEPS.min * ms) ?? SHORTER_STEPS_MS.at(-1)!;
  // No step belongs to two nights, so that the bars of a chart begin where their nights do.
  const growth = span.flatMap(({ row, news }) => {
    const length = row.searchMs === 0 ? 0 : Math.max(1, Math.round(row.searchMs / stepMs));
    const byStep = Map.groupBy(news, ({ atMs }) => Math.min(length - 1, Math.floor((length * atMs) / row.searchMs)));
    return Array.from({ length }, (_, at) => ({ ...sumOf(byStep.get(at) ?? []), searchMs: row.searchMs / length }));
  });
  return { stepMs, growth };
}

function outlookOf(span: readonly ReadNight[], allTargets: number): Outlook {
  const latest = span.filter(({ row }) => !row.isPruned && row.runs > 0).slice(-LATEST_NIGHTS);
  const lastThird = ({ row }: ReadNight): number => Math.ceil(row.runs / 3);
  const late = latest.flatMap((night) => night.news.filter(({ runs }) => runs > night.row.runs - lastThird(night)));
  const runs = latest.reduce((sum, night) => sum + lastThird(night), 0);
  const failures = late.reduce((sum, each) => sum + each.failures, 0);
  const found = sumOf(late);
  const hasFound = failures > 0 || found.code > 0 || found.targets > SHARE_OF_TARGETS * allTargets;
  const ifNothing = runs < RUNS_MIN || allTargets === 0 ? 'unknown' : 'hardly';
  return { answer: hasFound ? 'yes' : ifNothing, nights: latest.length, runs, failures, allTargets, ...found };
}
