/** Repeats a run in order to look into it at one moment. Nothing before that moment changes. */
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { Engine } from '../../engine/engine.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Watcher } from '../../scenarios/watcher.ts';
import type { Us } from '../../sim/time.ts';
import { ProgramFaults } from '../../system/faults/program-faults.ts';

/** Undefined for a model, which has no programs. */
export function programsOf({ subject }: Engine): ProgramFaults | undefined {
  return subject.surface.own instanceof ProgramFaults ? subject.surface.own : undefined;
}

/** `built` gets the engine before its first event, and again if the run has to begin anew. */
export function watcherOf(built: (engine: Engine) => void): Watcher {
  return { built, monitored() {}, hired() {}, commandBegins() {}, commandPrints() {}, commandEnds() {} };
}

export async function runWith(plan: RunPlan, runPlan: RunPlanFunction, built: (engine: Engine) => void): Promise<void> {
  await runPlan(plan, { recording: false, watcher: watcherOf(built) });
}

/** Calls `visit` once, after all events up to `untilUs`, and ends the run there. The returned function does so at once. */
export function stopAfter(engine: Engine, untilUs: Us, visit: () => void): () => void {
  let hasVisited = false;
  const stop = (): void => {
    if (hasVisited || engine.mustRepeat) return;
    hasVisited = true;
    visit();
    engine.giveUp('the replay has stopped here');
  };
  // An appointment in the queue would make it another run.
  const advance = engine.advance.bind(engine);
  engine.advance = (toUs) => {
    if (toUs > untilUs && advance(untilUs)) stop();
    return advance(toUs);
  };
  return stop;
}

/** Calls `visit` after all events up to `untilUs`, or at the end of the run if that comes first. The run ends there. */
export async function visitAt<Seen>(
  plan: RunPlan,
  runPlan: RunPlanFunction,
  untilUs: Us | null,
  visit: (engine: Engine) => Seen,
): Promise<Seen> {
  let seen: Seen | undefined;
  await runWith(plan, runPlan, (engine) => {
    const stop = stopAfter(engine, untilUs ?? Infinity, () => {
      seen = visit(engine);
    });
    const programs = programsOf(engine);
    if (programs === undefined) stop();
    else programs.code.onEnd = stop;
  });
  return seen!;
}
