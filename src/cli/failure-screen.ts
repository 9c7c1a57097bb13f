/** The screen of one saved failure, as `replay` and `shrink` print it. */
import { commandOn, isShrunk } from '../campaign/storage/bundles/short-hash.ts';
import type { RunPlan } from '../plan/plan.ts';
import { plantedIn, plantedText } from '../plan/planted.ts';
import type { Explanation } from '../report/explanation.ts';
import { type AccountJson, accountJson, failureOf } from '../report/failure.ts';
import { plainText } from '../report/plain-text.ts';
import { row } from '../report/screen/parts.ts';
import { LINES_MAX, type Screen, type Verdict } from '../report/screen/screen.ts';

interface SavedFailure {
  readonly path: string;
  readonly plan: RunPlan;
  readonly traceHash: string;
  readonly explanation: Explanation;
  readonly isExpected: boolean;
}

export const pageCommand = (path: string): string => `${commandOn('report', path)} --open`;

/** For `replay --json`. Null for a run that did not fail. */
export function savedAccount(
  path: string,
  run: Parameters<typeof failureOf>[0],
  explanation: Explanation | null,
): AccountJson | null {
  return (
    explanation && accountJson(failureOf(run, explanation), [commandOn('replay', path), commandOn('shrink', path)])
  );
}

/** The next step is to shrink the run while it has faults that may not matter, and then to read its page. */
export function failureScreen(failure: SavedFailure, notes: readonly string[], verdict: Verdict): Screen {
  const { path, plan, traceHash, explanation, isExpected } = failure;
  const document = failureOf({ ...plan, traceHash }, explanation);
  const planted = plantedIn(plan) === '' ? plan.mutant : plantedText(plantedIn(plan));
  const hasOthers = explanation.brief ? document.otherFaults > 0 : plan.faults.length > 1;
  return {
    failures: [
      {
        label: isExpected ? 'EXPECTED' : 'FAILED',
        document,
        remarks: planted ? [`with a planted bug: ${planted}`] : [],
      },
    ],
    rows: row(
      'Note',
      notes.map((note) => note.trim().replace(/\.$/, '')),
      { rank: 'limit' },
    ),
    details: notes.map(plainText),
    next: hasOthers && !isShrunk(path) ? commandOn('shrink', path) : pageCommand(path),
    verdict,
    linesMax: LINES_MAX.failure,
  };
}
