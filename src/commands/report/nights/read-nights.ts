/** Goes through the stored runs of a system's nights in their order, and notes what each run was the first to reach. */
import { wasAccepted } from '../../../campaign/known-failures/accepted-runs.ts';
import { bareSymptomOf, Symptoms } from '../../../campaign/known-failures/symptoms.ts';
import type { CampaignStore } from '../../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord, RunRow } from '../../../campaign/storage/database/rows.ts';
import { CODE_MARK } from '../../../faults/rare-points.ts';
import { targetsOf } from '../../../faults/search/targets.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import { placeOfSite, sightingsIn } from '../../../plan/rare-steps.ts';
import type { Finding } from '../../../plan/result.ts';
import type { Found, NightRow } from '../../../report/nights.ts';

/** A run that has reached something new. */
interface News extends Found {
  readonly failures: number;
  /** The night's search time and its runs, up to the end of this run. */
  readonly atMs: number;
  readonly runs: number;
}

export interface NightFailure {
  readonly signature: string;
  readonly function: string | undefined;
  readonly scenarios: Set<string>;
  runs: number;
  isAccepted: boolean;
}

export interface ReadNight {
  readonly row: NightRow;
  readonly news: readonly News[];
  /** By a key that is the same in all nights. */
  readonly failures: ReadonlyMap<string, NightFailure>;
  readonly scenarios: ReadonlyMap<string, { runs: number; passed: number }>;
}

const isCode = (key: string): boolean => key.startsWith(CODE_MARK);

function codeOf(row: RunRow): string[] {
  return [
    ...(row.facts?.sites ?? []).map(({ id }) => placeOfSite(id)),
    ...sightingsIn(row).flatMap(({ places }) => places),
    ...row.reached.map(([mark]) => mark).filter(isCode),
  ];
}

/** Returns how many of the keys were new. */
function added(seen: Set<string>, keys: readonly string[]): number {
  const before = seen.size;
  for (const key of keys) seen.add(key);
  return seen.size - before;
}

export class NightReader {
  private readonly store: CampaignStore;
  private readonly seen = { targets: new Set<string>(), code: new Set<string>(), failures: new Set<string>() };
  private readonly symptoms = new Symptoms();

  constructor(store: CampaignStore) {
    this.store = store;
  }

  /** Takes the nights in their order. */
  read({ id, spec, startedMs }: CampaignRecord): ReadNight {
    const news: News[] = [];
    const failures = new Map<string, NightFailure>();
    const scenarios = new Map<string, { runs: number; passed: number }>();
    let [atMs, runs] = [0, 0];
    for (const row of this.store.allRuns(id)) {
      atMs += row.wallMs;
      runs++;
      const counts = scenarios.get(row.scenario) ?? { runs: 0, passed: 0 };
      scenarios.set(row.scenario, { runs: counts.runs + 1, passed: counts.passed + Number(row.verdict === 'passed') });
      const targets = targetsOf({ ...row, isAccepted: wasAccepted(row) }).filter((key) => !isCode(key));
      const found = {
        targets: added(this.seen.targets, targets),
        code: added(this.seen.code, codeOf(row)),
        failures: added(this.seen.failures, this.noteFailure(row, failures)),
      };
      if (found.targets + found.code + found.failures > 0) news.push({ ...found, atMs, runs });
    }
    const isPruned = spec.prunedFrom !== undefined;
    const row: NightRow = {
      campaign: id,
      startedAt: new Date(startedMs).toISOString(),
      commit: spec.project?.commit ?? '',
      runs: spec.prunedFrom ?? runs,
      searchMs: isPruned ? 0 : Math.round(atMs),
      isPruned,
      ...sumOf(news),
    };
    return { row, failures, news: isPruned ? [] : news, scenarios: isPruned ? new Map() : scenarios };
  }

  /** Returns the key of the run's failure, if it has one that no scenario has declared. */
  private noteFailure(row: RunRow, failures: Map<string, NightFailure>): string[] {
    const { signature, property, planJson } = row;
    if (row.verdict !== 'failed' || planJson === '' || (row.expected && !wasAccepted(row))) return [];
    const findings: Finding[] = JSON.parse(row.detail).findings ?? [];
    const symptom = bareSymptomOf({ plan: JSON.parse(planJson), property, findings });
    const key = `${this.symptoms.numberOf(signature, symptom)} ${signature}`;
    const name = readFacts(findings.find((each) => each.property === property)?.args ?? {}).function;
    const failure = failures.get(key) ?? { signature, function: name, scenarios: new Set(), runs: 0, isAccepted: true };
    failures.set(key, failure);
    failure.scenarios.add(row.scenario);
    failure.runs++;
    failure.isAccepted &&= wasAccepted(row);
    return [key];
  }
}

export function sumOf(all: readonly Found[]): Found {
  return all.reduce((sum, each) => ({ targets: sum.targets + each.targets, code: sum.code + each.code }), {
    targets: 0,
    code: 0,
  });
}
