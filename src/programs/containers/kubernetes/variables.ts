/** The variables of a container, as the kubelet works them out. */
import type { ContainerSpec } from './pod-form.ts';
import { type Entries, type KubernetesProject, reject, type Workload } from './project.ts';

/** Linux's limit for one variable or argument. It also ends a chain of variables that each double the last. */
const LENGTH_MAX = 128 * 1_024;
/** What a container without a limit is told. The simulated host has as much. */
const OF_NODE: Readonly<Record<string, number>> = { cpu: 1, memory: 4 * 2 ** 30, 'ephemeral-storage': 64 * 2 ** 30 };

export const TEMPLATE = ['spec', 'template', 'spec'] as const;

/** One pod of a workload. */
export interface PodFacts {
  readonly project: KubernetesProject;
  readonly workload: Workload;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** What stands for its address in a text. A job has none. */
  readonly address: string | undefined;
  readonly keepsAddress: boolean;
  readonly uid: string;
  /** The variables that tell where the services are. */
  readonly links: Readonly<Record<string, string>>;
}

export interface FieldSource {
  readonly fieldRef?: { readonly fieldPath: string } | undefined;
  readonly resourceFieldRef?:
    | { readonly resource: string; readonly containerName?: string | undefined; readonly divisor?: number | undefined }
    | undefined;
}

/** `$(NAME)` stays as it is if there is no such variable, and `$$` is a dollar sign. */
export function expanded(text: string, variables: ReadonlyMap<string, string>, { workload }: PodFacts): string {
  let length = text.length;
  return text.replace(/\$\$|\$\(([^)]*)\)/g, (whole, name?: string) => {
    const value = name === undefined ? '$' : (variables.get(name) ?? whole);
    length += value.length - whole.length;
    if (length > LENGTH_MAX && value.length > whole.length)
      reject(workload, TEMPLATE, `$(${name}) makes a value longer than ${LENGTH_MAX / 1_024} KiB`, 'shorten it');
    return value;
  });
}

/** Undefined if an optional one is missing. */
export function entriesOf(
  { project, workload }: PodFacts,
  kind: string,
  { name, optional }: { name: string; optional?: boolean | undefined },
): Entries | undefined {
  const entries = project.entries.get(`${kind} ${workload.namespace} ${name}`);
  if (entries !== undefined || optional) return entries;
  const remedy = 'write one with values for the test, and give kubernetes() a list of both files';
  return reject(workload, TEMPLATE, `there is no ${kind} ${name} in the namespace ${workload.namespace}`, remedy);
}

/** Undefined if an optional one is missing. */
export function entryOf(
  pod: PodFacts,
  kind: string,
  source: { name: string; optional?: boolean | undefined },
  key: string,
): Buffer | undefined {
  const entries = entriesOf(pod, kind, source) ?? {};
  if (Object.hasOwn(entries, key)) return entries[key];
  return source.optional
    ? undefined
    : reject(pod.workload, TEMPLATE, `the ${kind} ${source.name} has no key ${key}`, 'add it, or set optional: true');
}

export function accountOf(workload: Workload): string {
  const { serviceAccountName, serviceAccount } = workload.spec.template.spec;
  return serviceAccountName || serviceAccount || 'default';
}

function fieldOf({ workload, name, labels, address, uid }: PodFacts, path: string): string {
  const { metadata } = workload.spec.template;
  const [, table, key] = /^metadata\.(labels|annotations)(?:\['(.*)'\])?$/.exec(path) ?? [];
  const all = new Map(Object.entries(table === 'labels' ? labels : metadata.annotations));
  if (key !== undefined) return all.get(key) ?? '';
  if (table !== undefined)
    return [...all.keys()]
      .sort()
      .map((each) => `${each}=${JSON.stringify(all.get(each))}`)
      .join('\n');
  // A pod has its node to itself, and both have one name and one address.
  const fields = new Map([
    ['metadata.name', name],
    ['metadata.namespace', workload.namespace],
    ['metadata.uid', uid],
    ['spec.nodeName', name],
    ['spec.serviceAccountName', accountOf(workload)],
  ]);
  const value = /^status\.(pod|host)IPs?$/.test(path) ? address : fields.get(path);
  return (
    value ??
    reject(
      workload,
      TEMPLATE,
      `the fieldPath ${path} is not simulated in a ${workload.kind}`,
      'give the variable a value',
    )
  );
}

/** The value of a `fieldRef` or a `resourceFieldRef`. */
export function downwardValue(
  pod: PodFacts,
  own: ContainerSpec,
  { fieldRef, resourceFieldRef }: FieldSource,
): string | undefined {
  if (resourceFieldRef === undefined) return fieldRef && fieldOf(pod, fieldRef.fieldPath);
  const { resource, containerName, divisor } = resourceFieldRef;
  const { containers, initContainers } = pod.workload.spec.template.spec;
  const { requests, limits } =
    ([...containers, ...initContainers].find(({ name }) => name === containerName) ?? own).resources ?? {};
  const [kind, name = ''] = resource.split('.');
  const amount = kind === 'limits' ? (limits?.[name] ?? OF_NODE[name]) : (requests?.[name] ?? limits?.[name]);
  // Kubernetes counts in thousandths, which keeps 0.3 / 0.001 from being rounded up to 301.
  return String(Math.ceil(Math.round((amount ?? 0) * 1_000) / Math.round((divisor || 1) * 1_000)));
}

/** `env` wins over `envFrom`, and both win over the links. A value may use the variables before it. */
export function variablesOf(pod: PodFacts, container: ContainerSpec): Map<string, string> {
  const variables = new Map(Object.entries(pod.links));
  for (const { prefix, configMapRef, secretRef } of container.envFrom) {
    const entries = configMapRef
      ? entriesOf(pod, 'ConfigMap', configMapRef)
      : secretRef && entriesOf(pod, 'Secret', secretRef);
    for (const [key, value] of Object.entries(entries ?? {})) variables.set(prefix + key, value.toString());
  }
  for (const { name, value = '', valueFrom = {} } of container.env) {
    const source = valueFrom.configMapKeyRef ?? valueFrom.secretKeyRef;
    const kind = valueFrom.configMapKeyRef ? 'ConfigMap' : 'Secret';
    const found = source
      ? entryOf(pod, kind, source, source.key)?.toString()
      : (downwardValue(pod, container, valueFrom) ?? expanded(value, variables, pod));
    if (found !== undefined) variables.set(name, found);
  }
  return variables;
}

/** The variables that Kubernetes sets for a service with a cluster IP, in its own form and in that of Docker's links. */
export function linksTo(
  service: string,
  address: string,
  ports: readonly { name?: string | undefined; port: number; protocol?: string | undefined }[],
): Record<string, string> {
  const upper = (name: string): string => name.toUpperCase().replaceAll('-', '_');
  const links: Record<string, string> = { SERVICE_HOST: address };
  for (const { name, port, protocol = 'TCP' } of ports) {
    const scheme = protocol.toLowerCase();
    const url = `${scheme}://${address}:${port}`;
    const stem = `PORT_${port}_${protocol}`;
    links['SERVICE_PORT'] ??= `${port}`;
    links['PORT'] ??= url;
    if (name) links[`SERVICE_PORT_${upper(name)}`] = `${port}`;
    Object.assign(links, {
      [stem]: url,
      [`${stem}_PROTO`]: scheme,
      [`${stem}_PORT`]: `${port}`,
      [`${stem}_ADDR`]: address,
    });
  }
  return Object.fromEntries(Object.entries(links).map(([key, value]) => [`${upper(service)}_${key}`, value]));
}
