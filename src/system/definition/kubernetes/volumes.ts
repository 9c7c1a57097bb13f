/** The volumes of a pod's manifest, as mounts of its containers and as disks. */

import { posix } from 'node:path';
import type { Claim, ContainerSpec, VolumeSpec } from '../../../programs/containers/kubernetes/pod-form.ts';
import { reject } from '../../../programs/containers/kubernetes/project.ts';
import {
  downwardValue,
  entriesOf,
  entryOf,
  expanded,
  type PodFacts,
  TEMPLATE,
} from '../../../programs/containers/kubernetes/variables.ts';
import type { Volume } from '../image-programs.ts';
import { ACCOUNT_TOKEN } from '../pod-context.ts';
import type { ImageProgram } from '../programs.ts';

type Contents = NonNullable<Volume['contents']>;
type Projection = Pick<
  NonNullable<VolumeSpec['projected']>['sources'][number],
  'configMap' | 'secret' | 'downwardAPI' | 'serviceAccountToken'
>;

const BYTES_MIN = 4_096;

function projected(
  pod: PodFacts,
  container: ContainerSpec,
  { configMap, secret, downwardAPI, serviceAccountToken }: Projection,
  usualMode = 0o644,
): Contents {
  if (serviceAccountToken)
    return { [posix.normalize(serviceAccountToken.path)]: { data: ACCOUNT_TOKEN, mode: usualMode } };
  const source = configMap ?? secret;
  const kind = configMap ? 'ConfigMap' : 'Secret';
  const all = Object.keys((source && entriesOf(pod, kind, source)) ?? {}).map((key) => ({
    key,
    path: key,
    mode: undefined,
  }));
  const ofKeys = (source?.items?.length ? source.items : all).map((item) => ({
    ...item,
    data: entryOf(pod, kind, source!, item.key),
  }));
  const ofFields = (downwardAPI?.items ?? []).map((item) => ({
    ...item,
    data: Buffer.from(downwardValue(pod, container, item) ?? ''),
  }));
  return Object.fromEntries(
    [...ofKeys, ...ofFields].flatMap(({ path, data, mode = usualMode }) =>
      data === undefined ? [] : [[posix.normalize(path), { data, mode }]],
    ),
  );
}

/** Undefined for a volume that programs write to. */
function contentsOf(pod: PodFacts, container: ContainerSpec, volume: VolumeSpec): Contents | undefined {
  const { configMap, secret, downwardAPI, projected: several } = volume;
  const single = { configMap, downwardAPI, secret: secret && { ...secret, name: secret.secretName } };
  const given = several ?? configMap ?? secret ?? downwardAPI;
  return (
    given &&
    Object.assign(
      {},
      ...(several?.sources ?? [single]).map((each) => projected(pod, container, each, given.defaultMode)),
    )
  );
}

function below(contents: Contents, subPath: string): Contents {
  const inside = Object.entries(contents).filter(([path]) => subPath === '' || `${path}/`.startsWith(`${subPath}/`));
  return Object.fromEntries(inside.map(([path, file]) => [path.slice(subPath.length).replace(/^\//, ''), file]));
}

/** A template of claims wins over a volume of the same name. */
function volumeNamed({ workload }: PodFacts, name: string): VolumeSpec | undefined {
  const { volumeClaimTemplates, template } = workload.spec;
  if (volumeClaimTemplates.some(({ metadata }) => metadata.name === name)) return undefined;
  const volume = template.spec.volumes.find((each) => each.name === name);
  return (
    volume ??
    reject(workload, TEMPLATE, `a container mounts ${name}, and there is no such volume`, 'add it under volumes')
  );
}

/** A volume without a source is an `emptyDir`. One whose source is ignored keeps its files, as most sources do. */
function lastingOf(volume: VolumeSpec | undefined): Volume['lasts'] {
  if (volume?.emptyDir?.medium === 'Memory') return 'boot';
  return volume && (volume.emptyDir ?? volume.ephemeral ?? Object.keys(volume).length === 1) ? 'pod' : undefined;
}

export function mountsOf(pod: PodFacts, container: ContainerSpec, variables: ReadonlyMap<string, string>): Volume[] {
  return container.volumeMounts.map(({ name, mountPath, readOnly, subPath: given, subPathExpr }): Volume => {
    const volume = volumeNamed(pod, name);
    const target = posix.resolve('/', mountPath);
    const subPath = posix.normalize(given || expanded(subPathExpr ?? '', variables, pod)).replace(/^\.$|\/$/, '');
    const contents = volume && contentsOf(pod, container, volume);
    if (contents !== undefined) {
      const isInnerFolder = subPath !== '' && !Object.hasOwn(contents, subPath);
      return { target, contents: below(contents, subPath), ...(isInnerFolder && { subPath }) };
    }
    const lasts = lastingOf(volume);
    const isReadOnly = readOnly || volume?.persistentVolumeClaim?.readOnly;
    return {
      target,
      name,
      ...(subPath && { subPath }),
      ...(lasts && { lasts }),
      ...(isReadOnly && { readOnly: true }),
    };
  });
}

/** The names of the volumes that have a file system of their own. */
export function claimsOf({ workload: { spec } }: PodFacts): string[] {
  const volumes = spec.template.spec.volumes.filter((each) => each.persistentVolumeClaim ?? each.ephemeral);
  return [...spec.volumeClaimTemplates.map(({ metadata }) => metadata.name), ...volumes.map(({ name }) => name)];
}

/** Each claim that a container mounts is a disk. So is an `emptyDir` with a `sizeLimit`. */
export function disksOf(pod: PodFacts, mounts: readonly Volume[]): NonNullable<ImageProgram['disks']> {
  const { project, workload } = pod;
  const storageOf = (claim: Claim | undefined): number | undefined => claim?.resources?.requests?.['storage'];
  const disks = mounts.flatMap(({ name }) => {
    if (name === undefined) return [];
    const volume = volumeNamed(pod, name);
    const { emptyDir, ephemeral, persistentVolumeClaim } = volume ?? {};
    if (volume !== undefined && !(emptyDir?.sizeLimit || ephemeral || persistentVolumeClaim)) return [];
    const claim =
      workload.spec.volumeClaimTemplates.find(({ metadata }) => metadata.name === name)?.spec ??
      ephemeral?.volumeClaimTemplate.spec ??
      project.claims.get(`PersistentVolumeClaim ${workload.namespace} ${persistentVolumeClaim?.claimName}`);
    const bytes = emptyDir?.sizeLimit ?? storageOf(claim);
    return [
      [
        name,
        bytes === undefined ? {} : { bytes: Math.min(Number.MAX_SAFE_INTEGER, Math.max(BYTES_MIN, Math.ceil(bytes))) },
      ],
    ];
  });
  return Object.fromEntries(disks);
}
