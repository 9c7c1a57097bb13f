import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';

/** The controller and the kubelets look at every pod this often. */
export const KUBERNETES_TICK_US: Us = SECOND;
/** Time between the end of a pod and its successor's container, and for an image that the node does not have yet. */
const RECREATE_US: Us = 2 * SECOND;
const PULL_US: Us = 5 * SECOND;
/** The default grace period of a pod whose process does not end when told to. */
const GRACE_US: Us = 30 * SECOND;
/** Readiness: the first probe this long after the container's start, then each of these (catalogue, readiness_probe). */
const READY_FIRST_US: Us = 10 * SECOND;
const READY_EVERY_US: Us = 5 * SECOND;
/** Kubelet's back-off of a container that keeps dying: doubled each time, up to the cap; forgotten after ten minutes. */
const BACKOFF_US: Us = 10 * SECOND;
const BACKOFF_US_MAX: Us = 300 * SECOND;
const BACKOFF_FORGET_US: Us = 600 * SECOND;

/** One pod: the ordinal is the host's number. */
export interface Pod {
  readonly host: number;
  /** Image tag of the pod, which its container restarts with. */
  tag: string;
  /** The `rollout restart` of the template that it was made of. */
  restartMark: number;
  /** When its container died last. */
  diedUs: Us;
  /** When its deletion began; -1: it is not being deleted. */
  terminatingUs: Us;
  /** When a container is to start; -1: one runs. */
  startUs: Us;
  ready: boolean;
  lastProbeUs: Us;
  restarts: number;
  backoffUs: Us;
  createdUs: Us;
  readonly pulled: Set<string>;
}

/** What `kubectl get events` shows. */
export interface PodEvent {
  readonly atUs: Us;
  readonly pod: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

type Template = Readonly<Pick<Pod, 'tag' | 'restartMark'>>;

/** What a set needs of its fleet. */
export interface PodHosts {
  /** Of the set, its pods and their container. */
  readonly name: string;
  readonly namespace: string;
  /** Without its tag. */
  readonly image: string;
  machineOfReplica(host: number): Machine;
  /** Answer of the pod's readiness endpoint. */
  isReady(host: number): boolean;
  /** A server is about to be ended. */
  stopping(machine: Machine, command: string): void;
  nowUs(): Us;
}

/**
 * A stateful set with its controller and the kubelets of its nodes, as far as
 * pods are restarted by them (Kubernetes documentation, StatefulSets: update strategies; pod lifecycle: restart policy).
 * The controller waits for readiness and for nothing else.
 */
export class StatefulSet {
  readonly pods: readonly Pod[];
  readonly volume: 'claim' | 'ephemeral';
  readonly name: string;
  readonly namespace: string;
  readonly image: string;
  readonly events: PodEvent[] = [];
  strategy: 'RollingUpdate' | 'OnDelete';
  /** Null: the strategy has no `rollingUpdate`. */
  partition: number | null;
  private template: Template;
  /** The last one that all pods had, which those below the partition keep. */
  private settled: Template;
  /** The one before the last change. */
  private previous: Template | null;
  private readonly hosts: PodHosts;

  constructor(hosts: PodHosts, tags: readonly string[], volume: 'claim' | 'ephemeral') {
    this.hosts = hosts;
    this.volume = volume;
    this.name = hosts.name;
    this.namespace = hosts.namespace;
    this.image = hosts.image;
    this.template = { tag: tags.at(-1) as string, restartMark: 0 };
    this.settled = { tag: tags[0] as string, restartMark: 0 };
    this.previous = this.settled.tag === this.tag ? null : this.settled;
    this.strategy = 'RollingUpdate';
    // A set that is found half way through a change is one whose roll-out somebody holds with a partition.
    this.partition = Math.max(0, tags.indexOf(this.tag));
    this.pods = tags.map((tag, host) => ({
      host,
      tag,
      restartMark: 0,
      diedUs: -1,
      terminatingUs: -1,
      startUs: -1,
      ready: true,
      lastProbeUs: 0,
      restarts: 0,
      backoffUs: BACKOFF_US,
      createdUs: 0,
      pulled: new Set([tag]),
    }));
  }

  get tag(): string {
    return this.template.tag;
  }

  nameOf(pod: Pod): string {
    return `${this.name}-${pod.host}`;
  }

  isUpdated(pod: Pod): boolean {
    return pod.tag === this.tag && pod.restartMark === this.template.restartMark;
  }

  /** Changes the template's image; false when it is that one already. */
  setImage(tag: string): boolean {
    if (tag === this.tag) return false;
    this.change({ ...this.template, tag });
    return true;
  }

  /** Writes the time into the template, so that no pod is made of it any more. */
  restart(): void {
    this.change({ ...this.template, restartMark: this.hosts.nowUs() });
  }

