import { buildWith } from '../../campaign/bullmq/build.ts';
import { addedSystems, usualSystemId } from '../../systems/registry.ts';
import type { Versions } from './versions.ts';

type Written = Pick<Versions, 'firedrill'> & { readonly plan?: { readonly system: string } };

/**
 * Who ran something, as bundles and campaigns name it: the version and, as its build, a digest of the sources. Two
 * checkouts of one version may be two models. For a system of the user's, the digest of its code follows.
 */
export function builtBy({ firedrill }: Pick<Versions, 'firedrill'>, system = usualSystemId()): string {
  return `${firedrill}+${buildWith(firedrill, addedSystems().find(({ id }) => id === system)?.digest).build}`;
}

/**
 * Whether a bundle comes from other sources than ours: then a run that ends otherwise is a change of the model, and says
 * nothing about determinism. Bundles without a build were written before there was one.
 */
export function isOtherBuild(bundle: Written, versions: Versions): boolean {
  return bundle.firedrill !== builtBy(versions, bundle.plan?.system);
}

/** What to say of a bundle that does not reproduce. */
export function changedSince({ firedrill, node, plan }: Written & Versions, own: Versions): string {
  return `the model has changed since: written by firedrill ${firedrill} on Node ${node}, this is ${builtBy(own, plan?.system)} on ${own.node}`;
}
