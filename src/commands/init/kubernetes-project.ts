/** `init` for a cluster that Kubernetes manifests, a chart or a kustomization describe. */

import { globSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { looseText } from '../../plan/input/text.ts';
import { UserError } from '../../plan/user-error.ts';
import { BYTES_MAX, MANIFEST_NAME, type Manifest } from '../../programs/containers/kubernetes/documents.ts';
import { containersIn, isInstalled } from '../../programs/containers/kubernetes/project.ts';
import { hasStatefulSet, looksLikeManifest } from '../../programs/containers/kubernetes/signs.ts';
import { isChart, isKustomization } from '../../programs/containers/kubernetes/tools.ts';
import { deployed, manifestsOf } from '../../system/definition/kubernetes/kubernetes.ts';
import { quoted } from '../../system/project/names.ts';
import { type InitOptions, nameOf } from '../../system/project/options.ts';
import { initialiseDescribed, quotedPath } from './described-cluster.ts';
import { hasNodeService } from './languages.ts';

const SEARCHED = ['*', '*/*', '*/*/*', '*/*/*/*'].map((pattern) => `${pattern}.{yaml,yml,json}`);
const NOT_SEARCHED = /^(node_modules|vendor|target|reports|tests?|testdata|examples?)$/;

function textOf(file: string): string {
  const status = statSync(file, { throwIfNoEntry: false });
  return status?.isFile() && status.size <= BYTES_MAX ? looseText(readFileSync(file)) : '';
}

/** The chart or kustomization that a file belongs to, or else the manifests beside it. */
function sourcesOf(file: string): string[] {
  const folder = dirname(file);
  const parts = folder.split('/');
  const chart = ['.', ...parts.map((_, at) => parts.slice(0, at + 1).join('/'))].find(isChart);
  if (chart !== undefined) return [chart];
  if (isKustomization(folder)) return [folder];
  const siblings = globSync('*', { cwd: folder })
    .filter((name) => MANIFEST_NAME.test(name))
    .sort()
    .map((name) => join(folder, name));
  const manifests = siblings.filter((each) => looksLikeManifest(textOf(each)));
  return manifests.length === siblings.length && folder !== '.' ? [folder] : manifests;
}

/** In the project of a Node service, a StatefulSet is usually only its database. */
export function manifestPathsOf(options: InitOptions): string[] | undefined {
  const { kubernetes = [] } = options;
  if (kubernetes.length > 0) return kubernetes.includes('none') ? undefined : [...kubernetes];
  if ((options.entry ?? options.package) !== undefined || hasNodeService()) return undefined;
  const files = globSync(SEARCHED, { exclude: (path) => NOT_SEARCHED.test(basename(path)) }).sort();
  const sets = files.filter((file) => looksLikeManifest(textOf(file)) && hasStatefulSet(textOf(file)));
  const found = [...new Set(sets.map((file) => sourcesOf(file).join('\n')))];
  if (found.length < 2) return found[0]?.split('\n');
  throw new UserError(
    `there are StatefulSets in several places: ${found.map((each) => each.split('\n')[0]).join(', ')}`,
    'name the one to test with --kubernetes PATH, or pass --kubernetes none',
  );
}

const replicasOf = ({ value }: Manifest): number => Number(Object(value['spec']).replicas ?? 1);

export function initialiseKubernetes(paths: readonly string[], options: InitOptions) {
  const { values = [] } = options;
  const chart = paths.find(isChart);
  const release = chart && nameOf(undefined, basename(resolve(chart)).replace(/(-\d.*)?\.tgz$/, ''));
  const ofChart = release === undefined ? {} : { release, values };
  if (chart === undefined && values.length > 0)
    throw new UserError('--values is for a chart', 'name one with --kubernetes');
  const manifests = manifestsOf(paths, ofChart);
  const workloads = manifests.filter((each) => isInstalled(each) && containersIn(each).length > 0);
  const ofKind = (kind: string): Manifest[] =>
    workloads.filter((each) => each.kind === kind).sort((one, other) => replicasOf(other) - replicasOf(one));
  const [set, ...others] = [...ofKind('StatefulSet'), ...ofKind('Deployment')];
  if (set === undefined) deployed(manifests, ofChart);
  const urls = (list: readonly string[]): string =>
    list.map((path) => `new URL(${quotedPath(path)}, import.meta.url)`).join(', ');
  const images = [...new Set(workloads.flatMap(containersIn).map(({ image }) => String(image)))];
  const jobs = ofKind('Job').map(({ name }) => name);
  const cluster = {
    template: 'kubernetes.template',
    values: {
      NAME: quoted(nameOf(options.name, set!.name)),
      FILES: paths.length === 1 ? urls(paths) : `[${urls(paths)}]`,
      CHART:
        release === undefined
          ? ''
          : `\n  // For helm template.\n  release: ${quoted(release)},\n  values: [${urls(values)}],`,
      SET: quoted(set!.name),
    },
    build: [],
    found: {
      manifests: paths.join(', '),
      images: images.join(', '),
      nodes: `the ${replicasOf(set!)} pods of ${set!.kind} ${set!.name}`,
      ...(jobs.length > 0 && { jobs: jobs.join(', ') }),
    },
    notes: others.map(
      ({ name }) => `${name} runs too, but is not among the nodes. If it does not matter, list it under \`without\`.`,
    ),
    missing:
      replicasOf(set!) < 3 ? [`${set!.name} has fewer than three replicas. Give it the number that you deploy.`] : [],
    check: () => deployed(manifests, ofChart),
  };
  return initialiseDescribed(cluster, options);
}
