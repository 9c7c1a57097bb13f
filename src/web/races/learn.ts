/** The search begins by watching the system: while it is idle, and while it does each request of the journey twice. */

import type { Access, SteeredStatement } from '../../programs/servers/data.ts';
import type { Act } from './acts.ts';
import { asReceived } from './answers.ts';
import { changedCells, columnOf, learnColumns, leavesOf } from './compare.ts';
import { type Footprint, footprintsOf } from './conflicts.ts';
import { type Delivery, deliveryOf } from './delivery.ts';
import type { RunDriver } from './driver.ts';
import { type Change, changesBetween, shapeOfCall } from './effects.ts';
import { type Isolation, SharedSystem } from './isolation.ts';
import { isExpected } from './journeys/journey.ts';
import { type Division, divisionOf } from './polled.ts';
import type { SystemProfile } from './profile.ts';
import {
  isOk,
  type Move,
  PAUSE_MS,
  PROMPT_MS,
  type Sending,
  type Serial,
  SKEW_MS,
  type State,
  type TrialRunner,
} from './runner.ts';

/** Pollers with up to this period are waited for. Slower timers are only kept apart. */
export const POLL_MS_MAX = 65_000;
/** After the journey the system is watched twice for so long. */
const SLOW_MS = 310_000;
const RECOVERY_MS_MIN = 30_000;
/** The usual names of tables that record what has happened. */
const LOG_NAME =
  /(^|[_.:])(audits?|logs?|history|histories|events?|activity|activities|revisions?|attempts?|metrics?|stats?)($|[_.:])/;

export const isNamedLikeLog = (table: string): boolean =>
  LOG_NAME.test(table.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toLowerCase());

/** A request of the journey, as the search has got to know it. */
export interface KnownStep extends RepeatedStep {
  /** The request, and the states around it, when the journey was first played. Trials do not start from these. */
  readonly sent: Sending;
  readonly states: { readonly before: State; readonly after: State };
  /** Defined for a write that may arrive twice. */
  readonly delivery: Delivery | undefined;
}

/** A statement that a service sends by itself. */
export interface Timer extends Access {
  readonly shape: string;
  readonly client: string;
  readonly periodMs: number;
  /** Several hosts send it, and not at the same moment. */
  readonly isStaggered: boolean;
}

/** What two runs of a request show. */
interface RepeatedStep {
  readonly move: Move;
  /** A `read` changes at most data that expires, such as a cache. A step that is `other` takes no part in trials. */
  readonly role: 'write' | 'read' | 'other';
  readonly prints: readonly Footprint[];
  readonly durationMs: number;
  readonly succeeds: boolean;
  /** It ends in the same way again only if the services are restarted. */
  readonly isCold: boolean;
  /** The tables and columns that it changes. */
  readonly names: readonly string[];
  readonly division?: Division | undefined;
  /** Why a write cannot be searched, or ''. */
  readonly problem: string;
}

interface Poller {
  readonly statement: SteeredStatement | undefined;
  /** By host, when it was sent last. */
  readonly lastMs: Map<string, number>;
  periodMs: number;
}

/** What the services do by themselves. */
export class Idle {
  private readonly pollers = new Map<string, Poller>();
  private readonly driver: RunDriver;
  private readonly profile: SystemProfile;
  private readonly isolation: Isolation;

  /** Watches the system that has just started. */
  constructor(driver: RunDriver, profile: SystemProfile) {
    this.driver = driver;
    this.profile = profile;
    this.isolation = new SharedSystem(driver);
    for (const name of this.watch(POLL_MS_MAX)) profile.restless.add(name);
    const periodMs = Math.max(0, ...[...this.pollers.values()].map((each) => each.periodMs));
    profile.patientMs = Math.ceil(periodMs) + 2_000;
    profile.recoveryMs = Math.max(RECOVERY_MS_MIN, 3 * profile.patientMs);
  }

  /** Some timers are slow, and some have work only after a request. */
  watchAfterJourney(): void {
    const { profile } = this;
    this.driver.wait(POLL_MS_MAX);
    const [first, second] = [this.watch(SLOW_MS), this.watch(SLOW_MS)];
    for (const name of [...first, ...second])
      (first.includes(name) && second.includes(name) ? profile.restless : profile.unsettled).add(name);
  }

