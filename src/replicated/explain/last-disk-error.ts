/** A disk error may do its harm long before anything shows, and in a file that the failure does not name. */
import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import { callLink } from './calls.ts';
import type { Scene } from './scene.ts';

function lastOn(scene: Scene, host: number, { end, links }: Chain): Link[] {
  const error = scene
    .on(host, 0, end.atUs, 'failure', 'short-write', 'file-call')
    .findLast(({ event }) => event.type !== 'file-call' || event.errno === 'EIO' || event.errno === 'ENOSPC');
  if (error === undefined) return [];
  // A rule that has found it may have given it an arrow.
  const [own] = links.filter(({ place }) => place === error.place).sort((one, other) => one.rank - other.rank);
  return own?.rank === RANK.evidence
    ? [own]
    : [{ ...(own ?? callLink(scene, error, RANK.evidence)), rank: RANK.evidence }];
}

/** The last disk error of the node that has failed, or that a rule blames, is always a step. That alone earns it no arrow. */
export function withLastDiskError(scene: Scene, chain: Chain): Chain {
  const { hosts, end, links } = chain;
  const failed = hosts.length < scene.nodes.length ? hosts[0] : end.host;
  const errors = failed !== undefined && scene.nodes.includes(failed) ? lastOn(scene, failed, chain) : [];
  return { ...chain, links: [...errors, ...links.filter(({ place }) => place !== errors[0]?.place)] };
}
