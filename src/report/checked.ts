/** What runs have checked and what they have left out, from the evidence that their checks have handed in. */

import { countText } from '../plan/count-text.ts';
import { FactLog } from '../plan/facts/fact-log.ts';
import type { CheckKind, CheckPlace, Counted, Fact, WithFacts } from '../plan/facts/facts.ts';
import { listText } from './explain/words.ts';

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
  /** For the checks of this kind that were made. */
  checked(names: readonly string[]): string;
  /** For some that were not. */
  named(names: readonly string[]): string;
}

/** More names than these are only counted. */
const NAMED_MAX = 3;

const quoted = (names: readonly string[]): string => listText(names.map((name) => `"${name}"`));
const called =
  (one: string, several = `${one}s`) =>
  (names: readonly string[]): string =>
    `${names.length === 1 ? one : several} ${quoted(names)}`;
const counted =
  (one: string, several: string, named: Words['named']) =>
  (names: readonly string[]): string =>
    names.length > NAMED_MAX ? countText(names.length, one, several) : named(names);
const ofProperties = called('your property', 'your properties');

/** In the order of the row. */
const WORDS: Readonly<Record<CheckKind, Words>> = {
  answers: {
    checked: (names) => `the answers to ${listText(names)}`,
    named: (names) => `the answers to ${listText(names)}`,
  },
  rule: { checked: (names) => `${countText(names.length, 'rule')} on the nodes' states`, named: called('the rule') },
  member: { checked: () => 'each member after the faults', named: called('the check') },
  recovery: { checked: () => 'that the system recovers', named: called('the check') },
  promise: { checked: called('the promise'), named: called('the promise') },
  property: { checked: counted('property', 'of your properties', ofProperties), named: ofProperties },
  assertion: { checked: (names) => countText(names.length, 'assertion'), named: called('the assertion') },
  service: { checked: () => 'the built-in checks of services', named: called('the check') },
  'fatal-line': { checked: () => 'that no fatal line is printed', named: called('the pattern') },
  other: { checked: listText, named: listText },
};

const KINDS = Object.keys(WORDS) as CheckKind[];
const PLACES = ['member', 'partition', 'operation'] as const;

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

export class CheckSum {
  private readonly sum = new FactLog();

  add({ facts }: WithFacts): this {
    this.sum.addAll(facts, ['comparisons', 'dueChecks', 'idleChecks', 'allowedFaults']);
    return this;
  }

  /** `tookEffect` has the kinds of the faults that did so in any run. */
  result(tookEffect: readonly string[]): CheckSummary {
    const counts = this.sum.list('comparisons');
    const isMade = (check: Fact['idleChecks'] & Partial<CheckPlace>): boolean =>
      counts.some(
        (each) =>
          each.kind === check.kind &&
          each.name === check.name &&
          PLACES.every((place) => !check[place] || check[place] === each[place]),
      );
    const lacking = this.sum.list('dueChecks').filter((check) => !isMade(check));
    const idle = this.sum
      .list('idleChecks')
      .filter(
        (check) => !isMade(check) && !lacking.some(({ kind, name }) => kind === check.kind && name === check.name),
      );
    const byKind = Map.groupBy(counts, ({ kind }) => kind);
    return {
      checked: KINDS.flatMap((kind) => (byKind.has(kind) ? WORDS[kind].checked(namesOf(byKind.get(kind)!)) : [])),
      leftOut: [...grouped(idle, ({ why }) => why && `, because ${why}`), ...this.missedFaults(tookEffect)],
      lacking: grouped(lacking, (check) => `${placeText(check)}: ${check.why}.`).map(
        (words) => `No run could check ${words}`,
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
