import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { runRandom } from '../../engine/random-run.ts';
import { runSystem } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { lend } from '../../engine/systems/known.ts';
import { runToEnd } from '../../engine/systems/run-to-end.ts';

/** Like `runOn`, and a watcher for a recording gets to see the run. */
export function watchableRuns(system: System): RunPlanFunction {
  return (plan, how) => {
    lend(system);
    return runToEnd(system.id, () =>
      runSystem(system, plan, how, (engine) => {
        how.watcher?.built(engine);
        return runRandom(engine);
      }),
    );
  };
}
