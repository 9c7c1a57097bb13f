import type { RunPlanFunction } from '../../../campaign/workers/worker-protocol.ts';
import type { Engine } from '../../../engine/engine.ts';
import type { RunOutcome } from '../../../engine/run.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { instantText } from '../../../report/duration.ts';
import type { BriefStep } from '../../../report/explanation.ts';
import type { Us } from '../../../sim/time.ts';
import { watcherOf } from '../moment.ts';

/** The failure that is debugged, as a run without the debugger has shown it. */
export interface Failure {
  readonly plan: RunPlan;
  readonly recorded: RunOutcome;
  readonly steps: readonly BriefStep[];
  readonly node: number;
  readonly name: string;
  readonly runPlan: RunPlanFunction;
}

/** A simulated time at which the run is to stop, and its name in a sentence. */
export interface Destination {
  readonly atUs: Us;
  readonly words: string;
}

export const timeText = (atUs: Us): string => `${instantText(atUs)} s`;

export const toTime = (atUs: Us): Destination => ({ atUs, words: timeText(atUs) });

export function toStep(steps: readonly BriefStep[], index: number): Destination {
  const { atUs, actor, text } = steps[index]!;
  return { atUs, words: `step ${index + 1} at ${timeText(atUs)} (${actor}: ${text})` };
}

/** `built` gets the engine before its first event, and again if the run has to begin anew. */
export function runWatched(
  { plan, runPlan }: Pick<Failure, 'plan' | 'runPlan'>,
  recording: boolean,
  built: (engine: Engine) => void,
): Promise<RunOutcome> {
  return runPlan(plan, { recording, watcher: watcherOf(built) });
}
