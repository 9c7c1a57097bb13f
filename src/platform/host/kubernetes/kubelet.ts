import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Kubernetes } from './kubernetes.ts';
import type { Pod, Probes } from './objects.ts';
import { BACKOFF_FORGET_US, backOffUs, NODE_SILENT_US } from './timing.ts';

/** Pods tolerate a silent node for 300 s more. */
const NODE_LOST_US: Us = NODE_SILENT_US + 300 * SECOND;
/** Readiness: first after 5 s, lost after three failures 5 s apart. Liveness: three failures 10 s apart. */
const USUAL_PROBES: Probes = { firstUs: 5 * SECOND, periodUs: 0, unreadyUs: 15 * SECOND, deadUs: 30 * SECOND };

const probesOf = ({ workload }: Pod): Probes => workload.probes ?? USUAL_PROBES;

/** One look of a kubelet at a pod. */
export function tend(cluster: Kubernetes, pod: Pod): void {
  const { machine, phase } = pod;
  const { nowUs } = cluster.world;
  if (machine !== null && !machine.powered) {
    // A host that is gone confirms nothing, not even a deletion.
    pod.ready &&= nowUs - pod.readyUs < (pod.workload.isStrict === true ? NODE_SILENT_US : probesOf(pod).unreadyUs);
    const isNodeLost = pod.node?.machine === machine && nowUs - pod.readyUs >= NODE_LOST_US;
    if (isNodeLost && pod.workload.kind === 'Deployment') cluster.losePod(pod);
  } else if (phase === 'Terminating') {
    if (machine?.isUp === true && nowUs < pod.dueUs) return;
    machine?.stop('stop');
    pod.workload.pods = pod.workload.pods.filter((each) => each !== pod);
  } else if (machine === null) return;
  else if (phase !== 'Running') {
    if (nowUs >= pod.dueUs) start(cluster, pod, machine);
  } else if (machine.isUp) probe(cluster, pod, machine);
  else backOff(cluster, pod, machine);
}

export function start(cluster: Kubernetes, pod: Pod, machine: Machine): void {
  const { image } = pod.template;
  if (cluster.containers.exists?.(image, machine) === false) {
    pod.phase = 'ImagePullBackOff';
    cluster.note(pod, 'Warning', 'Failed', `Failed to pull image "${image}": not found`);
    return;
  }
  pod.phase = 'Running';
  pod.liveUs = cluster.world.nowUs;
  cluster.note(pod, 'Normal', 'Started', `Started container ${pod.workload.container}`);
  cluster.pulled.add(`${machine.id} ${image}`);
  cluster.containers.install?.(machine, cluster.releaseOf(pod));
  machine.start();
}

function probe(cluster: Kubernetes, pod: Pod, machine: Machine): void {
  const { nowUs } = cluster.world;
  const { firstUs, periodUs, unreadyUs, deadUs } = probesOf(pod);
  if (nowUs < pod.dueUs) return;
  pod.dueUs = nowUs + periodUs;
  const isSilent = machine.paused && pod.workload.isStrict !== true;
  if (!isSilent && cluster.containers.isAlive?.(machine) !== false) pod.liveUs = nowUs;
  if (nowUs - pod.liveUs >= deadUs) {
    cluster.note(pod, 'Warning', 'Unhealthy', 'Liveness probe failed');
    machine.stop('crash');
  } else if (!isSilent && cluster.containers.isReady?.(machine) !== false) {
    pod.readyUs = nowUs;
    if (pod.ready || nowUs - machine.startedUs < firstUs) return;
    pod.ready = true;
    machine.reached('pod-ready');
  } else if (pod.ready && nowUs - pod.readyUs >= unreadyUs) {
    cluster.note(pod, 'Warning', 'Unhealthy', 'Readiness probe failed');
    pod.ready = false;
  }
}

function backOff(cluster: Kubernetes, pod: Pod, machine: Machine): void {
  const { nowUs } = cluster.world;
  const hasBooted = machine.stopCause === 'power-loss';
  if (hasBooted || nowUs - machine.startedUs > BACKOFF_FORGET_US) pod.deaths = 0;
  pod.phase = 'CrashLoopBackOff';
  pod.ready = false;
  pod.restarts++;
  pod.diedUs = nowUs;
  pod.lastState = machine.stopCause === 'oom-kill' ? 'OOMKilled' : 'Error';
  if (hasBooted) {
    pod.dueUs = machine.boot.answersUs;
    return;
  }
  const doublings = pod.deaths++ - Number(pod.workload.isStrict === true);
  pod.dueUs = nowUs + backOffUs(doublings);
  cluster.note(pod, 'Warning', 'BackOff', `Back-off restarting failed container ${pod.workload.container}`);
  machine.reached('pod-backs-off');
}
