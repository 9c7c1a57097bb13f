/** One timer on two instances. The runs for comparison pause one instance, because a serial run has both timers too. */
import type { Stop } from '../../../programs/servers/data.ts';
import { type Act, Watch } from '../acts.ts';
import { type Attempt, type Case, distinctWrites, type JourneyFacts, movesBefore } from '../cases.ts';
import { lineOf, without } from '../compare.ts';
import { meet } from '../conflicts.ts';
import { CURES } from '../cure.ts';
import { recordsFailure } from '../grades.ts';
import { isNamedLikeLog, type Timer } from '../learn.ts';
import { isOk, type TrialOptions, type TrialRunner } from '../runner.ts';
import { resultText } from '../words.ts';
import { caseOf, type Method, NOWHERE, type RaceKind, type TrialSetup } from './kind.ts';
import { References, type Watched } from './reference.ts';

/** How long an instance waits for the other, at the start of a turn and within it. Leases last longer. */
const [START_MS, STEP_MS] = [300, 20];
/** The statements of one turn of a timer come within this time. */
const TURN_MS = 1_000;
const MARGIN_MS = 5_000;
/** Rare timers are awaited for a day, unless the idle system is so busy that trials of that length would cost too much. */
const RARE_MS_MAX = 86_400_000;
const IDLE_EVENTS_MAX = 20_000;
const IDLE_STATEMENTS_MAX = 300;

/** A driver may ask for the version or test a connection on one instance only, which must not put that one a step behind. */
const WITHOUT_TABLE = /^SELECT\b(?!.*\bFROM\b)/i;

const writesOf = ({ call, statement }: Act): readonly string[] =>
  call ? [statement.shape] : statement.access().writes;

/** Each instance gets the answer to a statement only when the other one has sent its own. */
function inLockstep({ runner: { driver, profile }, attempt }: TrialSetup): readonly Act[] {
  const hosts = attempt.instances ?? [];
  const waiting: Stop[] = [];
  const watch = new Watch(driver, profile, {
    seesBackground: true,
    stop: ({ statement }, stop) =>
      stop.when === 'after' && hosts.includes(statement.client) && !WITHOUT_TABLE.test(statement.shape)
        ? waiting.push(stop)
        : stop.go(),
  });
  const untilMs = driver.nowMs + attempt.holdMs;
  const haveBoth = (): boolean => hosts.every((host) => waiting.some(({ statement }) => statement.client === host));
  for (let lastMs = 0; driver.nowMs < untilMs; lastMs = driver.nowMs) {
    if (driver.wait(untilMs - driver.nowMs, () => waiting.length > 0))
      driver.wait(driver.nowMs - lastMs > START_MS ? START_MS : STEP_MS, haveBoth);
    for (const stop of waiting.splice(0)) stop.go();
  }
  const acts = watch.end();
  for (const stop of waiting) stop.go();
  return acts.map((act) => ({ ...act, who: hosts.indexOf(act.statement.client) }));
}

/** Instances that begin at random times meet only by chance. So the one that has had its turn waits until the other has too. */
function align({ runner: { driver, profile }, attempt }: TrialSetup): void {
  const seen = new Set<string>();
  driver.onStop = ({ when, statement, go }) => {
    if (when === 'before' && profile.digestOf(statement.shape) === attempt.poller) seen.add(statement.client);
    go();
  };
  const awaitTurn = (count: number): void => {
    if (driver.wait(2 * attempt.holdMs, () => seen.size >= count)) driver.wait(START_MS);
  };
  awaitTurn(1);
  const resume = seen.size === 1 ? driver.pause([...seen][0]!) : undefined;
  awaitTurn(2);
  resume?.();
  driver.onStop = null;
}

function runTimers(setup: TrialSetup, options: TrialOptions, paused?: string): Watched {
  const { runner, attempt, sent } = setup;
  const { driver } = runner;
  // The starting data may hold work that the timers have already done while the search watched the idle system.
  const state = attempt.before.length === 0 ? { ...setup.state, saved: runner.booted } : setup.state;
  return runner.trial(state, options, ({ look, end }) => {
    if (attempt.poller !== undefined) align(setup);
    const response = runner.answerTo(runner.send(sent[0]!));

    driver.wait(TURN_MS, () => driver.run.servers.isAtRest);
    const resume = paused === undefined ? undefined : driver.pause(paused);
    const acts = resume ? [] : inLockstep(setup);
    const effects = look(resume ? attempt.holdMs : 0);
    resume?.();
    return { ...end(sent, [response], effects), acts };
  });
}

/** Whether the turn of this act checks a table and then writes it, which shows that its work is meant to be done once. */
function isGuarded(act: Act, acts: readonly Act[]): boolean {
  const turn = acts.filter(({ who, atUs }) => who === act.who && Math.abs(atUs - act.atUs) < TURN_MS * 1_000);
  const checked = turn.flatMap((each) => (writesOf(each).length === 0 ? each.statement.access().reads : []));
  return turn.some((each) => meet(writesOf(each), checked));
}

