import { type Document, merged } from '../../../../documents.ts';
import { addressOf } from '../../../../host-fleet.ts';
import type { Kubernetes } from '../../../../kubernetes/kubernetes.ts';
import type { Pod, Template, Workload } from '../../../../kubernetes/objects.ts';
import { type Call, fail } from '../../../../tool.ts';
import { usageFromNow } from '../../../processes/process-table.ts';
import type { Container, Resource } from '../api.ts';
import { age, head, mebibytes, metadataOf, stamp } from './fields.ts';

/** As the API writes them. One that is not set is left out. */
function limitsOf({ limits: { milliCpu, bytes } }: Template): [string, string][] {
  const limits: [string, string][] = [];
  if (milliCpu < Infinity) limits.push(['cpu', `${milliCpu}m`]);
  if (bytes < Infinity) limits.push(['memory', mebibytes(bytes)]);
  return limits;
}

export function containerDocument(name: string, template: Template, { requestBytes, envFrom }: Workload): Document {
  const limits = limitsOf(template);
  const requests = requestBytes === 0 ? undefined : { memory: mebibytes(requestBytes) };
  return {
    envFrom: envFrom?.map((each) => ({
      [each.startsWith('Secret') ? 'secretRef' : 'configMapRef']: { name: each.replace(/.*\//, '') },
    })),
    env: [...template.env].map(([variable, value]) => ({ name: variable, value })),
    image: template.image,
    name,
    resources: { limits: limits.length === 0 ? undefined : Object.fromEntries(limits), requests },
  };
}

/** What `kubectl describe` says of a container's resources and variables. */
export function templateLines(template: Template, requestBytes = 0): string[] {
  const limits = limitsOf(template).map(([name, amount]) => `      ${`${name}:`.padEnd(9)}${amount}`);
  return [
    ...(limits.length === 0 ? [] : ['    Limits:', ...limits]),
    ...(requestBytes === 0 ? [] : ['    Requests:', `      memory:  ${mebibytes(requestBytes)}`]),
    '    Environment:',
    ...[...template.env].map(([name, value]) => `      ${name}:  ${value}`),
  ];
}

export function containerOf({ name, workload, machine, restarts, phase, createdUs }: Pod): Container {
  if (machine !== null && machine.startedUs >= createdUs) return { name: workload.container, machine, restarts };
  return fail(
    1,
    `Error from server (BadRequest): container "${workload.container}" in pod "${name}" is waiting to start: ${phase}`,
  );
}

function podDocument(call: Call, cluster: Kubernetes, pod: Pod): Document {
  const { name, workload, createdUs, phase, ready, machine } = pod;
  const container = containerDocument(workload.container, pod.template, workload);
  const claimName = machine === null ? undefined : workload.claims[workload.hosts.indexOf(machine)];
  const volumes = claimName === undefined ? undefined : [{ name: 'data', persistentVolumeClaim: { claimName } }];
  const state = machine?.isUp
    ? { running: { startedAt: stamp(call, machine.startedUs) } }
    : { waiting: { reason: phase } };
  const { lastState: reason, diedUs, dueUs } = pod;
  const terminated = {
    exitCode: reason === 'OOMKilled' ? 137 : 1,
    finishedAt: stamp(call, Math.max(0, diedUs)),
    reason,
  };
  const lastState = reason === '' ? {} : { terminated };
  const deletion = phase === 'Terminating' ? { metadata: { deletionTimestamp: stamp(call, dueUs) } } : {};
  return {
    ...(merged(
      head(call, 'Pod', { ...metadataOf(cluster.naming, name, workload.app), createdUs }),
      deletion,
    ) as Document),
    spec: { containers: [container], nodeName: pod.node?.machine.name, volumes },
    status: {
      conditions: ['Initialized', 'Ready', 'ContainersReady', 'PodScheduled'].map((type) => ({
        status: (type.endsWith('Ready') ? ready : machine !== null) ? 'True' : 'False',
        type,
      })),
      containerStatuses: [
        { image: pod.template.image, lastState, name: workload.container, ready, restartCount: pod.restarts, state },
      ],
      phase:
        phase === 'Evicted' ? 'Failed' : /^(Pending|ContainerCreating|ImagePull)/.test(phase) ? 'Pending' : 'Running',
      podIP: machine === null ? undefined : addressOf(machine),
      reason: phase === 'Evicted' ? phase : undefined,
    },
  };
}

export function podOf(call: Call, cluster: Kubernetes, pod: Pod): Resource {
  const { name, workload, machine } = pod;
  const restarts = pod.restarts === 0 ? '0' : `${pod.restarts} (${age(call, pod.diedUs)} ago)`;
  const place = [
    machine === null ? '<none>' : addressOf(machine),
    pod.node?.machine.name ?? '<none>',
    '<none>',
    '<none>',
  ];
  return {
    name,
    document: podDocument(call, cluster, pod),
    cells: [name, pod.ready ? '1/1' : '0/1', pod.phase, restarts, age(call, pod.createdUs), ...place],
    container: () => containerOf(pod),
    describe: () => description(call, cluster, pod),
    measure() {
      const usage = machine === null ? null : usageFromNow(call.fleet, machine);
      return () => {
        const { milliCpu = 0, bytes = 0 } = usage?.() ?? {};
        return bytes === 0 ? null : [`${milliCpu}m`, mebibytes(bytes)];
      };
    },
    remove(isForced) {
      cluster.losePod(pod, isForced, `kubectl delete pod ${name}`);
      return () => !workload.pods.includes(pod);
    },
  };
}

function description(call: Call, cluster: Kubernetes, pod: Pod): string[] {
  const { workload, template, phase, lastState } = pod;
  const last = [
    '    Last State:     Terminated',
    `      Reason:       ${lastState}`,
    `      Exit Code:    ${lastState === 'OOMKilled' ? 137 : 1}`,
  ];
  const events = cluster.events.filter((event) => event.pod === pod.name);
  return [
    `Node:          ${pod.node?.machine.name ?? '<none>'}`,
    'Containers:',
    `  ${workload.container}:`,
    `    Image:          ${template.image}`,
    ...(phase === 'Running'
      ? ['    State:          Running']
      : ['    State:          Waiting', `      Reason:       ${phase}`]),
    ...(lastState === '' ? [] : last),
    `    Ready:          ${pod.ready ? 'True' : 'False'}`,
    `    Restart Count:  ${pod.restarts}`,
    ...templateLines(template, workload.requestBytes),
    `Events:${events.length === 0 ? '        <none>' : ''}`,
    ...events.map(({ type, reason, atUs, message }) => `  ${type}  ${reason}  ${age(call, atUs)}  ${message}`),
  ];
}
