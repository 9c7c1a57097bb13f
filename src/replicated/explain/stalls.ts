/** The chains of a cluster that acknowledges no writes, and of a node that stays behind. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { levelOf } from '../../plan/line-kinds.ts';
import { durationText } from '../../report/duration.ts';
import { countText, withoutRuntime } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import { broken, lastItem } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { termText } from '../../system/definition/terms.ts';
import { FAILS } from '../../system/explain/printed-words.ts';
import { firstRefusedWrite, namedHosts, outageBegin, suspectFromUs } from '../../system/explain/suspect-times.ts';
import { NOT_APPLIED } from '../checks/applied.ts';
import { NOT_HEALTHY } from '../checks/progress.ts';
import { NEEDLESS_ELECTION } from '../checks/steadiness.ts';
import { failureOf } from '../checks/table.ts';
import { callLink } from './calls.ts';
import { electionsUntil, wonUs } from './elections.ts';
import { markedCalls } from './files.ts';
import { mayMapLog } from './first-wrong/acts.ts';
import { lastError, lastTransfer, leadersErrors, linesOfStall, loopLines, printLink, unusualLines } from './printed.ts';
import type { Part, Scene } from './scene.ts';

/** A shorter silence may be the pause between two attempts. */
const RETRY_US = 5 * SECOND;

/** Threads that wait for a lock at the end. Idle ones say nothing. */
function lockLinks(scene: Scene, hosts: readonly number[]): Link[] {
  const waits = scene.all('waits').filter(({ host }) => hosts.includes(host));
  const links = waits.flatMap((wait) =>
    wait.event.waiters
      .filter(({ isAtLock }) => isAtLock)
      .map(({ stack }) => withoutRuntime(stack))
      .map((stack) => ({ ...scene.linkOf(wait, 'waits for a lock', RANK.evidence), stack, frame: stack[0] })),
  );
  return [...new Map(links.map((link) => [link.frame?.source, link])).values()].slice(0, 3);
}

/** The sizes tell heartbeats from entries and snapshots, in any protocol. */
function trafficText(scene: Scene, from: number, to: number, fromUs: number): string {
  const sizes = scene.messages(from, [to], fromUs, Infinity).map(({ event }) => event.bytes);
  const largest = sizes.reduce((most, bytes) => Math.max(most, bytes), 0);
  return sizes.length === 0 ? 'nothing' : `${countText(sizes.length, 'message')} of at most ${largest} bytes`;
}

/** What passes between the leader and the node behind it once nothing disturbs them, beside a node that keeps up. */
function trafficFacts(scene: Scene, leader: number, host: number, calmUs: number): string[] {
  const [from, to] = [scene.names(leader), scene.names(host)];
  const peers = scene.votersAt(Infinity).filter((each) => each !== leader && each !== host);
  const [peer] = peers;
  const [own, ...others] = [host, ...peers].map((each) => scene.stateOf(each, Infinity)?.commit);
  if (peer !== undefined && others.every((commit) => commit === own))
    return [`${scene.names(...peers)} last reported commit ${own} too, so of the voters only ${from} differs.`];
  if (!scene.seesMessages) return [];
  const writes = scene.on(host, calmUs, Infinity, 'write').length;
  const written = `, and made ${writes === 0 ? 'no write' : countText(writes, 'write')} to its files`;
  return [
    `From ${secondsText(calmUs)} on, ${from} sent to ${to} ${trafficText(scene, leader, host, calmUs)}.`,
    `${to} sent back ${trafficText(scene, host, leader, calmUs)}${mayMapLog(scene, host) ? '' : written}.`,
    ...(peer === undefined
      ? []
      : [`Meanwhile ${from} sent to ${scene.names(peer)} ${trafficText(scene, leader, peer, calmUs)}.`]),
  ];
}

