/** What a node does that replaces a part of its data, so that it may differ from its peers afterwards. */

import { type FirstWrong, type Link, RANK } from '../../../engine/chain.ts';
import type { EventOf, Placed } from '../../../engine/recorded-events.ts';
import { firstItem, itemAt } from '../../../sim/invariant.ts';
import { SECOND } from '../../../sim/time.ts';
import { callLink } from '../calls.ts';
import { printLink } from '../printed.ts';
import type { Scene } from '../scene.ts';

export interface Act extends Link {
  readonly kind: FirstWrong['kind'];
}

type FileCall = Placed<EventOf<'write' | 'rename'>>;

const VALUE_LENGTH_MIN = 'v100'.length;
const SNAPSHOT = /snap/i;
/** In the name of a function, or in a printed line. */
const INSTALLS = /(install|receiv|recv).{0,30}snap|snap.{0,30}(install|receiv|recv)/i;

export const isOfSnapshot = ({ event }: FileCall): boolean =>
  SNAPSHOT.test(event.path) || (event.stack ?? []).some(({ name }) => SNAPSHOT.test(name));

/** Whether a node may keep its log in a mapped file. Its writes then say nothing about the values that it has. */
export const mayMapLog = (scene: Scene, host: number): boolean =>
  scene.mappedBy(host).length > 0 &&
  scene.on(host, 0, Infinity, 'write').every((write) => write.event.values.length === 0 || isOfSnapshot(write));

/** The outermost function that is about snapshots says whether one is taken or received. */
function snapshotLink(scene: Scene, call: FileCall): Link {
  const link = callLink(scene, call, RANK.evidence);
  return { ...link, frame: link.stack?.findLast(({ name }) => SNAPSHOT.test(name)) ?? link.frame };
}

/** The bytes after a value may happen to be digits, so what was found may be any of these. */
const readingsOf = (found: string): string[] =>
  Array.from({ length: found.length - VALUE_LENGTH_MIN + 1 }, (_, at) => found.slice(0, VALUE_LENGTH_MIN + at));

/** By their places, the writes to a snapshot with a value that was in no earlier write of the node. */
function newInSnapshots(scene: Scene, host: number): Map<number, string> {
  const news = new Map<number, string>();
  const areLogsPlain = scene.all('write').some((write) => write.event.values.length > 0 && !isOfSnapshot(write));
  if (!areLogsPlain || scene.mappedBy(host).length > 0) return news;
  const sent = new Set(scene.all('outcome').map(({ event }) => event.value));
  const written = new Set<string>();
  for (const write of scene.on(host, 0, Infinity, 'write')) {
    const found = write.event.values.map((each) => readingsOf(each).filter((value) => sent.has(value)));
    const fresh = found.find((values) => values.length > 0 && !values.some((value) => written.has(value)));
    if (fresh !== undefined && isOfSnapshot(write)) news.set(write.place, firstItem(fresh));
    for (const value of found.flat()) written.add(value);
  }
  return news;
}

/**
 * The snapshots that may have come from a peer: by the names of their functions, by their values, or by what the node
 * prints. No recorded event proves that, as a compaction can look the same. So the steps say only what was seen.
 */
export function installs(scene: Scene, host: number): Act[] {
  const news = newInSnapshots(scene, host);
  const calls = scene
    .on(host, 0, Infinity, 'write', 'rename')
    .filter(({ place, event }) => news.has(place) || event.stack?.some(({ name }) => INSTALLS.test(name)));
  const lines = scene.on(host, 0, Infinity, 'print').filter(({ event }) => INSTALLS.test(event.line));
  const linkOf = (call: FileCall): Link => {
    const value = news.get(call.place);
    const link = snapshotLink(scene, call);
    return value === undefined ? link : { ...link, text: 'writes a snapshot', mark: `its first write of ${value}` };
  };
  const links = calls.length > 0 ? calls.map(linkOf) : lines.map((line) => printLink(line, RANK.evidence));
  return links
    .filter(({ atUs }, at) => at === 0 || atUs > itemAt(links, at - 1).atUs + SECOND / 2)
    .map((link) => ({ ...link, kind: 'snapshot' }));
}

/** A file that is emptied is only being used again. */
function truncations(scene: Scene, host: number): Act[] {
  return scene
    .on(host, 0, Infinity, 'truncate')
    .filter(({ event }) => event.toBytes > 0 && event.values.length > 0)
    .map((call) => ({ ...callLink(scene, call, RANK.evidence), kind: 'truncation' }));
}

/** A protocol has no supervisor that reports its restarts, so there only the stop is known. */
export function restartsOf(scene: Scene, host: number): Act[] {
  const type = scene.all('restart').length > 0 ? 'restart' : 'stop';
  const text = type === 'restart' ? 'starts again' : 'stops';
  return scene
    .on(host, 0, Infinity, type)
    .map((each) => ({ ...scene.linkOf(each, text, RANK.evidence), kind: 'restart' }));
}

/** In the order of time. */
export function actsOf(scene: Scene, host: number): Act[] {
  return [...restartsOf(scene, host), ...installs(scene, host), ...truncations(scene, host)].sort(
    (one, other) => one.place - other.place,
  );
}

/** A snapshot that is wrong was made earlier: by the node itself before its restart, or by its leader. */
export function snapshotBefore(scene: Scene, { kind, host, atUs }: Act): Link[] {
  const leader = scene.all('election').findLast((each) => each.atUs <= atUs && each.host !== host)?.host;
  const maker = kind === 'restart' ? host : kind === 'snapshot' ? leader : undefined;
  const call = scene.on(maker ?? -1, 0, atUs, 'write').findLast(isOfSnapshot);
  return call === undefined ? [] : [{ ...snapshotLink(scene, call), mark: 'its last snapshot' }];
}
