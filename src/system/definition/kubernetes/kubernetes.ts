/** Turns Kubernetes manifests into the services and jobs of a definition. docs/reference/kubernetes.md lists the keys. */

import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { UserError } from '../../../plan/user-error.ts';
import { type Manifest, readManifests } from '../../../programs/containers/kubernetes/documents.ts';
import { ignoring, LABEL } from '../../../programs/containers/kubernetes/keys.ts';
import type { ContainerSpec } from '../../../programs/containers/kubernetes/pod-form.ts';
import {
  annotationOf,
  containersIn,
  KubernetesProject,
  reject,
  titleOf,
  type Workload,
} from '../../../programs/containers/kubernetes/project.ts';
import { type PodFacts, TEMPLATE } from '../../../programs/containers/kubernetes/variables.ts';
import { type Composed, hostOf } from '../compose.ts';
import { checkForm, HOSTS_MAX, requireKnown } from '../form.ts';
import { uidFrom } from '../pod-context.ts';
import { companionsOf, type Pod, type PodContainer, type PodSet } from '../pods.ts';
import type { Entry, ImageProgram } from '../programs.ts';
import { ENTRY } from '../programs-form.ts';
import { given, lifecycleOf, processOf } from './containers.ts';
import { contextOf, sharedContextOf } from './context.ts';
import { declareSecretsIn, secretIn } from './secrets.ts';
import { linksIn, servicesOf } from './services.ts';
import { claimsOf, disksOf } from './volumes.ts';

export interface KubernetesOptions {
  /** Images to use in the place of the manifests', by the name of an image with or without its tag. */
  readonly images?: Readonly<Record<string, Entry>>;
  /** What to leave out: a workload by its name, any object as `KIND/NAME`, or a container as `WORKLOAD/CONTAINER`. */
  readonly without?: readonly string[];
  /** Keys and kinds to run without, although they change behaviour. Each refusal names the word to list. */
  readonly ignore?: readonly string[];
  /** The namespace of the objects that name none. The default is `default`. */
  readonly namespace?: string;
  /** For a chart: the name of the release, by default `release`, and files with values. */
  readonly release?: string;
  readonly values?: readonly Entry[];
  /** A replaced pod keeps its address, as with a network plugin that reserves one for each pod of a set. */
  readonly keepAddresses?: boolean;
  /** Whether a new claim has the folder `lost+found`, as on ext4. Without the option it has none, and a gate says so. */
  readonly lostAndFound?: boolean;
}

export interface Deployed extends Composed {
  /** A value of a Secret, as the pods get it. Give it to an adapter under `env`. */
  secret(name: string, key: string): string;
}

const NAMES = z.array(z.string());
const ARGUMENTS = z.strictObject({
  files: z.array(ENTRY).min(1),
  images: z.record(z.string(), ENTRY).optional(),
  without: NAMES.optional(),
  ignore: NAMES.optional(),
  namespace: LABEL.optional(),
  release: LABEL.optional(),
  values: z.array(ENTRY).optional(),
  keepAddresses: z.boolean().optional(),
  lostAndFound: z.boolean().optional(),
});

const pathOf = (file: Entry): string => (file instanceof URL ? fileURLToPath(file) : resolve(file));
const withoutTag = (image: string): string => image.replace(/(:[\w.-]+)?(@.*)?$/, '');
const isPreInstall = (workload: Workload): boolean =>
  workload.kind === 'Job' && annotationOf(workload, 'helm.sh/hook').includes('pre-install');

function podNamesOf({ kind, name, spec }: Workload): string[] {
  return kind === 'Job'
    ? [name]
    : Array.from({ length: Math.min(spec.replicas, HOSTS_MAX + 1) }, (_, at) => `${name}-${at}`);
}

/** The container whose crashes are findings and whose paths the traces use: `kubectl`'s default, unless another has the data. */
function mainOf({ spec: { template, volumeClaimTemplates } }: Workload): ContainerSpec {
  const { containers } = template.spec;
  const hasClaim = ({ volumeMounts }: ContainerSpec): boolean =>
    volumeMounts.some(
      ({ name, readOnly }) => !readOnly && volumeClaimTemplates.some(({ metadata }) => metadata.name === name),
    );
  const named = template.metadata.annotations['kubectl.kubernetes.io/default-container'];
  return containers.find(({ name }) => name === named) ?? containers.find(hasClaim) ?? containers[0]!;
}

