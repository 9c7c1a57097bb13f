import type { System } from '../../engine/system.ts';
import { SETTING_LABEL } from '../../faults/script.ts';
import { CrashPointSum } from '../../plan/crash-point-sum.ts';
import type { RunResult } from '../../plan/result.ts';
import { countsAsTried } from '../../plan/tried.ts';
import { workMark } from '../../plan/work-marks.ts';
import type { GatedSystem } from './evidence.ts';

const REQUEST = workMark('request', '');

interface Sum {
  runs: number;
  faultsFired: number;
  faultsTried: number;
  readonly classes: Set<string>;
}

/** Adds up, for each system, what the rules about work and faults need. */
export class SystemSums {
  private readonly sums = new Map<string, Sum>();
  private readonly points = new Map<string, CrashPointSum>();

  add({ plan, faultsFired, reached, verdict }: RunResult, isAccepted: boolean): void {
    const run = { reached, verdict, isAccepted };
    if (!this.points.has(plan.system)) this.points.set(plan.system, new CrashPointSum());
    this.points.get(plan.system)!.add(run);
    const sum = this.sums.get(plan.system) ?? { runs: 0, faultsFired: 0, faultsTried: 0, classes: new Set() };
    this.sums.set(plan.system, sum);
    sum.runs++;
    const faults = faultsFired.filter((label) => !label.startsWith(SETTING_LABEL)).length;
    sum.faultsFired += faults;
    if (countsAsTried(run)) sum.faultsTried += faults;
    for (const [mark] of reached) if (mark.startsWith(REQUEST)) sum.classes.add(mark.split(' ')[1]!);
  }

  /** `drawn` has the systems for which the policy generates plans, whether or not any ran. */
  list(drawn: readonly System[], systemOf: (id: string) => System): GatedSystem[] {
    return [...new Set([...drawn.map(({ id }) => id), ...this.sums.keys()])].map((id) => {
      const { runs = 0, faultsFired = 0, faultsTried = 0, classes = new Set<string>() } = this.sums.get(id) ?? {};
      const isDrawn = drawn.some((system) => system.id === id);
      const { noWork = '', remedy } = systemOf(id).firstRun ?? {};
      // A scenario starts its clients again and again, so they may get through although they did not in the first run.
      const counts = noWork !== '' && (isDrawn || !(classes.has('2xx') || classes.has('3xx')));
      const crashPoints = this.points.get(id)?.result();
      return { id, runs, faultsFired, faultsTried, isDrawn, crashPoints, noWork: counts ? `${noWork}; ${remedy}` : '' };
    });
  }
}
