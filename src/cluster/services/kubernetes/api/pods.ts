import type { Document } from '../../../host/documents.ts';
import { type Call, fail } from '../../../host/tool.ts';
import type { Container, Resource } from '../../../host/tools/containers/kubectl/api.ts';
import { age, podResource } from '../../../host/tools/containers/kubectl/resources.ts';
import type { Kubernetes } from '../kubernetes.ts';
import type { Pod, Template } from '../objects.ts';
import { mebibytes, metadataOf } from './fields.ts';

export function containerDocument(name: string, { image, limits, env }: Template): Document {
  return {
    env: [...env].map(([variable, value]) => ({ name: variable, value })),
    image,
    name,
    resources: { limits: { cpu: `${limits.milliCpu}m`, memory: mebibytes(limits.bytes) } },
  };
}

export function containerOf({ name, workload, machine, restarts, phase, createdUs }: Pod): Container {
  if (machine !== null && machine.startedUs >= createdUs) return { name: workload.container, machine, restarts };
  return fail(
    1,
    `Error from server (BadRequest): container "${workload.container}" in pod "${name}" is waiting to start: ${phase}`,
  );
}

export function podOf(call: Call, cluster: Kubernetes, pod: Pod): Resource {
  const { name, workload, createdUs } = pod;
  const facts = {
    ...pod,
    isRunning: pod.machine?.isUp === true,
    container: containerDocument(workload.container, pod.template),
    nodeName: pod.node?.machine.name,
    claim: pod.machine === null ? undefined : workload.claims[workload.hosts.indexOf(pod.machine)],
  };
  return {
    ...podResource(call, { ...metadataOf(name, workload.app), createdUs }, facts),
    container: () => containerOf(pod),
    isReady: () => pod.ready,
    describe: () => description(call, cluster, pod),
    measure: () => () => {
      const { milliCpu, bytes } = cluster.usageOf(pod);
      return bytes === 0 ? null : [`${milliCpu}m`, mebibytes(bytes)];
    },
    remove(isForced) {
      cluster.deletePod(pod, isForced);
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
    '    Limits:',
    `      cpu:     ${template.limits.milliCpu}m`,
    `      memory:  ${mebibytes(template.limits.bytes)}`,
    '    Requests:',
    `      memory:  ${mebibytes(workload.requestBytes)}`,
    '    Environment:',
    ...[...template.env].map(([name, value]) => `      ${name}:  ${value}`),
    `Events:${events.length === 0 ? '        <none>' : ''}`,
    ...events.map(({ type, reason, atUs, message }) => `  ${type}  ${reason}  ${age(call, atUs)}  ${message}`),
  ];
}
