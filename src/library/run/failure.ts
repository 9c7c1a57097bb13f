/** A failed run, shrunk and put into words. It is loaded at the first failure. */
import { shrink } from '../../campaign/shrink/shrink.ts';
import type { System } from '../../engine/system.ts';
import type { RunResult } from '../../plan/result.ts';
import { decisionText } from '../../report/story.ts';
import { NotRepeatable, RunFailure } from '../results.ts';
import { headline } from './seeds.ts';
import { runOn } from './system.ts';

/** `ending` gives the last lines of the message, for the run of the shrunk plan. */
export async function failureOf(
  system: System,
  { plan, traceHash }: RunResult,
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
  };
  const shrunk =
    again.result.traceHash === traceHash
      ? await shrink(plan, (smaller, how) => runOn(system, smaller, how), budget)
      : null;
  if (shrunk === null)
    return new NotRepeatable(
      `seed ${plan.seed} failed, and went otherwise when it ran again: does a check or a process keep something between runs?`,
    );
  const { plan: minimal, finding, counts } = shrunk.minimal;
  const { records, result } = await runOn(system, minimal, { recording: true });
  const chances = (minimal.decisions ?? [])
    .slice(0, 4)
    .map((decision) => `  ${decisionText(decision, (host) => system.hosts(plan)[host]?.name ?? '')}`);
  const lines = [
    `seed ${plan.seed} fails: ${headline(finding)}`,
    `It takes ${counts.faults} of its ${plan.faults.length} faults${counts.decisions > 0 ? `, and ${counts.decisions} of its chance decisions:` : '.'}`,
    ...chances,
    '',
    ...(system.story?.(minimal, records, finding) ?? []),
    '',
    `The whole run: (await replay(system, ${plan.seed})).story`,
    ...ending(result),
  ];
  return new RunFailure(lines.join('\n'), plan.seed, finding.site);
}
