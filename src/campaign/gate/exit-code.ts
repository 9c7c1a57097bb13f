import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import type { GateRule } from './rules.ts';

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
