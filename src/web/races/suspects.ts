import type { RaceNote } from '../../system/results.ts';
import type { Act } from './acts.ts';
import type { Attempt } from './cases.ts';
import { type AnyVerdict, type Grade, isSerious } from './grades.ts';
import type { Listener } from './trials.ts';
import { harmOf, ignoredCommit, isRace, repeatsCall, requestsText, routesText, siteOf, tablesOf } from './words.ts';

/** So many trials of one suspected bug get a fresh run, until one of them shows it. */
const CONFIRMATIONS_MAX = 3;

/** The trials that seem to show one bug. */
interface Suspect {
  readonly keys: Set<string>;
  /** The routes of each. */
  readonly requests: Set<string>;
  readonly harm: string;
  /** The trials that wait for their fresh run. */
  readonly waiting: Attempt[];
  tried: number;
  /** The signature of its finding, once it is confirmed. */
  site: string | undefined;
}

/** Routes share the code that commits, so ignoring its error is one bug for all of them, whatever has made it fail. */
const lostCommitKey = ({ statement }: Act): string => `lost commit of ${statement.client}`;

/** Any trial of a route whose job may start too early can show that race by chance, and so can its serial runs. */
const earlyJobKeys = ({ requests }: Attempt, verdict: AnyVerdict): string[] =>
  requests.map(({ route }) => `early job of ${route} on ${tablesOf(verdict)[0]}`);

/** Two trials show one bug if they share a key: the same request on the same table, or the same statement at fault. */
function keysOf(attempt: Attempt, verdict: AnyVerdict): string[] {
  if (verdict.account)
    return [verdict.account.site, ...(attempt.action === 'early-job' ? earlyJobKeys(attempt, verdict) : [])];
  const { acts, at, grade } = verdict;
  const tables = tablesOf(verdict);
  const [route, other] = attempt.requests.map((each) => each.route);
  const own = acts.filter(({ who }) => who === 0);
  const position = own.indexOf(at);
  const writesOf = ({ statement, call }: (typeof acts)[number]): readonly string[] =>
    call === undefined ? statement.access().writes : [statement.shape];
  if (!isRace(attempt)) {
    const lasting = own
      .slice(0, position + Number(attempt.action !== 'reset-before'))
      .findLast((act) => writesOf(act).length > 0);
    return [
      siteOf(attempt, verdict),
      ...(grade === 'lost' && at.statement.kind === 'end' ? [lostCommitKey(at)] : []),
      // Many routes start the same background work.
      ...(at.isLate ? [`late ${tables[0]}`] : []),
      ...(lasting === undefined ? [] : [`half ${repeatsCall(verdict)} ${lasting.place.shape} ${tables[0]}`]),
    ];
  }
  if (grade === 'deadlock') return [`deadlock ${routesText(attempt)}`];
  // This has keys of its own, so that it does not take the name of a finding that a user may have accepted.
  if (grade === 'reused') return [`reused ${route}`];
  if (grade === 'dies') return [`dies ${verdict.death}`];
  const refused = ignoredCommit(verdict);
  if (refused !== undefined) return [lostCommitKey(refused)];
  // Many routes write one side table with the same statement, so only the main table can show that they share a bug.
  const isCulprit = (act: (typeof acts)[number]): boolean => writesOf(act).includes(tables[0]!);
  const culprit = own.slice(position).find(isCulprit) ?? own.findLast(isCulprit);
  // An ORM sends one INSERT for many purposes, so the read that it relies on belongs to the key.
  const check = own
    .slice(0, position)
    .findLast(({ statement }) => statement.access().reads.some((table) => tables.includes(table)));
  return [
    ...tables.flatMap((table) => [`${route} on ${table}`, `${[route, other].sort()} on ${table}`]),
    ...(culprit === undefined ? [] : [`race ${check?.place.shape} ${culprit.place.shape}`]),
  ];
}

/** Groups what the trials show, so that one bug is examined and reported once, however many routes have it. */
export class Suspects implements Pick<Listener, 'isKnown' | 'onVerdict'> {
  readonly all: Suspect[] = [];
  private readonly noted = new Map<string, { grade: Grade; text: string; requests: Set<string>; sites: Set<string> }>();
  /** By what a quick trial showed, the note that came of it. */
  private readonly examined = new Map<string, Set<string>>();

  get notes(): RaceNote[] {
    // Where the same request also does worse harm, its finding says it all.
    const isCovered = (site: string): boolean => this.all.some((each) => each.site === site);
    return [...this.noted.values()]
      .filter(({ grade, sites }) => !['mended', 'unseen'].includes(grade) || ![...sites].every(isCovered))
      .map(({ grade, text, requests }) => ({
        grade,
        text,
        alsoWith: [...requests].slice(1),
      }));
  }

  isKnown(attempt: Attempt, verdict: AnyVerdict): boolean {
    const suspect = isSerious(verdict.grade) ? this.find(attempt, verdict) : undefined;
    if (
      suspect !== undefined &&
      (suspect.site !== undefined || suspect.tried + suspect.waiting.length >= CONFIRMATIONS_MAX)
    ) {
      suspect.requests.add(routesText(attempt));
      return true;
    }
    return this.examined.get(lookOf(attempt, verdict))?.add(routesText(attempt)) !== undefined;
  }

  onVerdict(attempt: Attempt, verdict: AnyVerdict | null, quick: AnyVerdict): void {
    if (verdict === null) return;
    if (!isSerious(verdict.grade)) {
      this.examined.set(lookOf(attempt, quick), this.note(attempt, verdict));
      return;
    }
    const known = this.find(attempt, verdict);
    const suspect = known ?? {
      keys: new Set(),
      requests: new Set(),
      harm: harmOf(attempt, verdict),
      waiting: [],
      tried: 0,
      site: undefined,
    };
    if (known === undefined) this.all.push(suspect);
    for (const key of keysOf(attempt, verdict)) suspect.keys.add(key);
    suspect.requests.add(routesText(attempt));
    if (suspect.site === undefined && suspect.tried + suspect.waiting.length < CONFIRMATIONS_MAX)
      suspect.waiting.push(attempt);
  }

  /** Returns the requests that show it. */
  note(attempt: Attempt, verdict: AnyVerdict): Set<string> {
    const { grade, reason } = verdict;
    const key =
      reason === undefined ? `${grade} ${isRace(attempt) ? tablesOf(verdict)[0] : attempt.requests[0]!.route}` : reason;
    const text = harmOf(attempt, verdict);
    const known = this.noted.get(key) ?? [...this.noted.values()].find((each) => each.text === text);
    if (known === undefined) this.noted.set(key, { grade, text, requests: new Set(), sites: new Set() });
    const { requests, sites } = known ?? this.noted.get(key)!;
    sites.add(siteOf(attempt, verdict));
    return requests.add(routesText(attempt));
  }

  private find(attempt: Attempt, verdict: AnyVerdict): Suspect | undefined {
    const keys = [...keysOf(attempt, verdict), ...earlyJobKeys(attempt, verdict)];
    return this.all.find((each) => keys.some((key) => each.keys.has(key)));
  }
}

/** Trials with the same look have the same requests and statuses, and differ in the same cells. */
function lookOf(attempt: Attempt, { grade, statuses, differences, account }: AnyVerdict): string {
  const cells = differences.map(({ table, paths, got, allowed }) => `${table} ${paths} ${!got} ${!allowed}`);
  return JSON.stringify([requestsText(attempt), account?.site, grade, statuses, [...new Set(cells)].sort()]);
}
