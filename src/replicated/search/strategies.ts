/** The strategies of a system with a workload, and their shares of the seeds. */

import type { Deriver } from '../../engine/deriver.ts';
import { FaultScript, REACHER } from '../../faults/script.ts';
import { branch } from '../../faults/search/branch.ts';
import { anyDurationUs } from '../../faults/search/mix.ts';
import { OF_CLUSTERS, SEEDS_OF } from '../../faults/search/weights.ts';
import { ACTION } from '../../system/definition/hosts.ts';
import { ROLES } from '../../system/definition/roles.ts';
import { type Moves, onHost, type Script } from '../../system/planner/moves.ts';
import {
  ACTION_TIMEOUT,
  type ClusterSearch,
  type Ground,
  type PlanOf,
  type Strategy,
} from '../../system/planner/strategy.ts';
import { withLoad } from '../load.ts';
import { forCluster, withLastingFaults } from '../plans.ts';
import { GoingAround } from './going-around.ts';
import { actionTimeoutMs, maintenance } from './maintenance.ts';
import { OverlapTable } from './overlap-table.ts';
import { withReasonToRead } from './read-errors.ts';
import { Repertoire } from './repertoire.ts';
import { anyOverlap, type Chooser, overlapsOf, rounds } from './rounds.ts';
import { seriesOf } from './series.ts';
import { situationsOf, stormOf } from './situations.ts';
import { canWalk, walk, withWalk } from './walk.ts';

export function clusterSearch(ground: Ground, moves: Moves): ClusterSearch {
  const { definition, baseline } = ground;
  const common: ClusterSearch = {
    aim: (generated) => forCluster(generated, definition, baseline),
    complete: (plan) => withLoad(withLastingFaults(withReasonToRead(plan, moves), definition), definition, baseline),
  };
  if (definition.workload === undefined || moves.kinds.length === 0) return common;
  const repertoire = new Repertoire(ground, moves);
  const { actions, interrupt, interruptSoon } = repertoire;
  const storm = stormOf(repertoire, SEEDS_OF.storm);
  const settings = { [ACTION_TIMEOUT]: actionTimeoutMs(repertoire) };
  const overlaps = overlapsOf(repertoire);
  const inRounds = (choose: Chooser): Strategy =>
    moves.strategy('rounds', SEEDS_OF.rounds, (script) => rounds(script, repertoire, choose), settings);
  const seeds = actions.length > 0 ? SEEDS_OF.maintenance : SEEDS_OF.maintenanceWithoutActions;
  const maintaining = moves.strategy('maintenance', seeds, (script) => maintenance(script, repertoire), settings);
  const walking = canWalk(repertoire) ? [moves.strategy('walk', 0, (script) => walk(script, repertoire))] : [];
  return {
    ...common,
    complete: (plan, strategy) => common.complete(withWalk(plan, strategy, repertoire), strategy),
    derivers: (planOf, planOfSeed) => [
      // The seeds of a short search get to only a few situations, so this tries each once.
      runsOf('storm', situationsOf(repertoire).values(), planOf),
      ...walking.map((strategy) => runsOf('walk', forEver(strategy), planOf)),
      ...(actions.length > 0 ? [runsOf('maintenance', forEver(maintaining), planOf)] : []),
      ...(overlaps.length > 0 ? [new OverlapTable(overlaps, (choose, seed) => planOf(inRounds(choose), seed))] : []),
      new GoingAround(repertoire, planOfSeed),
    ],
    series: seriesOf(repertoire),
    strategies: [
      maintaining,
      ...(storm ? [storm] : []),
      ...(overlaps.length > 0 ? [inRounds(anyOverlap)] : []),
      moves.strategy('ordeal', SEEDS_OF.ordeal, (script) => ordeal(script, repertoire)),
      ...walking,
      moves.mix(actions.map((name) => moves.of(ACTION + name))),
    ],
    branch(plan, point, draw) {
      const varied = branch(plan, point, new FaultScript<string>(draw), [interrupt, interruptSoon, interruptSoon]);
      // Labels are numbered by their place, and the faults of real servers may have displaced some.
      const isValid = new Set(varied.faults.map(({ label }) => label)).size === varied.faults.length;
      return isValid ? moves.withTime(varied) : null;
    },
  };
}

/** A source whose runs take these strategies one after another. */
function runsOf(kind: keyof typeof OF_CLUSTERS, strategies: Iterator<Strategy, undefined>, planOf: PlanOf): Deriver {
  const derive: Deriver['derive'] = (_name, drawOf) => {
    const strategy = strategies.next().value;
    return strategy === undefined ? null : planOf(strategy, drawOf(kind).int(1, 0x7fff_ffff));
  };
  return { kind, strategy: kind, share: OF_CLUSTERS[kind], derive };
}

const forEver = (value: Strategy): Iterator<Strategy, undefined> => ({ next: () => ({ value }) });

/** Each further fault comes while a node recovers from the last one, or when another has just taken over. */
function ordeal(script: Script, repertoire: Repertoire): void {
  const { draw } = script;
  const { moves, endings, absences } = repertoire;
  const kinds = endings.length + absences.length > 0 ? [...endings, ...absences] : moves.kinds;
  const host = draw.pick(moves.nodes);
  const isOfLeader = draw.chance(1, 3);
  let last = repertoire.hit(script, kinds, repertoire.early(script), isOfLeader ? ROLES.leader : onHost(host));
  for (let left = draw.int(1, 4); left > 0; left--) {
    const place = { trigger: repertoire.takeover(script, last), target: REACHER, lastsUs: anyDurationUs(draw) };
    if (isOfLeader || draw.chance(1, 4)) last = repertoire.interruptSoon(script, place);
    else last = repertoire.interruptRecovery(script, last, host);
  }
}
