/** The list with which an exploration ends that has found several failures. */
import { countText } from '../../plan/count-text.ts';
import { runName } from '../../plan/run-name.ts';
import type { FoundFailure } from '../../system/results.ts';

/** The explanations have been printed by now, so each failure gets only a line and its bundle. `runs` says what was searched. */
export function failureList(
  failures: readonly FoundFailure[],
  runs: string,
  isRace: (failure: FoundFailure) => boolean,
  isTest: boolean,
): string {
  const rows = failures.map((failure, at) => {
    const { signature, runs, bundle, message } = failure;
    // A test runner may show nothing but the error.
    if (isRace(failure) && isTest) return `\n${at + 1}. ${message}`;
    const origin = isRace(failure) ? 'the search for races' : `${countText(runs, 'run')}, first ${runName(failure)}`;
    const where = `${origin}${bundle === null ? '' : `: ${bundle}`}`;
    return `  ${at + 1}. ${signature}\n     ${where}`;
  });
  return [`${countText(failures.length, 'distinct failure')} in ${runs}:`, ...rows].join('\n');
}
