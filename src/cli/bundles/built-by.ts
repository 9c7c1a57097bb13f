import { ownBuild } from '../../campaign/bullmq/build.ts';
import { addedSystem } from '../../systems/registry.ts';
import type { Versions } from './versions.ts';

/**
 * Who ran something, as bundles and campaigns name it: the version and, as its build, a digest of the sources. Two
 * checkouts of one version may be two models.
 */
export function builtBy({ firedrill }: Pick<Versions, 'firedrill'>): string {
  const code = addedSystem()?.digest;
  return `${firedrill}+${ownBuild(firedrill).build}${code === undefined ? '' : `.${code}`}`;
}

/**
 * Whether a bundle comes from other sources than ours: then a run that ends otherwise is a change of the model, and says
 * nothing about determinism. Bundles without a build were written before there was one.
 */
export function isOtherBuild(bundle: Pick<Versions, 'firedrill'>, versions: Versions): boolean {
  return bundle.firedrill !== builtBy(versions);
}

/** What to say of a bundle that does not reproduce. */
export function changedSince({ firedrill, node }: Versions, own: Versions): string {
  return `the model has changed since: written by firedrill ${firedrill} on Node ${node}, this is ${builtBy(own)} on ${own.node}`;
}
