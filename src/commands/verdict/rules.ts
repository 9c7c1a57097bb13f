/** The one table of rules by which `explore`, `fuzz` and the gate are judged. They differ only in their preset. */

import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import { tooFrequent } from './known.ts';
import { differingRuns, lostRuns, overLimits, refusedRuns, unexpectedFailures, unexpectedPasses } from './outcomes.ts';
import type { Preset } from './presets.ts';
import type { Objection, Tested } from './tested.ts';
import {
  lackingChecks,
  unheldConditions,
  untestedClusters,
  withoutFaults,
  withoutVerdict,
  withoutWork,
} from './work.ts';

interface Rule {
  readonly exitCode: number;
  /** It is about what never happened, which a part of the runs cannot show. */
  readonly needsAllRuns?: true;
  /** A failure or missing runs would explain it, so it is asked only if no other rule objects. */
  readonly isLast?: true;
  /** A rule without one is turned on by a key of a policy, and is checked in src/commands/gate. */
  readonly check?: (tested: Tested, preset: Preset) => readonly Objection[];
}

/** The weightiest comes first, and reasons are given in this order. */
const RULES = {
  nondeterminism: { exitCode: EXIT.nondeterminism, check: differingRuns },
  'lost-run': { exitCode: EXIT.internal, check: lostRuns },
  'unexpected-failure': { exitCode: EXIT.unexpected, check: unexpectedFailures },
  'unexpected-pass': { exitCode: EXIT.unexpected, check: unexpectedPasses },
  'build-changed': { exitCode: EXIT.inconclusive },
  'out-of-time': { exitCode: EXIT.inconclusive },
  'no-work': { exitCode: EXIT.inconclusive, check: withoutWork },
  incomplete: { exitCode: EXIT.inconclusive, check: ({ gaps = [] }) => gaps.map((text) => ({ text })) },
  'required-run-missing': { exitCode: EXIT.unexpected },
  'no-fault': { exitCode: EXIT.inconclusive, needsAllRuns: true, check: withoutFaults },
  'not-read-back': { exitCode: EXIT.inconclusive },
  'repair-not-needed': { exitCode: EXIT.unexpected },
  'repair-not-shown': { exitCode: EXIT.inconclusive },
  'canary-survived': { exitCode: EXIT.unexpected },
  'waiver-expired': { exitCode: EXIT.unexpected },
  'waiver-unused': { exitCode: EXIT.unexpected },
  'too-many-waived': { exitCode: EXIT.unexpected },
  'known-too-frequent': { exitCode: EXIT.unexpected, check: tooFrequent },
  'verdict-not-allowed': { exitCode: EXIT.inconclusive, check: refusedRuns },
  'too-many-inconclusive': { exitCode: EXIT.inconclusive, check: overLimits },
  'recovery-too-slow': { exitCode: EXIT.unexpected },
  'alert-too-late': { exitCode: EXIT.unexpected },
  'mark-not-reached': { exitCode: EXIT.unexpected },
  'coverage-too-low': { exitCode: EXIT.unexpected },
  'new-failure': { exitCode: EXIT.unexpected },
  'coverage-lost': { exitCode: EXIT.unexpected },
  'recovery-slower': { exitCode: EXIT.unexpected },
  'no-verdict': { exitCode: EXIT.inconclusive, isLast: true, check: withoutVerdict },
  'not-checked': { exitCode: EXIT.inconclusive, needsAllRuns: true, isLast: true, check: lackingChecks },
  'cluster-not-tested': { exitCode: EXIT.inconclusive, needsAllRuns: true, isLast: true, check: untestedClusters },
  'never-held': { exitCode: EXIT.inconclusive, needsAllRuns: true, isLast: true, check: unheldConditions },
} satisfies Record<string, Rule>;

type RuleName = keyof typeof RULES;
export const RULE_NAMES = Object.keys(RULES) as readonly RuleName[];

/** What keeps runs from passing. */
export interface Reason {
  readonly rule: RuleName;
  readonly text: string;
  /** The command that shows it again; null for none. */
  readonly replay: string | null;
}

export interface Verdict {
  readonly reasons: readonly Reason[];
  readonly exitCode: number;
}

export function reason(rule: RuleName, text: string, replay: string | null = null): Reason {
  return { rule, text, replay: replay === '' ? null : replay };
}

/** A stored report may name a rule that this version does not know. */
export function exitOfReasons(reasons: readonly { readonly rule: string }[]): number {
  return worstExit(reasons.map(({ rule }) => RULES[rule as RuleName]?.exitCode ?? EXIT.unexpected));
}

/** `ofPolicy` has the reasons of the rules that only a policy turns on. */
export function verdictOf(tested: Tested, preset: Preset, ofPolicy: readonly Reason[] = []): Verdict {
  const ask = (isLast: true | undefined): Reason[] =>
    RULE_NAMES.flatMap((name) => {
      const rule: Rule = RULES[name];
      if (rule.isLast !== isLast || (rule.needsAllRuns && tested.isPart)) return [];
      return (rule.check?.(tested, preset) ?? []).map(({ text, replay }) => reason(name, text, replay));
    });
  const found = [...ask(undefined), ...ofPolicy];
  const reasons = found.length > 0 ? found : ask(true);
  reasons.sort((one, other) => RULE_NAMES.indexOf(one.rule) - RULE_NAMES.indexOf(other.rule));
  return { reasons, exitCode: exitOfReasons(reasons) };
}
