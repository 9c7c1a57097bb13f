import { type Chain, type Link, linkTo, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { kindOfLine, levelOf, withoutTime } from '../../plan/line-kinds.ts';
import { withoutColours } from '../../plan/log-line.ts';
import { firstItem, lastItem } from '../../sim/invariant.ts';
import { ABOUT_DATA, ABOUT_PEERS, ABOUT_RECOVERY, ABOUT_TRANSFER } from '../../system/explain/printed-words.ts';
import { firstDisturbance } from '../../system/explain/suspect-times.ts';
import type { Scene } from './scene.ts';

export type Print = Placed<EventOf<'print'>>;

const LEVEL = /^\W?([A-Z] \||(INFO?|WARN(ING)?|WRN|DEBUG|NOTICE|info|warn)\b\W?)\s*/;
const LOGGER = /^(?!panic|error|fatal)[a-z][\w./-]*: /;
/** Zeros that pad an id take the room of the message. The name of a file or folder would be another without them. */
const PADDING = /(?<=(?<![\w/])[a-z])0{2,}(?=\d)(?!\w+(?:\/|\.\w))/g;
/** So does the end of a long hexadecimal id. */
const HEX_END = /(?<=\b(?=\d*[a-f])[\da-f]{4})[\da-f]{12}\b/g;
/** A line of a backtrace says nothing by itself, even if its function is called `replyError`. */
const FRAME = /\+0x[\da-f]+\)/;
const STALL_LINES_SHOWN = 2;
const ID = /\[[\d:.-]+\] /g;

/** Without what a logger puts before each message. */
export function messageIn(line: string): string {
  const timeless = withoutTime(withoutColours(line));
  const message = LEVEL.test(timeless) ? timeless.replace(LEVEL, '').replace(LOGGER, '') : timeless;
  return message.replace(ID, '').replace(PADDING, '').replace(HEX_END, '...').replace(/\s+/g, ' ').trim();
}

export function printLink(line: Print, rank: number): Link {
  return linkTo(line, `"${messageIn(line.event.line)}"`, rank);
}

const kindOf = ({ event }: Print): string => kindOfLine(event.line);

/** The kinds of lines that passing runs have, or this one before its first fault, and those of the lines that `isRoutine`. */
function usualKinds(scene: Scene, isRoutine: (line: Print) => boolean): Set<string> {
  const calmUntil = firstDisturbance(scene.run);
  const passed = (scene.run.passing ?? [])
    .flat()
    .flatMap(({ event }) => (event?.type === 'print' ? kindOfLine(event.line) : []));
  const routine = scene
    .all('print')
    .filter((line) => line.place < calmUntil || FRAME.test(line.event.line) || isRoutine(line));
  return new Set(['', ...passed, ...routine.map(kindOf)]);
}

function weightOf({ event: { line } }: Print): number {
  const weight = { error: 3, warning: 1, other: 0 }[levelOf(line)] + (ABOUT_DATA.test(line) ? 2 : 0);
  return ABOUT_PEERS.test(line) ? weight - 3 : weight;
}

/** Warnings and lines about the data, the weightiest and latest first, unless another node prints them in the same time. */
export function unusualLines(
  scene: Scene,
  hosts: readonly number[],
  fromUs: number,
  toUs: number,
  count: number,
): Link[] {
  const usual = usualKinds(scene, ({ host, atUs }) => !hosts.includes(host) && atUs >= fromUs && atUs <= toUs);
  const lines = hosts
    .flatMap((host) => scene.on(host, fromUs, toUs, 'print'))
    .filter((line) => /^\S/.test(line.event.line) && weightOf(line) > 0 && !usual.has(kindOf(line)));
  return [...Map.groupBy(lines, kindOf).values()]
    .map((same) => same.filter(({ host }) => host === firstItem(same).host))
    .map((same) => ({ last: lastItem(same), times: same.length }))
    .sort((one, other) => weightOf(other.last) - weightOf(one.last) || other.last.place - one.last.place)
    .slice(0, count)
    .map(({ last, times }) => ({
      ...printLink(last, RANK.detail),
      mark: times > 2 ? `${times} such lines` : undefined,
    }));
}

