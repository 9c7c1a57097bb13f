/** What the verdict of many runs rests on. It is built once, and the terminal, the page and every export show it. */

import { countText, listText } from '../plan/count-text.ts';
import type { CheckSummary } from './checked.ts';
import type { ReportModel } from './model.ts';
import type { ReportRow } from './report-row.ts';
import { noticedIn, noticedText } from './screen/noticed.ts';
import { ignoredItems, limitItems, plainOutcomesText, readBackItems, workItems } from './screen/tested.ts';
import { clusterItems, settingItems, untestedItems } from './setting-values.ts';

const LABELS = [
  'Tested',
  'Work',
  'Clusters',
  'Settings',
  'Canaries',
  'Checked',
  'Data',
  'Retests',
  'Left out',
  'Ignored',
  'Caveats',
  'Noticed',
] as const;

export type RowItems = { readonly [Label in (typeof LABELS)[number]]?: readonly (string | false | undefined)[] };

export interface RowSource extends Pick<ReportModel, 'exercised' | 'firstRunErrors'> {
  readonly totals: Parameters<typeof plainOutcomesText>[0];
  /** The failure is what matters then, so the rows that limit a pass are left out. */
  readonly hasFailed?: boolean;
  /** By system, if several have run. */
  readonly checks?: ReadonlyMap<string, CheckSummary | undefined> | undefined;
}

function checkItems({ exercised, checks = new Map([['', exercised?.checks]]) }: RowSource): RowItems {
  const each = (itemsOf: (summary: CheckSummary) => readonly string[]): string[] =>
    [...checks].flatMap(([id, summary]) =>
      (summary ? itemsOf(summary) : []).map((item) => (checks.size > 1 ? `${item} in ${id}` : item)),
    );
  return {
    Checked: each(({ checked }) => (checked.length === 0 ? [] : [listText(checked)])),
    'Left out': each(({ leftOut }) => leftOut),
  };
}

/** `own` has the items that only this command knows. A row without items is left out. */
export function rowsOf(source: RowSource, own: RowItems = {}): ReportRow[] {
  const { totals, exercised, firstRunErrors, hasFailed } = source;
  const ofPass: RowItems = {
    ...checkItems(source),
    Data: readBackItems(exercised),
    Caveats: limitItems(exercised, firstRunErrors),
    Noticed: noticedIn(exercised?.loggedErrors).map(noticedText),
  };
  const shared: RowItems = {
    Tested: [plainOutcomesText(totals)],
    Clusters: clusterItems(exercised?.settingValues),
    Settings: settingItems(exercised?.settingValues),
    Work: workItems(exercised),
    ...(!hasFailed && ofPass),
  };
  const all: RowItems[] = [
    { 'Left out': hasFailed ? [] : untestedItems(exercised?.settingValues) },
    shared,
    own,
    { Ignored: ignoredItems(exercised) },
  ];
  return LABELS.flatMap((label) => {
    const items = all.flatMap((each) => each[label] ?? []).flatMap((item) => item || []);
    return items.length === 0 ? [] : { label, items };
  });
}

export const rowLines = (rows: readonly ReportRow[]): string[] =>
  rows.map(({ label, items }) => `${label}: ${items.join('; ')}`);

/** The rows of a report, a line each. One of an earlier release has none, but what most of them follow from. */
export function testedLines(model: ReportModel): string[] {
  if (model.rows !== undefined) return rowLines(model.rows);
  if (model.kind !== 'campaign' && model.kind !== 'gate') return [];
  return [...(model.gate?.basis ?? []), ...rowLines(rowsOf(model))];
}

/** The end of the first line of a pass. It is '' if all of these systems have clients. */
export function withoutClientText(
  systems: readonly ({ readonly id: string; readonly scope?: { readonly hasClient: boolean } } | undefined)[],
): string {
  const ids = systems.flatMap((system) => (system?.scope?.hasClient === false ? system.id : []));
  return ids.length === 0
    ? ''
    : `, but ${listText(ids)} ${ids.length === 1 ? 'has' : 'have'} no client, so no answer was checked`;
}

/** R19: what no failure in so many runs says about the next one. */
export interface Bound {
  readonly runs: number;
  /** 3/N, the upper end of the 95 % interval of the probability that a run fails (rule of three). */
  readonly probabilityMax: number;
  readonly text: string;
}

/** Only seeds with a verdict count. An inconclusive run could not fail, and a derived one depends on earlier runs. */
export function boundOf(
  counts: Readonly<Record<'runs' | 'passedSeeds' | 'failed' | 'unexpected', number>>,
): Bound | null {
  const { runs, passedSeeds: judged, failed, unexpected } = counts;
  if (failed > 0 || unexpected > 0 || judged <= 0) return null;
  const text =
    judged <= 3
      ? `only ${countText(judged, 'independent run')}: it takes 300 to show a failure rate below 1 % (--seeds 1..300)`
      : `0 of ${judged} failed, so with 95 % confidence fewer than 3 in ${judged} such runs fail`;
  const counted = judged > 3 && judged < runs ? ' (only seeds with a verdict count)' : '';
  return { runs: judged, probabilityMax: 3 / judged, text: text + counted };
}
