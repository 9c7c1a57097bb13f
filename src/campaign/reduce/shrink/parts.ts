/** A cluster's plan consists of parts, each of which begins in a healthy cluster: its rounds, scripts or episodes. */

import { withOnly } from '../../../faults/dropping.ts';
import { awaitedLabel } from '../../../faults/triggers.ts';
import { isOnlyCheck, NEXT_EPISODE, QUIET, withoutWaitFor } from '../../../plan/cluster-episodes.ts';
import { isAtSite } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { ROUND } from '../../../plan/rounds.ts';

/** The check of such a fault ends all faults that the plan lists before it. So it is the last of its part. */
export const endsPart = ({ kind }: FaultPlan): boolean => kind === ROUND || isOnlyCheck(kind);

export class Parts {
  private readonly failed: RunResult;
  private readonly parts: FaultPlan[][] = [];
  /** The faults that were added for the whole run, such as its crash points. */
  private readonly ofRun: readonly FaultPlan[];

  constructor(failed: RunResult) {
    this.failed = failed;
    let open: FaultPlan[] = [];
    for (const fault of failed.plan.faults) {
      open.push(fault);
      if (!endsPart(fault)) continue;
      this.parts.push(open);
      open = [];
    }
    // No fault follows the last episode, but all of its own wait for its beginning or for each other.
    const hasLastEpisode = this.parts.at(-1)?.at(-1)?.kind === NEXT_EPISODE;
    const ofEpisode = open.filter(({ trigger }) => hasLastEpisode && awaitedLabel(trigger) !== '');
    if (hasLastEpisode) this.parts.push(ofEpisode);
    this.ofRun = open.filter((fault) => !ofEpisode.includes(fault));
  }

  get count(): number {
    return this.parts.length;
  }

  /** The numbers of the parts that have one of these faults, in ascending order. The first part has the number 0. */
  having(labels: readonly string[]): number[] {
    const isNamed = (fault: FaultPlan): boolean => labels.includes(fault.label) && !isOnlyCheck(fault.kind);
    return [...this.parts.keys()].filter((at) => this.parts[at]!.some(isNamed));
  }

  /** The plan that has only these parts, and begins with the first of them at once. */
  planOf(first: number, last: number): RunPlan {
    const opening = this.parts[first - 1]?.at(-1);
    const own = this.parts.slice(first, last + 1).flat();
    if (own.at(-1)?.kind === NEXT_EPISODE) own.pop();
    // The faults of a script wait for the end of the quiet stretch before them.
    const start: FaultPlan[] = opening?.kind === QUIET ? [{ ...opening, trigger: { kind: 'at', atUs: 0 } }] : [];
    const moved = own.map((fault) => (opening?.kind === NEXT_EPISODE ? withoutWaitFor(opening, fault) : fault));
    return withOnly(this.failed.plan, [...start, ...moved, ...this.ofRunIn(first, last)], { closesGaps: true });
  }

  /** A recorded hit belongs to the parts in whose time it came. */
  private ofRunIn(first: number, last: number): FaultPlan[] {
    const { faultsFired } = this.failed;
    const beginningOf = (part: number): number => {
      const later = this.parts.slice(part).flatMap((faults) => faults.map(({ label }) => label));
      const at = faultsFired.findIndex((label) => later.includes(label));
      return at < 0 ? faultsFired.length : at;
    };
    const during = faultsFired.slice(first === 0 ? 0 : beginningOf(first), beginningOf(last + 1));
    return this.ofRun.filter((fault) => !isAtSite(fault) || during.includes(fault.label));
  }
}