  get accesses(): Access[] {
    return [...this.pollers.values()].flatMap(({ statement }) => statement?.access() ?? []);
  }

  /** A statement that has not come twice within one watch is taken for that of a slow timer. */
  get timers(): Timer[] {
    return [...this.pollers].flatMap(([shape, { statement, periodMs, lastMs }]) =>
      statement === undefined || statement.embedded
        ? []
        : {
            ...statement.access(),
            shape,
            client: statement.client,
            periodMs: periodMs > PAUSE_MS ? periodMs : 2 * SLOW_MS,
            isStaggered: Math.max(...lastMs.values()) - Math.min(...lastMs.values()) > PROMPT_MS,
          },
    );
  }

  /** The shortest period of a poller that looks at one of these tables, or undefined. */
  periodMsFor(tables: readonly string[]): number | undefined {
    const looks = ({ statement, periodMs }: Poller): boolean =>
      periodMs > 0 &&
      periodMs <= POLL_MS_MAX &&
      statement?.access().reads.some((table) => tables.includes(table)) === true;
    const periods = [...this.pollers.values()].filter(looks).map(({ periodMs }) => periodMs);
    return periods.length === 0 ? undefined : Math.ceil(Math.min(...periods));
  }

  /** Returns the tables and columns that have changed. */
  private watch(ms: number): string[] {
    const { driver, profile, pollers } = this;
    const before = this.isolation.read();
    const fromMs = driver.nowMs;
    const see = (shape: string, statement?: SteeredStatement): void => {
      const poller = pollers.get(shape) ?? { statement, lastMs: new Map<string, number>(), periodMs: 0 };
      const client = statement?.client ?? '';
      const lastMs = poller.lastMs.get(client) ?? -1;
      if (lastMs >= fromMs) poller.periodMs = Math.max(poller.periodMs, driver.nowMs - lastMs);
      poller.lastMs.set(client, driver.nowMs);
      pollers.set(shape, poller);
      profile.background.add(profile.digestOf(shape));
    };
    driver.onStop = ({ when, statement, go }) => {
      if (when === 'before' && statement.kind === 'work') see(statement.shape, statement);
      go();
    };
    driver.onCall = (call) => {
      see(shapeOfCall(call));
      profile.restless.add(shapeOfCall(call));
      return false;
    };
    driver.wait(ms);
    [driver.onStop, driver.onCall] = [null, null];
    const changes = changesBetween(before, this.isolation.read());
    // The keys of a queue are its own business. Its jobs are judged by what they do.
    for (const { namespace } of this.accesses) if (namespace !== '') profile.restless.add(namespace);
    return changes.flatMap((change) =>
      change.sign === 'changed' ? changedCells(change).map(({ path }) => columnOf(change.table, path)) : [change.table],
    );
  }
}

/** The whole journey by the first user, before it is known how long the work of each step goes on. */
export function movesOf({ driver, profile }: TrialRunner): Move[] {
  const waitMs = PROMPT_MS + Math.min(10_000, profile.patientMs - 2_000);
  return driver.run.journeys.journey.steps.map(({ index, route }) => ({ step: index, route, user: 0, waitMs }));
}

