/** The screen of a failure as one run shows it, for a reader who would otherwise wait for further runs. */
import { areStepsAwaited, showSteps } from '../../campaign/workers/first-steps.ts';
import type { System } from '../../engine/system.ts';
import type { Finding } from '../../plan/result.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { failureOf } from '../failure.ts';
import { LINES_MAX, screenText } from '../screen/screen.ts';
import { explain, type Recorded } from './explain.ts';

function outlookText(leftMs: number): string {
  if (leftMs <= 0)
    return "These steps are from one run. Further runs may refine them, in a quarter of the command's time.";
  const limit = Number.isFinite(leftMs) ? `, for at most ${Math.ceil(leftMs / 1_000)} s` : '';
  return `These steps are from one run. Further runs now refine them${limit}.`;
}

/** `untilMs` is when the further runs end, by `performance.now()`. If it has passed, they come at the end of the command. */
export function showFirstSteps(
  system: System,
  recorded: Recorded,
  finding: Finding,
  untilMs: number,
  awaited = recorded.result,
): void {
  if (!areStepsAwaited(awaited)) return;
  const { plan, traceHash } = recorded.result;
  const document = failureOf({ ...plan, traceHash }, maskedData(explain(system, recorded, finding)));
  const verdict = { tone: 'doubtful', text: outlookText(untilMs - performance.now()) } as const;
  const screen = { failures: [{ label: 'FAILED', document } as const], rows: [], details: [], verdict };
  showSteps(awaited.traceHash, screenText({ ...screen, linesMax: LINES_MAX.failure }, { colour: false }));
}
