import type { ReportModel, Shortfall } from './model.ts';

/** The gravest comes first. */
const HEADINGS: readonly (readonly [Shortfall['kind'], string])[] = [
  ['stopped', 'Stopped by an error'],
  ['untested', 'Nothing was tested'],
  ['partial', 'Partial'],
];

/** Why a campaign's report must not read as a pass, whatever its runs say; undefined where nothing is missing. */
export function shortfallOf(model: ReportModel): (Shortfall & { heading: string }) | undefined {
  const { totals, races, shortfalls = [] } = model;
  if (model.kind !== 'campaign') return undefined;
  const all: Shortfall[] = [...shortfalls];
  if (totals.runs === 0 && races === undefined) all.push({ kind: 'untested', text: 'the campaign has no run' });
  for (const [kind, heading] of HEADINGS) {
    const shortfall = all.find((each) => each.kind === kind);
    if (shortfall !== undefined) return { ...shortfall, heading };
  }
  return undefined;
}

/** What keeps a campaign from passing, apart from its failures. Reports of former releases have only their shortfalls. */
export function objectionsOf(model: ReportModel): readonly string[] {
  const shortfall = shortfallOf(model);
  return model.conclusion?.reasons ?? (shortfall ? [shortfall.text] : []);
}
