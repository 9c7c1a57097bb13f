/** A node that comes back from a restart with less than it had reported. */

import type { Chain } from '../../../engine/chain.ts';
import { linkTo, RANK } from '../../../engine/chain.ts';
import type { EventOf, Placed } from '../../../engine/recorded-events.ts';
import { lastItem } from '../../../sim/invariant.ts';
import { termText } from '../../../system/definition/terms.ts';
import type { Scene } from '../scene.ts';
import { type Act, restartsOf } from './acts.ts';

type State = Placed<EventOf<'state'>>;

function lowered(state: State, kind: Act['kind'], is: string, was: string): Act {
  const link = linkTo(state, `reports ${is} after a restart`, RANK.evidence);
  return { ...link, kind, mark: `${was} before`, afterFaultOn: state.host };
}

/** The first reports after a restart in which a node that had reached `term` is below it. Here even a report of 0 matters. */
export function fallsBelow(scene: Scene, term: number, toUs: number): Act[] {
  return scene.nodes.flatMap((host) =>
    scene.on(host, 0, toUs, 'stop').flatMap(({ place }) => {
      const states = scene.on(host, 0, toUs, 'state');
      const [before, after] = [
        states.findLast((each) => each.place < place),
        states.find((each) => each.place > place),
      ];
      if (before === undefined || after === undefined) return [];
      const hasFallen = (before.event.term ?? -1) >= term && (after.event.term ?? term) < term;
      return hasFallen ? lowered(after, 'lowered-term', termText(after.event), termText(before.event)) : [];
    }),
  );
}

/** `life` has the states of one process up to the symptom, and `before` is the last one of the process before it. */
function loweredIn(before: State, life: readonly State[], isServing: boolean): Act | undefined {
  const { term = 0, commit = 0 } = before.event;
  // A node that is still loading may report 0.
  const first = life.find(({ event }) => event.term !== 0 && event.op !== 0) ?? (isServing ? life[0] : undefined);
  if (first === undefined) return undefined;
  const { event } = first;
  const act = (kind: Act['kind'], is: string, was: string): Act => lowered(first, kind, is, was);
  if ((event.term ?? term) < term) return act('lowered-term', `term ${event.term}`, `term ${term}`);
  if ((event.op ?? commit) < commit) return act('lowered-commit', `a log up to ${event.op}`, `commit ${commit}`);
  // Most logs learn their commit number again, so a lower one counts only if the node has answered with it.
  const isStillLow = isServing && (lastItem(life).event.commit ?? commit) < commit;
  return isStillLow ? act('lowered-commit', `commit ${event.commit}`, `commit ${commit}`) : undefined;
}

/** The first such restart of the nodes that the chain is about. */
export function loweredByRestart(scene: Scene, { hosts, end }: Chain): Act | undefined {
  const acts = hosts.flatMap((host) => {
    const restarts = restartsOf(scene, host).filter(({ atUs }) => atUs <= end.atUs);
    const states = scene.on(host, 0, end.atUs, 'state');
    const hasAnswered = scene.run.finding.property === 'INV-WORKLOAD' && end.afterFaultOn === host;
    return restarts.flatMap(({ place }, at) => {
      const next = restarts[at + 1]?.place ?? Infinity;
      const before = states.findLast((each) => each.place < place);
      const life = states.filter((each) => each.place > place && each.place < next);
      return (before && loweredIn(before, life, hasAnswered && next === Infinity)) ?? [];
    });
  });
  return acts.sort((one, other) => one.place - other.place)[0];
}
