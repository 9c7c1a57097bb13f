/** The chains of answers that contradict each other, and of replicas that differ. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import type { Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { durationText } from '../../report/duration.ts';
import { countText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { OperationEvent } from '../../sim/events.ts';
import { broken, firstItem, itemAt } from '../../sim/invariant.ts';
import { termText } from '../../system/definition/terms.ts';
import { contradictionOf, notesOfFinding } from '../../system/explain/notes.ts';
import { hasValue } from '../../system/explain/story.ts';
import { namedHosts } from '../../system/explain/suspect-times.ts';
import { callLink, holds, requestOf, writeLink } from './calls.ts';
import { electionsUntil, wonUs } from './elections.ts';
import { markedCalls } from './files.ts';
import { isOfSnapshot } from './first-wrong/acts.ts';
import { fateOf, lifeIn } from './lost-write.ts';
import { recoveryLines, unusualLines } from './printed.ts';
import type { Part, Scene } from './scene.ts';
import { staleTail } from './stale-tail.ts';

const OPERATIONS_SHOWN = 3;

const isDuplicate = ({ run }: Scene): boolean => notesOfFinding(run, 'duplicate').length > 0;
export const endOf = ({ callUs, returnUs }: OperationEvent): number => returnUs ?? callUs;

/** Such notes are left at the end of the run, so the note gets the time of its operation. */
export function noteOf({ run }: Scene, operation: OperationEvent): Placed<OperationEvent> {
  const note = notesOfFinding(run, 'operation').find(({ event }) => event === operation);
  return { ...(note ?? broken('an operation of the finding has no note')), atUs: endOf(operation) };
}

/** The workload sends each value once. An adapter, a client library or a node may repeat it. */
function repeatsOf(scene: Scene): Part {
  const { value, hasOnlyMoved } = firstItem(notesOfFinding(scene.run, 'duplicate')).event;
  if (hasOnlyMoved) return { facts: [], links: [] };
  const sends = scene
    .all('send', 'message')
    .filter(
      ({ host, place }) =>
        !scene.nodes.includes(host) && itemAt(scene.run.records, place).text.split(/\W+/).includes(value),
    );
  const writes = scene.all('write').filter((write) => holds(write, value) && !isOfSnapshot(write));
  const copies = writes.flatMap((write) =>
    write.event.values.filter((each) => hasValue([each], value)).map(() => write),
  );
  const second = copies.find((write, at) =>
    copies.slice(0, at).some(({ host, event }) => host === write.host && event.path === write.event.path),
  );
  const sent = `sends ${value} in ${countText(sends.length, 'request')}`;
  const links = [
    ...sends.slice(0, 1).map((send) => ({ ...scene.linkOf(send, sent, RANK.evidence), mark: sends[1] && 'retried' })),
    ...(second ? [writeLink(scene, second, value, 'a second time')] : []),
    ...writes.slice(0, 1).map((first) => writeLink(scene, first, value)),
  ];
  return {
    facts: second ? [`${scene.names(second.host)} was the first to write ${value} to one file twice.`] : [],
    links,
  };
}

