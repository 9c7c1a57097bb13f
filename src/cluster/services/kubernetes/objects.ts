import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';

export interface Amounts {
  readonly milliCpu: number;
  readonly bytes: number;
}

/** What pods are made of. A pod is up to date when it was made of this very object. */
export interface Template {
  readonly image: string;
  readonly limits: Amounts;
  readonly env: ReadonlyMap<string, string>;
}

export interface WorkloadSpec {
  readonly kind: 'Deployment' | 'StatefulSet';
  readonly name: string;
  /** The one label of its pods, by which services and policies select them. */
  readonly app: string;
  readonly container: string;
  /** 0: nobody connects to it. */
  readonly port: number;
  /** A world has a fixed number of hosts, so each pod borrows the first of these that is free. */
  readonly hosts: readonly Machine[];
  /** Names of the claims that the disks of the first hosts are. Any other disk is emptied for each new pod. */
  readonly claims: readonly string[];
  /** `surge` is a deployment's default: a quarter more, rounded up, and a quarter fewer, rounded down. */
  readonly strategy: 'surge' | 'one-by-one' | 'recreate';
  readonly requestBytes: number;
  /** Pods of a lower one are evicted first. */
  readonly priority: number;
  /** From a pod's place on a node to the start of its process. */
  readonly startUs: Us;
  replicas: number;
  template: Template;
}

export interface Workload extends WorkloadSpec {
  /** The oldest first; the last one is `template`. */
  revisions: readonly { readonly number: number; readonly template: Template }[];
  pods: readonly Pod[];
}

export type Phase =
  | 'Pending'
  | 'ContainerCreating'
  | 'ImagePullBackOff'
  | 'Running'
  | 'CrashLoopBackOff'
  | 'Terminating'
  | 'Evicted';

export interface Pod {
  readonly name: string;
  readonly workload: Workload;
  readonly template: Template;
  readonly createdUs: Us;
  phase: Phase;
  /** When the phase is over: the container starts, or the grace period ends. */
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

/** What Kubernetes finds out about the programs in its pods, and what it tells of them. */
export interface Containers {
  /** Whether the registry has it. */
  exists(image: string): boolean;
  /** The readiness probe of a process that runs; the liveness probe asks only whether it stands still. */
  isReady(machine: Machine): boolean;
  usage(machine: Machine): Amounts;
  /** A new pod has got this host. */
  onPlaced(machine: Machine): void;
  /** A ready pod was deleted, by hand or by its controller. */
  onWithdrawn(pod: Pod): void;
}