/** The last line of each kind, the latest first. */
function lastOfEachKind(lines: readonly Print[], count: number, rank: number): Link[] {
  const kinds = [...Map.groupBy(lines, kindOf).values()].sort(
    (one, other) => lastItem(other).place - lastItem(one).place,
  );
  return kinds.slice(0, count).map((same) => ({
    ...printLink(lastItem(same), rank),
    mark: same.length > 2 ? `${same.length} such lines` : undefined,
  }));
}

/** What the leader of a stalled cluster has logged as an error. A lost connection is routine, and `lastError` has that. */
export function leadersErrors(scene: Scene, leader: number | undefined, fromUs: number): Link[] {
  const usual = usualKinds(scene, () => false);
  const errors = scene
    .on(leader ?? -1, fromUs, Infinity, 'print')
    .filter((line) => levelOf(line.event.line) === 'error' && weightOf(line) > 0 && !usual.has(kindOf(line)));
  return lastOfEachKind(errors, STALL_LINES_SHOWN, RANK.evidence);
}

/** What a stalled node has printed since then, at any level, that neither a passing run nor a healthy moment of any node has. */
export function linesOfStall(scene: Scene, host: number | undefined, fromUs: number): Link[] {
  const usual = usualKinds(scene, (line) => line.host !== host || line.atUs < fromUs || weightOf(line) < 0);
  const lines = scene
    .on(host ?? -1, fromUs, Infinity, 'print')
    .filter((line) => /^\S/.test(line.event.line) && !usual.has(kindOf(line)));
  return lastOfEachKind(lines, STALL_LINES_SHOWN, RANK.context);
}

/** A node that prints a line so often, up to the end of a stall, is in a loop. */
const LOOP_LINES_MIN = 4;
const LOOPS_SHOWN = 2;

/** The kinds of lines that are printed again and again where all is well, such as those of a timer. */
function routineLoops(scene: Scene, host: number, fromUs: number): Set<string> {
  const calmUntil = firstDisturbance(scene.run);
  const { calm = [], peers = [] } = Object.groupBy(scene.all('print'), (line) => {
    if (line.place < calmUntil) return 'calm';
    return line.host !== host && line.atUs >= fromUs ? 'peers' : 'other';
  });
  const passed = (scene.run.passing ?? []).map((records) =>
    records.flatMap(({ event }) => (event?.type === 'print' ? kindOfLine(event.line) : [])),
  );
  const own = Map.groupBy(scene.on(host, fromUs, Infinity, 'print'), kindOf);
  const often = [calm.map(kindOf), peers.map(kindOf), ...passed].flatMap((kinds) =>
    [...Map.groupBy(kinds, String)].filter(([kind, same]) => 2 * same.length >= (own.get(kind)?.length ?? 0)),
  );
  return new Set(['', ...often.map(([kind]) => kind)]);
}

/**
 * What these nodes repeat from `fromUs`, when nothing disturbs them any more, to the end. A passing run may have such a
 * line too, but far less often. Warnings and lines about the data come first, and those about peers last.
 */
export function loopLines(scene: Scene, hosts: readonly number[], fromUs: number): Link[] {
  const toUs = scene.run.finding.atUs;
  const lateUs = toUs - (toUs - fromUs) / 3;
  const loops = hosts.flatMap((host) => {
    const routine = routineLoops(scene, host, fromUs);
    const lines = scene
      .on(host, fromUs, toUs, 'print')
      .filter(({ event }) => /^\S/.test(event.line) && !FRAME.test(event.line));
    return [...Map.groupBy(lines, kindOf)]
      .flatMap(([kind, same]) => (routine.has(kind) || same.length < LOOP_LINES_MIN ? [] : [same]))
      .filter((same) => lastItem(same).atUs >= lateUs)
      .sort((one, other) => weightOf(lastItem(other)) - weightOf(lastItem(one)))
      .slice(0, LOOPS_SHOWN);
  });
  return loops.map((same) => ({ ...printLink(lastItem(same), RANK.evidence), mark: `${same.length} such lines` }));
}

/** What a node has first said about its data after its last restart between two times. */
export function recoveryLines(scene: Scene, host: number, fromUs: number, toUs: number): Link[] {
  const startedUs = scene.on(host, fromUs, toUs, 'restart').at(-1)?.atUs ?? Infinity;
  const lines = scene.on(host, startedUs, toUs, 'print').filter(({ event }) => ABOUT_RECOVERY.test(event.line));
  return lines.slice(0, 1).map((line) => ({ ...printLink(line, RANK.context), afterFaultOn: host }));
}

