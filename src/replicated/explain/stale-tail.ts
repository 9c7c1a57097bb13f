/** A leader that loses its peers may go on writing. That tail of its log must give way to what a later leader sends. */

import { type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { countText } from '../../report/explain/words.ts';
import { firstItem, valueAt } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { termText } from '../../system/definition/terms.ts';
import { fileName, kindOfName, writeLink } from './calls.ts';
import { isOfSnapshot, mayMapLog } from './first-wrong/acts.ts';
import { lastTransfer, printLink } from './printed.ts';
import type { Part, Scene } from './scene.ts';

type Write = Placed<EventOf<'write'>>;

/** A value with its writes on all nodes, in order. */
type Written = readonly [value: string, writes: readonly Write[]];

interface Tail {
  /** The one in whose term the node has written the values. */
  readonly election: Placed<EventOf<'election'>>;
  readonly values: readonly Written[];
  /** The node's first write of a later value of its peers. */
  readonly received: Write | undefined;
}

/** For each term in which one of these nodes has led, the unacknowledged values that it alone has written. */
export function tailsOf(scene: Scene, hosts: readonly number[], toUs: number): Tail[] {
  if (scene.nodes.some((host) => mayMapLog(scene, host))) return [];
  const outcomes = Map.groupBy(scene.all('outcome'), ({ event }) => event.value);
  const writesOf = new Map<string, Write[]>();
  for (const write of scene.all('write').filter(({ atUs }) => atUs <= toUs)) {
    // The byte after a value may happen to be a digit.
    for (const value of write.event.values.flatMap((each) => [each, each.slice(0, -1)])) {
      if (outcomes.has(value) && !writesOf.has(value)) writesOf.set(value, []);
      writesOf.get(value)?.push(write);
    }
  }
  const lone = [...writesOf].filter(
    ([value, writes]) =>
      !valueAt(outcomes, value).some(({ event }) => event.isOk) &&
      writes.every(({ host }) => host === firstItem(writes).host),
  );
  const byTerm = Map.groupBy(lone, ([, writes]) => {
    const { host, atUs } = firstItem(writes);
    return scene.on(host, 0, atUs, 'election').at(-1);
  });
  return [...byTerm].flatMap(([election, values]) => {
    if (election === undefined || !hosts.includes(election.host)) return [];
    const [, earliest] = firstItem(values);
    const [received] = [...writesOf.values()]
      .filter(
        (writes) => firstItem(writes).host !== election.host && firstItem(writes).place > firstItem(earliest).place,
      )
      .flatMap((writes) => writes.find(({ host }) => host === election.host) ?? [])
      .sort((one, other) => one.place - other.place);
    return { election, values, received };
  });
}

export function loneLink(scene: Scene, [value, writes]: Written): Link {
  const first = firstItem(writes);
  return { ...writeLink(scene, first, value, 'on this node alone'), afterFaultOn: first.host };
}

/** The first report of a later term with a commit number that the node has never had. */
function advanceOf(scene: Scene, { election, received }: Tail, toUs: number): Link | undefined {
  let highest = 0;
  for (const state of scene.on(election.host, 0, received?.atUs ?? toUs, 'state')) {
    const { commit = 0, term = 0 } = state.event;
    const text = `reports commit ${commit} in ${termText(state.event)} (before: ${highest})`;
    if (term > (election.event.term ?? Infinity) && commit > highest)
      return { ...scene.linkOf(state, text, RANK.evidence), mark: 'before newer values' };
    highest = Math.max(highest, commit);
  }
  return undefined;
}

/**
 * A tail has counted as committed if the failure names one of its values, or if the node has put one into a snapshot. Any
 * other is told only if it was written since `fromUs`, and the node has raised its commit number without replacing it.
 */
function storyOf(scene: Scene, tail: Tail, fromUs: number, toUs: number): Part | undefined {
  const { election, values, received } = tail;
  const quoted: readonly string[] = String(readFacts(scene.run.finding.args).problem).match(/\w+/g) ?? [];
  const kept = values.find(([value, writes]) => quoted.includes(value) || writes.slice(1).some(isOfSnapshot));
  const [value, writes] = kept ?? firstItem(values);
  const first = firstItem(writes);
  const [again, advance] = [writes.slice(1).find(isOfSnapshot), advanceOf(scene, tail, toUs)];
  if (kept ? !(received ?? advance ?? again) : first.atUs < fromUs || advance === undefined) return undefined;

  // Whether the newer values came as entries, as a snapshot or too late says which code should have dropped the tail.
  const isEarly = advance !== undefined || received === undefined || (again?.place ?? Infinity) < received.place;
  const name = scene.names(election.host);
  const more = values.length > 1 ? ` and ${countText(values.length - 1, 'more value')}` : '';
  const facts = [
    `${name}, the leader of ${termText(election.event)}, alone had written ${value}${more}, never acknowledged.`,
  ];
  const links = [loneLink(scene, kept ?? firstItem(values)), ...(advance ? [advance] : [])];
  if (again) links.push(writeLink(scene, again, value, 'as if committed'));
  if (isEarly) {
    const deed = advance
      ? 'In a later term it raised its commit number'
      : `It put ${value} into a snapshot, as if committed,`;
    return { facts: [...facts, `${deed} before any newer value was seen in its writes.`], links };
  }
  const [from, to] = [first.event.path, received.event.path];
  const other = kindOfName(from) === kindOfName(to) ? '' : `, not to ${fileName(from)}`;
  const line = lastTransfer(
    scene,
    scene.leaderAt(received.atUs) ?? -1,
    election.host,
    received.atUs - SECOND,
    received.atUs,
  );
  return {
    facts: [
      ...facts,
      `It first wrote its peers' newer values to ${fileName(to)}${other}, and still had ${value} after that.`,
    ],
    links: [...links, writeLink(scene, received, 'newer values'), ...(line ? [printLink(line, RANK.evidence)] : [])],
  };
}

/** The last tail of these nodes that is worth telling. */
export function staleTail(scene: Scene, hosts: readonly number[], fromUs: number, toUs: number): Part {
  const stories = tailsOf(scene, hosts, toUs).flatMap((tail) => storyOf(scene, tail, fromUs, toUs) ?? []);
  return stories.at(-1) ?? { facts: [], links: [] };
}
