/** A reader that asks for `key > cursor` skips a row that has drawn its key before another row, and commits after it. */
import type { Access } from '../../../programs/servers/data.ts';
import { type Act, isSql } from '../acts.ts';
import { type Attempt, type Case, distinctWrites, type JourneyFacts, movesBefore } from '../cases.ts';
import { linesText } from '../compare.ts';
import { CURES } from '../cure.ts';
import type { Effects } from '../effects.ts';
import { type KnownStep, POLL_MS_MAX } from '../learn.ts';
import { ANSWER_MS, isOk, type Observed, PROMPT_MS, type TrialOptions, type TrialRunner } from '../runner.ts';
import { HOLD_MS, withRestarts } from '../trials.ts';
import { resultText } from '../words.ts';
import { Feed } from './feed.ts';
import { type Method, type RaceKind, serialAfter, type TrialSetup } from './kind.ts';
import { LateCommit } from './late-commit.ts';
import { ofAnswers, References, type Watched } from './reference.ts';

/** A column that is compared with `>` in SQL, also as the first of a row, or with `$gt` in MongoDB. */
const GREATER = /(\w+)["`]?(?:, ?[\w."`]+\))? ?>=? ?[?(:@\w]|(\w+)"?: ?\{ ?"?\$gte?\b/g;
const GROWING =
  /(id|seq|sequence|position|pos|offset|version|revision|rev|number|no|time|timestamp|ts|at|created|updated|modified)$/i;
const DEADLINE = /expir|until|valid|^(end|start|due|run)/i;
/** A correct reader may stay some seconds behind, so that open transactions can end. */
const LAG_MS = 15_000;

type Reader = Pick<Attempt, 'poller' | 'feed'> & { readonly column: string };

/** The columns, as `table.column`, by which a statement follows a table. */
function cursorsIn(shape: string, { filters }: Access): string[] {
  const names = [...shape.matchAll(GREATER)]
    .map(([, sql, mongo]) => (sql ?? mongo)!)
    .filter((name) => GROWING.test(name) && !DEADLINE.test(name));
  return filters.filter((column) => names.some((name) => column.toLowerCase().endsWith(`.${name.toLowerCase()}`)));
}

function readersOf({ timers, steps, profile }: JourneyFacts): Reader[] {
  const pollers = timers
    .filter(({ periodMs }) => periodMs <= POLL_MS_MAX)
    .flatMap((timer) =>
      cursorsIn(timer.shape, timer).map((column) => ({ column, poller: profile.digestOf(timer.shape) })),
    );
  const clients = [...Map.groupBy(steps, ({ move }) => move.route).values()].flatMap((same) => {
    const [column] = same.flatMap(({ prints }) =>
      prints.flatMap((print) => (print.isLate ? [] : cursorsIn(print.shape, print))),
    );
    const [first, ...others] = same as [KnownStep, ...KnownStep[]];
    const second = others.find(({ sent: { step } }) =>
      `${step.url}${step.body}${step.headers}`.includes(`{{${first.sent.step.name}.`),
    );
    return column === undefined
      ? []
      : { column, feed: { column, reads: second ? [first.move, second.move] : [first.move] } };
  });
  return [...pollers, ...clients];
}

function casesOf(journey: JourneyFacts, step: KnownStep, { column, ...reader }: Reader): Case[] {
  const { prints, move } = step;
  const from = prints.findIndex(
    ({ writes, isLate }) => !isLate && writes.some((table) => column.startsWith(`${table}.`)),
  );
  const [write, commit] = [prints[from], prints.slice(from).find(({ commits }) => commits)];
  if (!write || !commit || write.embedded === 'sync' || reader.feed?.reads[0]?.route === move.route) return [];
  const before = movesBefore(journey, step);
  const holdMs = 2 * Math.ceil(step.durationMs) + HOLD_MS;
  // A key that the service has drawn is late if the write is. One that the store draws is late if the commit is.
  const holds = [
    { at: commit.place },
    ...(write === commit && write.stopsAtCommit ? [{ at: write.place, stop: 'committing' as const }] : []),
  ];
  const each = { steps: [step], requests: [move], befores: [before] };
  const attempts = (runner: TrialRunner): Attempt[] => {
    const others = journey.steps
      .slice(move.step + 1)
      .filter((other) => other.prints.some(({ shape }) => shape === write.shape));
    const pair = [
      ...others.slice(0, 1).map((other) => ({ before, requests: [move, other.move] })),
      { before, requests: [move, move] },
      { before: before.flatMap((one) => [one, { ...one, user: 1 }]), requests: [move, { ...move, user: 1 }] },
    ].find((one) => serialAfter(runner, one.before, one.requests.toReversed())?.statuses.every(isOk));
    // A poller may keep its cursor in memory, where earlier trials have moved it on.
    const restarts = reader.poller !== undefined && withRestarts(runner, each) !== each;
    return pair ? holds.map((hold) => ({ action: 'late-row', ...pair, holdMs, restarts, ...reader, ...hold })) : [];
  };
  return [{ ...each, attempts }];
}

const settleMsOf = ({ runner, sent, attempt }: TrialSetup): number =>
  LAG_MS + (attempt.poller === undefined ? 0 : runner.waitMsOf(sent, { isThorough: true }));

/** The same order of commits, in which A also draws its key last. `withoutA` are the effects before A is sent. */
function inTurn(setup: TrialSetup, options: TrialOptions): Observed & { items: number; withoutA: Effects } {
  const { runner, state, sent } = setup;
  return runner.trial(state, options, ({ look, end }) => {
    const feed = new Feed(setup);
    const [second, first] = sent.toReversed().map((sending) => {
      const response = runner.answerTo(runner.send(sending));
      runner.driver.wait(settleMsOf(setup));
      feed.catchUp(ANSWER_MS);
      return { response, effects: look(PROMPT_MS) };
    });
    return {
      ...end(sent, [first!.response, second!.response], first!.effects),
      items: feed.items.size,
      withoutA: second!.effects,
    };
  });
}

function overtaken(setup: TrialSetup): Watched & { held: Act | undefined; isOvertaken: boolean; items: number } {
  const { runner, state, sent, attempt, options } = setup;
  return runner.trial(state, options, ({ look, end }) => {
    const [commit, feed] = [new LateCommit(setup), new Feed(setup)];
    const first = commit.send();
    commit.who = 1;
    const second = runner.send(sent[1]!);
    const isOvertaken = runner.driver.wait(attempt.holdMs, () => second.response !== undefined);
    commit.who = -1;
    if (isOvertaken && !commit.awaitPoll()) feed.catchUp(attempt.holdMs);
    commit.release();
    const responses = [first, second].map((call) => runner.answerTo(call));
    runner.driver.wait(settleMsOf(setup));
    feed.catchUp(ANSWER_MS);
    const acts = commit.watch.end();
    return { ...end(sent, responses, look(PROMPT_MS)), acts, held: commit.held, isOvertaken, items: feed.items.size };
  });
}

/** Other batches or a repeated delivery are no skipped row. A table counts only if it has no more than B alone gives it. */
function lackingA(trial: Observed, references: References<ReturnType<typeof inTurn>>): string[] {
  const reference = references.runs[0]!;
  return [...new Set(reference.effects.changes.map(({ table }) => table))].filter((table) => {
    const measure = (effects: Effects): { size: number; text: string } => {
      const { entries } = references.outcome({ effects }, (entry) => entry.table !== table);
      return { size: entries.flatMap(({ cells }) => cells).length, text: linesText(entries) };
    };
    const [got, ofB, ofBoth] = [measure(trial.effects), measure(reference.withoutA), measure(reference.effects)];
    return (got.size <= ofB.size && got.size < ofBoth.size) || (got.text === ofB.text && got.text !== ofBoth.text);
  });
}

const run: Method['run'] = (setup) => {
  const trial = overtaken(setup);
  const { held, acts } = trial;
  if (held === undefined) return undefined;
  if (!trial.isOvertaken || !trial.statuses.every(isOk)) return null;
  const references = new References(setup, { 'B then A': (options) => inTurn(setup, options) });
  const written = acts.flatMap(({ who, statement }) => (who >= 0 ? statement.access().writes : []));
  const polls = acts.filter(
    ({ who, statement }) => who < 0 && cursorsIn(statement.shape, statement.access()).length > 0,
  );
  if (polls.length === 0) return undefined;
  const [column] = cursorsIn(polls[0]!.statement.shape, polls[0]!.statement.access());
  const { route } = setup.sent[0]!.step;
  const skips = `when one ${route} commits after a later one, the reader that follows ${column} skips its row`;
  const account = {
    site: `${route} races on the cursor ${column}`,
    label: 'A commits late',
    lanes: setup.sent.map(({ step }, who) => `${'AB'[who]}: ${step.route}`),
    violation: 'the cursor has passed the row of A before that was committed',
    cure:
      held.statement.kind === 'end' && isSql(polls[0]!) && /(id|seq|sequence)$/i.test(column!)
        ? CURES.lockBeforeKey
        : '',
    shows: [
      held,
      ...acts.filter(({ who, statement }) => who === 1 && statement.kind === 'end'),
      polls[0]!,
      polls.at(-1)!,
    ],
  };
  const due = Math.min(...references.runs.map(({ items }) => items));
  if (trial.items < due)
    return ofAnswers('lost', trial, { ...account, harm: `${skips}: its client gets ${trial.items} of ${due} items` });
  const lacking = lackingA(trial, references).filter((table) => !written.includes(table));
  return references.judge(trial, {
    hides: ({ table }) => !lacking.includes(table),
    insists: () => true,
    account: (verdict) => ({ ...account, harm: `${skips}, which leaves ${resultText(verdict)}` }),
  });
};

export const CURSORS: RaceKind = {
  title: 'cursors',
  cases: (journey) =>
    readersOf(journey).flatMap((reader) => distinctWrites(journey).flatMap((step) => casesOf(journey, step, reader))),
  method: { action: 'late-row', run },
};
