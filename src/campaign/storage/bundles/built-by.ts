import { addedSystems, usualSystemId } from '../../../cluster/registry/registry.ts';
import { addedSystemOf } from '../../../engine/systems/known.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { isPlan } from '../../../plan/publishing/fields.ts';
import { isLoader } from '../../../plan/real-files.ts';
import { hasScenarioChanged } from '../../../scenarios/selection/withheld-texts.ts';
import { variablesChange } from '../../project.ts';
import { isOnPath } from '../../started-as.ts';
import { buildWith } from '../../workers/bullmq/build.ts';
import type { BundleContent } from '../bundle-form.ts';
import type { Versions } from './versions.ts';

type Written = Pick<Versions, 'firedrill'> &
  Partial<Versions> &
  Pick<BundleContent, 'environment' | 'project' | 'files' | 'tiedToMachine'> & {
    readonly plan?: RunPlan | { readonly system: string };
  };

/**
 * Who ran something, as bundles and campaigns name it: the version and, as its build, a digest of the sources. Two
 * checkouts of one version may be two models. For a system of the user's, the digest of its code follows.
 */
export function builtBy(
  { firedrill }: Pick<Versions, 'firedrill'>,
  of: Written['plan'] | string = usualSystemId(),
): string {
  return `${firedrill}+${buildWith(firedrill, addedSystemOf(of)?.digest).build}`;
}

/**
 * Whether a bundle comes from other sources than ours: then a run that ends otherwise is a change of the model, and says
 * nothing about determinism. Bundles without a build were written before there was one.
 */
export function isOtherBuild(bundle: Written, versions: Versions): boolean {
  const isOtherCode = bundle.firedrill !== builtBy(versions, bundle.plan);
  return isOtherCode || isOtherNode(bundle, versions) || isOtherScenario(bundle);
}

const isOtherScenario = ({ plan }: Written): boolean => isPlan(plan) && hasScenarioChanged(plan);

/**
 * Whether a bundle of a user's system comes from another version of Node. Its programs run on Node's own library, so its
 * runs and the digests of its build differ then, whether or not the code has changed. The built-in models run alike on all.
 */
export function isOtherNode({ node, plan }: Written, own: Versions): boolean {
  return node !== undefined && node !== own.node && addedSystems().some(({ id }) => id === plan?.system);
}

/** A sentence for each real server whose version or schema differs from the bundle's. They stand at the end of a build. */
export function serverChanges(bundle: Written, own: Versions): string[] {
  const { firedrill, plan } = bundle;
  const serversOf = (build: string) => [...build.matchAll(/\.([a-z]+)-([\d.]+)-([0-9a-f]{8})/g)];
  const now = serversOf(builtBy(own, plan));
  return serversOf(firedrill).flatMap(([, product, version, digest], at) => {
    const [, productNow = 'no server', versionNow = '', digestNow] = now[at] ?? [];
    if (product === productNow && version === versionNow)
      return digest === digestNow || isOtherNode(bundle, own)
        ? []
        : [`the schema or the options of ${product} have changed since the bundle was written`];
    return [
      `the bundle was written on ${product} ${version}, and this replay runs on ${productNow} ${versionNow}`.trim(),
    ];
  });
}

/** A sentence for each binary, library or part of the machine that differs from those on which a bundle was written. */
export function environmentChanges({ environment: before, plan, files }: Written): string[] {
  const now = (plan && addedSystemOf(plan)?.environment) ?? {};
  const short = (value: string): string => `${value}`.replace(/^(sha256:.{12}).*/, '$1');
  return Object.keys(before ? { ...before, ...now } : {}).flatMap((name) => {
    const [was, is] = [before![name], now[name]];
    if (was === is || (files === undefined && was === undefined && isLoader(name))) return [];
    if (files === undefined && name === 'kernel') return [];
    if (files === undefined && name === 'processor')
      return ['the bundle was written by a firedrill whose programs saw the real processor and kernel'];
    if (was === undefined) return [`${name} is loaded now, and was not when the bundle was written`];
    if (is === undefined) return [`${name} was loaded when the bundle was written, and is not now`];
    return [
      `${name.startsWith('/') ? name : `the ${name}`} differs from the bundle's: it was ${short(was)}, and is ${short(is)}`,
    ];
  });
}

/** What to say of a bundle that does not reproduce. `hasOtherFiles` says that a file which its run has read has changed. */
export function changedSince(bundle: Written & Versions, own: Versions, hasOtherFiles = false): string {
  const { firedrill, node, plan } = bundle;
  const isOwnCode = firedrill.startsWith(`${own.firedrill}+${buildWith(own.firedrill, undefined).build}.`);
  if (isOwnCode && isOtherNode(bundle, own)) {
    const how = isOnPath() ? 'the release that has it' : `npx -p node@${node} firedrill replay`;
    const remedy = `replay it on Node ${node}, for example with ${how}`;
    return `the bundle was written on Node ${node} and this is Node ${own.node}, on which a seed is another run: ${remedy}`;
  }
  const change = variablesChange(bundle.project);
  if (change !== undefined) return `${change}, so this is another run`;
  if (isOtherScenario(bundle)) return 'the steps of the scenario have changed, so this is another run';
  if (environmentChanges(bundle).length > 0)
    return 'the binaries or the machine differ, and perhaps the definition too, so this is another run';
  if (hasOtherFiles) return "a file that the bundle's run has read is not the same here";
  if (isOwnCode) return `the code or the definition of ${plan?.system} has changed since the bundle was written`;
  return `the model has changed since: written by firedrill ${firedrill} on Node ${node}, this is ${builtBy(own, plan)} on ${own.node}`;
}