/** A transfer that has failed and is never mentioned again points to the code that handles its outcome. */
function brokenTransfer(scene: Scene, leader: number, host: number, fromUs: number): Part {
  const toUs = scene.run.finding.atUs;
  const line = lastTransfer(scene, leader, host, fromUs, toUs);
  if (line === undefined || toUs - line.atUs < RETRY_US) return { facts: [], links: [] };
  const links = [{ ...printLink(line, RANK.evidence), mark: 'not mentioned again' }];
  if (levelOf(line.event.line) !== 'error' && !FAILS.test(line.event.line)) return { facts: [], links };
  const since = durationText(toUs - line.atUs);
  return {
    facts: [
      `${scene.names(line.host)} logged a failed transfer of a snapshot, and no new attempt in the ${since} since.`,
    ],
    links,
  };
}

/** Where programs log nothing, this shows how far the node has come, such as to the middle of a snapshot. */
function lastWrite(scene: Scene, host: number, fromUs: number): Link[] {
  const last = mayMapLog(scene, host) ? [] : scene.on(host, fromUs, Infinity, 'write').slice(-1);
  return last.map((write) => ({ ...callLink(scene, write, RANK.context), mark: 'its last write', beforeStop: true }));
}

function lastDiskError(scene: Scene, hosts: readonly number[], fromUs: number): Link[] {
  const errors = scene.all('failure').filter(({ host, atUs }) => hosts.includes(host) && atUs >= fromUs);
  return errors.slice(-1).map((error) => callLink(scene, error, RANK.evidence));
}

function stateText(scene: Scene, host: number): string {
  const { role, term, ballot, commit, op } = scene.stateOf(host, Infinity) ?? {};
  const numbers = Object.entries({ 'log up to': op, commit }).filter(([, value]) => value !== undefined);
  const parts = [role, termText({ term, ballot }), ...numbers.map((pair) => pair.join(' '))];
  return parts.filter(Boolean).join(', ') || 'no state';
}

/** It stands at the time of the check, and says itself that it looks back. */
function lastReport(scene: Scene, host: number): Link {
  const { atUs } = scene.run.finding;
  const last = scene.on(host, 0, atUs, 'state', 'stop').at(-1);
  const link = last
    ? scene.linkAfter({ ...last, atUs }, `has last reported: ${stateText(scene, host)}`, RANK.symptom)
    : scene.checkLink(`has no state of ${scene.names(host)}`);
  return { ...link, afterFaultOn: host };
}

export const leaderAtEnd = (scene: Scene): number | undefined =>
  scene.all('election').findLast(({ host }) => scene.stateOf(host, Infinity)?.role === 'leader')?.host;

/** A node that does not apply its entries has committed as many as the one that it is compared with. */
function laggingHost(scene: Scene, commitOf: (host: number) => number): number | undefined {
  const { site, args } = scene.run.finding;
  if (site === NOT_APPLIED.site) return scene.hostOf(readFacts(args).on);
  return namedHosts(scene.run).sort((one, other) => commitOf(one) - commitOf(other))[0];
}

