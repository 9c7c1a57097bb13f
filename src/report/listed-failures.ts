/** The failures of a report, as every format lists them. */
import { groupedByCause, headedCause } from './causes.ts';
import { type AccountJson, accountJson, type FailureDocument, failureOf, unexplained } from './failure.ts';
import type { ReportModel, ReportSignature } from './model.ts';

export function documentOf(signature: ReportSignature, { runs }: Pick<ReportModel, 'runs'>): FailureDocument {
  const { detail, site } = signature;
  // Many checks share a property, so its meaning alone says too little.
  const meaning = site === '' ? signature.meaning : `${signature.meaning} (${site})`;
  const run = detail?.run ?? runs.find((each) => each.signature === signature.signature);
  return run === undefined ? unexplained(meaning) : failureOf(run, detail?.explanation ?? meaning);
}

/** One entry for each cause. As on the terminal, a new failure stands for its entry, and one that is not open joins none. */
export function entriesOf(
  { signatures }: Pick<ReportModel, 'signatures'>,
  isOpen = ({ unexpected }: ReportSignature): boolean => unexpected,
): ReportSignature[][] {
  const entries = groupedByCause(
    signatures.filter(isOpen).toSorted((one, other) => Number(!!one.known) - Number(!!other.known)),
    ({ detail }) => headedCause(detail?.explanation),
  );
  const grouped = signatures.map((each) => (isOpen(each) ? entries.find(([first]) => first === each) : [each]));
  return grouped.filter((entry) => entry !== undefined);
}

/** A report as JSON, in which each failure has its account. */
export function jsonReport(model: ReportModel): string {
  const signatures = model.signatures.map((signature): ReportSignature & { account: AccountJson } => ({
    ...signature,
    account: accountJson(documentOf(signature, model), [signature.replay, signature.shrink]),
  }));
  return `${JSON.stringify({ ...model, signatures }, null, 1)}\n`;
}
