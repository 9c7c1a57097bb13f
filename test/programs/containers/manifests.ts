/** Manifests for tests, as plain objects. */
import { join } from 'node:path';
import { stringify } from 'yaml';
import { type KubernetesOptions, kubernetes } from '../../../src/library/node.ts';
import { scratch } from '../../support/scratch.ts';

export const object = (kind: string, name: string, rest: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...rest,
});

export const shell = (name: string, script: string, more: object = {}) => ({
  name,
  image: 'store:1',
  command: ['sh', '-c', script],
  ...more,
});

export const mount = (name: string, mountPath: string, more: object = {}) => ({ name, mountPath, ...more });

export const claim = (name: string, storage = '1Gi') => ({
  metadata: { name },
  spec: { resources: { requests: { storage } } },
});

/** The stateful set `log`, whose pods have the label `app: log`. */
export function statefulSet(pod: object, more: object = {}) {
  const template = { metadata: { labels: { app: 'log' } }, spec: pod };
  return {
    ...object('StatefulSet', 'log', { spec: { serviceName: 'peers', template, ...more } }),
    apiVersion: 'apps/v1',
  };
}

export const service = (name: string, spec: object) =>
  object('Service', name, { spec: { selector: { app: 'log' }, ...spec } });

export const textOf = (documents: readonly object[]): string => documents.map((each) => stringify(each)).join('---\n');

export function read(documents: readonly object[] | string | Buffer, options: KubernetesOptions = {}) {
  const text = Array.isArray(documents) ? textOf(documents) : (documents as string);
  return kubernetes(join(scratch({ 'log.yaml': text }), 'log.yaml'), options);
}
