/** The chain of a node that crashes, or does not start any more. */

import { posix } from 'node:path';
import { type Chain, type Link, RANK } from '../../../engine/chain.ts';
import { bareName } from '../../../plan/site-words.ts';
import { durationText } from '../../../report/duration.ts';
import { SECOND } from '../../../sim/time.ts';
import { callLink, fileName, kindOfName } from './calls.ts';
import { electionsUntil } from './elections.ts';
import { diskErrors, lossLinks, lostAfterRestart, markedCalls } from './files.ts';
import { messageIn, recoveryLines, unusualLines } from './printed.ts';
import type { Part, Scene } from './scene.ts';

const CALLERS_SHOWN = 4;
/** The innermost callers of a removal are usually wrappers of the file system. */
const REMOVERS_SHOWN = 6;
const FILES_SHOWN = 3;
/** A node that is silent for longer may only be cut off. */
const START_US_MAX = 5 * SECOND;
/** The functions that only report an error. */
const REPORTS = /panic|fatal|abort|assert|^(raise|die|_*exit)$|logger\./i;

/** The files that the node has opened in its last life. They are of the kinds that its error names, or else the last ones. */
function filesConcerned(scene: Scene, host: number, fromUs: number, toUs: number, error: string): string[] {
  const paths = scene.on(host, fromUs, toUs, 'lookup').map(({ event }) => event.path);
  const named = paths.filter(
    (path) => error.includes(posix.basename(path)) && !paths.some((other) => other.startsWith(`${path}/`)),
  );
  return named.length > 0
    ? paths.filter((path) => named.map(kindOfName).includes(kindOfName(path)))
    : paths.slice(-FILES_SHOWN);
}

/** `startedUs` is given for a failed start. Otherwise a peer may have sent a file that it had kept after an error. */
function errorsBehind(
  scene: Scene,
  host: number,
  paths: readonly string[],
  startedUs: number | undefined,
  toUs: number,
): Part | undefined {
  const used = scene.on(host, startedUs ?? toUs - SECOND, toUs, 'lookup', 'write').map(({ event }) => event.path);
  const own = [paths, used].flatMap((each) => diskErrors(scene, host, each, toUs));
  const peers = startedUs === undefined ? scene.nodes.filter((node) => node !== host) : [];
  const ignored = [...own, ...peers.flatMap((peer) => diskErrors(scene, peer, used, toUs))].find(
    ({ links }) => links.length > 1,
  );
  return ignored ?? own.find(({ links }) => links.length > 0);
}

/** What a node had done to its files before a start that fails on them. */
function ofFiles(scene: Scene, host: number, paths: readonly string[], startedUs: number, toUs: number): Link[] {
  const changes = scene.on(host, 0, startedUs - 1, 'write', 'rename', 'remove', 'truncate', 'create');
  const isConcerned = ({ event }: (typeof changes)[number]): boolean =>
    paths.includes('to' in event ? event.to : event.path);
  const losses = lossLinks(scene, host, paths, 0, toUs);
  const lostUs = losses[0]?.atUs ?? Infinity;
  const renamed = changes.filter(isConcerned).map(({ event }) => event.path);
  const marked = markedCalls(scene, [host], RANK.evidence).filter(({ place }) => {
    const { event } = scene.run.records[place]!;
    return !event || !('path' in event) || renamed.includes(event.path);
  });
  const resumed = changes.find((each) => each.atUs > lostUs && isConcerned(each));
  if (resumed !== undefined) {
    const said = recoveryLines(scene, host, lostUs, resumed.atUs);
    return [...losses, { ...callLink(scene, resumed, RANK.evidence), mark: 'after that loss' }, ...said];
  }
  if (marked.length > 0) return [...losses, ...marked.toReversed()];
  const last = changes
    .slice(-FILES_SHOWN)
    .map((each) => ({ ...callLink(scene, each, RANK.context), beforeStop: true }));
  return [...losses, ...last.toReversed()];
}

