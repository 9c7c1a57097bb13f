/** A power loss takes many writes that nobody misses, such as those of a debug log. Further runs show which ones a failure needs. */
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import { causesOf, listIn, SPARES, sparing } from '../../plan/losses.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding, RunResult } from '../../plan/result.ts';

type Run = (plan: RunPlan, options: RunOptions) => Promise<Pick<RunOutcome, 'result'>>;

/** A run that is spared one loss goes on, and may then lose other files. */
const WIDENINGS_MAX = 3;

const filesIn = (finding: Finding): string[] => Object.keys(causesOf(finding)?.files ?? {});

/** The power loss at the end of a run is no fault of its plan, so a run that survives it may be vacuous. */
const passes = ({ verdict, reason }: RunResult): boolean => verdict === 'passed' || reason === 'vacuous';

/**
 * Returns the finding with `files`, the kinds of files that a run must be spared to pass, and with `needs` that name only
 * these. Both may be empty. It rejects if a run does.
 */
export async function withNeededFiles(plan: RunPlan, finding: Finding, run: Run): Promise<Finding> {
  const causes = causesOf(finding);
  const lost = filesIn(finding);
  if (causes === undefined || lost.length === 0) return finding;
  const given = listIn(plan.settings?.[SPARES]);
  const spare = async (files: readonly string[]): Promise<RunResult> =>
    (await run(sparing(plan, [...given, ...files], SPARES), { recording: false })).result;
  const files = (await fewest(await enough(lost, spare), spare)).filter((file) => lost.includes(file));
  const needs = files.length === 0 ? causes.hits : files.flatMap((file) => causes.files[file]!);
  const { needs: _guessed, ...args } = finding.args;
  return {
    ...finding,
    args: { ...args, files: files.join('\n'), ...(needs.length > 0 && { needs: needs.join('\n') }) },
  };
}

type Spare = (files: readonly string[]) => Promise<RunResult>;

/** Files with which a run passes, or none. */
async function enough(lost: readonly string[], spare: Spare): Promise<readonly string[]> {
  let files = lost;
  for (let round = 0; round <= WIDENINGS_MAX; round++) {
    const result = await spare(files);
    if (passes(result)) return files;
    const more = [...new Set([...files, ...result.findings.flatMap(filesIn)])];
    if (more.length === files.length) break;
    files = more;
  }
  return [];
}

/** Leaves out halves first, because a server may lose dozens of files of which one matters. */
async function fewest(all: readonly string[], spare: Spare): Promise<readonly string[]> {
  let kept = all;
  const parts = all.length > 1 ? [all] : [];
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const rest = kept.filter((file) => !part.includes(file));
    if (rest.length > 0 && passes(await spare(rest))) kept = rest;
    else if (part.length > 1) parts.push(part.slice(0, part.length >> 1), part.slice(part.length >> 1));
  }
  return kept;
}
