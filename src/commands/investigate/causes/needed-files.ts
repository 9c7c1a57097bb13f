/** A power loss takes many writes that nobody misses, such as those of a debug log. Further runs show which ones a failure needs. */

import { nonEmpty, writeFacts } from '../../../plan/finding-facts.ts';
import { causesOf, listIn, SPARES, sparing } from '../../../plan/losses.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { findingAtCheck } from '../../../plan/same-failure.ts';
import { countsAsTried } from '../../../plan/tried.ts';
import { type Run, resultOf } from './changed-runs.ts';

/** A run that is spared one loss goes on, and may then lose other files. */
const WIDENINGS_MAX = 3;

const filesIn = (finding: Finding): string[] => Object.keys(causesOf(finding)?.files ?? {});

type Failed = Pick<RunResult, 'plan' | 'faultsFired'>;

/** The power loss at the end of a run is no fault of its plan, so a run that survives it may be vacuous. */
const survives = ({ verdict, reason, facts }: RunResult): boolean =>
  (verdict === 'passed' || reason === 'vacuous') && countsAsTried({ facts });

/**
 * A node that keeps a file may take another path, and so escape a later fault. Its run then passes only if the failure
 * does not need that fault, which a further run without it shows.
 */
async function passes(spared: RunResult, { plan, faultsFired }: Failed, finding: Finding, run: Run): Promise<boolean> {
  if (!survives(spared)) return false;
  if (faultsFired.every((label) => spared.faultsFired.includes(label))) return true;
  const faults = plan.faults.filter(({ label }) => spared.faultsFired.includes(label));
  const control = await resultOf({ ...plan, faults }, run);
  return control?.verdict === 'failed' && findingAtCheck(control, finding) !== null;
}

/**
 * Returns the finding with `files`, the kinds of files that a run must be spared to pass, and with `needs` that name only
 * these. Both may be empty. It rejects if a run does.
 */
export async function withNeededFiles(failed: Failed, finding: Finding, run: Run): Promise<Finding> {
  const { plan } = failed;
  const causes = causesOf(finding);
  const lost = filesIn(finding);
  if (causes === undefined || lost.length === 0) return finding;
  const given = listIn(plan.settings?.[SPARES]);
  const spare: Spare = async (files) => {
    const { result } = await run(sparing(plan, [...given, ...files], SPARES), { recording: false });
    return { hasPassed: await passes(result, failed, finding, run), findings: result.findings };
  };
  const files = (await fewest(await enough(lost, spare), spare)).filter((file) => lost.includes(file));
  const needs = files.length === 0 ? causes.hits : files.flatMap((file) => causes.files[file]!);
  const unguessed = writeFacts({ needs: undefined }, finding.args);
  return { ...finding, args: writeFacts({ files, ...nonEmpty({ needs }) }, unguessed) };
}

type Spare = (files: readonly string[]) => Promise<{ hasPassed: boolean; findings: readonly Finding[] }>;

/** Files with which a run passes, or none. */
async function enough(lost: readonly string[], spare: Spare): Promise<readonly string[]> {
  let files = lost;
  for (let round = 0; round <= WIDENINGS_MAX; round++) {
    const { hasPassed, findings } = await spare(files);
    if (hasPassed) return files;
    const more = [...new Set([...files, ...findings.flatMap(filesIn)])];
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
    if (rest.length > 0 && (await spare(rest)).hasPassed) kept = rest;
    else if (part.length > 1) parts.push(part.slice(0, part.length >> 1), part.slice(part.length >> 1));
  }
  return kept;
}
