import type { RunResult } from '../plan/result.ts';
import { scenarioName } from '../plan/run-name.ts';
import { durationText } from './duration.ts';

export const tenthsText = (us: number): string => `${(us / 1e6).toFixed(1)} s`;

/** The lower median of the times that were measured; -1 if none was. */
export function medianUs(times: readonly number[]): number {
  const sorted = times.filter((us) => us >= 0).sort((one, other) => one - other);
  return sorted[(sorted.length - 1) >> 1] ?? -1;
}

function spreadText(times: readonly number[]): string {
  const worst = durationText(Math.max(...times));
  return times.length === 1 ? worst : `${worst} (median ${durationText(medianUs(times))})`;
}

/** For each scenario of a system with a workload: the longest time without service, and the longest time to recover. */
export function serviceLines(results: readonly RunResult[]): string[] {
  const measured = results.filter(({ course, verdict }) => course?.service && verdict !== 'inconclusive');
  return [...Map.groupBy(measured, ({ plan }) => plan.scenario)].map(([scenario, own]) => {
    const outages = own.map(({ course }) => course!.service!.outageUs);
    const recoveries = own.map(({ alertToRecoveryUs }) => alertToRecoveryUs).filter((us) => us >= 0);
    const recovery = recoveries.length === 0 ? '' : `, ${spreadText(recoveries)} to recover`;
    return `${scenarioName(scenario)}: up to ${spreadText(outages)} without service${recovery}`;
  });
}
