import { SECOND, type Us } from '../../../sim/time.ts';
import type { Kubernetes } from './kubernetes.ts';
import type { Pod, Workload } from './objects.ts';

/** The default of `progressDeadlineSeconds`. Kubernetes only reports a rollout that exceeds it, and undoes nothing. */
const PROGRESS_DEADLINE_US: Us = 600 * SECOND;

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

/**
 * `OrderedReady` does one thing at a time, and nothing while a wanted pod is not ready. So a broken pod stays after its
 * template has been corrected, until somebody deletes it. False where it is the turn of the update.
 */
function holdsUpdate(cluster: Kubernetes, workload: Workload): boolean {
  const { replicas, template, settled, update, pods } = workload;
  for (let at = 0; at < replicas; at++) {
    const pod = pods.find(({ ordinal }) => ordinal === at);
    if (pod === undefined) cluster.createPod(workload, at < (update.partition ?? 0) ? settled : template, at);
    if (pod?.ready !== true) return true;
  }
  const surplus = pods.filter(({ ordinal }) => ordinal >= replicas).sort((left, right) => right.ordinal - left.ordinal);
  const [last] = surplus;
  if (last !== undefined && (last.ready || last === surplus.findLast(({ ready }) => !ready))) cluster.deletePod(last);
  return last !== undefined;
}

/** A paused deployment still follows its number of replicas, with the templates that its pods have. */
function scalePaused(cluster: Kubernetes, workload: Workload): void {
  const active = workload.pods.filter(isActive).sort(byDispensability);
  const isMixed = active.some(({ template }) => template !== active[0]?.template);
  const most = workload.replicas + (isMixed ? leeway(workload)[0] : 0);
  for (const pod of active.slice(0, Math.max(0, active.length - most))) cluster.deletePod(pod);
  for (let count = active.length; count < workload.replicas; count++)
    cluster.createPod(workload, active.at(-1)?.template ?? workload.settled);
}

/** The numbers of a deployment's status. Pods that terminate do not count. */
export function statusOf(workload: Workload): Record<'all' | 'updated' | 'ready' | 'readyMin', number> {
  const active = workload.pods.filter(isActive);
  return {
    all: active.length,
    updated: active.filter(({ template }) => template === workload.template).length,
    ready: active.filter(({ ready }) => ready).length,
    readyMin: workload.replicas - (workload.strategy === 'recreate' ? 0 : leeway(workload)[1]),
  };
}

/** A rollout makes progress when it has more new pods, fewer old ones, or more that are ready. */
function watchProgress({ world: { nowUs } }: Kubernetes, workload: Workload): void {
  const { template, progress, replicas, isPaused } = workload;
  if (workload.completed === template) return;
  const { all, updated, ready } = statusOf(workload);
  const counts = [updated, updated - all, ready];
  const isComplete = updated === replicas && all === replicas && ready === replicas;
  const hasMoved = progress?.template !== template || counts.some((count, at) => count > (progress.counts[at] ?? 0));
  workload.completed = isComplete ? template : undefined;
  workload.progress = isComplete ? undefined : { atUs: hasMoved || isPaused ? nowUs : progress.atUs, template, counts };
}

/** The conditions of a deployment, as its status has them. */
export function conditionsOf(workload: Workload, nowUs: Us): { reason: string; status: string; type: string }[] {
  const { progress, template, isPaused, completed } = workload;
  const { ready, readyMin } = statusOf(workload);
  const isLate = progress?.template === template && nowUs - progress.atUs > PROGRESS_DEADLINE_US;
  const moving = completed === template ? 'NewReplicaSetAvailable' : 'ReplicaSetUpdated';
  const [status, reason] = isPaused
    ? ['Unknown', 'DeploymentPaused']
    : isLate
      ? ['False', 'ProgressDeadlineExceeded']
      : ['True', moving];
  return [
    ready >= readyMin
      ? { reason: 'MinimumReplicasAvailable', status: 'True', type: 'Available' }
      : { reason: 'MinimumReplicasUnavailable', status: 'False', type: 'Available' },
    { reason, status, type: 'Progressing' },
  ];
}

/** One turn of a workload's controller. */
export function roll(cluster: Kubernetes, workload: Workload): void {
  if (workload.kind === 'Deployment') watchProgress(cluster, workload);
  if (isRolledOut(workload)) return;
  if (workload.kind === 'Deployment') (workload.isPaused ? scalePaused : rollAtOnce)(cluster, workload);
  else if (workload.isOrdered !== true || !holdsUpdate(cluster, workload)) rollInOrder(cluster, workload);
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
