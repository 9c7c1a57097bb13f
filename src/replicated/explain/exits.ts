/** The chain of a node that crashes, or does not start any more. */

import { posix } from 'node:path';
import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import type { Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { levelOf } from '../../plan/line-kinds.ts';
import { callersText, isOfRuntime } from '../../plan/site-words.ts';
import { durationText } from '../../report/duration.ts';
import { countText, cut } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { itemAt } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { isErrorLine } from '../../system/explain/excerpt.ts';
import { exitsMeant } from '../../system/explain/exits-meant.ts';
import { electionBeforeUs } from '../../system/explain/notes.ts';
import { programLines } from '../../system/explain/story.ts';
import { callLink, fileName, kindOfName } from './calls.ts';
import { electionsUntil } from './elections.ts';
import { type Exit, endingOf } from './ending.ts';
import { diskErrors, lossLinks, markedCalls, withFormerPaths } from './files.ts';
import { messageIn, recoveryLines, unusualLines } from './printed.ts';
import type { Scene } from './scene.ts';
import { staleTail } from './stale-tail.ts';

const SOURCE_LINE = /:\d+$/;
const CALLERS_SHOWN = 4;
/** The innermost callers of a removal are usually wrappers of the file system. */
const REMOVERS_SHOWN = 6;
const [FILES_SHOWN, ERRORS_SHOWN] = [3, 2];
/** A node that is silent for longer may only be cut off. */
const START_US_MAX = 5 * SECOND;
/** The functions that only report an error. */
const REPORTS = /panic|fatal|abort|assert|^(raise|die|_*exit)$|logger\./i;

/** Of the files that a node has opened, those of the kinds that these lines name. */
function filesNamed(opened: readonly string[], lines: readonly string[]): string[] {
  const isFolder = (path: string): boolean => opened.some((other) => other.startsWith(`${path}/`));
  const named = opened.filter((path) => lines.some((line) => line.includes(posix.basename(path))) && !isFolder(path));
  return opened.filter((path) => named.map(kindOfName).includes(kindOfName(path)));
}

/** A node fails on the files that its last complaints name, or else on the one that it has just opened or failed to use. */
function filesFailedOn(scene: Scene, exit: Exit, opened: readonly string[]): string[] {
  const { host, startedUs, toUs, words, isLocal } = exit;
  const fromUs = Math.max(startedUs, toUs - SECOND);
  const lines = scene.on(host, fromUs, toUs, 'print').map(({ event }) => event.line);
  const named = filesNamed(opened, [words, ...lines.filter((line) => levelOf(line) !== 'other' || isErrorLine(line))]);
  const failed = scene.on(host, fromUs, toUs, 'failure');
  const last = [...(isLocal ? opened.slice(-1) : []), ...failed.slice(-1).map(({ event }) => event.path)];
  return withFormerPaths(scene, named.length > 0 ? named : last);
}

/** A node that fails at its start has only its own files. Otherwise a peer may have sent one that it had kept after an error. */
function errorsBehind(scene: Scene, { host, startedUs, toUs, isLocal }: Exit, paths: readonly string[]): Link[] {
  const calls = scene.on(host, isLocal ? startedUs : toUs - SECOND, toUs, 'lookup', 'write');
  const used = calls.map(({ event }) => event.path);
  const own = [paths, used].flatMap((each) => diskErrors(scene, host, each, toUs));
  const peers = isLocal ? [] : scene.nodes.filter((node) => node !== host);
  const ignored = [...own, ...peers.flatMap((peer) => diskErrors(scene, peer, used, toUs))].find(
    ({ length }) => length > 1,
  );
  // The harm of a failed sync may show only in a later file, so the error before the last one counts too.
  const unhandled = [...new Map(own.flatMap(([error]) => (error?.blame ? [[error.place, error]] : []))).values()];
  // The files that a node has opened last say which error matters only if it has failed at its start.
  if (!isLocal) unhandled.sort((one, other) => other.atUs - one.atUs);
  const [latest, ...earlier] = unhandled.slice(0, ERRORS_SHOWN);
  const last = latest
    ? [latest, ...earlier.map((error) => ({ ...error, blame: { ...error.blame, facts: [] } }))]
    : own.find(({ length }) => length > 0);
  return ignored ?? last ?? [];
}

/** What a node had done to its files before a start that fails on them. */
function ofFiles(scene: Scene, { host, startedUs, toUs }: Exit, paths: readonly string[]): Link[] {
  const changes = scene.on(host, 0, startedUs - 1, 'write', 'rename', 'remove', 'truncate', 'create');
  const isConcerned = ({ event }: (typeof changes)[number]): boolean =>
    paths.includes('to' in event ? event.to : event.path);
  const losses = lossLinks(scene, host, paths, 0, toUs);
  const lostUs = losses[0]?.atUs ?? Infinity;
  const renamed = changes.filter(isConcerned).map(({ event }) => event.path);
  const marked = markedCalls(scene, [host], RANK.evidence).filter(({ place }) => {
    const { event } = itemAt(scene.run.records, place);
    return !event || !('path' in event) || renamed.includes(event.path);
  });
  const resumed = changes.find((each) => each.atUs > lostUs && isConcerned(each));
  if (resumed !== undefined) {
    const said = recoveryLines(scene, host, lostUs, resumed.atUs);
    const blame = { path: 'to' in resumed.event ? resumed.event.to : resumed.event.path, mark: 'after that loss' };
    return [...losses, { ...callLink(scene, resumed, RANK.evidence), blame }, ...said];
  }
  if (marked.length > 0) return [...losses, ...marked.toReversed()];
  const last = changes
    .slice(-FILES_SHOWN)
    .map((each) => ({ ...callLink(scene, each, RANK.context), beforeStop: true }));
  // A file that was left behind long ago shows only when the node next reads its files.
  const left = paths
    .slice(-FILES_SHOWN)
    .flatMap((path) => changes.findLast(({ event }) => event.type === 'write' && event.path === path) ?? []);
  return [...losses, ...last.toReversed(), ...left.map((each) => callLink(scene, each, RANK.aside))];
}

/** A recovery that has thrown data away is the first suspect for a crash soon after it. */
function removalFacts(scene: Scene, { host, startedUs, toUs }: Exit): string[] {
  if (startedUs === 0 || toUs - startedUs >= START_US_MAX) return [];
  const marked = markedCalls(scene, [host], RANK.detail).map(({ place }) => place);
  const removal = scene.on(host, startedUs, toUs, 'remove').findLast(({ place }) => marked.includes(place));
  if (removal === undefined) return [];
  const callers = (callLink(scene, removal, RANK.detail).stack ?? []).slice(0, REMOVERS_SHOWN).map(({ name }) => name);
  const when = `${durationText(removal.atUs - startedUs)} after its restart`;
  return [
    `It had removed ${fileName(removal.event.path)} ${when}${callers.length > 0 ? `, in ${callersText(callers)}` : ''}.`,
  ];
}

function callerFacts(what: string, stack: readonly string[] = [], isWhole = false): string[] {
  const callers = stack.filter((name) => isWhole || !(REPORTS.test(name) || isOfRuntime(name)));
  return callers.length > 0 ? [`${what} in ${callersText(callers.slice(0, CALLERS_SHOWN))}.`] : [];
}

function exitOf(scene: Scene, first: Placed<unknown> | undefined): Exit | undefined {
  const { property, args, atUs } = scene.run.finding;
  const { on, lastWords, error, line, printed, exitedUs } = readFacts(args);
  const host = first?.host ?? (property === 'INV-NO-EXCEPTION' ? scene.hostOf(on) : undefined);
  if (host === undefined) return undefined;
  const toUs = first?.atUs ?? exitedUs ?? atUs;
  const words = messageIn(
    String(lastWords ?? error ?? line ?? printed ?? scene.on(host, 0, toUs, 'print').at(-1)?.event.line ?? ''),
  );
  const startedUs = scene.on(host, 0, toUs, 'restart').at(-1)?.atUs ?? 0;
  const isSilent = scene.seesMessages
    ? scene.messages(host, scene.nodes, startedUs, toUs).length === 0
    : first !== undefined && scene.on(host, startedUs, toUs, 'send', 'answer').length === 0;
  return { host, startedUs, toUs, words, isLocal: isSilent && startedUs > 0 && toUs - startedUs < START_US_MAX };
}

/** Without an event of the node at that time, only the check says that it has failed. */
function failureLink(scene: Scene, { host, toUs, words }: Exit, status: string): Link {
  const text = `fails${status && ` with ${status}`}${words && words !== status ? `: "${words}"` : ''}`;
  const event = scene.on(host, toUs, toUs, 'exit', 'error-exit', 'crash', 'fatal', 'print', 'stop').at(-1);
  return event ? scene.linkAfter(event, text, RANK.symptom) : scene.checkLink(`${scene.names(host)} ${text}`);
}

/** The line at which a program has crashed. Without debug information, its record has only the name of the binary. */
function crashSource(scene: Scene, { host, toUs }: Exit): string | undefined {
  const records = scene.on(host, toUs, toUs, 'crash').map(({ place }) => itemAt(scene.run.records, place));
  return programLines(records).find(({ site }) => SOURCE_LINE.test(site))?.site;
}

function endDetails(scene: Scene): string[] {
  const [first, ...later] = exitsMeant(scene.run);
  const { crashStack = [], reporterStack = crashStack } = readFacts(scene.run.finding.args);
  const callers = reporterStack.filter((name) => !isOfRuntime(name));
  return [
    ...(first ? [callLink(scene, first, RANK.aside).text] : []),
    ...(callers.length > 0 ? [`in ${callers.join(', from ')}`] : []),
    ...later
      .slice(-1)
      .map(({ atUs }) => `${countText(later.length, 'such exit')} followed, until ${secondsText(atUs)}`),
  ];
}

export function ofExit(scene: Scene): Chain | undefined {
  const [first] = exitsMeant(scene.run);
  const exit = exitOf(scene, first);
  if (exit === undefined) return undefined;
  const { host, startedUs, toUs, words, isLocal } = exit;
  const { crashStack, reporterStack, at = crashSource(scene, exit) } = readFacts(scene.run.finding.args);
  const opened = scene.on(host, startedUs, toUs, 'lookup').map(({ event }) => event.path);
  const named = filesNamed(opened, [words]);
  const paths = named.length > 0 ? named : opened.slice(-FILES_SHOWN);
  const electedUs = electionBeforeUs(scene.run, toUs);
  const { status, failedCall, gaveUpOn } = endingOf(scene, exit);
  const silentEnd = words === '' && status !== '' ? `${status}${gaveUpOn ? `, after ${gaveUpOn}` : ''}` : undefined;
  const lead = isLocal
    ? { facts: [], links: gaveUpOn ? [] : ofFiles(scene, exit, paths) }
    : electionsUntil(scene, electedUs, toUs, true);
  const tail = staleTail(scene, isLocal ? [] : [host], electionBeforeUs(scene.run, electedUs - 1), toUs);
  // Go prints the frames of a panic without an indent, as calls with their arguments.
  const isOfStack = (text: string): boolean =>
    text.endsWith(')"') && (crashStack ?? []).some((name) => text.includes(`${name}(`));
  const said = unusualLines(scene, [host], Math.max(startedUs, toUs - SECOND), toUs, 3).filter(
    ({ text }) => !words.includes(text.slice(1, -1)) && !text.includes(words) && !isOfStack(text),
  );
  const where = [
    // A traceback has no functions of the runtime that only report the error.
    ...callerFacts('It failed', reporterStack ?? crashStack, /\.py:\d+$/.test(scene.run.finding.site)),
    ...callerFacts('Just before, another of its processes had crashed', reporterStack && crashStack),
  ];
  const start = isLocal
    ? [`It had run for ${durationText(toUs - startedUs)}, and had sent nothing to any other node.`]
    : [];
  return {
    symptom: `${scene.names(host)} failed${isLocal ? ' at its start' : ''}${silentEnd ? ` with ${silentEnd}` : words && `: ${words}`}`,
    opening: first && `${scene.names(host)} first failed at ${secondsText(toUs)}${words && ` (${cut(words, 160)})`}.`,
    facts: [...lead.facts, ...tail.facts, ...where, ...removalFacts(scene, exit), ...start],
    links: [
      ...(gaveUpOn ? [] : errorsBehind(scene, exit, paths)),
      ...(failedCall ? [failedCall] : []),
      ...lead.links,
      ...tail.links,
      ...said,
      ...(isLocal ? [] : markedCalls(scene, [host], RANK.detail)),
    ],
    end: {
      ...failureLink(scene, exit, status),
      afterFaultOn: isLocal && lead.links.length > 0 ? undefined : host,
      frame: at ? { name: '', source: String(at) } : undefined,
      details: endDetails(scene),
    },
    sinceUs: isLocal ? toUs : electedUs,
    hosts: [host],
    isLocal,
    ...(gaveUpOn && { silentEnd }),
    failedFiles: gaveUpOn ? [] : filesFailedOn(scene, exit, opened),
  };
}
