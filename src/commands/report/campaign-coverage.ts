import { rareMarks } from '../../campaign/search/rare-marks.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord } from '../../campaign/storage/database/rows.ts';
import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { fromStoredMarks, toReportedMarks } from '../../plan/facts/stored.ts';
import type { ReportCoverage, ReportMark } from '../../report/model.ts';
import type { ReportContext } from './context.ts';

/** Points of the coverage curve. */
const POINTS_MAX = 200;

export function coverageOf(store: CampaignStore, id: number): ReportCoverage | null {
  const features = store.featureCount(id);
  if (features === 0) return null;
  const all = store.throughputOf(id).map(({ runs, features: sofar }) => ({ runs, features: sofar }));
  const step = Math.max(1, Math.ceil(all.length / POINTS_MAX));
  return { features, points: all.filter((_, place) => place % step === 0 || place === all.length - 1) };
}

/** Of campaigns over scenarios only what was reached; of random plans also what never was. */
export function marksOf(store: CampaignStore, { id, spec }: CampaignRecord, { entries }: ReportContext): ReportMark[] {
  const marks = systemOfRandomId(spec.scenarios[0] ?? '')?.marks ?? [];
  const counts = new Map(toReportedMarks(fromStoredMarks(store.marks(id))));
  const { runs } = store.totals(id);
  const rare = new Set(rareMarks(marks, runs, [...counts], []).map(({ mark }) => mark));
  const known = new Map(marks.map(({ mark, onlyElsewhere }) => [mark, onlyElsewhere]));
  const names = [...new Set([...counts.keys(), ...known.keys()])].sort();
  return names.map((mark) => {
    const onlyElsewhere = known.get(mark) ?? '';
    return {
      mark,
      runs: counts.get(mark) ?? 0,
      rare: rare.has(mark) && onlyElsewhere === '',
      onlyElsewhere,
      scenarios: [...entries.values()].filter(({ mustReach }) => mustReach.includes(mark)).map((entry) => entry.id),
    };
  });
}
