/** What has harmed the files of a node. */

import { posix } from 'node:path';
import { type Link, RANK } from '../../../engine/chain.ts';
import { type EventOf, isOfType, type Placed } from '../../../engine/recorded-events.ts';
import { bareName } from '../../../plan/site-words.ts';
import { undoneText } from '../../../sim/disk/undone.ts';
import { callLink, fileName } from './calls.ts';
import type { Scene } from './scene.ts';

const CALLERS_SHOWN = 5;
/** A full disk may fail thousands of calls. */
const ERRORS_MAX = 10;

/** The calls that src/system/explain/suspect-calls.ts has found. */
export function markedCalls(scene: Scene, hosts: readonly number[], rank: number): Link[] {
  return scene.moments.flatMap(({ place, host, text, blame }): Link[] => {
    const { atUs, event } = scene.run.records[place] ?? {};
    if (blame === undefined || event === undefined || (scene.nodes.includes(host) && !hosts.includes(host))) return [];
    const link = callLink(scene, { place, host, atUs: atUs!, event }, rank, text);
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
  const callers = (failed.stack ?? []).slice(0, CALLERS_SHOWN).map(({ name }) => bareName(name));
  const facts = [
    `The ${call} of ${fileName(path)} on ${scene.names(host)} had failed with ${errno}${next ? ', and it went on with that file' : ''}.`,
    ...(callers.length > 1 ? [`That error was returned to ${callers.join(' < ')}.`] : []),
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
  if (loss === undefined) return [];
  const { undone } = loss.event;
  const what = undoneText({ ...undone, path: fileName(undone.path), ...(undone.to && { to: fileName(undone.to) }) });
  return [{ ...scene.linkAt(loss.atUs, host, `loses ${what}`, RANK.evidence), afterFaultOn: host }];
}
