/** A node gets its snapshot, and replays its log, when the other faults have ended. So crash points outlast them. */

import type { Engine } from '../../engine/engine.ts';
import { heal } from '../../engine/liveness.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { Definition } from '../definition/definition.ts';
import type { CrashPoints } from '../faults/crash-points/crash-points.ts';
import { hasOwnClients } from '../planner/crash-plans.ts';

/** For so long after a hit, the next may come in the recovery. */
const RECOVERY_US: Us = SECOND;

/** Gives the system its whole time to recover, and returns without a verdict as soon as `isHit` holds. */
type Demand = (isHit: () => boolean) => void;

/** A quorum that must serve alone cannot spare a node. The hits that were waiting go on afterwards. */
export function withoutHits(points: CrashPoints | undefined, check: () => void): void {
  if (points !== undefined) points.isPaused = true;
  check();
  if (points !== undefined) points.isPaused = false;
}

export function endFaults(
  engine: Engine,
  definition: Definition<unknown>,
  points: CrashPoints | undefined,
  demandRecovery: Demand,
): void {
  heal(engine);
  // A user's own clients must now get their work done.
  if (points?.arePlanned && !hasOwnClients(definition)) outlastHits(engine, points, demandRecovery);
  points?.close();
}

function outlastHits(engine: Engine, points: CrashPoints, demandRecovery: Demand): void {
  let hits = -1;
  const isHit = (): boolean => points.record.count !== hits;
  while (engine.running && isHit()) {
    hits = points.record.count;
    engine.advance(points.lastHitUs + RECOVERY_US);
    demandRecovery(isHit);
  }
}
