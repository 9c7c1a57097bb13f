/** Asks of any failure when a node first differed from the others, and what it did just then. */

import { type Chain, type Link, RANK } from '../../../engine/chain.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import { inFunction } from '../../../plan/site-words.ts';
import { cut } from '../../../report/explain/words.ts';
import { secondsText } from '../../../report/explanation.ts';
import { broken } from '../../../sim/invariant.ts';
import { READY } from '../../../system/definition/cluster.ts';
import { callLink, holds } from '../calls.ts';
import type { Scene } from '../scene.ts';
import { type Act, isOfSnapshot, snapshotBefore } from './acts.ts';
import { type Difference, firstDifference } from './difference.ts';
import { loweredByRestart } from './lowered.ts';

const ACTS_SHOWN = 2;
const ITEM_MAX = 16;
const DEEDS: Partial<Record<Act['kind'], string>> = {
  restart: 'restarted',
  snapshot: 'written a snapshot',
  truncation: 'cut entries off a file',
};

/** The first item in which two probed nodes differ, with their values. */
function itemOf({ own: { items }, other: { items: others } }: Difference): (string | undefined)[] {
  if (items === undefined || others === undefined) return [];
  const name = [...items.keys(), ...others.keys()].find((each) => items.get(each) !== others.get(each));
  return name === undefined ? [] : [name, items.get(name), others.get(name)];
}

function differenceLink(scene: Scene, difference: Difference): Link {
  const { own, other } = difference;
  const [name, here, there] = itemOf(difference).map((text) => cut(masked(text ?? 'missing'), ITEM_MAX));
  const peer = other.host === own.host ? 'before' : `on ${scene.names(other.host)}`;
  const text =
    name === undefined
      ? `has another digest up to ${own.position} than ${peer}`
      : `item ${name} is ${here}, and ${there} ${peer}`;
  return { ...scene.linkOf(own, text, RANK.evidence), mark: 'first difference' };
}

/** Without any other act: the last write of the value that differs, or else of any entries since the node agreed. */
function writeBefore(scene: Scene, difference: Difference): Act[] {
  const { own, agreed } = difference;
  const value = itemOf(difference)[1];
  const writes = scene
    .on(own.host, 0, own.atUs, 'write')
    .filter((each) => each.event.values.length > 0 && !isOfSnapshot(each));
  const write =
    writes.findLast((each) => value && /^v\d+$/.test(value) && holds(each, value)) ??
    writes.findLast(({ atUs }) => atUs > (agreed?.atUs ?? 0));
  return write === undefined ? [] : [{ ...callLink(scene, write, RANK.evidence), kind: 'write' }];
}

function factsOf(scene: Scene, { own, other, agreed }: Difference, { kind, frame, place }: Act): string[] {
  const isQuoted = scene.run.records[place]?.event?.type === 'print';
  const deed = isQuoted ? 'printed a line about a snapshot' : DEEDS[kind];
  const name = scene.names(own.host);
  const peer = other.host === own.host ? 'its own earlier data' : scene.names(other.host);
  const since = agreed ? `still agreed with a peer at ${secondsText(agreed.atUs)}, and ` : '';
  const why = own.items ? 'also after catching up' : `both at entry ${own.position}`;
  const where = frame?.name ? inFunction(frame.name) : '';
  return [
    `${name} ${since}differed from ${peer} at ${secondsText(own.atUs)}, ${why}.`,
    ...(deed ? [`${agreed ? 'In between' : 'Before that'} ${name} had ${deed}${where}.`] : []),
  ];
}

function including(scene: Scene, chain: Chain, act: Act, links: readonly Link[], facts: readonly string[]): Chain {
  const { kind, host, atUs, frame } = act;
  const firstWrong = { kind, node: scene.names(host), atUs, ...(frame && { place: frame }) };
  return { ...chain, firstWrong, facts: [...facts, ...chain.facts], links: [...links, ...chain.links] };
}

export function withFirstWrong(scene: Scene, chain: Chain): Chain {
  const difference = firstDifference(scene);
  if (difference === undefined || (difference.agreed?.atUs ?? 0) > chain.end.atUs) {
    const act = chain.isLocal ? undefined : loweredByRestart(scene, chain);
    return act === undefined ? chain : including(scene, chain, act, [act], []);
  }
  const { own } = difference;
  const shown = differenceLink(scene, difference);
  const earlier = difference.acts.filter(({ atUs }) => atUs <= chain.end.atUs).slice(-ACTS_SHOWN);
  const acts = earlier.length > 0 ? earlier : writeBefore(scene, difference);
  const last = acts.at(-1) ?? { ...shown, kind: 'unknown' };
  const links = [
    ...(own.items === undefined && own.place === chain.end.place ? [] : [shown]),
    ...acts.map((act) => ({ ...act, afterFaultOn: own.host })).reverse(),
    ...snapshotBefore(scene, last),
  ];
  return including(scene, chain, last, links, factsOf(scene, difference, last));
}

/** The chain of unequal digests has only its end. The rest is the question above. */
export function ofDigests(scene: Scene): Chain | undefined {
  const { site, args, atUs } = scene.run.finding;
  const { on, position, other } = readFacts(args);
  const host = scene.hostOf(on);
  const report = scene.on(host ?? -1, atUs, atUs, 'digest').at(-1);
  if (site !== READY.digest || report === undefined) return undefined;
  const text = `has another digest up to ${position} than ${other} had`;
  const end = scene.linkOf(report, text, RANK.evidence);
  const sinceUs = firstDifference(scene)?.agreed?.atUs ?? 0;
  return {
    facts: [],
    links: [],
    end,
    sinceUs,
    hosts: [report.host, scene.hostOf(other) ?? broken(`${other} is no node`)],
  };
}