/** What the node knew that has given a wrong answer. */
function standingOf(scene: Scene, host: number, wrong: OperationEvent, answeredUs: number): string[] {
  const name = scene.names(host);
  const elections = scene.all('election').filter((each) => wonUs(scene, each) <= answeredUs);
  const newest = elections.toSorted((one, other) => (one.event.term ?? 0) - (other.event.term ?? 0)).at(-1);
  const { role, term, ballot, commit } = scene.stateOf(host, answeredUs) ?? {};
  const highest = scene
    .all('state')
    .reduce((most, { atUs, event }) => (atUs <= wrong.callUs ? Math.max(most, event.commit ?? 0) : most), 0);
  const isBehind = commit !== undefined && commit < highest;
  // The age of the election would point to the reads, although this node had the newest term and was not seen to lag.
  const isCurrent = role === 'follower' && term !== undefined && term === newest?.event.term && !isBehind;
  const facts: string[] = [];
  if (newest !== undefined && !isCurrent) {
    const age = durationText(answeredUs - wonUs(scene, newest));
    const as = `${role ?? 'a node'}${termText({ term, ballot }, ' of ')}`;
    const isNewer = (term ?? 0) > (newest.event.term ?? Infinity);
    const led = `${scene.names(newest.host)} was seen to lead${termText(newest.event, ' in ')}`;
    if (isNewer) facts.push(`${name} answered as ${as}, whose leader no state had shown.`);
    else if (newest.host === host) facts.push(`${name} answered ${age} after it had reported its own election.`);
    else if (role !== undefined) facts.push(`${name} answered as ${as}, ${age} after ${led}.`);
  }
  const heard = scene.names(...scene.heardBy(host, wrong.callUs, answeredUs));
  if (!heard && (scene.havePeersTalked || (scene.nodes.length > 1 && scene.all('outside-request').length === 0)))
    facts.push(`No packet of another node reached ${name} between the request and its answer.`);
  if (isBehind) facts.push(`${name} had last reported commit ${commit}, and the cluster had reached ${highest}.`);
  if (heard && role === 'follower') facts.push(`Between request and answer, ${name} got packets from ${heard}.`);
  return facts;
}

export function wasDeposed(scene: Scene, host: number, wrong: OperationEvent): boolean {
  const newest = scene.all('election').findLast((each) => wonUs(scene, each) <= endOf(wrong));
  return newest !== undefined && newest.host !== host && scene.stateOf(host, wrong.callUs)?.role === 'leader';
}

/** The value was on enough disks, or that is not known, so the chain is about the node that has answered without it. */
export function aroundAnswer(scene: Scene, host: number, wrong: OperationEvent, sinceUs: number): Part {
  const toUs = endOf(wrong);
  const answer = scene.answerTo(wrong.client, wrong.callUs, toUs);
  // A node that takes itself for the leader is told from the election that has replaced it.
  const own = scene.stateOf(host, toUs)?.role === 'leader' ? scene.on(host, 0, toUs, 'election').at(-1) : undefined;
  const elections = electionsUntil(scene, Math.min(sinceUs, (own?.atUs ?? Infinity) + 1), toUs);
  const standing = isDuplicate(scene) ? [] : standingOf(scene, host, wrong, answer?.atUs ?? toUs);
  return {
    facts: [...elections.facts, ...standing],
    links: [
      ...elections.links,
      ...(answer && standing.length > 0 ? [callLink(scene, answer, RANK.context, 'answers the client')] : []),
      ...recoveryLines(scene, host, sinceUs, toUs),
      ...unusualLines(scene, [host], sinceUs, toUs, 2),
    ],
  };
}

/** Where the disks already say why the value was lost, other suspects would only mislead. */
function ofLoss(scene: Scene, fate: Part, sinceUs: number, end: Link): Chain {
  const { site, args } = scene.run.finding;
  const elections = electionsUntil(scene, sinceUs, end.atUs);
  const hasReason = fate.facts.length > 1;
  return {
    symptom: site === 'lost' ? `An acknowledged write was lost: ${readFacts(args).problem}` : undefined,
    facts: [...fate.facts, ...(hasReason ? [] : elections.facts)],
    links: [...fate.links, ...(hasReason ? [] : markedCalls(scene, scene.nodes, RANK.context)), ...elections.links],
    end,
    sinceUs,
    hosts: scene.nodes,
  };
}

