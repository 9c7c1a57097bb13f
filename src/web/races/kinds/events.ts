/** An event that arrives twice must count once, and an event that arrives late must not undo a newer one. */
import { type Attempt, type JourneyFacts, movesBefore } from '../cases.ts';
import { columnOf, differencesOf, type Hides } from '../compare.ts';
import { meet } from '../conflicts.ts';
import { CURES } from '../cure.ts';
import { recordsFailure } from '../grades.ts';
import { isNamedLikeLog, type KnownStep } from '../learn.ts';
import { isOk, type Sending, type Serial } from '../runner.ts';
import { resultText } from '../words.ts';
import { caseOf, type Method, NOWHERE, type RaceKind, type TrialSetup } from './kind.ts';
import { References, type Watched } from './reference.ts';

const TITLE = 'repeated and late events';
/** An event is overtaken by so many of the next ones that write the same table. */
const OVERTAKING_MAX = 3;

const eventsOf = ({ steps }: JourneyFacts): KnownStep[] => steps.filter(({ delivery }) => delivery !== undefined);
const writtenBy = ({ prints }: KnownStep): string[] => prints.flatMap(({ writes }) => writes);

function attemptOf(action: Attempt['action'], before: Attempt['before'], steps: readonly KnownStep[]): Attempt {
  return { action, before, requests: steps.map(({ move }) => move), at: NOWHERE, holdMs: 0 };
}

function delivered({ runner, state, options }: TrialSetup, events: readonly Sending[]): Serial & Watched {
  const serial = runner.serial(state, events, options);
  return { ...serial, acts: serial.parts.flatMap(({ acts }, at) => acts.map((act) => ({ ...act, who: at % 2 }))) };
}

const repeat: Method['run'] = (setup) => {
  const { runner, state, sent } = setup;
  const { route } = sent[0]!.step;
  const trial = delivered(setup, [...sent, ...sent]);
  if (!isOk(trial.statuses[0])) return undefined;
  if (runner.outcome(trial.parts[0]!.effects).digest === runner.outcome(trial.effects).digest) return null;
  return new References(setup, { once: (options) => runner.serial(state, sent, options) }).judge(trial, {
    excuse: recordsFailure,
    // A second payment does harm even if only another program reads the table.
    insists: ({ sign, table, expires }) =>
      sign === 'new' && !expires && !isNamedLikeLog(table) && !/hook|request/i.test(table),
    account: (verdict) => ({
      site: `${route} counts twice when it is repeated`,
      harm: `when ${route} is delivered twice, it leaves ${resultText(verdict)}`,
      label: 'twice',
      lanes: [`A: ${route}`, 'B: the same again'],
      violation: 'a single delivery does not end like this',
      cure: verdict.differences.every(({ got }) => got?.of === 'row') ? CURES.storeEventId : '',
    }),
  });
};

/**
 * Only the data that the newer event replaces is compared. A service that drops the late event rightly lacks that event's
 * own rows and mails, and a ledger rightly has other running totals.
 */
function hidingUnreplaced(references: References<Serial>): Hides {
  const [older, both] = references.runs[0]!.parts.map((part) => references.outcome(part));
  const replaced = differencesOf(older!, both!).filter(
    ({ got, allowed }) => got !== undefined || allowed!.sign !== 'new',
  );
  const names = new Set(replaced.flatMap(({ table, paths }) => [table, ...paths.map((path) => columnOf(table, path))]));
  return ({ table }, path) => !names.has(path === undefined ? table : columnOf(table, path));
}

const reverse: Method['run'] = (setup) => {
  const { runner, state, sent } = setup;
  const [older, newer] = sent as [Sending, Sending];
  let trial = delivered(setup, [newer, older]);
  // A sender delivers an event again if it was not accepted.
  if (!isOk(trial.statuses[0])) trial = delivered(setup, [newer, older, newer]);
  const references = new References(setup, { 'in order': (options) => runner.serial(state, sent, options) });
  if (!references.runs[0]!.statuses.every(isOk)) return undefined;
  return references.judge(trial, {
    hides: hidingUnreplaced(references),
    excuse: ({ table }, path) =>
      path !== undefined && /version|revision|event_?id|last_?event/i.test(path)
        ? `${table}.${path} only tracks the deliveries`
        : '',
    account: (verdict) => ({
      site: `${older.step.route} depends on the order of events`,
      harm: `when ${older.step.route} (line ${older.step.line}) arrives after the newer event of line ${newer.step.line}, they leave ${resultText(verdict)}`,
      label: 'out of order',
      lanes: [`A: the newer ${newer.step.route}`, `B: the older ${older.step.route}`],
      violation: "the journey's order does not end like this",
      cure: verdict.differences.every(
        ({ got, allowed }) => (got ?? allowed)!.sign === 'changed' && allowed?.sign === 'changed',
      )
        ? CURES.ignoreOlderEvent
        : '',
    }),
  });
};

export const REPEATED_EVENTS: RaceKind = {
  title: TITLE,
  cases: (journey) =>
    eventsOf(journey).flatMap((event) => caseOf([event], [attemptOf('repeat', movesBefore(journey, event), [event])])),
  method: { action: 'repeat', run: repeat },
};

export const LATE_EVENTS: RaceKind = {
  title: TITLE,
  cases(journey) {
    const events = eventsOf(journey).filter(({ delivery }) => delivery!.mayBeLate);
    return events.flatMap((older, at) =>
      events
        .slice(at + 1)
        .filter((newer) => meet(writtenBy(older), writtenBy(newer)))
        .slice(0, OVERTAKING_MAX)
        .flatMap((newer) => {
          const overtaking = events.slice(at).map(({ move }) => move);
          const before = movesBefore(journey, newer).filter((move) => !overtaking.includes(move));
          return caseOf([older, newer], [attemptOf('reverse', before, [older, newer])]);
        }),
    );
  },
  method: { action: 'reverse', run: reverse },
};
