/** Tests a new entry against the other failures that a search has stored beside its bundle. */
import { existsSync, globSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { failuresOfRow } from '../../campaign/known-failures/accepted-runs.ts';
import {
  accepts,
  FAILURE_KEY,
  type FailureKey,
  keyText,
  type Matched,
  matchedOf,
} from '../../campaign/known-failures/failure-key.ts';
import { readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import { findSystem } from '../../engine/systems/known.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import { isAccount } from '../../report/account.ts';
import { groupedByCause, headedCause } from '../../report/causes.ts';
import { countText } from '../../report/explain/words.ts';

const SHOWN_MAX = 5;

export interface Comparison {
  /** Where the other failures come from; '' if there are none. */
  readonly source: string;
  readonly failures: number;
  readonly covered: number;
  /** The failures that the entry covers, although something tells them from its own. */
  readonly alsoCovered: readonly string[];
  readonly notCovered: readonly string[];
  /** Those of `notCovered` of which the entry covers some runs. */
  readonly partlyCovered: readonly string[];
  /** The bundles beside this one that lists show in its entry. Accepting it does not accept them for that reason. */
  readonly sameCause: readonly string[];
}

async function ofCampaign(db: string, scenario: string): Promise<{ name: string; failures: Matched[] } | undefined> {
  const { CampaignStore } = await import('../../campaign/storage/database/campaign-store.ts');
  const store = CampaignStore.read(db);
  try {
    const record = store
      .campaigns()
      .findLast(({ id, spec }) => spec.scenarios.includes(scenario) && store.totals(id).failed > 0);
    if (record === undefined || findSystem(record.spec.system) === undefined) return undefined;
    const failures: Matched[] = [];
    for (const row of store.allRuns(record.id)) failures.push(...failuresOfRow(row));
    return { name: `campaign ${record.id} of ${db}`, failures };
  } finally {
    store.close();
  }
}

interface Beside {
  readonly path: string;
  readonly content: Readonly<Record<string, unknown>>;
}

function bundlesBeside(bundle: string): Beside[] {
  const paths = globSync('*.json', { cwd: dirname(bundle) }).map((name) => join(dirname(bundle), name));
  const others = paths.sort().filter((path) => resolve(path) !== resolve(bundle));
  return others.flatMap((path) => unlessUserError(() => [{ path, content: readIntact(path).content }], []));
}

/** `explore` keeps no database, but names the failure in each of its bundles. */
function ofBundles(others: readonly Beside[]): Matched[] {
  return others.flatMap(({ content }) => FAILURE_KEY.safeParse(content['failure']).data ?? []).map(matchedOf);
}

/** One bundle for each other signature that has the cause of this one. */
function withSameCause(bundle: string, others: readonly Beside[]): string[] {
  const explained = [{ path: bundle, content: readIntact(bundle).content }, ...others].flatMap(
    ({ path, content: { account } }) => (isAccount(account) ? { path, ...account } : []),
  );
  const entry = groupedByCause(explained, ({ explanation }) => headedCause(explanation)).find(
    ([first]) => first!.path === bundle,
  );
  return [...Map.groupBy(entry ?? [], ({ signature }) => signature).values()].slice(1).map(([first]) => first!.path);
}

/** `db` is the database that the user has named. The default is the one beside the folder of the bundle. */
export async function compare(
  key: FailureKey,
  own: Matched,
  bundle: string,
  db: string | undefined,
): Promise<Comparison> {
  const path = db ?? [join(dirname(bundle), '..', 'campaigns.db'), 'reports/campaigns.db'].find(existsSync);
  const campaign = path === undefined ? undefined : await ofCampaign(path, key.scenario);
  const beside = bundlesBeside(bundle);
  const bundled = ofBundles(beside);
  const all = [...(campaign?.failures ?? []), ...bundled].filter((each) => each.key.scenario === key.scenario);
  const covered = all.filter((each) => accepts(key, each));
  // Lines move between builds, so they tell failures apart only in a campaign that has this one's line too.
  const hasOwnLine = campaign?.failures.some(({ exact }) => exact === own.exact) === true;
  const nameOf = (each: Matched): string =>
    keyText(hasOwnLine && !bundled.includes(each) ? { ...each.key, signature: each.exact } : each.key);
  const isOwn = (each: Matched): boolean => [nameOf(own), keyText(own.key)].includes(nameOf(each));
  const notCovered = [...new Set(all.filter((each) => !covered.includes(each)).map(({ key }) => keyText(key)))];
  const coveredNames = new Set(covered.map(({ key }) => keyText(key)));
  const sources = [campaign?.name, bundled.length > 0 && `the other bundles in ${dirname(bundle)}`];
  return {
    source: all.length === 0 ? '' : sources.filter(Boolean).join(' and '),
    failures: all.length,
    covered: covered.length,
    alsoCovered: [...new Set(covered.filter((each) => !isOwn(each)).map(nameOf))],
    notCovered,
    partlyCovered: notCovered.filter((name) => coveredNames.has(name)),
    sameCause: withSameCause(bundle, beside),
  };
}

export function comparisonLines(comparison: Comparison): string[] {
  const { source, failures, covered, alsoCovered, notCovered, partlyCovered, sameCause } = comparison;
  const untouched = notCovered.filter((name) => !partlyCovered.includes(name));
  const further = sameCause.map(
    (path) => `Another symptom of its cause must be accepted by itself: ${commandOn('accept', path)}`,
  );
  if (source === '') return ['There is no other failure of a search to test it against.', ...further];
  const some = (head: string, names: readonly string[]): string[] => [
    ...names.slice(0, SHOWN_MAX).map((name) => `  ${head}: ${name}`),
    ...(names.length > SHOWN_MAX ? [`  ${head}: ${names.length - SHOWN_MAX} more`] : []),
  ];
  return [
    `It covers ${covered} of ${countText(failures, 'failure')} in ${source}.`,
    ...some('also covered', alsoCovered),
    ...some('covered in only some of its runs', partlyCovered),
    ...some('another failure, which this does not accept', untouched),
    ...further,
  ];
}