export function ofWrongAnswer(scene: Scene): Chain | undefined {
  const { run, nodes } = scene;
  const operations = contradictionOf(run).toSorted((one, other) => endOf(one) - endOf(other));
  const wrong = operations.pop();
  if (wrong === undefined || run.finding.property !== 'INV-WORKLOAD') return undefined;
  const linkOf = (each: OperationEvent): Link => ({
    ...scene.linkAfter(noteOf(scene, each), each.words, RANK.evidence),
    // A write is repeated because of what it has met, long before a read shows it twice.
    request: (isDuplicate(scene) ? each.isWrite : each === wrong) ? requestOf(scene, each.client, each) : undefined,
  });
  const life = isDuplicate(scene) ? undefined : lifeIn(scene);
  const fate = life && fateOf(scene, life, endOf(wrong));
  if (life && fate?.isLost) return { ...ofLoss(scene, fate, life.write.callUs, linkOf(wrong)), lostValue: life.value };

  const host = scene.answerTo(wrong.client, wrong.callUs, endOf(wrong))?.host ?? scene.hostOf(wrong.node);
  if (host === undefined) return undefined;
  const isNews = (each: OperationEvent): boolean =>
    !life || (each.value !== life.value && (each.returnUs === null || endOf(each) > life.write.callUs));
  const others = operations.filter(isNews).slice(-OPERATIONS_SHOWN);
  const hosts = fate ? [host] : nodes;
  const timesUs = [...others, wrong].map(({ callUs }) => callUs);
  // What a node did to its files before a write was sent cannot have lost or repeated that write.
  const marked = markedCalls(scene, hosts, fate ? RANK.detail : RANK.context).filter(
    ({ atUs }) => atUs >= (life?.write.callUs ?? (isDuplicate(scene) ? Math.min(...timesUs) : 0)),
  );
  const tail = isDuplicate(scene) ? repeatsOf(scene) : staleTail(scene, [host], Infinity, endOf(wrong));
  const sinceUs = life?.write.callUs ?? Math.min(...timesUs, ...marked.map(({ atUs }) => atUs));
  const around = aroundAnswer(scene, host, wrong, sinceUs);
  return {
    facts: [...tail.facts, ...around.facts, ...(fate?.facts ?? [])],
    links: [...tail.links, ...(fate?.links ?? []), ...others.map(linkOf), ...marked, ...around.links],
    // A duplicate is in the log, so it says nothing about the node that has shown it.
    end: { ...linkOf(wrong), afterFaultOn: isDuplicate(scene) ? undefined : host },
    sinceUs,
    hosts,
    deposed: !isDuplicate(scene) && wasDeposed(scene, host, wrong) ? host : undefined,
    // Where the disks cannot be read, only a single voter is known to have had no other copy.
    lostValue:
      !life && scene.votersAt(sinceUs).length === 1 ? others.findLast(({ isWrite }) => isWrite)?.value : undefined,
  };
}

/** Dumps show a difference only at the end, so the chain has what the two nodes did since they were last known to agree. */
export function ofDifference(scene: Scene): Chain | undefined {
  const [shown, ...earlier] = notesOfFinding(scene.run, 'course').map((note) =>
    scene.linkAfter({ ...note, atUs: note.event.atUs }, note.event.words, RANK.evidence),
  );
  if (shown === undefined) return undefined;
  const hosts = namedHosts(scene.run);
  const sinceUs = earlier[0]?.atUs ?? 0;
  const elections = electionsUntil(scene, sinceUs, shown.atUs);
  const restarted = hosts.filter((host) => scene.on(host, sinceUs, shown.atUs, 'stop', 'exit').length > 0);
  const commits = new Set(hosts.map((host) => scene.stateOf(host, shown.atUs)?.commit));
  const tail = staleTail(scene, hosts, sinceUs, shown.atUs);
  const roles = scene.nodes.map((host) => scene.stateOf(host, shown.atUs)?.role);
  const lacksLeader = roles.every((role) => role !== undefined && role !== 'leader');
  return {
    facts: [
      ...(lacksLeader ? ['No node reported that it led then, so one of them may only have lagged.'] : []),
      ...elections.facts,
      ...tail.facts,
      ...(commits.size === 1 && !commits.has(undefined) ? [`Both nodes reported commit ${[...commits][0]}.`] : []),
      `${scene.names(...restarted) || 'Neither'} had restarted between ${secondsText(sinceUs)} and the comparison.`,
    ],
    links: [
      ...tail.links,
      ...earlier,
      ...markedCalls(scene, hosts, RANK.context),
      ...elections.links,
      ...restarted.flatMap((host) => recoveryLines(scene, host, sinceUs, shown.atUs)),
      ...unusualLines(scene, hosts, sinceUs, shown.atUs, 3),
    ],
    end: shown,
    sinceUs,
    hosts,
  };
}
