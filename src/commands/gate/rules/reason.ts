import type { GateRule } from '../../totals/gate-exit.ts';

export interface GateReason {
  readonly rule: GateRule;
  readonly text: string;
  /** The line that shows it again; null for none. */
  readonly replay: string | null;
}

export function reason(rule: GateRule, text: string, replay: string | null = null): GateReason {
  return { rule, text, replay: replay === '' ? null : replay };
}
