import type { Kubernetes } from './kubernetes.ts';
import type { Pod, Workload } from './objects.ts';

export const isActive = ({ phase }: Pod): boolean => phase !== 'Terminating' && phase !== 'Evicted';

/** As many pods as are wanted, all of the newest template and ready, and no others but evicted ones. */
export function isRolledOut({ kind, pods, replicas, template }: Workload): boolean {
  let count = 0;
  for (const pod of pods) {
    if (pod.phase === 'Evicted' || pod.isForgotten) continue;
    // A deployment does not wait for a lost node to confirm a deletion.
    if (kind === 'Deployment' && pod.phase === 'Terminating' && pod.node?.machine.powered === false) continue;
    if (!pod.ready || pod.template !== template) return false;
    count++;
  }
  return count === replicas;
}

/** How many pods there may be above, and ready ones below, the wanted number. */
function leeway({ strategy, replicas }: Workload): readonly [surge: number, unavailable: number] {
  if (strategy === 'surge') return [Math.ceil(replicas / 4), Math.floor(replicas / 4)];
  return [0, strategy === 'recreate' ? replicas : 1];
}

/** Those that serve nobody go first, then the highest host. */
function byDispensability(left: Pod, right: Pod): number {
  return (
    Number(left.ready) - Number(right.ready) ||
    (right.machine?.id ?? Number.MAX_SAFE_INTEGER) - (left.machine?.id ?? Number.MAX_SAFE_INTEGER)
  );
}

/** Makes the pods that are missing, and updates from the highest ordinal down to the partition, each when the last is ready. */
function rollInOrder(cluster: Kubernetes, workload: Workload): void {
  const { replicas, template, settled, update } = workload;
  const partition = update.partition ?? 0;
  for (let at = 0; at < replicas; at++) {
    if (workload.pods.every(({ ordinal }) => ordinal !== at))
      cluster.createPod(workload, at < partition ? settled : template, at);
  }
  for (const pod of workload.pods.toSorted((left, right) => right.ordinal - left.ordinal)) {
    const isOutdated = update.type === 'RollingUpdate' && pod.ordinal >= partition && pod.template !== template;
    if (isOutdated || pod.ordinal >= replicas) cluster.deletePod(pod);
    if (!pod.ready) return;
  }
}

/** One turn of a workload's controller. */
export function roll(cluster: Kubernetes, workload: Workload): void {
  if (isRolledOut(workload) || (workload.isPaused && workload.pods.length >= workload.replicas)) return;
  if (workload.kind === 'StatefulSet') rollInOrder(cluster, workload);
  else rollAtOnce(cluster, workload);
}

function rollAtOnce(cluster: Kubernetes, workload: Workload): void {
  const { replicas, template } = workload;
  const [surge, unavailable] = leeway(workload);
  const active = workload.pods.filter(isActive).sort(byDispensability);
  const fresh = active.filter((pod) => pod.template === template);
  const old = active.filter((pod) => pod.template !== template);
  for (const pod of fresh.splice(0, fresh.length - replicas)) cluster.deletePod(pod);
  // Old pods count as if they were ready, so a new one that never gets ready holds everything up.
  const spare = old.length + fresh.filter(({ ready }) => ready).length - Math.max(0, replicas - unavailable);
  for (const pod of old.splice(0, spare)) cluster.deletePod(pod);
  // Without a surge a successor waits for the host, and with it the volume, of the pod before it.
  const leaving = surge > 0 ? 0 : workload.pods.filter(({ phase }) => phase === 'Terminating').length;
  const room = replicas + Math.min(0, surge - old.length - leaving) - fresh.length;
  for (let count = 0; count < room; count++) cluster.createPod(workload);
}
