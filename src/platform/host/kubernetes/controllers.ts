import { HOUR, SECOND, type Us } from '../../../sim/time.ts';
import { start, tend } from './kubelet.ts';
import type { Kubernetes } from './kubernetes.ts';
import { enforceMemory, schedule } from './nodes.ts';
import type { Autoscaler } from './objects.ts';
import { roll } from './rollout.ts';

const TURN_US: Us = SECOND;
/** Usage is looked at in one of so many turns. */
const MEASURE_EVERY = 15;
const SCALE_DOWN_AFTER_US: Us = 300 * SECOND;
const DAY_US: Us = 24 * HOUR;

/**
 * Starts all pods as if they had been there for long. Returns one turn of controllers, scheduler and kubelets, which
 * tells when the next is due. They run beside the hosts: the control plane itself never fails.
 */
export function launch(cluster: Kubernetes): () => Us {
  for (const workload of cluster.workloads) {
    for (let at = 0; at < workload.replicas; at++)
      schedule(cluster, cluster.createPod(workload, workload.found?.[at], at));
  }
  const { pods } = cluster;
  for (const pod of pods) Object.assign(pod, { ready: pod.machine !== null, dueUs: 0 });
  for (const pod of pods) if (pod.machine !== null) start(cluster, pod, pod.machine);
  cluster.events.length = 0;
  let turns = 0;
  return () => {
    if (++turns % MEASURE_EVERY === 0) measure(cluster);
    for (const workload of cluster.workloads) {
      for (const pod of workload.pods) tend(cluster, pod);
      roll(cluster, workload);
      for (const pod of workload.pods) if (pod.phase === 'Pending') schedule(cluster, pod);
    }
    return TURN_US;
  };
}

function measure(cluster: Kubernetes): void {
  const { nowUs } = cluster.world;
  enforceMemory(cluster);
  for (const autoscaler of cluster.autoscalers) autoscale(cluster, autoscaler);
  for (const job of cluster.cronJobs) {
    if (job.isSuspended || nowUs - job.lastUs < DAY_US) continue;
    // Of the times that were missed only the last is made up for.
    job.lastUs = nowUs - ((nowUs - job.lastUs) % DAY_US);
    job.run();
  }
}

/** It overrides any number that was set by hand, but for 0. */
function autoscale(cluster: Kubernetes, autoscaler: Autoscaler): void {
  const { workload, milliCpu, minReplicas, maxReplicas } = autoscaler;
  const { nowUs } = cluster.world;
  if (workload.replicas === 0) return;
  const used = workload.pods.reduce((sum, pod) => sum + cluster.usageOf(pod).milliCpu, 0);
  const wanted = Math.max(minReplicas, Math.ceil(used / milliCpu));
  if (wanted >= workload.replicas) autoscaler.neededUs = nowUs;
  const mayShrink = nowUs - autoscaler.neededUs >= SCALE_DOWN_AFTER_US;
  workload.replicas = Math.min(maxReplicas, mayShrink ? wanted : Math.max(wanted, workload.replicas));
}