  /** False when the template was never another. */
  undo(): boolean {
    if (this.previous === null) return false;
    this.change(this.previous);
    return true;
  }

  /** Begins the deletion of a pod: its process is told to end, and the controller makes another one. */
  deletePod(pod: Pod, command: string): void {
    if (pod.terminatingUs >= 0) return;
    const machine = this.hosts.machineOfReplica(pod.host);
    pod.terminatingUs = this.hosts.nowUs();
    pod.ready = false;
    machine.enabled = false;
    if (!machine.isUp) return;
    this.note(pod, 'Normal', 'Killing', `Stopping container ${this.name}`);
    this.hosts.stopping(machine, command);
    if (!machine.paused) machine.stop('stop');
  }

  phaseOf(pod: Pod): string {
    if (pod.terminatingUs >= 0) return 'Terminating';
    if (pod.startUs < 0) return 'Running';
    return pod.restarts > 0 ? 'CrashLoopBackOff' : 'ContainerCreating';
  }

  /** What controller and kubelets do about the pods at this moment. */
  tick(): void {
    for (const pod of this.pods) {
      if (pod.terminatingUs >= 0) this.finish(pod);
      else this.keep(pod);
    }
    if (this.strategy === 'RollingUpdate') this.roll();
  }

  private change(template: Template): void {
    if (this.pods.every((pod) => this.isUpdated(pod))) this.settled = this.template;
    this.previous = this.template;
    this.template = template;
  }

  private note(pod: Pod, type: PodEvent['type'], reason: string, message: string): void {
    this.events.push({ atUs: this.hosts.nowUs(), pod: this.nameOf(pod), type, reason, message });
  }

  /** A pod that is being deleted ends, with all that lies in it, and its successor is made. */
  private finish(pod: Pod): void {
    const machine = this.hosts.machineOfReplica(pod.host);
    const nowUs = this.hosts.nowUs();
    // A node that is gone confirms nothing: the pod stays Terminating, and the set waits (AMB-K8S-PVC).
    if (!machine.powered) return;
    if (machine.isUp) {
      if (nowUs - pod.terminatingUs < GRACE_US) return;
      if (machine.paused) machine.resume(true);
      machine.stop('stop');
    }
    if (nowUs - pod.terminatingUs < RECREATE_US) return;
    if (this.volume === 'ephemeral') for (const file of machine.disk.files()) machine.disk.removeFile(file);
    Object.assign(pod, pod.host < (this.partition ?? 0) ? this.settled : this.template);
    pod.terminatingUs = -1;
    pod.createdUs = nowUs;
    pod.restarts = 0;
    pod.backoffUs = BACKOFF_US;
    pod.startUs = nowUs + (pod.pulled.has(pod.tag) ? 0 : PULL_US);
    pod.pulled.add(pod.tag);
  }

  /** Starts the container when it is due, counts its deaths, and probes it. */
  private keep(pod: Pod): void {
    const machine = this.hosts.machineOfReplica(pod.host);
    const nowUs = this.hosts.nowUs();
    if (!machine.powered) {
      pod.ready = false;
      return;
    }
    if (pod.startUs >= 0) {
      if (nowUs < pod.startUs) return;
      pod.startUs = -1;
      pod.ready = false;
      pod.lastProbeUs = nowUs + READY_FIRST_US - READY_EVERY_US;
      machine.enabled = true;
      this.note(pod, 'Normal', 'Started', `Started container ${this.name}`);
      machine.start();
      return;
    }
    if (!machine.isUp) {
      pod.ready = false;
      if (nowUs - machine.startedUs > BACKOFF_FORGET_US) pod.backoffUs = BACKOFF_US;
      pod.restarts++;
      pod.diedUs = nowUs;
      this.note(pod, 'Warning', 'BackOff', `Back-off restarting failed container ${this.name}`);
      pod.startUs = nowUs + pod.backoffUs;
      pod.backoffUs = Math.min(pod.backoffUs * 2, BACKOFF_US_MAX);
      return;
    }
    if (nowUs - pod.lastProbeUs < READY_EVERY_US) return;
    pod.lastProbeUs = nowUs;
    const ready = !machine.paused && this.hosts.isReady(pod.host);
    if (pod.ready && !ready) this.note(pod, 'Warning', 'Unhealthy', 'Readiness probe failed');
    pod.ready = ready;
  }

  /** The rolling update: from the highest ordinal down to the partition, the next when the one above is ready. */
  private roll(): void {
    for (let at = this.pods.length - 1; at >= (this.partition ?? 0); at--) {
      const pod = this.pods[at] as Pod;
      if (pod.terminatingUs >= 0) return;
      if (!this.isUpdated(pod)) {
        this.deletePod(pod, 'rolling update');
        return;
      }
      if (!pod.ready) return;
    }
  }
}