/** Returns what is known of each step, or why the journey does not work here. */
export function learnJourney(runner: TrialRunner, idle: Idle): KnownStep[] | string {
  const { steps } = runner.driver.run.journeys.journey;
  const moves = movesOf(runner);
  const played = new Map<number, [Sending, Serial]>();
  runner.stateAfter(moves, (sending, serial) => played.set(sending.step.index, [sending, serial]));
  const failing = steps.find(
    (step) => !played.has(step.index) || !isExpected(step, asReceived(played.get(step.index)![1].responses[0]!)),
  );
  if (failing !== undefined) {
    const response = played.get(failing.index)?.[1].responses[0];
    return `${failing.route} in line ${failing.line} fails when the search plays it (${response?.error ?? response?.status ?? 'a value is missing'})`;
  }
  const states = Array.from({ length: moves.length + 1 }, (_, at) => runner.stateAfter(moves.slice(0, at)));
  runner.leaveState();
  idle.watchAfterJourney();
  const seen = moves.map((move, at) => learnStep(runner, idle, moves.slice(0, at), move, played.get(at)![1]));
  const known = seen.map(({ known, serial }, at) => ({
    ...known,
    sent: played.get(at)![0],
    states: { before: states[at]!, after: states[at + 1]! },
    delivery:
      known.role === 'write' && known.succeeds ? deliveryOf(played.get(at)![0], states[at]!.saved.contents) : undefined,
    division: divisionOf(runner, played.get(at)![1], serial),
  }));
  if (known.some(({ move }) => move.waitMs > moves[0]!.waitMs)) runner.forgetStates();
  const prints = known.flatMap((step) => step.prints);
  for (const { place, isLate } of prints) if (isLate) runner.profile.late.add(place.shape);
  for (const { place, isLate } of prints) if (!isLate) runner.profile.late.delete(place.shape);
  learnUse(
    runner,
    idle,
    known,
    seen.map(({ serial }) => serial),
  );
  return known;
}

function learnStep(
  runner: TrialRunner,
  idle: Idle,
  before: readonly Move[],
  move: Move,
  first: Serial,
): { known: RepeatedStep; serial: Serial } {
  const { profile } = runner;
  const actsOf = ({ parts }: Serial) =>
    parts[0]!.acts.filter(({ statement }) => !profile.isBackground(statement.shape));
  const prints = footprintsOf(actsOf(first), first.effects, profile);
  const names = first.effects.changes.flatMap(({ table, now }) => [
    table,
    ...leavesOf(now).map(([path]) => `${table}.${path}`),
  ]);
  const facts = {
    prints,
    durationMs: first.parts[0]!.durationMs,
    succeeds: isOk(first.statuses[0]),
    isCold: false,
    names,
    problem: '',
  };
  const { entries } = runner.outcome(first.effects);
  const isWrite = runner.stepOf(move)!.isWrite
    ? entries.length > 0 || prints.some(({ writes }) => writes.length > 0)
    : entries.some(({ expires }) => !expires);
  const prompt = { ...move, waitMs: PROMPT_MS };
  if (!isWrite && entries.length === 0)
    return { known: { ...facts, move: prompt, role: runner.stepOf(move)!.isWrite ? 'other' : 'read' }, serial: first };
  const [twin, isCold] = repeated(runner, before, move, first);
  if (twin === undefined) {
    const problem =
      'it ends differently when it is repeated on the same data, so it depends on state outside the stores';
    return { known: { ...facts, move, role: 'other', problem }, serial: first };
  }
  learnColumns(profile, twin.effects, first.effects);
  const acts = sharedActs(actsOf(first), actsOf(twin));
  const waitMs = waitMsOf(
    runner,
    idle,
    twin,
    [first, twin].flatMap((each) => actsOf(each).map(({ atUs }) => atUs / 1_000 - each.parts[0]!.answeredMs)),
  );
  const role = isWrite ? 'write' : 'read';
  return {
    known: {
      ...facts,
      prints: isWrite ? footprintsOf(acts, twin.effects, profile) : prints,
      move: { ...move, waitMs },
      role,
      isCold,
    },
    serial: twin,
  };
}

/** What only one of two runs has sent is the setting up of a connection or the filling of a cache. */
function sharedActs(first: readonly Act[], twin: readonly Act[]): Act[] {
  const shapes = new Set(first.map(({ place }) => place.shape));
  const acts = twin.filter(({ place, isLate }) => isLate || shapes.has(place.shape));
  // A poller may happen to take up the work while the request is still open, but hardly both times.
  const prompts = new Set(first.flatMap(({ place, isLate }) => (isLate ? [] : [place.shape])));
  for (const act of acts) act.isLate ||= !prompts.has(act.place.shape);
  return acts;
}

