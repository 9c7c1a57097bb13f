/** The one rule by which searches, reports and policies count what a run has tried. */

import type { WithFacts } from './facts/facts.ts';
import { readBackOf } from './facts/facts.ts';
import type { Acceptance } from './outcome.ts';

export interface JudgedFacts extends WithFacts, Pick<Acceptance, 'known'> {
  readonly verdict?: string;
  readonly reason?: string;
  /** The run has failed, and all of its failures are accepted. */
  readonly isAccepted?: boolean | undefined;
}

/**
 * The crash points, overlaps and members of a run count only if its data was read back after them, or if they have led
 * to a failure that is not accepted. A system without a workload reads its data back in the checks at the end of a run.
 */
export function countsAsTried({ facts, verdict, isAccepted = false, known }: JudgedFacts): boolean {
  if (verdict === 'inconclusive' || known !== undefined) return false;
  if (verdict === 'failed' && !isAccepted) return true;
  const readBack = readBackOf({ facts });
  if (readBack === undefined) return !isAccepted || facts?.hasFinishedAtEnd === true;
  return readBack.proved > 0 || readBack.excused.some(({ excuse }) => excuse === 'no-data');
}

/** Notices a search that has checked nothing, because its runs have ended too early. */
export class LastChecks {
  private cutShort = 0;
  private wereReached = false;

  add(run: JudgedFacts): void {
    this.wereReached ||= run.verdict === 'passed' || countsAsTried(run);
    if (run.isAccepted) this.cutShort++;
  }

  /** Why the search is inconclusive, or '' if a run has reached them. */
  lack(): string {
    if (this.wereReached || this.cutShort === 0) return '';
    const runs = this.cutShort === 1 ? '1 run' : `${this.cutShort} runs`;
    return `no run reached its last checks, because an accepted failure ended ${runs} before them; fix that failure, or search without the faults that cause it`;
  }
}
