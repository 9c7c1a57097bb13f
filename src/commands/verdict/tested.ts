import type { CampaignEnd } from '../../campaign/search/coordinator.ts';
import { countText } from '../../plan/count-text.ts';
import type { NamedOutcomes } from '../totals/named-outcomes.ts';
import type { RunTotals } from '../totals/totals.ts';

/** The runs of one system. Its faults, checks and conditions say nothing about another. */
export interface TestedSystem {
  readonly id: string;
  readonly totals: RunTotals;
  /** Why it was not put to work; '' if it was. */
  readonly noWork: string;
  /** Whether it gets random faults. */
  readonly isRandom?: boolean;
  /** Conditions that must hold in some run, beside those that its programs and properties state. */
  readonly mustReach?: readonly string[] | undefined;
}

/** All that the rules read. */
export interface Tested {
  readonly outcomes: NamedOutcomes;
  readonly systems: readonly TestedSystem[];
  /** A sentence for each reason for which runs that were asked for are missing. */
  readonly gaps?: readonly string[];
  /** These runs are a shard, or one seed that is looked at again. */
  readonly isPart: boolean;
}

/** What a rule has against a pass. */
export interface Objection {
  readonly text: string;
  readonly replay?: string | undefined;
}

/** The doubts with which a search has ended, as its coordinator gives them. */
export function gapsOfEnd({ owed, unjudged, mayHang }: Pick<CampaignEnd, 'owed' | 'unjudged' | 'mayHang'>): string[] {
  const endedBefore = 'the search ended before it had';
  return [
    owed && `${endedBefore} looked behind the accepted failure of ${countText(owed, 'run')}, which may hide another`,
    unjudged && `${endedBefore} counted ${countText(unjudged, 'run')} that failed or left something open`,
    mayHang && 'the time cut off a run that may hang, because it had taken far longer than all others',
  ].flatMap((gap) => gap || []);
}
