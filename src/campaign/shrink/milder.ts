import { systemOf } from '../../engine/systems/known.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { SECOND } from '../../sim/time.ts';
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

/** A bug that any restart shows must not be explained by a torn write. This is for users' clusters and Linux programs. */
export async function softenFaults(search: Search): Promise<void> {
  const { own, hasWorkload, environment } = systemOf(search.best.plan.system);
  if (own === undefined || !(hasWorkload || environment)) return;
  for (const { label, kind, trigger, target } of search.best.plan.faults) {
    for (const ending of MILDER[kind] ?? []) {
      const { plan } = search.best;
      const milder = { label, trigger, target, params: {}, ...ending };
      const faults = plan.faults.map((fault) => (fault.label === label ? milder : fault));
      if (await search.simplify({ ...plan, faults })) break;
    }
  }
}
