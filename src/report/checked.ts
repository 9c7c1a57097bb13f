/** What runs have checked and what they have left out, from the evidence that their checks have handed in. */

import { countText, listText } from '../plan/count-text.ts';
import { FactLog } from '../plan/facts/fact-log.ts';
import type { CheckKind, CheckPlace, Counted, Fact, WithFacts } from '../plan/facts/facts.ts';
import { lackingIn } from '../plan/facts/lacking.ts';

/** The lists are in words for the user. All are empty for a built-in model, and for runs of earlier releases. */
export interface CheckSummary {
  /** The items of the row `Checked`, to be joined into one sentence. */
  readonly checked: readonly string[];
  /** The items of the row `Left out`. */
  readonly leftOut: readonly string[];
  /** A sentence for each check that was due and has compared nothing. With any, the runs are no pass. */
  readonly lacking: readonly string[];
  /** The comparisons that could have failed. */
  readonly counts: readonly Counted<'comparisons'>[];
}

interface Words {
  /** For the checks of this kind that were made, with the number of their comparisons. */
  checked(names: readonly string[], count: number): string;
  /** For some that were not. */
  named(names: readonly string[]): string;
}

/** More names than these are only counted. */
const NAMED_MAX = 3;

function quoted(names: readonly string[]): string {
  const all = names.map((name) => `"${name}"`);
  return listText(all.length > NAMED_MAX + 1 ? [...all.slice(0, NAMED_MAX), `${all.length - NAMED_MAX} more`] : all);
}
const called =
  (one: string, several = `${one}s`) =>
  (names: readonly string[]): string =>
    `${names.length === 1 ? one : several} ${quoted(names)}`;
const ofProperties = called('your property', 'your properties');

/** In the order of the row. */
const WORDS: Readonly<Record<CheckKind, Words>> = {
  answers: {
    checked: (names) => `the answers to ${listText(names)}`,
    named: (names) => `the answers to ${listText(names)}`,
  },
  errors: {
    // Each answer is counted under both names, unless the workload allows one.
    checked: (names, count) =>
      `${countText(Math.round(count / names.length), 'answer')} in calm windows for ${names.length === 1 ? `${names[0]}s` : 'unexplained errors'}`,
    named: () => 'unexplained errors',
  },
  rule: { checked: (names) => `${countText(names.length, 'rule')} on the nodes' states`, named: called('the rule') },
  member: { checked: () => 'each member after the faults', named: called('the check') },
  recovery: { checked: () => 'that the system recovers', named: called('the check') },
  promise: { checked: called('the promise'), named: called('the promise') },
  property: { checked: ofProperties, named: ofProperties },
  assertion: { checked: (names) => countText(names.length, 'assertion'), named: called('the assertion') },
  service: { checked: () => 'the built-in checks of services', named: called('the check') },
  'fatal-line': { checked: () => 'that no fatal line is printed', named: called('the pattern') },
  other: { checked: listText, named: listText },
};

const KINDS = Object.keys(WORDS) as CheckKind[];

const namesOf = (checks: readonly { readonly name: string }[]): string[] => [
  ...new Set(checks.map(({ name }) => name)),
];

function placeText({ member, partition, operation }: CheckPlace): string {
  return `${operation && ` for ${operation}`}${member && ` on ${member}`}${partition && ` in partition ${partition}`}`;
}

/** Joins the checks of one kind that have the same words after their names. */
function grouped<Check extends Fact['idleChecks']>(
  checks: readonly Check[],
  restOf: (check: Check) => string,
): string[] {
  return KINDS.flatMap((kind) => {
    const ofKind = checks.filter((check) => check.kind === kind);
    return [...Map.groupBy(ofKind, restOf)].map(([rest, alike]) => WORDS[kind].named(namesOf(alike)) + rest);
  });
}

/** Each check by the name that its failure would have, with the number of its comparisons. */
export function comparisonLines(summary: CheckSummary | undefined): string[] {
  const items = KINDS.flatMap((kind) => {
    const ofKind = summary?.counts.filter((check) => check.kind === kind) ?? [];
    return [...Map.groupBy(ofKind, ({ name }) => name)].map(
      ([name, same]) => `"${name}" ${same.reduce((sum, { count }) => sum + count, 0)}`,
    );
  });
  return items.length === 0 ? [] : [`Comparisons by check: ${items.join(', ')}`];
}

export class CheckSum {
  private readonly sum = new FactLog();

  add({ facts }: WithFacts): this {
    this.sum.addAll(facts, ['comparisons', 'dueChecks', 'idleChecks', 'allowedFaults']);
    return this;
  }

  /** `tookEffect` has the kinds of the faults that did so in any run. Without it no fault is listed as left out. */
  result(tookEffect?: readonly string[]): CheckSummary {
    const counts = this.sum.list('comparisons');
    const lacking = lackingIn(this.sum);
    const keyOf = ({ kind, name }: Omit<Fact['idleChecks'], 'why'>): string => `${kind} ${name}`;
    const told = new Set([...counts, ...lacking].map(keyOf));
    // Runs may give different reasons, and the one that the most of them give is listed.
    const idle = this.sum
      .list('idleChecks')
      .sort((one, other) => other.count - one.count)
      .filter((check) => told.size < told.add(keyOf(check)).size);
    const byKind = Map.groupBy(counts, ({ kind }) => kind);
    const wordsOf = (kind: CheckKind, made: typeof counts): string =>
      WORDS[kind].checked(
        namesOf(made),
        made.reduce((sum, { count }) => sum + count, 0),
      );
    return {
      checked: KINDS.flatMap((kind) => (byKind.has(kind) ? wordsOf(kind, byKind.get(kind)!) : [])),
      leftOut: [
        ...grouped(idle, ({ why }) => why && `, because ${why}`),
        ...(tookEffect ? this.missedFaults(tookEffect) : []),
      ],
      lacking: grouped(lacking, (check) => `${placeText(check)}: ${check.why}`).map(
        (words) => `no run could check ${words}`,
      ),
      counts,
    };
  }

  private missedFaults(tookEffect: readonly string[]): string[] {
    const allowed = new Set(this.sum.list('allowedFaults').flatMap(({ kinds }) => kinds));
    const missed = [...allowed].filter((kind) => !tookEffect.includes(kind));
    return missed.length === 0 ? [] : [`the faults that took effect in no run: ${missed.join(', ')}`];
  }
}
