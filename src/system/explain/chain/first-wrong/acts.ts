/** What a node does that replaces a part of its data, so that it may differ from its peers afterwards. */
import { type FirstWrong, type Link, RANK } from '../../../../engine/chain.ts';
import type { EventOf, Placed } from '../../../../engine/recorded-events.ts';
import { SECOND } from '../../../../sim/time.ts';
import { callLink } from '../calls.ts';
import { printLink } from '../printed.ts';
import type { Scene } from '../scene.ts';

export interface Act extends Link {
  readonly kind: FirstWrong['kind'];
}

type FileCall = Placed<EventOf<'write' | 'rename'>>;

const SNAPSHOT = /snap/i;
/** In the name of a function, or in a printed line. */
const INSTALLS = /(install|receiv|recv).{0,30}snap|snap.{0,30}(install|receiv|recv)/i;

export const isOfSnapshot = ({ event }: FileCall): boolean =>
  SNAPSHOT.test(event.path) || (event.stack ?? []).some(({ name }) => SNAPSHOT.test(name));

/** The outermost function that is about snapshots says whether one is taken or received. */
function snapshotLink(scene: Scene, call: FileCall): Link {
  const link = callLink(scene, call, RANK.evidence);
  return { ...link, frame: link.stack?.findLast(({ name }) => SNAPSHOT.test(name)) ?? link.frame };
}

/** A snapshot has come from a peer if the node says so, or if it holds values that the node has never written. */
export function installs(scene: Scene, host: number): Act[] {
  const written = new Set<string>();
  const areLogsPlain = scene.all('write').some((write) => write.event.values.length > 0 && !isOfSnapshot(write));
  const calls = scene.on(host, 0, Infinity, 'write', 'rename').filter((call) => {
    const values = call.event.type === 'write' ? call.event.values : [];
    // The byte after a value may happen to be a digit.
    const hasNew = values.some((value) => !written.has(value) && !written.has(value.slice(0, -1)));
    for (const value of values) written.add(value);
    return (hasNew && areLogsPlain && isOfSnapshot(call)) || call.event.stack?.some(({ name }) => INSTALLS.test(name));
  });
  const lines = scene.on(host, 0, Infinity, 'print').filter(({ event }) => INSTALLS.test(event.line));
  const links =
    calls.length > 0
      ? calls.map((call) => ({ ...snapshotLink(scene, call), text: 'receives a snapshot' }))
      : lines.map((line) => printLink(line, RANK.evidence));
  return links
    .filter(({ atUs }, at) => at === 0 || atUs > links[at - 1]!.atUs + SECOND / 2)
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
