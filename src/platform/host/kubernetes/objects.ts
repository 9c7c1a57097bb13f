import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import type { Amounts, Release, Runtime } from '../runtime.ts';

export const NO_LIMITS: Amounts = { milliCpu: Infinity, bytes: Infinity };

/** What pods are made of. A pod is up to date when it was made of this very object. */
export interface Template extends Release {
  readonly limits: Amounts;
  /** `rollout restart` writes the time here, so that the template equals no earlier one. */
  readonly restartedUs?: Us;
}

export interface Probes {
  /** From the start of a container to its first readiness probe, and between two probes. */
  readonly firstUs: Us;
  readonly periodUs: Us;
  /** How long readiness must fail for the pod to be unready, and liveness for the container to be killed. */
  readonly unreadyUs: Us;
  readonly deadUs: Us;
}

export interface WorkloadSpec {
  readonly kind: 'Deployment' | 'StatefulSet';
  readonly name: string;
  /** The one label of its pods, by which services and policies select them. */
  readonly app: string;
  readonly container: string;
  /** 0: nobody connects to it. */
  readonly port: number;
  /** A world has a fixed number of hosts, so each pod borrows one of these: in a stateful set that of its ordinal. */
  readonly hosts: readonly Machine[];
  /** Names of the claims that the disks of the first hosts are. Any other disk is emptied for each new pod. */
  readonly claims: readonly string[];
  /** The pods' own kubelets empty what a new pod does not keep. */
  readonly keepsDisks?: boolean;
  /** The default is 30 s. */
  readonly graceUs?: Us;
  /** Of a deployment. `surge` is the default: a quarter more, rounded up, and a quarter fewer, rounded down. */
  readonly strategy: 'surge' | 'one-by-one' | 'recreate';
  requestBytes: number;
  /** Config maps and secrets, as `ConfigMap/NAME`, whose entries a container gets as variables when it starts. */
  readonly envFrom?: readonly string[];
  /** Pods of a lower one are evicted first. */
  readonly priority: number;
  /** From a pod's place on a node to the start of its process. */
  readonly startUs: Us;
  /** What that takes longer on a host that does not have the image yet. */
  readonly pullUs?: Us;
  /**
   * It runs real programs, and gets the real rules where the built-in models have simpler ones. `Containers` alone judge
   * its probes. A container's first death is followed by no back-off. A deleted pod comes back with its own template, and
   * `rollout status` does not wait for pods that terminate.
   */
  readonly isStrict?: boolean;
  /** Of a stateful set: its pod management policy is `OrderedReady`, and not `Parallel`. */
  readonly isOrdered?: boolean;
  /** More pods than hosts are a limit of the simulation, and not one of the cluster. */
  readonly isUnbounded?: boolean;
  readonly probes?: Probes;
  /** The templates of the first pods, where a run begins in the middle of a rollout. */
  readonly found?: readonly Template[];
  replicas: number;
  template: Template;
}

export interface Workload extends WorkloadSpec {
  /** The oldest first; the last one is `template`. */
  revisions: readonly { readonly number: number; readonly template: Template }[];
  pods: readonly Pod[];
  /** Of a stateful set. The partition is null where the strategy has no `rollingUpdate`. */
  update: { readonly type: 'RollingUpdate' | 'OnDelete'; readonly partition: number | null };
  /** The last template that all pods had. Those below a partition keep it. */
  settled: Template;
  /** `rollout pause`: changes of the template wait. */
  isPaused?: boolean;
  /** The newest revision was made during this pause, so that a further change belongs to it. */
  hasHeldRevision?: boolean;
  /** Of a deployment whose rollout is not complete: when it last came further, and how far it was at the last look. */
  progress?: { readonly atUs: Us; readonly template: Template; readonly counts: readonly number[] } | undefined;
  /** The template of its last complete rollout. */
  completed?: Template | undefined;
}

type Phase =
  'Pending' | 'ContainerCreating' | 'ImagePullBackOff' | 'Running' | 'CrashLoopBackOff' | 'Terminating' | 'Evicted';

export interface Pod {
  readonly name: string;
  readonly workload: Workload;
  /** Its number in a stateful set. */
  readonly ordinal: number;
  readonly template: Template;
  readonly createdUs: Us;
  phase: Phase;
  /** When the container starts, the next probe is due, or the grace period ends. */
  dueUs: Us;
  node: Node | null;
  machine: Machine | null;
  ready: boolean;
  /** Deleted by force: the API shows it no more, while its process may still run. */
  isForgotten: boolean;
  restarts: number;
  /** Deaths since its container last ran for long. */
  deaths: number;
  diedUs: Us;
  lastState: '' | 'Error' | 'OOMKilled';
  /** When each probe last passed. */
  readyUs: Us;
  liveUs: Us;
}

export interface Node {
  readonly machine: Machine;
  readonly capacity: Amounts;
  /** It joins the cluster when a pod first needs it, as with a cluster autoscaler. */
  isSpare?: boolean;
  isCordoned: boolean;
  hasMemoryPressure: boolean;
}

export interface Service {
  readonly name: string;
  readonly port: number;
  app: string;
}

/** An empty list stands for any peer, or any port; the app '' for any pod. */
export interface PolicyRule {
  readonly apps: readonly string[];
  readonly ports: readonly number[];
}

/** A direction that is left out is not restricted by this policy. */
export interface Policy {
  readonly name: string;
  /** '': every pod. */
  readonly app: string;
  readonly ingress?: readonly PolicyRule[];
  readonly egress?: readonly PolicyRule[];
}

export interface Autoscaler {
  readonly workload: Workload;
  /** What a pod is to use on average. */
  readonly milliCpu: number;
  minReplicas: number;
  maxReplicas: number;
  /** When it last wanted as many pods as there are. */
  neededUs: Us;
}

/** Runs once a day. Its work takes no pod and no time. */
export interface CronJob {
  readonly name: string;
  readonly hour: number;
  isSuspended: boolean;
  lastUs: Us;
  run(): void;
}

/** What `kubectl get events` shows. */
export interface PodEvent {
  readonly atUs: Us;
  readonly pod: string;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

/** The programs in the pods, and what their system wants to be told. */
export interface Containers extends Runtime {
  /** The liveness probe. Without this, it fails only while the process is paused. */
  isAlive?(machine: Machine): boolean;
  /** A new pod has got this host. */
  onPlaced?(machine: Machine): void;
  /** A pod is being deleted, by its controller or by the named command. Its process has not been told yet. */
  onDeleted?(pod: Pod, wasReady: boolean, command: string): void;
}