/** The labels that Kubernetes adds to those of the template. */
function addedLabels({ kind, namespace, spec }: Workload, name: string, ordinal: number): Record<string, string> {
  if (kind === 'StatefulSet')
    return { 'statefulset.kubernetes.io/pod-name': name, 'apps.kubernetes.io/pod-index': `${ordinal}` };
  if (kind !== 'Job' || spec.manualSelector) return {};
  const uid = uidFrom(`Job ${namespace}/${name}`);
  return {
    'job-name': name,
    'batch.kubernetes.io/job-name': name,
    'controller-uid': uid,
    'batch.kubernetes.io/controller-uid': uid,
  };
}

function factsOf(
  project: KubernetesProject,
  workload: Workload,
  name: string,
  ordinal: number,
  options: KubernetesOptions,
): PodFacts {
  const { metadata, spec } = workload.spec.template;
  return {
    project,
    workload,
    name,
    labels: { ...metadata.labels, ...addedLabels(workload, name, ordinal) },
    address: workload.kind === 'Job' ? undefined : `{ip:${hostOf(name)}}`,
    keepsAddress: options.keepAddresses === true,
    uid: uidFrom(`${workload.namespace}/${name}`),
    links: linksIn(project, workload.namespace, spec.enableServiceLinks),
  };
}

function setOf(workload: Workload, ordinal: number): PodSet | undefined {
  const { kind, name, spec } = workload;
  if (kind !== 'StatefulSet' && kind !== 'Deployment') return undefined;
  const { labels } = spec.template.metadata;
  const optional = {
    label: ['app', 'app.kubernetes.io/name', ...Object.keys(labels)].find((key) => labels[key] === name),
    isOrdered: kind === 'StatefulSet' && spec.podManagementPolicy !== 'Parallel',
    strategy: (spec.updateStrategy ?? spec.strategy)?.type,
    minReadySeconds: spec.minReadySeconds,
  };
  return { kind, name, ordinal, image: mainOf(workload).image, ...given(optional) };
}

function programOf(facts: PodFacts, ordinal: number, { images = {} }: KubernetesOptions): ImageProgram {
  const { project, workload, name } = facts;
  const { spec } = workload.spec.template;
  const isStateful = workload.kind === 'StatefulSet';
  const replacements = new Map(Object.entries(images));
  const imageOf = ({ image }: ContainerSpec): Entry =>
    replacements.get(image) ?? replacements.get(withoutTag(image)) ?? image;
  const companion = (each: ContainerSpec): PodContainer => ({
    ...lifecycleOf(facts, each),
    ...processOf(facts, each, imageOf(each)),
  });
  const main = mainOf(workload);
  const set = setOf(workload, ordinal);
  const pod: Pod = {
    ...lifecycleOf(facts, main),
    ...(spec.terminationGracePeriodSeconds !== undefined && { graceSeconds: spec.terminationGracePeriodSeconds }),
    ...given({
      initContainers: spec.initContainers.map((each) => ({
        ...companion(each),
        ...given({ keepsRunning: each.restartPolicy === 'Always' }),
      })),
      sidecars: spec.containers.flatMap((each, at) =>
        each === main ? [] : { ...companion(each), ...given({ startsFirst: at < spec.containers.indexOf(main) }) },
      ),
      sharesProcesses: spec.shareProcessNamespace,
      namespace: workload.namespace,
      subdomain: isStateful ? workload.spec.serviceName : spec.hostname && spec.subdomain,
      services: servicesOf(facts),
      set,
    }),
  };
  const process = processOf(facts, main, imageOf(main));
  const disks = disksOf(
    facts,
    [process, ...companionsOf(pod)].flatMap(({ volumes = [] }) => volumes),
  );
  // Helm installs a chart when its pre-install hooks have completed, and an ordered set makes a pod when the one before it is ready.
  const hooks = isPreInstall(workload)
    ? []
    : project.workloads.filter(isPreInstall).map((job) => [hostOf(job.name), 'completed']);
  const needs = [
    ...hooks,
    ...(set?.isOrdered && ordinal > 0 ? [[hostOf(`${workload.name}-${ordinal - 1}`), 'healthy']] : []),
  ];
  return {
    ...process,
    hostname: (!isStateful && spec.hostname) || name.slice(0, 63),
    ...(set && { restart: 'always' }),
    ...(needs.length > 0 && { dependsOn: Object.fromEntries(needs) }),
    ...(Object.keys(disks).length > 0 && { disks }),
    pod,
  };
}

