import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { runRandom } from '../../engine/random-run.ts';
import { runSystem } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { lend } from '../../engine/systems/known.ts';
import { runToEnd } from '../../engine/systems/run-to-end.ts';

/** Like `runOn`, and a watcher for a recording gets to see the run. */
export function watchableRuns(system: System): RunPlanFunction {
  return async (plan, how) => {
    lend(system);
    const { outcome } = await runToEnd(system, how, (options, onBuilt) =>
      runSystem(system, plan, options, (engine) => {
        if (onBuilt) onBuilt(engine);
        else how.watcher?.built(engine);
        return runRandom(engine);
      }),
    );
    return outcome;
  };
}
