/** What became of an acknowledged value, on the disks of the voters. */

import { type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { countText, stackText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { DurableCopy, OperationEvent } from '../../sim/events.ts';
import { broken, firstItem, itemAt, lastItem } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import { contradictionOf } from '../../system/explain/notes.ts';
import { programLines } from '../../system/explain/story.ts';
import { callLink, callLinks, fileName, holds, writeLink } from './calls.ts';
import { wonUs } from './elections.ts';
import { lossLinks } from './files.ts';
import type { Part, Scene } from './scene.ts';
import { loneLink, tailsOf } from './stale-tail.ts';

const COPIES_SHOWN = 6;

interface Fate extends Part {
  /** Too few disks had the value, at its acknowledgement or later. */
  readonly isLost: boolean;
}

interface Life {
  readonly value: string;
  readonly write: Pick<OperationEvent, 'client' | 'node' | 'callUs' | 'returnUs'>;
  readonly copies: readonly DurableCopy[];
  /** The note that has these copies, and the end of the write as its client saw it. */
  readonly note: Placed<object>;
  readonly outcome: Placed<object>;
}

/** A system may rightly keep its data elsewhere. It is about the disks if a power loss has undone a file that may have had the value. */
function isAboutDisks(scene: Scene, value: string, fromUs: number): boolean {
  const toUs = Math.max(...contradictionOf(scene.run).map(({ callUs, returnUs }) => returnUs ?? callUs), 0) || Infinity;
  return scene.nodes.some((host) => {
    const writes = scene.on(host, 0, toUs, 'write').filter((write) => holds(write, value));
    const files = [...scene.mappedBy(host, toUs), ...writes.map(({ event }) => event.path)];
    return lossLinks(scene, host, files, fromUs, toUs).length > 0;
  });
}

/** Of the last acknowledged write that a later operation contradicts. One that the finding names is preferred. */
export function lifeIn(scene: Scene): Life | undefined {
  const named: readonly string[] = String(readFacts(scene.run.finding.args).problem).match(/\bv\d{3,}\b/g) ?? [];
  const earlier = contradictionOf(scene.run).slice(0, -1);
  const written = earlier.flatMap(({ isWrite, value }) => (isWrite && value) || []);
  const value = written.findLast((each) => named.includes(each)) ?? written.at(-1) ?? named[0];
  const note = scene.all('value-life').find(({ event }) => event.value === value);
  const outcome = scene.all('outcome').find(({ event }) => event.isOk && event.value === value);
  if (note === undefined || outcome === undefined) return undefined;
  if (note.event.areOthersUnseen && !isAboutDisks(scene, note.event.value, outcome.atUs)) return undefined;
  return {
    ...note.event,
    note,
    outcome,
    write: { client: outcome.host, node: note.event.node, callUs: outcome.event.callUs, returnUs: outcome.atUs },
  };
}

function endingCall(scene: Scene, { host, path, untilUs = 0, endedBy }: DurableCopy): Link | undefined {
  const type = endedBy === 'overwrite' ? 'write' : 'truncate';
  const calls = scene.on(host, untilUs - SECOND, untilUs, type, 'remove', 'rename');
  const call = calls.findLast(({ event }) => ('to' in event ? event.to : event.path) === path);
  return call && callLink(scene, call, RANK.evidence);
}

function copyText(scene: Scene, copy: DurableCopy): string {
  const { host, path, fromUs, untilUs, endedBy } = copy;
  const begin = `durable on ${scene.names(host)} in ${path} from ${secondsText(fromUs)}`;
  if (untilUs === undefined) return `${begin} on`;
  const callers = stackText(endingCall(scene, copy)?.stack ?? []);
  return `${begin} until ${endedBy ? `its ${endedBy} at ` : ''}${secondsText(untilUs)}${callers && `, in ${callers}`}`;
}

/** The reply on which an acknowledgement may rest is the last message of that voter which has reached the leader by then. */
function replyOf(scene: Scene, write: Placed<unknown>, leader: number | undefined, answeredUs: number) {
  const { host, atUs, place } = write;
  if (host === leader) return undefined;
  const peers = leader === undefined ? scene.nodes : [leader];
  const arrival = scene.run.records.findLast(
    (each) => each.kind === RECORD.deliver && each.a === host && peers.includes(each.host) && each.atUs <= answeredUs,
  );
  return scene.messages(host, peers, atUs, arrival?.atUs ?? answeredUs).findLast((each) => each.place > place);
}

function holdersAt({ nodes }: Scene, { copies }: Life, atUs: number): number[] {
  return nodes.filter((node) =>
    copies.some(({ host, fromUs, untilUs = Infinity }) => host === node && fromUs <= atUs && untilUs > atUs),
  );
}

/** A node that had written the value without a durable copy. `leader` may rightly send an entry before it syncs it. */
function unsyncedOn(
  scene: Scene,
  write: Placed<EventOf<'write'>>,
  value: string,
  answeredUs: number,
  leader: number | undefined,
): Part {
  const { host, atUs, place, event } = write;
  const name = scene.names(host);
  const stoppedUs = scene.on(host, atUs, Infinity, 'stop')[0]?.atUs ?? Infinity;
  const later = scene
    .on(host, atUs, stoppedUs, 'sync-begin', 'sync-end', 'failure', 'short-write')
    .filter((each) => each.place > place && each.event.path === event.path);
  const end = later.find((each) => each.atUs <= answeredUs && each.event.type !== 'sync-begin');
  const sync = later.find((each) => each.event.type === 'sync-begin');
  const sent = replyOf(scene, write, leader, answeredUs);
  const written = { text: `writes ${value} to ${fileName(event.path)}`, beforeStop: true };
  if (end !== undefined && end.event.type !== 'sync-end')
    return {
      facts: [
        `${name} had written it, but with a ${end.event.type === 'failure' ? `failed ${end.event.call}` : 'short write'}.`,
      ],
      links: [
        { ...callLink(scene, write, RANK.evidence), ...written },
        { ...callLink(scene, end, RANK.evidence), blame: { mark: 'disk error', values: [value] } },
      ],
    };
  const calls = [write, sent, sync].filter((each) => each !== undefined);
  const links = callLinks(scene, calls, RANK.evidence).map((link, at) => (at === 0 ? { ...link, ...written } : link));
  if (end !== undefined) return { facts: [], links };
  if (sent === undefined) return { facts: [`${name} had written it, but no sync of that write had ended.`], links };
  const mark = sync !== undefined && sync.place < sent.place ? 'during the sync' : 'before the sync';
  return {
    facts: [`${name} had written it, and sent to a peer before any sync of that write had ended.`],
    links: links.with(1, { ...itemAt(links, 1), blame: { mark, values: [value] } }),
  };
}

/** Voters of which no write had the value. One that has talked to the leader meanwhile may have been counted all the same. */
function unwrittenOn(scene: Scene, hosts: readonly number[], { value, write }: Life, answeredUs: number): Part {
  const host = hosts.find((each) => scene.messages(each, scene.nodes, write.callUs, answeredUs).length > 0);
  if (host === undefined) return { facts: [], links: [] };
  const sent = lastItem(scene.messages(host, scene.nodes, write.callUs, answeredUs));
  const stoppedUs = scene.on(host, answeredUs, Infinity, 'stop')[0]?.atUs ?? Infinity;
  const late = scene.on(host, answeredUs, stoppedUs, 'write').find((each) => holds(each, value));
  const name = scene.names(host);
  const mapped = scene.mappedBy(host, answeredUs);
  const writes = scene.on(host, 0, Infinity, 'write');
  // A node whose writes show no value at all may split or encode them.
  const mayHaveIt =
    mapped.length > 0 ||
    (writes.some(({ atUs }) => atUs >= write.callUs && atUs <= answeredUs) &&
      writes.every(({ event }) => event.values.length === 0));
  const blame = { mark: `${value} not ${mayHaveIt ? 'durable' : 'written'}`, values: [value] };
  const links: Link[] = [{ ...callLink(scene, sent, RANK.evidence), blame, beforeStop: true }];
  if (mayHaveIt) {
    const how = mapped.length > 0 ? 'through a mapping' : 'in a form that its writes do not show';
    const files = mapped.length > 0 ? mapped : writes.map(({ event }) => event.path);
    return {
      facts: [`${name} sent to a peer meanwhile. It may have stored ${value} ${how}, but no synced file had it.`],
      links: [...links, ...lossLinks(scene, host, files, answeredUs, stoppedUs)],
    };
  }
  if (late !== undefined) {
    links.push(writeLink(scene, late, value));
    return { facts: [`${name} sent to a peer meanwhile, and wrote it only after the acknowledgement.`], links };
  }
  const facts = [
    `${name} sent to a peer meanwhile, but wrote ${value} to no file${stoppedUs < Infinity ? ' before it stopped' : ''}.`,
  ];
  // A later leader has to replace such a tail of the node's log.
  const lone = tailsOf(scene, [host], write.callUs).at(-1)?.values.at(-1);
  if (lone === undefined) return { facts, links };
  return {
    facts: [...facts, `Earlier ${name} had written ${lone[0]}, which no other node had.`],
    links: [...links, loneLink(scene, lone)],
  };
}

/** The trace of a Node program has the beginning of what it writes, and its line of code. */
function ofNodePrograms(scene: Scene, { value, write }: Life, lacking: readonly number[], answeredUs: number): Part {
  const links = lacking.flatMap((host): Link[] => {
    const writes = scene.on(host, write.callUs, answeredUs, 'file-call').filter(({ event }) => event.quoted);
    const own = writes.find(({ event }) => event.quoted?.includes(value));
    const call = own ?? writes.at(-1);
    if (call === undefined) return [];
    const { place, event } = call;
    const frame = { name: '', source: firstItem(programLines([itemAt(scene.run.records, place)])).site };
    const text = `writes ${own ? `${value} ` : ''}to ${fileName(event.file)}`;
    const blame = own && { mark: 'not durable in time', values: [value] };
    return [{ ...scene.linkOf(call, text, RANK.evidence), frame, blame, beforeStop: true }];
  });
  return { facts: [], links: links.slice(0, 2) };
}

/** Why the voters without a copy had none. The node whose reply may have been counted is told. */
function shortfall(scene: Scene, life: Life, lacking: readonly number[], answeredUs: number): Part {
  if (scene.all('write').length === 0) return ofNodePrograms(scene, life, lacking, answeredUs);
  const leader = scene.all('election').findLast((each) => wonUs(scene, each) <= answeredUs)?.host;
  const writes = lacking.flatMap(
    (host) => scene.on(host, 0, answeredUs, 'write').findLast((each) => holds(each, life.value)) ?? [],
  );
  const parts = writes.map((write) => unsyncedOn(scene, write, life.value, answeredUs, leader));
  const unwritten = lacking.filter((host) => !writes.some((write) => write.host === host));
  const early = parts.find(({ links }) => links.some(({ blame }) => blame));
  return (
    early ??
    parts[writes.findIndex(({ host }) => host === leader)] ??
    parts[0] ??
    unwrittenOn(scene, unwritten, life, answeredUs)
  );
}

/** The first node that had a durable copy and has none at the failure. */
function endOfCopy(scene: Scene, life: Life, failedUs: number): Link[] {
  const left = holdersAt(scene, life, failedUs);
  const ended = life.copies.filter(({ host, untilUs = Infinity }) => untilUs <= failedUs && !left.includes(host));
  const [first] = [...new Map(ended.map((copy) => [copy.host, copy])).values()].sort(
    (one, other) => (one.untilUs ?? Infinity) - (other.untilUs ?? Infinity),
  );
  if (first === undefined) return [];
  const { host, path, untilUs = 0 } = first;
  const link =
    endingCall(scene, first) ??
    scene.linkAfter({ ...life.note, host, atUs: untilUs }, `${fileName(path)} changes`, RANK.evidence);
  return [{ ...link, mark: `drops ${life.value}` }];
}

/**
 * Where messages are not recorded, the client's outcome stands for the node's answer, and comes before all else of its
 * instant. If the node has stopped while the answer was on its way, its last packet to the client does.
 */
function unrecordedAnswer(scene: Scene, { outcome, write }: Life, host: number): Link {
  const stop = scene.on(host, write.callUs, outcome.atUs - 1, 'stop').at(-1);
  const toClient = (each: TraceRecord): boolean =>
    each.kind === RECORD.send && each.host === host && each.a >> 8 === write.client && each.atUs >= write.callUs;
  const place = scene.run.records.findLastIndex((each, at) => at < outcome.place && toClient(each));
  if (stop !== undefined && place >= 0 && place < stop.place)
    return scene.linkOf({ ...outcome, host, place, atUs: itemAt(scene.run.records, place).atUs }, '', RANK.evidence);
  return { ...scene.linkOf({ ...outcome, host }, '', RANK.evidence), place: -1 };
}

export function fateOf(scene: Scene, life: Life, failedUs: number): Fate {
  const { value, write } = life;
  const host = scene.hostOf(write.node) ?? write.client;
  const returnUs = write.returnUs ?? broken('an acknowledged write has no answer');
  const answer = scene.answerTo(write.client, write.callUs, returnUs);
  const answeredUs = answer?.atUs ?? returnUs;
  const voters = scene.votersAt(answeredUs);
  const [holders = [], left = []] = [answeredUs, failedUs].map((atUs) =>
    holdersAt(scene, life, atUs).filter((node) => voters.includes(node)),
  );
  const share = `${holders.length} of ${countText(voters.length, 'disk')}`;
  const link = answer ? callLink(scene, answer, RANK.evidence) : unrecordedAnswer(scene, life, host);
  const own = contradictionOf(scene.run).find((each) => each.isWrite && each.value === value);
  const acknowledged = {
    ...link,
    text: `acknowledges ${value}`,
    details: life.copies.slice(0, COPIES_SHOWN).map((copy) => copyText(scene, copy)),
    operation: own && { number: own.number, node: own.node },
  };
  const durable = `${value} was durable on ${share}${holders.length > 0 ? ` (${scene.names(...holders)})` : ''} when it was acknowledged`;
  if (2 * holders.length > voters.length) {
    // A compaction may rightly rewrite the value of a key, in a form that cannot be recognised.
    const mayBeCompacted =
      scene.run.finding.site === 'not linearizable' && life.copies.every(({ endedBy }) => endedBy !== 'truncation');
    const isLost = !mayBeCompacted && 2 * left.length <= voters.length;
    return {
      isLost,
      facts: [isLost ? `${durable}, and later on ${left.length}.` : `${durable}.`],
      links: [acknowledged, ...(isLost ? endOfCopy(scene, life, failedUs) : [])],
    };
  }
  const lacking = voters.filter((node) => !holders.includes(node));
  const why = shortfall(scene, life, lacking, answeredUs);
  return {
    isLost: true,
    facts: [`${durable}.`, ...why.facts],
    links: [{ ...acknowledged, mark: `on ${share}` }, ...why.links],
  };
}
