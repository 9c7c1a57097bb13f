/** The names of a gate's rules, and their exit codes. They lie below `gate`, because a stored report is judged by them too. */

import { EXIT, worstExit } from '../../plan/exit-codes.ts';

/** Rules of a gate, the weightiest first: reasons are told in this order. */
export const GATE_RULES = [
  'nondeterminism',
  'lost-run',
  'unexpected-failure',
  'unexpected-pass',
  'build-changed',
  'out-of-time',
  'no-work',
  'required-run-missing',
  'no-fault',
  'not-read-back',
  'canary-survived',
  'waiver-expired',
  'waiver-unused',
  'too-many-waived',
  'verdict-not-allowed',
  'too-many-inconclusive',
  'recovery-too-slow',
  'alert-too-late',
  'mark-not-reached',
  'coverage-too-low',
  'new-failure',
  'coverage-lost',
  'recovery-slower',
] as const;
export type GateRule = (typeof GATE_RULES)[number];

const CODES: Partial<Record<GateRule, number>> = {
  nondeterminism: EXIT.nondeterminism,
  'lost-run': EXIT.internal,
  'build-changed': EXIT.inconclusive,
  'out-of-time': EXIT.inconclusive,
  'no-work': EXIT.inconclusive,
  'no-fault': EXIT.inconclusive,
  'not-read-back': EXIT.inconclusive,
  'verdict-not-allowed': EXIT.inconclusive,
  'too-many-inconclusive': EXIT.inconclusive,
};

export function gateExit(reasons: readonly { readonly rule: string }[]): number {
  return worstExit([EXIT.expected, ...reasons.map(({ rule }) => CODES[rule as GateRule] ?? EXIT.unexpected)]);
}
