/** What has harmed the files of a node. */

import { posix } from 'node:path';
import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { type EventOf, isOfType, type Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { callersText } from '../../plan/site-words.ts';
import { undoneText } from '../../sim/disk/undone.ts';
import { broken, firstItem, lastItem } from '../../sim/invariant.ts';
import { lossesOf } from '../../system/explain/losses.ts';
import { programLines } from '../../system/explain/story.ts';
import { callLink, fileName } from './calls.ts';
import type { Scene } from './scene.ts';

const CALLERS_SHOWN = 5;
/** A full disk may fail thousands of calls. */
const ERRORS_MAX = 10;
const LOSSES_SHOWN = 2;
const AFTER_RESTART: readonly string[] = ['restart', 'lowered-term', 'lowered-commit'];

/** The calls that src/system/explain/suspect-calls.ts has found. */
export function markedCalls(scene: Scene, hosts: readonly number[], rank: number): Link[] {
  return scene.moments.flatMap(({ place, host, text, blame }): Link[] => {
    const { atUs = 0, event } = scene.run.records[place] ?? {};
    if (blame === undefined || event === undefined || (scene.nodes.includes(host) && !hosts.includes(host))) return [];
    const link = callLink(scene, { place, host, atUs, event }, rank, text);
    return [{ ...link, blame, beforeStop: true, ...(event.type === 'restart' && { afterFaultOn: host }) }];
  });
}

/** A failed call, with what the node then did to that file. */
function afterError(scene: Scene, error: Placed<EventOf<'failure'>>, toUs: number): Link[] {
  const { host } = error;
  const { call, path, errno } = error.event;
  const [stop] = scene.on(host, error.atUs, toUs, 'stop', 'exit');
  const stoppedUs = stop?.atUs ?? toUs;
  const later = scene
    .on(host, error.atUs, stoppedUs, 'write', 'rename', 'remove', 'truncate')
    .filter(({ place, event }) => place > error.place && `${path}/`.startsWith(`${event.path}/`));
  const next = later.find(({ event }) => event.type !== 'write') ?? later[0];
  // A node that has thrown the data away, or has exited at once, has handled the error.
  const storesMore = scene.on(host, error.atUs, stoppedUs, 'sync-begin').some(({ place }) => place > error.place);
  const hasExited = next === undefined && !storesMore && stop?.event.type === 'exit' && stoppedUs < toUs;
  if (isOfType(next?.event, 'remove', 'truncate')) return [];
  if (hasExited) return [callLink(scene, error, RANK.detail)];
  const failed = callLink(scene, error, RANK.evidence);
  const callers = (failed.stack ?? []).slice(0, CALLERS_SHOWN).map(({ name }) => name);
  const facts = [
    `The ${call} of ${fileName(path)} on ${scene.names(host)} had failed with ${errno}${next ? ', and it went on with that file' : ''}.`,
    ...(callers.length > 1 ? [`That error was returned to ${callersText(callers)}.`] : []),
  ];
  return [
    { ...failed, blame: { path, facts, isError: true, mark: next ? undefined : 'disk error' }, beforeStop: true },
    ...(next
      ? [{ ...callLink(scene, next, RANK.evidence), blame: { path, isError: true as const, mark: 'after the error' } }]
      : []),
  ];
}

/** These files, with the names that they had before a rename. */
export function withFormerPaths(scene: Scene, paths: readonly string[]): string[] {
  const names = paths.map((path) => posix.basename(path));
  const renames = scene.all('rename').filter(({ event }) => names.includes(posix.basename(event.to)));
  return [...paths, ...new Set(renames.map(({ event }) => event.path))];
}

/** The failed calls on these files, the latest first. A file or its folder may since have been renamed. */
export function diskErrors(scene: Scene, host: number, paths: readonly string[], toUs: number): Link[][] {
  const names = new Set(withFormerPaths(scene, paths).map((path) => posix.basename(path)));
  const errors = scene.on(host, 0, toUs, 'failure').filter(({ event }) => names.has(posix.basename(event.path)));
  return errors
    .slice(-ERRORS_MAX)
    .reverse()
    .map((error) => afterError(scene, error, toUs));
}

/** The last change to one of these files that a power loss has undone. */
export function lossLinks(scene: Scene, host: number, paths: readonly string[], fromUs: number, toUs: number): Link[] {
  const loss = scene
    .on(host, fromUs, toUs, 'loss')
    .findLast(({ event: { undone } }) => paths.includes(undone.to ?? undone.path));
  return loss === undefined ? [] : [lossLink(scene, loss)];
}

function lossLink(scene: Scene, loss: Placed<EventOf<'loss'>>): Link {
  const { undone } = loss.event;
  const what = undoneText({ ...undone, path: fileName(undone.path), ...(undone.to && { to: fileName(undone.to) }) });
  const text = undone.change === 'rename' ? `the power loss undoes ${what}` : `loses ${what}`;
  return { ...scene.linkAfter(loss, text, RANK.evidence), afterFaultOn: loss.host };
}

/** What the last power loss of a node between two times has taken. The files that it then looked for come first. */
function lostBy(scene: Scene, host: number, fromUs: number, toUs: number): Link[] {
  const notes = scene.on(host, fromUs, toUs, 'loss');
  if (notes.length === 0) return [];
  const ranked = lossesOf(scene.run, programLines(scene.run.records)).filter(
    (loss) => loss.host === host && loss.atUs === lastItem(notes).atUs,
  );
  const sought = ranked.filter(({ lookup }) => lookup !== undefined);
  const files = Map.groupBy(sought.length > 0 ? sought : ranked, ({ file }) => file);
  return [...files.values()]
    .slice(0, LOSSES_SHOWN)
    .map((ofFile) => notes.find(({ place }) => place === firstItem(ofFile).place) ?? broken('a loss has no note'))
    .map((note) => lossLink(scene, note));
}

/** A node whose state or data is wrong after a power loss gets what that has taken. A suspect rename gets its undoing. */
export function withLosses(scene: Scene, chain: Chain): Chain {
  const { firstWrong, links, end } = chain;
  const { property, args } = scene.run.finding;
  const restarted = firstWrong && AFTER_RESTART.includes(firstWrong.kind) ? firstWrong : undefined;
  const wrong = restarted ?? (property === 'INV-ALWAYS' ? { node: readFacts(args).on, atUs: end.atUs } : undefined);
  const host = scene.hostOf(wrong?.node) ?? -1;
  // Only the last stop can have brought about the state of the present process.
  const stoppedUs = scene.on(host, 0, wrong?.atUs ?? 0, 'stop').at(-1)?.atUs ?? Infinity;
  // Where the disks already say why a value was lost, the loss itself is no news.
  const own = chain.lostValue === undefined ? lostBy(scene, host, stoppedUs, stoppedUs) : [];
  const renames = links.flatMap(({ place, host, atUs, rank, blame }) => {
    const { event } = scene.run.records[place] ?? {};
    if (event?.type !== 'rename' || blame === undefined || rank > RANK.context) return [];
    const losses = scene.on(host, atUs, end.atUs, 'loss');
    const loss = losses.find(({ event: { undone } }) => undone.path === event.path && undone.to === event.to);
    return loss === undefined ? [] : lossLink(scene, loss);
  });
  const isNew = (link: Link): boolean =>
    !links.some(({ host, atUs, text }) => host === link.host && atUs === link.atUs && text === link.text);
  return { ...chain, links: [...links, ...[...renames, ...own].filter(isNew)] };
}
