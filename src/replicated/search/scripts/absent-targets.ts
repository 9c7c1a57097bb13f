/** Scripts in which an action goes to a node that stays away for longer than the promised outage. */
import { delayed, endOf, following, inLine, REACHER } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { ADD, changesMembers, PROMOTE, REMOVE } from '../../../system/definition/hosts.ts';
import { onHost } from '../../../system/planner/moves.ts';
import type { Repertoire } from '../repertoire.ts';
import type { CheckedScript } from './checked-script.ts';

/** The node is away once for each action. An addition or a promotion is repeated when it is back. */
const whileAway = (names: readonly string[], first: Target): CheckedScript => ({
  needs: [],
  votersMin: 3,
  write(script, repertoire, start) {
    let from: Trigger = start;
    for (const [at, name] of names.entries()) {
      const node = at === 0 ? first : REACHER;
      const away = repertoire.hit(script, repertoire.absences, from, node, repertoire.moves.longestUs);
      repertoire.act(script, name, following(away, script.draw.int(0, 100) * MS), REACHER);
      from = endOf(away);
      if (name === ADD || name === PROMOTE) repertoire.act(script, name, delayed(from, SECOND), REACHER);
      if (changesMembers(name)) from = delayed(from, 2 * SECOND);
    }
    return from;
  },
});

/** These scripts are long, and only a promise can fail in them. */
const areWanted = ({ ground, absences }: Repertoire): boolean =>
  Boolean(ground.definition.promises?.outageMs) && absences.length > 0;

export function actionsOnAbsentNodes(repertoire: Repertoire): CheckedScript[] {
  if (!areWanted(repertoire)) return [];
  return repertoire.actions.filter((name) => !changesMembers(name)).map((name) => whileAway([name], inLine(1)));
}

export function changesOfAbsentNodes(repertoire: Repertoire): CheckedScript[] {
  if (!areWanted(repertoire)) return [];
  const { canRemove, canAdd, newcomers } = repertoire;
  const ofVoter = canRemove ? [whileAway(canAdd ? [REMOVE, ADD] : [REMOVE], inLine(1))] : [];
  return [...ofVoter, ...newcomers.map(({ host, names }) => whileAway(names, onHost(host)))];
}
