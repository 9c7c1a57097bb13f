/** A failed run, shrunk and put into words. It is loaded at the first failure. */

import { shrink } from '../../campaign/shrink/shrink.ts';
import type { System } from '../../engine/system.ts';
import type { RunResult } from '../../plan/result.ts';
import { explain } from '../../report/explain/explain.ts';
import { countText } from '../../report/explain/words.ts';
import { explanationLines } from '../../report/explanation.ts';
import { NotRepeatable, RunFailure } from '../results.ts';
import { headline } from './seeds.ts';
import { runOn } from './system.ts';

/** A branch has another `seed` than its plan. `ending` gives the last lines of the message, for the run of the shrunk plan. */
export async function failureOf(
  system: System,
  { plan, traceHash }: RunResult,
  seed: number,
  runsMax: number,
  ending: (minimal: RunResult) => string[],
): Promise<Error> {
  const again = await runOn(system, plan, { recording: false });
  const budget = {
    runsMax,
    wallMs: Infinity,
    nowMs: () => 0,
    cancelled: () => false,
    async breathe() {},
    onPass() {},
    isQuick: true,
  };
  const shrunk =
    again.result.traceHash === traceHash
      ? await shrink(plan, (smaller, how) => runOn(system, smaller, how), budget)
      : null;
  if (shrunk === null)
    return new NotRepeatable(
      `seed ${seed} failed, and ended differently when it ran again: does a check or a process keep something between runs?`,
    );
  const { plan: minimal, finding, counts } = shrunk.minimal;
  const recorded = await runOn(system, minimal, { recording: true });
  const lines = [
    `seed ${seed} fails: ${headline(finding)}`,
    ...explanationLines(explain(system, recorded, finding)),
    '',
    ...(counts.faults < plan.faults.length
      ? [`Shrunk from ${countText(plan.faults.length, 'fault')} to ${counts.faults}.`]
      : []),
    ...ending(recorded.result),
  ];
  return new RunFailure(lines.join('\n'), seed, finding.site);
}