/** The last error of these nodes, even if it is only about a connection. A protocol may wait for ever for a lost message. */
export function lastError(scene: Scene, hosts: readonly number[], fromUs: number): Link[] {
  const errors = scene
    .all('print')
    .filter(({ host, atUs, event }) => hosts.includes(host) && atUs >= fromUs && levelOf(event.line) === 'error');
  return errors.slice(-1).map((line) => printLink(line, RANK.context));
}

/** Where no file or function is named after snapshots, only a node's own words show that it has made or loaded one. */
export function printedSnapshot(scene: Scene, host: number, fromUs: number, toUs: number): Link[] {
  const last = scene.on(host, fromUs, toUs, 'print').findLast(({ event }) => /snapshot|checkpoint/i.test(event.line));
  return last === undefined ? [] : [printLink(last, RANK.evidence)];
}

/** The last line of a leader or its follower about the transfer of a snapshot, unless it names a third node. */
export function lastTransfer(
  scene: Scene,
  leader: number,
  host: number,
  fromUs: number,
  toUs: number,
): Print | undefined {
  const others = scene.nodes.filter((node) => node !== leader && node !== host).map(scene.run.nameOf);
  const isOfOther = (line: string): boolean =>
    messageIn(line)
      .split(/[^\w-]+/)
      .some((word) => others.includes(word));
  return [leader, host]
    .flatMap((each) => scene.on(each, fromUs, toUs, 'print'))
    .sort((one, other) => one.place - other.place)
    .findLast(({ event: { line } }) => ABOUT_TRANSFER.test(line) && !isOfOther(line));
}

/** A node often names the cause of a failure in its first unusual line, and prints only consequences after that. */
function firstNewLines(scene: Scene, { hosts, sinceUs, end }: Chain): Print[] {
  const hits = scene
    .all('fault', 'failure', 'last-restart')
    .filter(
      ({ host, event }) =>
        event.type === 'last-restart' || ('hosts' in event ? event.hosts : [host]).some((each) => hosts.includes(each)),
    );
  // Things went wrong after the last hit before their time, or else with the first one within it.
  const before = hits.findLast(({ atUs }) => atUs <= sinceUs)?.place ?? firstDisturbance(scene.run);
  const within = hits.find(({ atUs }) => atUs >= sinceUs && atUs < end.atUs)?.place ?? before;
  if (before < 0) return [];
  // Any fault makes nodes talk about their peers. A plain line is routine too, if the cluster has got over it before.
  const usual = usualKinds(scene, (line) =>
    ABOUT_PEERS.test(line.event.line)
      ? weightOf(line) < 1
      : line.place < before && levelOf(line.event.line) === 'other',
  );
  const lines = scene
    .all('print')
    .filter(
      (line) => hosts.includes(line.host) && line.place > before && line.atUs <= end.atUs && !usual.has(kindOf(line)),
    );
  // The first new line may only announce a recovery that no passing run has needed, so the first complaint counts too.
  const complaint = lines.find(({ event }) => levelOf(event.line) !== 'other');
  const first = lines.find(({ place }) => place > within) ?? lines[0];
  return [...new Set([first, complaint])].filter((each) => each !== undefined);
}

/** Adds the first new lines after the fault, and keeps them whole. */
export function withOwnWords(scene: Scene, chain: Chain): Chain {
  const lines = firstNewLines(scene, chain);
  const isQuoted = (line: Print): boolean =>
    chain.end.host === line.host && chain.end.text.includes(messageIn(line.event.line));
  const own = lines
    .filter((line) => !isQuoted(line))
    .map((line) => ({
      ...(chain.links.find(({ place }) => place === line.place) ?? printLink(line, RANK.evidence)),
      rank: RANK.evidence,
      isWhole: true,
    }));
  const others = chain.links.filter((link) => !own.some(({ place }) => place === link.place));
  return {
    ...chain,
    links: [...own, ...others],
    end: { ...chain.end, isWhole: chain.end.isWhole === true || lines.some(isQuoted) },
  };
}
