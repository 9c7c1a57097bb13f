import type { FirstRun } from '../engine/first-run.ts';

/** Why nothing can be proved about a system; '' when its run without faults did work. */
export function noWorkText(firstRun: FirstRun | undefined): string {
  return firstRun?.noWork ? `nothing was tested: ${firstRun.noWork}\n  remedy: ${firstRun.remedy}` : '';
}

/** The errors of a run without faults, under a heading. No lines if there are none. */
export function errorLines(errors: readonly string[] = []): string[] {
  if (errors.length === 0) return [];
  return ['The run without faults had errors:', ...errors.map((line) => `  ${line}`)];
}
