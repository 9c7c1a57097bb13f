import { bundleOf, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { Exercised } from '../../report/exercised.ts';
import type { LoggedError } from '../totals/logged-errors.ts';
import type { RunTotals } from '../totals/totals.ts';

/** Saves a bundle for each error that passed runs have logged, and adds them to the summary. */
export function withLoggedErrors(
  totals: RunTotals,
  reports: string,
  versions: Versions,
): Exercised & { readonly loggedErrors?: readonly LoggedError[] } {
  const exercised = totals.exercised.result();
  const { list, lines } = totals.logged.report(reports, (path, result) =>
    writeBundle(path, bundleOf(result, versions)),
  );
  return list.length === 0 ? exercised : { ...exercised, lines: [...exercised.lines, ...lines], loggedErrors: list };
}
