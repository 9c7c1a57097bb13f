/** The failures that a gate lists, and the sentence with which it ends. The terminal and the reports share both. */

import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import { findSystem } from '../../engine/systems/known.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { failedRunOf } from '../../report/failed-run.ts';
import { failureOf } from '../../report/failure.ts';
import type { ReportModel, ReportRun, ReportSignature } from '../../report/model.ts';
import { withoutClientText } from '../../report/rows.ts';
import { entriesOf, type ShownFailure } from '../../report/screen/block.ts';
import type { Verdict } from '../../report/screen/screen.ts';
import { noFailureText } from '../../report/screen/tested.ts';
import { knownText } from '../verdict/known.ts';
import type { Reason } from '../verdict/rules.ts';
import type { Attested } from './attestation.ts';

interface Closing {
  readonly failures: readonly ShownFailure[];
  /** The reasons that are about none of them. */
  readonly others: readonly Reason[];
  readonly verdict: Verdict;
}

export function closingOf(attestation: Attested, model: ReportModel): Closing {
  const failures = entriesOf(failuresOf(attestation, model));
  const others = attestation.reasons.filter((reason) => failedRunOf(reason, model) === undefined);
  return { failures, others, verdict: verdictOf(attestation, failures.length, others.length) };
}

/** Each symptom is shown once, however many scenarios have it. */
function failuresOf({ reasons, totals }: Attested, model: ReportModel): ShownFailure[] {
  const shown = (run: ReportRun, row?: ReportSignature): ShownFailure => ({
    label: 'FAILED',
    document: failureOf(run, row?.detail?.explanation ?? run.explanation),
    remarks: [
      ...(row ? [`seen in ${row.count} of ${countText(totals.runs, 'run')}`, ...(row.known ? [row.note] : [])] : []),
      ...(run.cutFrom ? [`cut short from the run ${run.cutFrom.traceHash.slice(0, 8)}`] : []),
    ],
    replay: run.bundle === null ? run.replay : commandOn('replay', run.bundle),
  });
  const failed = reasons.flatMap((reason) => failedRunOf(reason, model) ?? []);
  return [...Map.groupBy(failed, ({ signature }) => signature)].flatMap(([signature, runs]) => {
    const rows = model.signatures.filter((row) => row.signature === signature && row.unexpected && row.detail);
    // The report may explain a run whose failure has the same signature, but is accepted.
    const isExplained = rows.some(({ detail }) => detail!.run === runs[0]);
    return isExplained ? rows.map((row) => shown(row.detail!.run, row)) : runs.map((run) => shown(run));
  });
}

function verdictOf(attestation: Attested, failures: number, problems: number): Verdict {
  const { verdict, exitCode, policy, seeds, totals, runsBySystem = {} } = attestation;
  const commit = (seeds.commit ?? UNKNOWN_COMMIT).replace(/^([0-9a-f]{10})[0-9a-f]{30,}$/, '$1');
  const what = commit === UNKNOWN_COMMIT ? 'this build' : `commit ${commit}`;
  if (verdict === 'passed') {
    const caveat = withoutClientText(Object.keys(runsBySystem).map(findSystem));
    const known = knownText(attestation.waived.filter(({ witness }) => witness !== undefined));
    return caveat === ''
      ? {
          tone: 'good',
          text: `gate PASSED: ${what} meets the policy "${policy.name}"${known}`,
          plain: `gate PASSED: ${what} meets the requirements in ${policy.file}${known}`,
        }
      : { tone: 'doubtful', text: `gate PASSED${caveat}${known}` };
  }
  if (exitCode === EXIT.internal) return { tone: 'bad', text: 'gate INCONCLUSIVE: a run crashed or hung its process' };
  const counts = listText([
    ...(failures > 0 ? [countText(failures, 'failure')] : []),
    ...(problems > 0 ? [countText(problems, 'problem')] : []),
  ]);
  return exitCode === EXIT.inconclusive
    ? {
        tone: 'doubtful',
        text: `gate INCONCLUSIVE: no unexpected failure, but too little was tested to release ${what}`,
        plain: `gate INCONCLUSIVE: ${noFailureText(totals)}, but too little was tested to release ${what}`,
      }
    : {
        tone: 'bad',
        text: `gate FAILED: ${counts}, so ${what} does not meet the policy "${policy.name}"`,
        plain: `gate FAILED: ${counts}, so ${what} does not meet the requirements in ${policy.file}`,
      };
}
