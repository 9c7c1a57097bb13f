/** One container of a manifest, in the keys of a definition. */
import { posix } from 'node:path';
import type { ContainerSpec, HookSpec, ProbeSpec } from '../../../programs/containers/kubernetes/pod-form.ts';
import { reject } from '../../../programs/containers/kubernetes/project.ts';
import { expanded, type PodFacts, TEMPLATE, variablesOf } from '../../../programs/containers/kubernetes/variables.ts';
import type { Lifecycle, PodAction, PodContainer, PodProbe } from '../pods.ts';
import { mountsOf } from './volumes.ts';

type Given<Table> = { [Key in keyof Table]: Exclude<Table[Key], undefined> };

/** A definition says nothing where a manifest says nothing, or gives a value that stands for the default. */
export function given<Table extends object>(table: Table): Given<Table> {
  const isEmpty = (value: unknown): boolean => !value || (Array.isArray(value) && value.length === 0);
  return Object.fromEntries(Object.entries(table).filter(([, value]) => !isEmpty(value))) as Given<Table>;
}

export function portIn(containers: readonly ContainerSpec[], port: string, protocol?: string): number | undefined {
  if (/^[1-9]\d{0,4}$/.test(port) && Number(port) <= 65_535) return Number(port);
  const named = containers.flatMap(({ ports }) => ports).filter(({ name }) => name === port);
  return named.find((each) => protocol === undefined || (each.protocol || 'TCP') === protocol)?.containerPort;
}

function actionOf(pod: PodFacts, container: ContainerSpec, spec: HookSpec | undefined): PodAction | undefined {
  if (spec === undefined) return undefined;
  const { exec, httpGet, tcpSocket, sleep } = spec;
  if (exec !== undefined) return { command: exec.command };
  if (sleep !== undefined) return { sleepSeconds: sleep.seconds };
  const asked = (httpGet ?? tcpSocket)?.port;
  if (asked === undefined) return undefined;
  const port =
    portIn([container], asked) ??
    reject(
      pod.workload,
      TEMPLATE,
      `the container ${container.name} has no port ${asked}`,
      'add it under ports, or give its number',
    );
  const headers = httpGet?.httpHeaders?.map(({ name, value }) => [name, value] as const);
  return given({
    port,
    path: httpGet && (httpGet.path ?? '').replace(/^\/?/, '/'),
    headers,
    usesTls: httpGet?.scheme === 'HTTPS',
  });
}

function probeOf(pod: PodFacts, container: ContainerSpec, spec: ProbeSpec | undefined): PodProbe | undefined {
  const action = actionOf(pod, container, spec);
  if (spec === undefined || action === undefined) return undefined;
  // In the command of a probe, the kubelet fills in only the values that the manifest spells out.
  const literal = new Map(container.env.map(({ name, value = '' }) => [name, value]));
  const {
    initialDelaySeconds,
    periodSeconds,
    timeoutSeconds,
    failureThreshold,
    successThreshold,
    terminationGracePeriodSeconds,
  } = spec;
  const command = action.command?.map((word) => expanded(word, literal, pod));
  const numbers = {
    initialDelaySeconds,
    periodSeconds,
    timeoutSeconds,
    failureThreshold,
    successThreshold,
    terminationGracePeriodSeconds,
  };
  return { ...action, ...given({ command, ...numbers }) };
}

export function lifecycleOf(pod: PodFacts, container: ContainerSpec): Lifecycle {
  return given({
    name: container.name,
    startupProbe: probeOf(pod, container, container.startupProbe),
    livenessProbe: probeOf(pod, container, container.livenessProbe),
    readinessProbe: probeOf(pod, container, container.readinessProbe),
    postStart: actionOf(pod, container, container.lifecycle?.postStart),
    preStop: actionOf(pod, container, container.lifecycle?.preStop),
  });
}

/** A manifest's `command` is an entrypoint, and its `args` are a command. */
export function processOf(pod: PodFacts, container: ContainerSpec, image: URL | string): Omit<PodContainer, 'name'> {
  const variables = variablesOf(pod, container);
  const words = (list: readonly string[] | undefined) => list?.map((word) => expanded(word, variables, pod));
  const { runAsUser, runAsGroup } = {
    ...pod.workload.spec.template.spec.securityContext,
    ...container.securityContext,
  };
  return given({
    image,
    entrypoint: words(container.command),
    command: words(container.args),
    env: Object.fromEntries(variables),
    user: `${runAsUser ?? ''}${runAsGroup === undefined ? '' : `:${runAsGroup}`}`,
    workingDir: container.workingDir && posix.resolve('/', container.workingDir),
    readOnly: container.securityContext?.readOnlyRootFilesystem,
    stopSignal: container.lifecycle?.stopSignal,
    volumes: mountsOf(pod, container, variables),
  });
}
