import type { Machine } from '../../../sim/host/machine.ts';
import { mixString } from '../../../sim/mix.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import type { PodEvent } from '../../host/stateful-set.ts';
import type {
  Amounts,
  Autoscaler,
  Containers,
  CronJob,
  Node,
  Pod,
  Service,
  Template,
  Workload,
  WorkloadSpec,
} from './objects.ts';
import { Policies } from './policies.ts';

const GRACE_US: Us = 30 * SECOND;
/** What a process that heeds SIGTERM takes to finish its requests. Our own figure. */
const DRAIN_US: Us = SECOND;
const REVISIONS_KEPT = 10;

/** The objects of one namespace, and what the API server lets anybody do to them. `controllers.ts` does the rest. */
export class Kubernetes {
  readonly world: World;
  readonly containers: Containers;
  readonly nodes: readonly Node[];
  readonly workloads: readonly Workload[];
  readonly services: readonly Service[];
  readonly policies: Policies;
  readonly autoscalers: Autoscaler[] = [];
  readonly cronJobs: CronJob[] = [];
  readonly events: PodEvent[] = [];
  private podsMade = 0;

  constructor(
    world: World,
    containers: Containers,
    nodes: readonly Pick<Node, 'machine' | 'capacity'>[],
    specs: readonly WorkloadSpec[],
  ) {
    this.world = world;
    this.containers = containers;
    this.nodes = nodes.map(({ machine, capacity }) => ({
      machine,
      capacity,
      isCordoned: false,
      hasMemoryPressure: false,
    }));
    this.workloads = specs.map((spec) => ({ revisions: [{ number: 1, template: spec.template }], pods: [], ...spec }));
    this.services = specs.filter(({ port }) => port > 0).map(({ app, port }) => ({ name: app, app, port }));
    this.policies = new Policies(world, specs);
    // Only a kubelet starts these, never a supervisor or a boot.
    for (const { hosts } of specs) for (const machine of hosts) machine.enabled = false;
  }

  get pods(): Pod[] {
    return ([] as Pod[]).concat(...this.workloads.map(({ pods }) => pods));
  }

  workload(app: string): Workload | undefined {
    return this.workloads.find((each) => each.app === app);
  }

  podOn(machine: Machine): Pod | undefined {
    for (const { pods } of this.workloads) for (const pod of pods) if (pod.machine === machine) return pod;
    return undefined;
  }

  /** The ready pods that a service selects. */
  endpoints(service: string): Machine[] {
    const pods = this.workload(this.services.find(({ name }) => name === service)?.app ?? '')?.pods ?? [];
    return pods.filter(({ ready }) => ready).map(({ machine }) => machine as Machine);
  }

  usageOf({ machine }: Pod): Amounts {
    return machine?.isUp === true ? this.containers.usage(machine) : { milliCpu: 0, bytes: 0 };
  }

  usageOn(node: Node): Amounts {
    const sum = { milliCpu: 0, bytes: 0 };
    for (const { pods } of this.workloads) {
      for (const pod of pods) {
        if (pod.node !== node) continue;
        const { milliCpu, bytes } = this.usageOf(pod);
        sum.milliCpu += milliCpu;
        sum.bytes += bytes;
      }
    }
    return sum;
  }

  /** Makes a template the newest revision; one that was there before leaves its old number. */
  revise(workload: Workload, template: Template): void {
    const number = (workload.revisions.at(-1)?.number ?? 0) + 1;
    const others = workload.revisions.filter((each) => each.template !== template);
    workload.revisions = [...others.slice(-REVISIONS_KEPT), { number, template }];
    workload.template = template;
  }

  /** A revision of the same image, which is then what an undo leaves. */
  restart(workload: Workload): void {
    this.revise(workload, { ...workload.template });
  }

  /** 0: the revision before the present one. False when there is no such revision. */
  undo(workload: Workload, revision: number): boolean {
    const { revisions } = workload;
    const found = revision === 0 ? revisions.at(-2) : revisions.find(({ number }) => number === revision);
    if (found !== undefined) this.revise(workload, found.template);
    return found !== undefined;
  }

  createPod(workload: Workload): Pod {
    const { nowUs } = this.world;
    const pod: Pod = {
      name: this.nextName(workload),
      workload,
      template: workload.template,
      createdUs: nowUs,
      phase: 'Pending',
      dueUs: nowUs,
      node: null,
      machine: null,
      ready: false,
      isForgotten: false,
      restarts: 0,
      deaths: 0,
      diedUs: -1,
      lastState: '',
      readyUs: nowUs,
      liveUs: nowUs,
    };
    workload.pods = [...workload.pods, pod];
    return pod;
  }

  deletePod(pod: Pod, isForced = false): void {
    const { ready, machine } = pod;
    if (pod.phase === 'Terminating' && !isForced) return;
    if (machine?.isUp === true) this.note(pod, 'Normal', 'Killing', `Stopping container ${pod.workload.container}`);
    pod.phase = 'Terminating';
    pod.ready = false;
    pod.isForgotten = isForced;
    pod.dueUs = this.world.nowUs + (isForced ? 0 : machine?.paused === true ? GRACE_US : DRAIN_US);
    if (ready) this.containers.onWithdrawn(pod);
  }

  /** An event that only repeats the pod's last one is left out. */
  note({ name }: Pod, type: PodEvent['type'], reason: string, message: string): void {
    if (!this.world.logging || this.events.findLast(({ pod }) => pod === name)?.message === message) return;
    this.events.push({ atUs: this.world.nowUs, pod: name, type, reason, message });
  }

  private nextName({ kind, name, pods, revisions }: Workload): string {
    if (kind === 'StatefulSet') {
      let ordinal = 0;
      while (pods.some((pod) => pod.name === `${name}-${ordinal}`)) ordinal++;
      return `${name}-${ordinal}`;
    }
    const letters = (count: number): string => (mixString(count, name) >>> 2).toString(32).padStart(6, 'x');
    return `${name}-${letters(revisions.at(-1)?.number ?? 0)}-${letters(-++this.podsMade).slice(1)}`;
  }
}
