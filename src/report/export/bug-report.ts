/** What the bug reports in Markdown and in plain text have in common. */
import { type FailureDocument, failureOf } from '../failure.ts';
import type { ReportListing, ReportModel } from '../model.ts';

/** One failure of a user's programs, for a maintainer who does not know firedrill. */
export interface BugReport {
  readonly document: FailureDocument;
  /** What made the run, and what it does not show. */
  readonly origin: string;
  readonly listings: readonly ReportListing[];
  readonly signature: string;
  readonly replay: string | null;
}

export const REPLAY_WORDS = 'With the bundle, the config and the same programs, this command repeats it:';

/** Undefined unless the report is that of a bundle in which a user's programs have failed. */
export function bugReportOf({ listings, made, signatures: [failure] }: ReportModel): BugReport | undefined {
  const { run, explanation } = failure?.detail ?? {};
  if (listings === undefined || failure === undefined || explanation === undefined) return undefined;
  const origin =
    `firedrill ${made.firedrill} on Node ${made.node} ran these programs on a simulated network, disks and clocks. ` +
    'All times are simulated. This report does not show that the failure also comes on real machines. ' +
    'Read it before you send it: it may quote your settings and logs.';
  const { signature, replay } = failure;
  return { document: failureOf(run!, explanation), origin, listings, signature, replay };
}

export const problemsOf = ({ problems, conclusion }: ReportModel): string[] => [
  ...new Set([...problems, ...(conclusion?.reasons ?? [])]),
];

/** `code` formats the commit. */
export function commitSentences({ made }: ReportModel, code: (text: string) => string = String): string[] {
  if (made.commit === 'unknown') return [];
  return [`It ran on commit ${code(made.commit)}${made.dirty ? ' with changed files' : ''}.`];
}