export function ofLag(scene: Scene): Chain | undefined {
  const { property, site, atUs: toUs } = scene.run.finding;
  const commitOf = (host: number): number => scene.stateOf(host, toUs)?.commit ?? -1;
  const host = laggingHost(scene, commitOf);
  if (property !== 'INV-RECOVERS' || site === NEEDLESS_ELECTION.site || host === undefined) return undefined;
  const leader = leaderAtEnd(scene) ?? host;
  const states = scene.on(host, 0, toUs, 'state');
  const stuck = states[states.findLastIndex(({ event }) => event.commit !== lastItem(states).event.commit) + 1];
  const stuckUs = stuck?.atUs ?? 0;
  const isBehind =
    !failureOf(scene.run.finding)?.ignoresLag && commitOf(host) >= 0 && commitOf(host) < commitOf(leader);
  const hitUs = scene.all('fault').findLast(({ event }) => event.hosts.includes(host))?.atUs ?? 0;
  // A node that was down reports its last commit number only afterwards, so the story then begins at its stop.
  const reported = states.findLast(({ atUs }) => atUs < stuckUs);
  const sinceUs = isBehind ? (scene.on(host, reported?.atUs ?? stuckUs, stuckUs, 'stop')[0]?.atUs ?? stuckUs) : hitUs;
  // Faults that last for the whole run end only with it.
  const hits = scene
    .all('fault', 'fault-end')
    .filter(({ event, atUs }) => atUs < toUs && (event.hosts.includes(host) || event.hosts.includes(leader)));
  const settledUs = Math.max(stuckUs, hits.at(-1)?.atUs ?? 0, scene.all('election', 'restart').at(-1)?.atUs ?? 0);
  const calmUs = Math.min(settledUs + SECOND, (settledUs + toUs) / 2);
  const elections = electionsUntil(scene, sinceUs, toUs);
  const before = reported?.event.commit ?? 0;
  const move = before > commitOf(host) ? `falls from commit ${before} to` : 'reaches commit';
  const stops = stuck && {
    ...scene.linkAfter(stuck, `${move} ${commitOf(host)}`, RANK.evidence),
    mark: 'and gets no further',
    afterFaultOn: host,
  };
  // A new leader begins anew with each follower, so earlier lines say little.
  const ledUs = Math.max(sinceUs, ...scene.on(leader, 0, toUs, 'election').map((each) => wonUs(scene, each)));
  const hosts = [...new Set([host, leader])];
  const transfer = brokenTransfer(scene, leader, host, ledUs);
  return {
    symptom: isBehind
      ? `${scene.names(host)} did not catch up: it stayed at commit ${commitOf(host)}, while the leader ${scene.names(leader)} reached ${commitOf(leader)}`
      : undefined,
    ...(isBehind && {
      opening: `${scene.names(host)} stopped advancing at ${secondsText(stuckUs)}.`,
      failedUs: Math.max(stuckUs, hitUs),
    }),
    facts: [...elections.facts, ...(isBehind ? [...transfer.facts, ...trafficFacts(scene, leader, host, calmUs)] : [])],
    links: [
      ...(isBehind ? [stops ?? broken('a node that is behind has no state'), ...transfer.links] : []),
      ...lockLinks(scene, hosts),
      ...lastDiskError(scene, [host], sinceUs),
      ...leadersErrors(scene, leader, ledUs),
      ...loopLines(scene, hosts, calmUs),
      ...linesOfStall(scene, host, sinceUs),
      // Once a transfer of this leader has failed, its predecessors say nothing.
      ...elections.links.filter(({ rank }) => transfer.facts.length === 0 || rank === RANK.evidence),
      ...lastError(scene, hosts, ledUs),
      ...(isBehind ? lastWrite(scene, host, ledUs) : []),
      ...hosts.flatMap((each) => unusualLines(scene, [each], each === leader ? ledUs : calmUs, toUs, 2)),
    ],
    end: lastReport(scene, host),
    sinceUs,
    hosts,
  };
}

/** A leader that commits nothing may be waiting for a follower, so the first of them that is in a loop counts too. */
function loopsOfOutage(scene: Scene, leader: number | undefined, voters: readonly number[], fromUs: number): Link[] {
  const toUs = scene.run.finding.atUs;
  const hits = scene.all('fault', 'fault-end').filter(({ atUs }) => atUs < toUs);
  const calmUs = Math.max(fromUs, hits.at(-1)?.atUs ?? 0);
  const followers = voters.filter((host) => host !== leader).map((host) => loopLines(scene, [host], calmUs));
  const ofFollower = followers.find((links) => links.length > 0) ?? [];
  return [...ofFollower, ...loopLines(scene, leader === undefined ? [] : [leader], calmUs)];
}

