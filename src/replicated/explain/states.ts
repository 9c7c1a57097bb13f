/** The chain of states that cannot be right, such as two leaders in one term. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { neededFilesOf } from '../../plan/losses.ts';
import { countText } from '../../report/explain/words.ts';
import { firstItem, itemAt } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import { BALLOT_HINT, termText } from '../../system/definition/terms.ts';
import { kindsOf } from '../../system/explain/losses.ts';
import { failureOf } from '../checks/table.ts';
import { callLink } from './calls.ts';
import { electionLink, electionsUntil, voteLinks, wonUs } from './elections.ts';
import { lossLinks, markedCalls } from './files.ts';
import { fallsBelow } from './first-wrong/lowered.ts';
import { unusualLines } from './printed.ts';
import type { Scene } from './scene.ts';

const ACTS_SHOWN = 3;

/** A node that has restarted may have forgotten something. The order of its last messages and file calls shows how. */
function beforeRestart(scene: Scene, host: number, fromUs: number, toUs: number): Link[] {
  const [stop] = scene.on(host, fromUs, toUs, 'stop');
  if (stop === undefined) return [];
  const changes = scene.on(host, fromUs, stop.atUs, 'write', 'sync-begin', 'rename', 'create');
  const acts = [
    ...scene.messages(host, scene.nodes, fromUs, stop.atUs).slice(0, 1),
    ...changes.slice(0, ACTS_SHOWN - 1),
  ];
  const paths = changes.map(({ event }) => ('to' in event ? event.to : event.path));
  const synced = scene.on(host, fromUs, stop.atUs, 'sync-end')[0]?.place ?? Infinity;
  const links = acts.map((act): Link => {
    const isEarly = 'address' in act.event && act.place < synced;
    return {
      ...callLink(scene, act, isEarly ? RANK.evidence : RANK.context),
      blame: isEarly ? { mark: 'before any sync' } : undefined,
      beforeStop: true,
    };
  });
  return [...links, ...lossLinks(scene, host, paths, stop.atUs, stop.atUs)];
}

function ofTwoLeaders(scene: Scene): Chain | undefined {
  const { term, ballot } = readFacts(scene.run.finding.args);
  const both = scene
    .all('election')
    .filter(({ event }) => (ballot === undefined ? event.term === term : event.ballot === ballot))
    .slice(-2)
    .sort((one, other) => wonUs(scene, one) - wonUs(scene, other));
  if (both.length < 2) return undefined;
  const [firstUs = 0, toUs = 0] = both.map((each) => wonUs(scene, each));
  const sinceUs = firstUs - SECOND;
  const leaders = both.map(({ host }) => host);
  const votes = both.flatMap((each) => voteLinks(scene, each, RANK.evidence, 'vote'));
  const restarted = scene.nodes.filter((host) => scene.on(host, votes[0]?.atUs ?? sinceUs, toUs, 'stop').length > 0);
  const voter = restarted.find((host) => host === votes[0]?.host) ?? restarted.find((host) => host !== leaders[0]);
  const reaches = both.map((each) => {
    const voters = scene.votersAt(each.atUs);
    const heard = scene.heardBy(each.host, wonUs(scene, each) - SECOND / 2, wonUs(scene, each));
    return `${scene.names(each.host)} had ${countText(voters.length, 'voter')}, and in the 500 ms before its election got packets from ${scene.names(...heard) || 'no peer'}.`;
  });
  const elections = both.map((each) => electionLink(scene, each, RANK.evidence));
  const falls = fallsBelow(scene, firstItem(both).event.term ?? 0, itemAt(both, 1).atUs)
    .filter(({ atUs }) => atUs >= sinceUs)
    .sort((one, other) => Number(other.host === leaders[1]) - Number(one.host === leaders[1]));
  const lead =
    voter === undefined
      ? both.flatMap((each) => voteLinks(scene, each, RANK.evidence, 'count'))
      : [
          ...votes.map((vote) => ({ ...vote, beforeStop: true })),
          ...beforeRestart(scene, voter, votes[0]?.atUs ?? sinceUs, toUs),
          ...markedCalls(scene, [voter], RANK.context).filter(({ atUs }) => atUs >= sinceUs),
        ];
  return {
    symptom: `${scene.names(...leaders)} both led in ${termText(firstItem(both).event)}`,
    // A node that has restarted may have forgotten its term or its vote, and ballots would hide that.
    hint: ballot === undefined && restarted.length + falls.length === 0 ? BALLOT_HINT : '',
    facts: [`${scene.names(...restarted) || 'No node'} stopped during the two elections.`, ...reaches],
    links: [{ ...firstItem(elections), afterFaultOn: undefined }, ...falls.slice(0, ACTS_SHOWN), ...lead],
    end: { ...itemAt(elections, 1), mark: 'the second leader' },
    sinceUs,
    hosts: scene.nodes,
  };
}

/** The losses that further runs have shown the failure to need, on the node itself if it has had any. */
export function lossesBehind(scene: Scene, host: number): Link[] {
  const { run } = scene;
  const needed = neededFilesOf(run.finding) ?? [];
  const links = [host, ...scene.nodes].flatMap((node) => {
    const lost = scene.on(node, 0, run.finding.atUs, 'loss').map(({ event: { undone } }) => undone.to ?? undone.path);
    const paths = lost.filter((path) => kindsOf(run, path).some((kind) => needed.includes(kind)));
    return lossLinks(scene, node, paths, 0, run.finding.atUs);
  });
  return links.slice(0, 1);
}

export function ofWrongState(scene: Scene): Chain | undefined {
  const { site, args, atUs } = scene.run.finding;
  const host = scene.hostOf(readFacts(args).on);
  if (site === READY.oneLeader) return ofTwoLeaders(scene);
  const [before, now] = scene
    .on(host ?? -1, 0, atUs, 'state')
    .slice(-2)
    .map((each) => scene.linkAfter(each, itemAt(scene.run.records, each.place).text, RANK.evidence));
  const isReady = Object.values<string>(READY).includes(site) || failureOf(scene.run.finding)?.switch === 'properties';
  if (!isReady || before === undefined || now === undefined) return undefined;
  const { facts, links } = electionsUntil(scene, before.atUs, atUs);
  return {
    facts,
    links: [
      before,
      ...links,
      ...lossesBehind(scene, now.host),
      ...unusualLines(scene, [now.host], before.atUs, atUs, 3),
    ],
    end: { ...now, afterFaultOn: host },
    sinceUs: before.atUs,
    hosts: [now.host],
  };
}
