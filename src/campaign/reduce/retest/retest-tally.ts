/** The outcomes of a retest's runs. Each plan counts once, by the worst of its run and the runs behind its accepted failure. */

import type { EndedRun } from '../../../plan/outcome.ts';
import { isInQuestion, type Objection, OutcomeTally, outcomeOf } from '../../../plan/outcome.ts';
import { isLost, type RunResult } from '../../../plan/result.ts';
import { countsAsTried } from '../../../plan/tried.ts';
import { decidingRun, endedRun, type Settled } from '../../settle/settle.ts';

/** What the runs without the stored failure have shown. */
export interface Tallied {
  /** The runs that failed in another way, or were lost. */
  readonly others: readonly RunResult[];
  /** The first run with another failure that is not accepted. The edit may have turned the stored one into it. */
  readonly open: RunResult | undefined;
  /** The other runs that had no verdict although their faults came. They may be exactly those with the bug. */
  readonly undecided: readonly RunResult[];
  /** A sentence for each reason that those give. */
  readonly doubts: readonly string[];
  readonly objections: readonly Objection[];
  /** The further runs that have looked behind an accepted failure. */
  readonly behind: number;
}

/** Whether accepted failures have kept all these runs from showing the stored one. */
export function isHidden(settled: Settled): boolean {
  const { result, isAccepted, known } = settled.at(-1)!;
  return isAccepted && !countsAsTried({ ...result, isAccepted, known });
}

export const standsAgainstPass = (settled: Settled): boolean => isInQuestion(outcomeOf(endedRun(decidingRun(settled))));

export class RetestTally {
  /** How many runs stand against a pass. */
  inQuestion = 0;
  private readonly outcomes = new OutcomeTally<EndedRun>();
  private readonly others: RunResult[] = [];
  private readonly undecided: RunResult[] = [];
  private open: RunResult | undefined;
  private behind = 0;

  add(settled: Settled): void {
    const deciding = decidingRun(settled);
    const { result } = deciding;
    const outcome = this.outcomes.add(endedRun(deciding));
    this.behind += settled.length - 1;
    if (isInQuestion(outcome)) this.inQuestion++;
    if (outcome === 'failed') this.open ??= result;
    if (outcome !== 'unjudged' && (result.verdict === 'failed' || isLost(result))) this.others.push(result);
    // Its bundle must be that of the run as it replays, with any accepted failure.
    else if (isInQuestion(outcome)) this.undecided.push(deciding.run.result);
  }

  result(): Tallied {
    const { outcomes, others, open, undecided, behind } = this;
    // Another variation may take the place of one whose faults have not come.
    const objections = outcomes.objections((outcome) => outcome === 'vacuous');
    const doubts = objections
      .filter(({ outcome }) => outcome !== 'failed' && outcome !== 'lost')
      .flatMap(({ outcome }) => outcomes.reasonLines(outcome, ({ why }) => why || `it is ${outcome}`));
    return { others, open, undecided, doubts, objections, behind };
  }
}