/** A recovery that has thrown data away is the first suspect for a crash soon after it. */
function removalFacts(scene: Scene, host: number, startedUs: number, toUs: number): string[] {
  if (startedUs === 0 || toUs - startedUs >= START_US_MAX) return [];
  const marked = markedCalls(scene, [host], RANK.detail).map(({ place }) => place);
  const removal = scene.on(host, startedUs, toUs, 'remove').findLast(({ place }) => marked.includes(place));
  if (removal === undefined) return [];
  const callers = (callLink(scene, removal, RANK.detail).stack ?? [])
    .slice(0, REMOVERS_SHOWN)
    .map(({ name }) => bareName(name));
  const when = `${durationText(removal.atUs - startedUs)} after its restart`;
  return [
    `It had removed ${fileName(removal.event.path)} ${when}${callers.length > 0 ? `, in ${callers.join(' < ')}` : ''}.`,
  ];
}

export function ofExit(scene: Scene): Chain | undefined {
  const { records, finding } = scene.run;
  const first = scene.moments.find(({ symptom, place }) => symptom && records[place]?.event?.type === 'exit');
  const host = first?.host ?? (finding.property === 'INV-NO-EXCEPTION' ? scene.hostOf(finding.args['on']) : undefined);
  if (host === undefined) return undefined;
  const { lastWords, error, line, printed, crashStack = '', exitedUs, at } = finding.args;
  const toUs = first ? records[first.place]!.atUs : Number(exitedUs ?? finding.atUs);
  const words = messageIn(
    String(lastWords ?? error ?? line ?? printed ?? scene.on(host, 0, toUs, 'print').at(-1)?.event.line ?? ''),
  );
  const startedUs = scene.on(host, 0, toUs, 'restart').at(-1)?.atUs ?? 0;
  const isSilent = scene.seesMessages
    ? scene.messages(host, scene.nodes, startedUs, toUs).length === 0
    : first?.symptom?.isLocal === true;
  const isLocal = isSilent && startedUs > 0 && toUs - startedUs < START_US_MAX;
  const paths = filesConcerned(scene, host, startedUs, toUs, words);
  const errors =
    errorsBehind(scene, host, paths, isLocal ? startedUs : undefined, toUs) ??
    (isLocal || toUs - startedUs >= START_US_MAX ? undefined : lostAfterRestart(scene, host, startedUs));
  const electedUs =
    scene
      .all('election')
      .filter(({ atUs }) => atUs <= toUs)
      .at(-2)?.atUs ?? 0;
  const lead = isLocal
    ? { facts: [], links: ofFiles(scene, host, paths, startedUs, toUs) }
    : electionsUntil(scene, electedUs, toUs, true);
  const said = unusualLines(scene, [host], Math.max(startedUs, toUs - SECOND), toUs, 3).filter(
    ({ text }) => !words.includes(text.slice(1, -1)) && !text.includes(words),
  );
  const callers = String(crashStack)
    .split('\n')
    .filter((name) => name !== '' && !REPORTS.test(name));
  const where =
    callers.length > 0 ? [`It failed in ${callers.slice(0, CALLERS_SHOWN).map(bareName).join(' < ')}.`] : [];
  const start = isLocal
    ? [`It had run for ${durationText(toUs - startedUs)}, and had sent nothing to any other node.`]
    : [];
  const end = scene.linkAt(toUs, host, words ? `fails: "${words}"` : 'fails', RANK.symptom);
  return {
    symptom: `${scene.names(host)} failed${isLocal ? ' at its start' : ''}${words && `: ${words}`}`,
    facts: [...(errors?.facts ?? []), ...lead.facts, ...where, ...removalFacts(scene, host, startedUs, toUs), ...start],
    links: [
      ...(errors?.links ?? []),
      ...lead.links,
      ...said,
      ...(isLocal ? [] : markedCalls(scene, [host], RANK.detail)),
    ],
    end: {
      ...end,
      afterFaultOn: isLocal && lead.links.length > 0 ? undefined : host,
      frame: at ? { name: '', source: String(at) } : undefined,
    },
    sinceUs: isLocal ? toUs : electedUs,
    hosts: [host],
    isLocal,
  };
}
