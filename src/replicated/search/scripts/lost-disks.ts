/** Scripts in which a voter's machine is replaced. The run itself then takes the steps under `rejoin`. */
import { delayed, endOf, following, inLine, next } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import { firstItem } from '../../../sim/invariant.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { MOMENTS } from '../../../system/definition/roles.ts';
import type { Script } from '../../../system/planner/moves.ts';
import { REPLACED } from '../../members/lost-nodes.ts';
import type { Repertoire } from '../repertoire.ts';
import { type CheckedScript, LEADER, PAUSE_US_MAX, scriptWith, within } from './checked-script.ts';

function replace(script: Script, trigger: Trigger, node: Target): string {
  return script.add(REPLACED, trigger, node, { waitUs: script.draw.pick([0, 0, 300 * MS, SECOND]) });
}

/** The newcomer may need a snapshot, and any node may fail while it joins. */
const TROUBLED_RETURN: CheckedScript = {
  needs: [],
  votersMin: 3,
  write(script, repertoire, start) {
    const { draw } = script;
    if (repertoire.burstMax > 0 && draw.chance(1, 2)) repertoire.burst(script, start, repertoire.burstMax);
    const loss = replace(script, delayed(start, 500 * MS), repertoire.anyVoter(script));
    for (let count = draw.int(0, 3); count > 0; count--) {
      const during = following(loss, draw.int(0, 2 * SECOND));
      repertoire.hit(script, repertoire.moves.kinds, during, repertoire.anyVoter(script), draw.int(100 * MS, SECOND));
    }
    return delayed(start, 500 * MS + PAUSE_US_MAX);
  },
};

/**
 * The smallest quorum takes writes, and one of it loses its disk while the others go away. The nodes that lagged must not
 * get a quorum from the blank one.
 */
const SMALLEST_QUORUM = scriptWith([], (script, repertoire, start) => {
  const spared = (repertoire.voterCount - 1) >> 1;
  const places = Array.from({ length: repertoire.voterCount }, (_, place) => place);
  const [lagUs, awayUs] = [within(repertoire, 1_500 * MS), repertoire.moves.longestUs];
  for (const place of places.slice(-spared)) script.cut(start, inLine(place), lagUs);
  const [lost = 0, ...others] = script.draw.shuffle(places.slice(0, -spared));
  // All places are counted from the same leader, so these come at one instant.
  const moment = delayed(start, lagUs - MS);
  const away = others.map((place) => script.cut(moment, inLine(place), awayUs));
  const loss = replace(script, moment, inLine(lost));
  script.end(away, next(MOMENTS.acknowledgement, loss, 0, 8));
  return endOf(firstItem(away));
});

/** A node forgets its vote, while the leader that it has helped to replace comes back. */
const AFTER_ELECTION = scriptWith([], (script, repertoire, start) => {
  const away = script.cut(start, LEADER, repertoire.moves.longestUs);
  const elected = repertoire.takeover(script, away);
  replace(script, elected, repertoire.anyVoter(script));
  script.end([away], delayed(elected, script.soon()));
  return endOf(away, 2 * SECOND);
});

export const lostDiskScripts = ({ ground }: Repertoire): CheckedScript[] =>
  ground.definition.rejoin === undefined ? [] : [TROUBLED_RETURN, SMALLEST_QUORUM, AFTER_ELECTION];
