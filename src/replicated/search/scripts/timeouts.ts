/** Scripts whose faults begin with one of the workload's timeouts, and end just before or after it. */
import { EVERYBODY, endOf, inLine, next, REACHER } from '../../../faults/script.ts';
import type { Target } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { TIMEOUT_BEGINS, TIMEOUT_LOAD } from '../../faults/timeouts.ts';
import type { Repertoire } from '../repertoire.ts';
import { type CheckedScript, KILL, PAUSE, POWER_LOSS, within } from './checked-script.ts';

/** A fault ends within the same write, the same round trip or the same heartbeat as the timeout. */
const MARGINS_MS = [3, 30, 150];
/** The clients go on for so long after the timeout, before the next check. */
const AFTERMATH_US: Us = 400 * MS;
const BOOT_US: Us = 50 * MS;

/** `REACHER` is the node that has acknowledged the operation, and so usually the leader. */
function around(timeoutsMs: readonly number[], kind: string, target: Target, votersMin = 1): CheckedScript {
  return {
    needs: [kind],
    votersMin,
    write(script, repertoire, start) {
      const { draw } = script;
      const timeoutMs = draw.pick(timeoutsMs);
      const marginMs = draw.int(0, draw.pick(MARGINS_MS)) * draw.pick([1, 1, -1]);
      const lastsUs = within(repertoire, Math.max(1, timeoutMs + marginMs) * MS);
      const load = script.setting(TIMEOUT_LOAD, start, repertoire.client, { timeoutMs }, lastsUs + 2 * SECOND);
      const begins = next(TIMEOUT_BEGINS, load);
      script.end([load], next(TIMEOUT_BEGINS, load, timeoutMs * MS + AFTERMATH_US));
      // No supervisor restarts a process that has exited.
      if (kind === KILL) script.add(kind, begins, target, { cause: 'exit' }, lastsUs);
      else if (kind !== POWER_LOSS) repertoire.hit(script, [kind], begins, target, lastsUs);
      else script.add(kind, begins, target, { outageUs: Math.max(1, lastsUs - BOOT_US), bootUs: BOOT_US });
      return endOf(load);
    },
  };
}

/** A timeout that no fault may outlast is left out. */
export function timeoutScripts({ ground, moves }: Repertoire): CheckedScript[] {
  const timeoutsMs = (ground.baseline.timeoutsMs ?? []).filter((each) => each * MS < moves.longestUs);
  if (timeoutsMs.length === 0) return [];
  return [
    // The leader's own timer and the waiting request race, so a plan has it twice.
    around(timeoutsMs, PAUSE, REACHER),
    around(timeoutsMs, PAUSE, REACHER),
    around(timeoutsMs, PAUSE, inLine(1), 2),
    around(timeoutsMs, 'net.partition', REACHER, 2),
    around(timeoutsMs, 'net.partition', inLine(1), 2),
    around(timeoutsMs, KILL, REACHER),
    around(timeoutsMs, POWER_LOSS, EVERYBODY),
  ];
}
