/** What the activities and faults of each strategy are chosen from. docs/internals/search.md describes them. */
import { inLine } from '../../faults/script.ts';
import { SECOND } from '../../sim/time.ts';
import { REMOVE } from '../../system/definition/hosts.ts';
import { oftenOnFirstSettings } from '../../system/definition/settings.ts';
import type { Script } from '../../system/planner/moves.ts';
import { ACTION_TIMEOUT, CALM, type Strategy } from '../../system/planner/strategy.ts';
import { action, BURSTING, CATCHING_UP, ELECTING, RESTARTING, SYNCING } from './activities.ts';
import { type Mixture, writeMeetings } from './meetings.ts';
import type { Repertoire } from './repertoire.ts';

const NONE = [''];

/** The rows of `series` get their faults from the search's table of crash points. */
export type RowsName = 'maintenance' | 'activities' | 'ordeal' | 'storm' | 'series';

/** A strategy for each row of this name. */
export function strategiesOf(name: RowsName, repertoire: Repertoire): Strategy[] {
  const { definition } = repertoire.ground;
  return mixturesOf(repertoire)[name].map((mixture) => {
    const isHeavy = mixture.loads?.includes('heavy');
    const settings = {
      [ACTION_TIMEOUT]: repertoire.actionTimeoutMs,
      // The wait for a catch-up must not be taken for the end of the faults.
      ...(isHeavy && mixture.meetings > 1 && { [CALM]: 3 * SECOND }),
      // On ext4 a rename stays unsynced for longer than on XFS, so a run passes more crash points.
      ...(name === 'series' && !('fileSystem' in definition) && { fileSystem: 'ext4' }),
    };
    const write = (script: Script): void => writeMeetings(script, repertoire, mixture);
    const strategy = repertoire.moves.strategy(name, 0, write, settings);
    const plan: Strategy['plan'] = (blank, turn) => oftenOnFirstSettings(strategy.plan(blank, turn), definition);
    return isHeavy || name === 'series' ? { ...strategy, plan } : strategy;
  });
}

/** A strategy takes its rows in turn. Rows and activities that the definition does not allow are left out. */
function mixturesOf(repertoire: Repertoire): Record<RowsName, Mixture[]> {
  const { moves, endings, absences, crashPoint, burstsMax } = repertoire;
  const actions = [...repertoire.actions, ...repertoire.admissions].map(action);
  const errors = moves.having(({ excuses }) => excuses.includes('disk-error'));
  const delays = moves.allowed('net.degrade');
  const catchUps = (most: number): number => Math.min(most, burstsMax);
  const row = (meetings: number, all: Mixture['activities'], faults: Mixture['faults'], more?: Partial<Mixture>) => {
    const activities = all.filter((each) => each.isPossible(repertoire));
    return activities.length > 0 && faults.flat().length > 0 ? [{ meetings, activities, faults, ...more }] : [];
  };
  const interruptions = [crashPoint, crashPoint, crashPoint, endings, errors];
  // The rare crash points of a system without actions belong to snapshots, new segments and the like.
  const upkeep = actions.length > 0 ? actions : [BURSTING];
  const anything = [...actions, action(REMOVE), BURSTING, CATCHING_UP, CATCHING_UP, ELECTING, RESTARTING];
  const far = row(catchUps(4), [CATCHING_UP], [NONE, crashPoint], { loads: ['heavy'], mayKeepMemory: true });
  const situations = [
    ...far,
    ...row(1, [SYNCING], [NONE]),
    ...row(4, [CATCHING_UP], [NONE], { loads: ['quiet'], nodes: [inLine(0)] }),
    ...far,
  ];
  const ofAnySort = row(8, anything, [moves.kinds, moves.kinds, absences, delays, crashPoint], {
    roles: ['own node', 'leader', 'follower'],
    loads: ['quiet', 'usual', 'usual'],
    mayKeepMemory: true,
  });
  return {
    maintenance: row(actions.length > 0 ? 16 : 6, upkeep, [NONE, NONE, NONE, NONE, ...interruptions], {
      roles: ['own node', 'own node', 'own node', 'everybody'],
      loads: ['quiet', 'quiet', 'usual'],
    }),
    activities: ofAnySort,
    ordeal: row(6, [RESTARTING, RESTARTING, ELECTING, BURSTING], [...interruptions, moves.kinds], {
      roles: ['own node', 'own node', 'follower'],
      loads: ['quiet', 'usual', 'usual'],
    }),
    // Where no situation is possible, as on one node without files, the strategy still needs plans.
    storm: situations.length > 0 ? situations : ofAnySort,
    series: [
      ...row(catchUps(10), [CATCHING_UP], [NONE], { loads: ['heavy'] }),
      ...row(24, actions, [NONE], { loads: ['quiet', 'quiet', 'usual'] }),
      ...row(10, [ELECTING, RESTARTING], [NONE]),
    ],
  };
}
