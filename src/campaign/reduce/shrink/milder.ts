import { systemOf } from '../../../engine/systems/known.ts';
import { withFault } from '../../../plan/changes.ts';
import { isAtSite } from '../../../plan/crash-points.ts';
import type { FaultPlan } from '../../../plan/plan.ts';
import { SECOND } from '../../../sim/time.ts';
import { atItsTime } from './hits.ts';
import type { Search } from './search.ts';

type Ending = Pick<FaultPlan, 'kind' | 'durationUs'>;

/** Its duration is the grace period, which is that of `docker stop`. */
const RESTART: Ending = { kind: 'process.terminate', durationUs: 10 * SECOND };
const KILL: Ending = { kind: 'process.crash', durationUs: 0 };
const POWER_LOSS: Ending = { kind: 'host.power-loss', durationUs: 0 };

/** For each way to end a node, those that do less harm, the mildest first. */
const MILDER: Readonly<Record<string, readonly Ending[]>> = {
  'process.crash': [RESTART],
  'process.crash-in-call': [RESTART, KILL],
  'host.power-loss': [RESTART, KILL],
  'host.down': [RESTART, KILL],
  'host.power-loss-in-call': [RESTART, KILL, POWER_LOSS],
  'host.power-loss-in-write': [RESTART, KILL, POWER_LOSS],
};

function milderThan(fault: FaultPlan): FaultPlan[] {
  const { kind, endsOn: _endsOn, ...kept } = isAtSite(fault) ? atItsTime(fault) : fault;
  const anywhere = (MILDER[kind] ?? []).map((ending) => ({ ...kept, params: {}, ...ending }));
  if (!isAtSite(fault) || kind !== 'host.power-loss-in-call') return anywhere;
  const { state: _state, change: _change, ...place } = fault.params;
  const params = { ...place, when: place['when'] === 'before' ? 'before' : 'after' };
  // A power loss at a time with a random state would be no milder, and would hide the site.
  return [...anywhere.slice(0, -1), { ...fault, kind: 'process.crash-in-call', params }];
}

/** A bug that any restart shows must not be explained by a torn write. This is for users' clusters and Linux programs. */
export async function softenFaults(search: Search): Promise<void> {
  const { own, hasWorkload, environment } = systemOf(search.best.plan);
  if (own === undefined || !(hasWorkload || environment)) return;
  for (const given of search.best.plan.faults) {
    for (const milder of milderThan(given)) {
      if (await search.simplify(withFault(search.best.plan, milder))) break;
    }
  }
}