export function ofOutage(scene: Scene): Chain | undefined {
  const { run, nodes } = scene;
  const begin = outageBegin(run);
  const last = scene.all('outcome').find(({ place }) => place === begin);
  if (last === undefined) return undefined;
  const toUs = run.finding.atUs;
  const leader = leaderAtEnd(scene);
  const stalled = leader ?? scene.leaderAt(toUs) ?? scene.hostOf(last.event.node);
  const voters = scene.votersAt(toUs);
  const elections = electionsUntil(scene, last.atUs, toUs, true);
  const states = [...Map.groupBy(voters, (host) => stateText(scene, host))].map(
    ([state, hosts]) => `${scene.names(...hosts)} ${state}`,
  );
  const facts = [
    ...elections.facts,
    ...(scene.all('state').length > 0 ? [`As last reported: ${states.join('; ')}.`] : []),
  ];
  if (leader !== undefined && nodes.length > 1) {
    const ledUs = toUs - wonUs(scene, lastItem(scene.on(leader, 0, toUs, 'election')));
    const heard = scene.names(...scene.heardBy(leader, toUs - 2 * SECOND, toUs));
    facts.push(
      `${scene.names(leader)} had led for ${durationText(ledUs)}, and ${heard ? `still got packets from ${heard}` : 'got no packets from its peers'}.`,
    );
  }
  const failed = scene.all('outcome').filter(({ place, event }) => place > last.place && !event.isOk);
  const failures = countText(failed.length, 'operation');
  const acknowledged = {
    ...scene.linkAfter(last, last.event.label.join(': '), RANK.evidence),
    mark: 'the last write',
  };
  const said = unusualLines(scene, voters, scene.all('fault', 'fault-end').at(-1)?.atUs ?? last.atUs, toUs, 2);
  return {
    // The sentence of a failed health check would only quote the last error of a client.
    symptom:
      run.finding.site === NOT_HEALTHY.site && namedHosts(run).length === 0
        ? `No write was acknowledged in the last ${durationText(toUs - last.atUs)} of the run`
        : undefined,
    opening: `The last write was acknowledged at ${secondsText(last.atUs)}.`,
    facts,
    links: [
      acknowledged,
      ...lockLinks(scene, voters),
      ...lastDiskError(scene, voters, last.atUs),
      ...leadersErrors(scene, stalled, last.atUs),
      ...loopsOfOutage(scene, leader, voters, last.atUs),
      ...linesOfStall(scene, namedHosts(run)[0] ?? stalled, last.atUs),
      ...elections.links,
      ...said,
      ...markedCalls(scene, voters, RANK.detail).filter(({ atUs }) => atUs >= last.atUs),
    ],
    end: {
      ...scene.linkAfter({ ...last, atUs: toUs }, `${failures} failed since the last write`, RANK.symptom),
      details: failed.slice(-1).map((each) => `such as: ${callLink(scene, each, RANK.aside).text}`),
    },
    sinceUs: last.atUs,
    hosts: voters,
  };
}

/** For a check that has no rule of its own. A system that never worked must not read like one that has not recovered. */
export function ofOtherCheck(scene: Scene): Chain {
  const { run, nodes } = scene;
  const refused = firstRefusedWrite(run);
  const toUs = refused?.atUs ?? run.finding.atUs;
  const sinceUs = suspectFromUs(run) ?? toUs - (readFacts(run.finding.args).waitedUs ?? RETRY_US);
  const { facts, links } = electionsUntil(scene, sinceUs, toUs);
  const first = refused && callLink(scene, refused, RANK.symptom);
  const needsNoQuorum = run.finding.property === 'INV-WRITE-NEEDS-QUORUM' && !scene.havePeersTalked;
  return {
    ...(needsNoQuorum && {
      hint: 'no node has sent a packet to another; if they agree through a store, set writesNeedQuorum: false',
    }),
    opening: refused && 'No write was ever acknowledged.',
    facts,
    links: [...links, ...markedCalls(scene, nodes, RANK.context), ...unusualLines(scene, nodes, sinceUs, toUs, 2)],
    end: first
      ? { ...first, text: `the first write fails, like all after it: ${first.text}` }
      : scene.checkLink('notices the failure'),
    sinceUs,
    hosts: nodes,
  };
}