/** The request once more from the state before it, and whether that took a restart of the services. */
function repeated(
  runner: TrialRunner,
  before: readonly Move[],
  move: Move,
  first: Serial,
): [Serial | undefined, isCold: boolean] {
  // A key with a short life is gone at the end of the long wait, so the early look counts too.
  const doesSomething = ({ effects, parts }: Serial): boolean =>
    [effects, parts[0]!.early ?? effects].some((each) => runner.outcome(each).entries.length > 0);
  const again = (isCold: boolean): Serial | undefined => {
    const state = runner.stateAfter(before);
    const sent = runner.prepare(state, [{ ...move, waitMs: POLL_MS_MAX }]);
    const twin = sent && runner.serial(state, sent, { skewMs: SKEW_MS, looksEarly: true, isCold });
    const isAlike = twin !== undefined && twin.statuses[0] === first.statuses[0];
    return isAlike && (doesSomething(twin) || !doesSomething(first)) ? twin : undefined;
  };
  for (const isCold of [false, true]) {
    const twin = again(isCold);
    if (twin !== undefined) return [twin, isCold];
  }
  // The login may be in the memory of the service, where a later request of the journey has ended it.
  runner.forgetStates();
  return [again(false), false];
}

/** `lateMs` says how long after the answer each act came. */
function waitMsOf(runner: TrialRunner, idle: Idle, twin: Serial, lateMs: readonly number[]): number {
  const lastMs = Math.ceil(Math.max(0, ...lateMs));
  const { early, effects } = twin.parts[0]!;
  const isSettled = runner.outcome(early!).digest === runner.outcome(effects).digest;
  if (isSettled && lastMs < PROMPT_MS) return PROMPT_MS + lastMs;
  const periodMs = idle.periodMsFor(effects.changes.map(({ table }) => table));
  // Data that has only expired meanwhile is nothing to wait for.
  const expiresOnly =
    runner.outcome(early!, ({ expires }) => expires).digest ===
    runner.outcome(effects, ({ expires }) => expires).digest;
  return Math.max(lastMs, periodMs ?? (lastMs > 0 || expiresOnly ? 0 : runner.profile.patientMs)) + 2 * PROMPT_MS;
}

/** Which of the data that the journey changes is ever read, and which tables are logs. */
function learnUse(runner: TrialRunner, idle: Idle, known: readonly KnownStep[], serials: readonly Serial[]): void {
  const { profile } = runner;
  const changes: Change[] = serials.flatMap(({ effects }) => effects.changes.filter(({ of }) => of === 'row'));
  const prints = known.flatMap((step) => step.prints);
  const accesses = [...prints, ...idle.accesses];
  const tables = new Set([...changes.map(({ table }) => table), ...prints.flatMap(({ writes }) => writes)]);
  const matters = (column: string): boolean => [...tables].some((table) => column.startsWith(`${table}.`));
  for (const { columns, filters } of accesses) {
    for (const column of columns.filter(matters)) profile.read.add(column);
    for (const column of filters.filter(matters)) profile.filters.add(column);
  }
  const named = new Set(
    serials.flatMap(({ parts }) => parts[0]!.acts.flatMap(({ statement }) => statement.access().writes)),
  );
  const linked = new Set(
    serials.flatMap(({ effects }) =>
      runner
        .outcome(effects)
        .entries.filter(({ cells }) => cells.some(({ link }) => link))
        .map(({ table }) => table),
    ),
  );
  const decisive = new Set(
    known.flatMap((step) =>
      step.role === 'read' ? [] : step.prints.flatMap(({ reads, isLate }) => (isLate ? [] : reads)),
    ),
  );
  for (const table of tables) {
    // What a trigger or a function writes, it may read too.
    if (!named.has(table)) profile.read.add(`${table}.*`);
    const own = changes.filter((change) => change.table === table);
    const isNamedSo = isNamedLikeLog(table);
    const isUnread = named.has(table) && !accesses.some(({ reads }) => reads.includes(table));
    // A row that is linked to another new row is a part of it, as the lines of an order are.
    const isLog = isNamedSo
      ? !decisive.has(table)
      : isUnread && !linked.has(table) && own.every(({ sign }) => sign === 'new');
    if (isLog && own.length > 0) profile.logs.add(table);
  }
}