const run: Method['run'] = (setup) => {
  const { runner, attempt, options } = setup;
  const [first = '', second = ''] = attempt.instances ?? [];
  const trial = runTimers(setup, options);
  if (!isOk(trial.statuses[0])) return undefined;
  // Data that changes all the time may be a heartbeat, which each instance rightly has.
  const isIdle = (table: string): boolean =>
    [...runner.profile.restless].some((name) => `${name}.`.startsWith(`${table}.`));
  const tablesOf = (who: number): string[] =>
    trial.acts.flatMap((act) =>
      act.who === who ? writesOf(act).filter((table) => !isIdle(table) || isGuarded(act, trial.acts)) : [],
    );
  const ofSecond = new Set(tablesOf(1));
  const shared = new Set(tablesOf(0).filter((table) => ofSecond.has(table)));
  if (trial.effects.changes.filter(({ of }) => of === 'mail').length > 1) shared.add('mail');
  if (!trial.effects.changes.some(({ table }) => shared.has(table))) return null;
  const references = new References(setup, {
    [`only ${first}`]: (each) => runTimers(setup, each, second),
    [`only ${second}`]: (each) => runTimers(setup, each, first),
  });
  const { restless, unsettled } = references.profile;
  for (const name of restless) if (!name.endsWith(':')) restless.delete(name);
  unsettled.clear();
  const got = references.outcome(trial).entries;
  const surpluses = references.runs.map((each) => without(got, references.outcome(each).entries, lineOf));
  const doubled = got.filter(
    (entry) => shared.has(entry.table) && !entry.expires && surpluses.every((each) => each.includes(entry)),
  );
  if (doubled.length === 0) return null;
  const isDoubled = (table: string): boolean => doubled.some((entry) => entry.table === table);
  const shows = [0, 1].flatMap(
    (who) => trial.acts.find((act) => act.who === who && writesOf(act).some(isDoubled)) ?? [],
  );
  return references.judge(
    { ...trial, statuses: [] },
    {
      hides: ({ table }) => !isDoubled(table),
      excuse: recordsFailure,
      insists: ({ sign, table }) => sign === 'new' && !isNamedLikeLog(table),
      account: (verdict) => ({
        site: `a timer of ${first} races on ${verdict.differences[0]!.table}`,
        harm: `a timer that runs on two instances does its work twice: ${resultText(verdict)}`,
        label: 'on both',
        lanes: [`A: the timer on ${first}`, `B: the timer on ${second}`],
        violation: 'one instance alone does not end like this',
        cure:
          shows.some((act) => isGuarded(act, trial.acts)) &&
          got.some(({ table }) => shared.has(table) && !isDoubled(table))
            ? CURES.claimFirst
            : '',
        shows,
      }),
    },
  );
};

/** The timers that the search has not seen while it watched the idle system. Their period is the time until their first turn. */
function rareTimers(runner: TrialRunner): Timer[] {
  const { driver, profile } = runner;
  const state = { ...runner.stateAfter([]), saved: runner.booted };
  return runner.trial(state, { restarts: true }, ({ look, end }) => {
    const fromMs = driver.nowMs;
    const watch = new Watch(driver, profile, { seesBackground: true });
    let events = 0;
    driver.wait(RARE_MS_MAX, () => ++events > IDLE_EVENTS_MAX || watch.acts.length > IDLE_STATEMENTS_MAX);
    const timers = watch
      .end()
      .filter(({ place, statement }) => place.earlier === 0 && !statement.embedded)
      .map(({ statement, atUs }) => {
        const { shape, client } = statement;
        return { ...statement.access(), shape, client, periodMs: atUs / 1_000 - fromMs, isStaggered: false };
      });
    return { ...end([], [], look(0)), timers };
  }).timers;
}

/** One trial for the starting data, and one after each write that may give one of these timers work. */
function attemptsOf(journey: JourneyFacts, instances: [string, string], all: readonly Timer[]): Attempt[] {
  const own = all.filter(({ client, namespace }) => instances.includes(client) && namespace === '');
  return [...new Set([journey.steps[0]!, ...distinctWrites(journey)])].flatMap((step, at) => {
    const timers = own.filter(({ reads }) => (at === 0 ? reads.length > 0 : meet(reads, step.names)));
    if (timers.length === 0 || !step.succeeds) return [];
    const longestMs = Math.max(step.move.waitMs, ...timers.map(({ periodMs }) => periodMs));
    const staggered = timers.find(({ isStaggered }) => isStaggered);
    return {
      action: 'two-timers',
      before: movesBefore(journey, step),
      requests: [step.move],
      at: NOWHERE,
      holdMs: Math.min(Math.ceil(longestMs) + MARGIN_MS, RARE_MS_MAX),
      instances,
      // The restart also makes the timers of both instances begin together.
      restarts: true,
      ...(staggered && { poller: journey.profile.digestOf(staggered.shape) }),
    };
  });
}

function casesOf(journey: JourneyFacts, instances: [string, string]): Case[] {
  const frequent = attemptsOf(journey, instances, journey.timers).flatMap((attempt) => caseOf([], [attempt]));
  const attempts = (runner: TrialRunner): Attempt[] => attemptsOf(journey, instances, rareTimers(runner));
  return [...frequent, { steps: [], requests: [journey.steps[0]!.move], befores: [[]], attempts }];
}

export const TIMERS: RaceKind = {
  title: 'timers on two instances',
  cases: (journey) => [...journey.seconds].flatMap((instances) => casesOf(journey, instances)),
  method: { action: 'two-timers', run },
};
