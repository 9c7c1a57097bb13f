/** Scripts that keep a cluster under strain for long. checks/stalls-under-load.ts watches whether it still serves. */

import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import { delayed, EVERYBODY, endOf, following, inLine, REACHER } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { onlyKeepsAway } from '../../../system/faults/traits.ts';
import type { Script } from '../../../system/planner/moves.ts';
import type { Repertoire } from '../repertoire.ts';
import { type CheckedScript, LEADER, PAUSE_US_MAX, scriptWith, sustain, within } from './checked-script.ts';

/** Each write is recorded and read back. A small `burstMax` says that writes are dear. */
const BURSTS = 20;
const WRITES_MAX = 1_600;
/** More clients get more writes, up to this factor. */
const CROWD_MAX = 4;
const MISSED_US: Us = 600 * MS;

/** The other nodes reach each other only through this one. Returns the moment at which that is over. */
function star(script: Script, repertoire: Repertoire, start: Trigger, hub: Target): Trigger {
  const { longestUs } = repertoire.moves;
  const label = script.add('net.partition', start, hub, { shape: 'star' }, longestUs);
  // Of three voters each still reaches a majority. Of more, only the hub does.
  sustain(script, repertoire, following(label), repertoire.voterCount === 3 ? EVERYBODY : REACHER, longestUs);
  return endOf(label);
}

const FOLLOWER_AS_HUB = scriptWith([], (script, repertoire, start) => star(script, repertoire, start, inLine(1)));

/** The hub has missed some writes, and the leader is cut off altogether. */
const LAGGING_HUB: CheckedScript = {
  ...scriptWith([], (script, repertoire, start) => {
    const away = script.cut(start, inLine(1), within(repertoire, MISSED_US));
    script.cut(following(away, within(repertoire, MISSED_US) - MS), LEADER, repertoire.moves.longestUs);
    return star(script, repertoire, endOf(away), REACHER);
  }),
  votersMin: 5,
};

/** A queue that is harmless in a calm cluster may never drain after a short disturbance, so the leader gets one. */
const HEAVY_LOAD: CheckedScript = {
  needs: [],
  votersMin: 3,
  write(script, repertoire, start) {
    const { moves, burstMax, ground } = repertoire;
    const { inFlight, inFlightMax = inFlight, clients } = ground.definition.workload!;
    const lastsUs = 2 * moves.longestUs;
    const writes = Math.min(BURSTS * burstMax, WRITES_MAX) * Math.min(inFlightMax, CROWD_MAX);
    const everyMs = Math.ceil((lastsUs * clients * inFlightMax) / (writes * MS));
    const load = sustain(script, repertoire, start, EVERYBODY, lastsUs, { inFlight: inFlightMax, everyMs });
    const kinds = moves.having(onlyKeepsAway);
    const awayUs = Math.min(script.draw.int(500 * MS, 2 * SECOND), lastsUs >> 3);
    if (kinds.length > 0)
      repertoire.hit(script, kinds, delayed(start, Math.min(PAUSE_US_MAX, lastsUs >> 3)), LEADER, awayUs);
    return endOf(load);
  },
};

export function strains({ ground, burstMax }: Repertoire): CheckedScript[] {
  const { workload, groups } = ground.definition;
  // A lock that is refused shows nothing about progress.
  if (!kindOf(workload!).hasData) return [];
  return [...(groups ? [] : [FOLLOWER_AS_HUB, LAGGING_HUB]), ...(burstMax > 0 ? [HEAVY_LOAD] : [])];
}
