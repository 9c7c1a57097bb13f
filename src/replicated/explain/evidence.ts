/** The one rule for arrows that blame a failed call or a missing sync. Any run has many such calls, and most are harmless. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { partOf } from '../../faults/kind.ts';
import { neededFilesOf } from '../../plan/losses.ts';
import { broken } from '../../sim/invariant.ts';
import { kindsOf } from '../../system/explain/losses.ts';
import { hasValue } from '../../system/explain/story.ts';
import { kindOfName } from './calls.ts';
import type { Scene } from './scene.ts';

const UNPROVED = 'Nothing in this run shows that this has caused the failure.';

/** Whether a changed run has passed without what the link blames: the loss of its file, its disk error, or the next stop. */
function isNeeded(scene: Scene, { atUs, host, place, blame }: Link): boolean {
  const { run, moments } = scene;
  const isTested = (fault?: { event: { fault: { label: string } } }): boolean =>
    run.needed?.has(fault?.event.fault.label ?? '') === true;
  const faults = scene.all('fault').filter(({ event }) => event.hosts.includes(host));
  const [stop] = scene.on(host, atUs, Infinity, 'stop');
  if (blame?.path === undefined) return isTested(faults.find((each) => each.atUs === stop?.atUs));
  const spared = moments.flatMap(({ loss, cause }) => (loss && cause ? loss.kind : []));
  if (kindsOf(run, blame.path).some((kind) => [...spared, ...(neededFilesOf(run.finding) ?? [])].includes(kind)))
    return true;
  const kindOfFile = kindOfName(blame.path);
  const hasFailed = scene
    .on(host, 0, atUs, 'failure', 'short-write')
    .findLast((each) => each.place <= place && kindOfName(each.event.path) === kindOfFile);
  const ofDisk = faults.filter((each) => partOf(each.event.fault.kind) === 'disk');
  return hasFailed !== undefined && isTested(ofDisk.findLast((each) => each.atUs <= hasFailed.atUs));
}

/** What ties a suspect call to the failure: its value, its file, or a changed run. */
function evidenceFor(scene: Scene, { lostValue, failedFiles = [], end, links }: Chain, link: Link): string | undefined {
  const { path, values = [], isError } = link.blame ?? broken('a suspect call has no blame');
  if (lostValue !== undefined && hasValue(values, lostValue))
    return `it is about ${lostValue}, which too few disks had`;
  const isOfFile = (file: string | undefined): boolean => !!file && !!path && kindOfName(file) === kindOfName(path);
  // Any power loss takes the end of a log. Where an error has harmed that file too, the file speaks only for the error.
  const hasRival = !isError && links.some(({ blame }) => blame?.isError && isOfFile(blame.path));
  if (failedFiles.some(isOfFile) && !hasRival) return `${scene.names(end.host)} failed on such a file`;
  return isNeeded(scene, link) ? 'the failure went away in a run without that fault or loss' : undefined;
}

/** A suspect without evidence gets neither its arrow nor its sentences. It gives way to other steps. */
export function withEvidence(scene: Scene, chain: Chain): Chain {
  const facts: string[] = [];
  const links = chain.links.map((link): Link => {
    const { blame, rank, details = [] } = link;
    if (blame === undefined) return link;
    const evidence = evidenceFor(scene, chain, link);
    // Every power loss takes some write, so that is a step only if the rule of this chain has asked for it.
    const isBystander = rank > RANK.evidence && scene.run.records[link.place]?.event?.type === 'write';
    const lowered = isBystander ? RANK.aside : Math.max(rank, RANK.context);
    if (evidence === undefined)
      return { ...link, rank: lowered, details: [...details, ...(blame.mark ? [UNPROVED] : [])] };
    facts.push(...(blame.facts ?? []));
    if (blame.mark === undefined) return link;
    return { ...link, rank: RANK.evidence, mark: blame.mark, details: [...details, `Marked because ${evidence}.`] };
  });
  return { ...chain, links, facts: [...new Set(facts), ...chain.facts] };
}
