/** How the nodes of a cluster stood at a step. */

import type { Link } from '../../engine/chain.ts';
import type { FailedRun } from '../../engine/narrator.ts';
import type { NodeStanding } from '../explanation.ts';
import { eventsOf } from './events-of.ts';

/** A fault is noted before the end that it brings about, so `isWholeInstant` includes all stops of the step's instant. */
export function standingsOf(run: FailedRun): (step: Link, isWholeInstant: boolean) => NodeStanding[] {
  const nodes = [...Array(run.plan.cluster.replicaCount).keys()];
  const byHost = Map.groupBy(eventsOf(run, 'state', 'stop', 'exit', 'error-exit', 'restart'), ({ host }) => host);
  return (step, isWholeInstant) =>
    nodes.map((host) => {
      const last = byHost.get(host)?.findLast(({ atUs, place, event }) => {
        if (atUs !== step.atUs) return atUs < step.atUs;
        return isWholeInstant && event.type !== 'state' ? event.type !== 'restart' : place <= step.place;
      })?.event;
      const node = { host, name: run.nameOf(host) };
      if (last?.type !== 'state') return { ...node, isUp: last === undefined || last.type === 'restart' };
      const { role, term, ballot, commit } = last;
      const numbers = Object.entries({ ...(ballot === undefined ? { term } : { ballot }), commit });
      const parts = [role ?? [], numbers.flatMap(([name, value]) => (value === undefined ? [] : `${name} ${value}`))];
      return { ...node, isUp: true, reported: parts.flat().join(', ') || 'up' };
    });
}