/** What only shows when the objects are seen together. */
function requireSimulated(project: KubernetesProject): void {
  const { workloads, ignore } = project;
  const hosts = new Set<string>();
  const claims = new Set<string>();
  for (const workload of workloads) {
    const { containers, volumes } = workload.spec.template.spec;
    const leaveOut = `list ${workload.name} under \`without\``;
    if (workload.kind === 'Job' && containers.length > 1)
      reject(
        workload,
        [...TEMPLATE, 'containers'],
        'a job with several containers is not simulated',
        `list all but one as ${workload.name}/CONTAINER under \`without\``,
      );
    for (const name of podNamesOf(workload)) {
      if (hosts.has(hostOf(name)))
        reject(workload, ['metadata', 'name'], `two pods would be called ${name}`, `rename one, or ${leaveOut}`);
      if (hosts.add(hostOf(name)).size > HOSTS_MAX)
        reject(workload, ['spec', 'replicas'], `there are more than ${HOSTS_MAX} pods`, `lower it, or ${leaveOut}`);
      for (const [at, { name: volume, persistentVolumeClaim: claim }] of volumes.entries()) {
        const isReplaced = workload.spec.volumeClaimTemplates.some(({ metadata }) => metadata.name === volume);
        if (claim === undefined || isReplaced) continue;
        const problem = `several pods mount the claim ${claim.claimName}, and a disk that hosts share is not simulated`;
        const isShared = claims.has(`${workload.namespace} ${claim.claimName}`);
        if (isShared && ignore.includes('claimName')) project.noteIgnored(workload, 'claimName', claim);
        else if (isShared)
          reject(
            workload,
            [...TEMPLATE, 'volumes', at, 'persistentVolumeClaim', 'claimName'],
            problem,
            `use volumeClaimTemplates, or give each pod an empty disk: ${ignoring('claimName')}`,
          );
        claims.add(`${workload.namespace} ${claim.claimName}`);
      }
    }
  }
}

export function manifestsOf(files: Entry | readonly Entry[], options: KubernetesOptions): Manifest[] {
  checkForm('kubernetes', ARGUMENTS, { ...options, files: [files].flat() });
  const { namespace = 'default', release = 'release', values = [] } = options;
  return readManifests([files].flat().map(pathOf), { namespace, release, values: values.map(pathOf) });
}

export function deployed(manifests: readonly Manifest[], options: KubernetesOptions): Deployed {
  const { images = {}, without = [], ignore = [], lostAndFound } = options;
  const workloads = manifests.filter((each) => containersIn(each).length > 0);
  const used = workloads.flatMap(containersIn).map(({ image }) => String(image));
  const parts = workloads.flatMap((each) => [
    each.name,
    ...containersIn(each).map(({ name }) => `${each.name}/${name}`),
  ]);
  // A misspelt name under `images` would let another image be tested than the user believes.
  requireKnown('kubernetes: images: the input', Object.keys(images), [...used, ...used.map(withoutTag)]);
  requireKnown('kubernetes: without: the input', without, [...parts, ...manifests.map(titleOf)]);
  const project = new KubernetesProject(manifests, without, ignore);
  requireSimulated(project);
  const result: Composed = { services: {}, jobs: {} };
  const shared = { ...sharedContextOf(project), ...given({ keepsAddress: options.keepAddresses }) };
  const sets = project.workloads.map((each) =>
    podNamesOf(each).map((name, at) => factsOf(project, each, name, at, options)),
  );
  for (const [ordinal, facts] of sets.flatMap((set) => [...set.entries()])) {
    const program = programOf(facts, ordinal, options);
    const ofClaims = lostAndFound === undefined ? {} : { lostAndFound: lostAndFound ? claimsOf(facts) : [] };
    const pod = { ...program.pod!, context: { ...contextOf(facts, sets.flat(), program), ...shared, ...ofClaims } };
    result[facts.workload.kind === 'Job' ? 'jobs' : 'services'][hostOf(facts.name)] = { ...program, pod };
  }
  if (Object.keys(result.services).length === 0)
    throw new UserError(
      'kubernetes: the manifests have no StatefulSet or Deployment with a pod',
      'name the files that have them',
    );
  declareSecretsIn(project);
  // Configs spread the result into their definition, which has no such key.
  return Object.defineProperty(result, 'secret', { value: secretIn.bind(null, project) }) as Deployed;
}
