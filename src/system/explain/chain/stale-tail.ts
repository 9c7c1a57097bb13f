/** A leader that loses its peers may go on writing. That tail of its log must give way to what a later leader sends. */

import { type Link, RANK } from '../../../engine/chain.ts';
import type { EventOf, Placed } from '../../../engine/recorded-events.ts';
import { countText } from '../../../report/explain/words.ts';
import { SECOND } from '../../../sim/time.ts';
import { termText } from '../../definition/terms.ts';
import { callLink, fileName, kindOfName } from './calls.ts';
import { lastTransfer, printLink } from './printed.ts';
import type { Part, Scene } from './scene.ts';

type Write = Placed<EventOf<'write'>>;

interface WrittenValue {
  readonly value: string;
  readonly isAcknowledged: boolean;
  /** Those of all nodes, in order. */
  readonly writes: readonly Write[];
}

interface Tail {
  readonly host: number;
  readonly term: number;
  readonly ballot: string | undefined;
  readonly values: readonly WrittenValue[];
}

interface StaleTail extends Part {
  /** The failure names one of its values, or the node has written one again after it had newer ones. */
  readonly hasSurvived: boolean;
}

/** The values that clients have sent and some node has written, in the order of their first writes. */
function writtenValues(scene: Scene, toUs: number): WrittenValue[] {
  const outcomes = Map.groupBy(scene.all('outcome'), ({ event }) => event.value);
  const writes = new Map<string, Write[]>();
  for (const write of scene.all('write').filter(({ atUs }) => atUs <= toUs)) {
    // The byte after a value may happen to be a digit.
    for (const value of write.event.values.flatMap((each) => [each, each.slice(0, -1)])) {
      if (outcomes.has(value) && !writes.has(value)) writes.set(value, []);
      writes.get(value)?.push(write);
    }
  }
  return [...writes].map(([value, all]) => ({
    value,
    writes: all,
    isAcknowledged: outcomes.get(value)!.some(({ event }) => event.isOk),
  }));
}

/** For each term in which a node has led, the unacknowledged values that it alone has written. */
function tailsOf(scene: Scene, host: number, written: readonly WrittenValue[]): Tail[] {
  const lone = written.filter((each) => !each.isAcknowledged && each.writes.every((write) => write.host === host));
  const byTerm = Map.groupBy(lone, ({ writes }) => scene.on(host, 0, writes[0]!.atUs, 'election').at(-1)?.event.term);
  const ballotIn = (term: number): string | undefined =>
    scene.on(host, 0, Infinity, 'election').find(({ event }) => event.term === term)?.event.ballot;
  return [...byTerm].flatMap(([term, values]) =>
    term === undefined ? [] : { host, term, ballot: ballotIn(term), values },
  );
}

/** The first report of a later term with a commit number that the node has never had. */
function advanceOf(scene: Scene, { host, term }: Tail, toUs: number): Link | undefined {
  let highest = 0;
  for (const { atUs, place, event } of scene.on(host, 0, toUs, 'state')) {
    const { commit = 0, term: now = 0 } = event;
    if (now > term && commit > highest) {
      const text = `reports commit ${commit} in ${termText(event)} (before: ${highest})`;
      return { atUs, place, host, text, rank: RANK.evidence };
    }
    highest = Math.max(highest, commit);
  }
  return undefined;
}

/** Whether the newer values came as entries, as a snapshot or too late says which code should have dropped the tail. */
function arrivalFact(name: string, first: Write, received: Write | undefined, advance: Link | undefined): string {
  if (received === undefined || (advance !== undefined && advance.atUs < received.atUs))
    return `In a later term ${name} raised its commit number before any newer value was seen in its writes.`;
  const [from, to] = [first.event.path, received.event.path];
  const other = kindOfName(from) === kindOfName(to) ? '' : `, not to ${fileName(from)}`;
  return `It first wrote its peers' newer values to ${fileName(to)}${other}.`;
}

function transferLines(scene: Scene, { host, atUs }: Write): Link[] {
  const leader = scene.all('election').findLast((each) => each.atUs <= atUs)?.host ?? host;
  const line = lastTransfer(scene, leader, host, atUs - SECOND, atUs);
  return line === undefined ? [] : [printLink(line, RANK.evidence)];
}

/** Undefined while the node has not rejoined, because nothing has yet told it to drop the tail. */
function storyOf(scene: Scene, tail: Tail, written: readonly WrittenValue[], toUs: number): StaleTail | undefined {
  const { host, values } = tail;
  const newer = written.slice(written.indexOf(values[0]!)).filter(({ writes }) => writes[0]!.host !== host);
  const [received] = newer
    .flatMap(({ writes }) => writes.find((write) => write.host === host) ?? [])
    .sort((one, other) => one.place - other.place);
  const advance = advanceOf(scene, tail, toUs);
  if (received === undefined && advance === undefined) return undefined;

  const isLate = ({ place }: Write): boolean => received !== undefined && place > received.place;
  const quoted: readonly string[] = String(scene.run.finding.args['problem']).match(/\w+/g) ?? [];
  const survivor =
    values.find(({ value }) => quoted.includes(value)) ?? values.find(({ writes }) => writes.slice(1).some(isLate));
  const { value, writes } = survivor ?? values[0]!;
  const [first, again] = [writes[0]!, writes.slice(1).find(isLate)];
  const linkOf = (write: Write, what: string, mark?: string): Link => ({
    ...callLink(scene, write, RANK.evidence),
    text: `writes ${what} to ${fileName(write.event.path)}`,
    mark,
  });
  const name = scene.names(host);
  const more = values.length > 1 ? ` and ${countText(values.length - 1, 'more value')}` : '';
  const links = [
    { ...linkOf(first, value, 'on this node alone'), afterFaultOn: host },
    ...(received ? [linkOf(received, 'newer values'), ...transferLines(scene, received)] : []),
    ...(again ? [linkOf(again, value, 'again')] : []),
    ...(advance ? [advance] : []),
  ];
  return {
    hasSurvived: survivor !== undefined,
    facts: [
      `${name}, the leader of ${termText(tail)}, alone had written ${value}${more}, never acknowledged.`,
      arrivalFact(name, first, received, advance),
      ...(again ? [`After that ${name} still had ${value}, and wrote it to a file again.`] : []),
    ],
    links,
  };
}

/** Of the tails of these nodes, the last one that has survived, or else the last one that was written since `fromUs`. */
export function staleTail(scene: Scene, hosts: readonly number[], fromUs: number, toUs: number): StaleTail | undefined {
  const written = writtenValues(scene, toUs);
  const stories = hosts
    .flatMap((host) => tailsOf(scene, host, written))
    .sort((one, other) => one.term - other.term)
    .flatMap((tail) => storyOf(scene, tail, written, toUs) ?? []);
  return (
    stories.findLast(({ hasSurvived }) => hasSurvived) ?? stories.findLast(({ links }) => links[0]!.atUs >= fromUs)
  );
}
