import type { Machine } from '../../../sim/host/machine.ts';
import { mixString } from '../../../sim/mix.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { type Document, merged, namesOf, valueAt } from '../documents.ts';
import type { Amounts } from '../runtime.ts';
import type {
  Autoscaler,
  Containers,
  CronJob,
  Node,
  Pod,
  PodEvent,
  Service,
  Template,
  Workload,
  WorkloadSpec,
} from './objects.ts';
import { Policies } from './policies.ts';

const GRACE_US: Us = 30 * SECOND;
/** What a model that gets no signals takes to finish its requests. Our own figure. */
const DRAIN_US: Us = SECOND;
const REVISIONS_KEPT = 10;

export interface Naming {
  readonly namespace: string;
  /** The key of the one label that pods have. */
  readonly appLabel: string;
}

export const USUAL_NAMING: Naming = { namespace: 'default', appLabel: 'app.kubernetes.io/name' };

function workloadOf(spec: WorkloadSpec): Workload {
  const { template, found = [] } = spec;
  return {
    revisions: [...new Set([...found, template])].map((each, at) => ({ number: at + 1, template: each })),
    pods: [],
    // A set that is found half way through a change is one whose rollout somebody holds with a partition.
    update: { type: 'RollingUpdate', partition: Math.max(0, found.indexOf(template)) },
    settled: found[0] ?? template,
    ...spec,
  };
}

/** The objects of one namespace, and what the API server lets anybody do to them. `controllers.ts` does the rest. */
export class Kubernetes {
  readonly world: World;
  readonly containers: Containers;
  readonly naming: Naming;
  readonly nodes: readonly Node[];
  readonly workloads: readonly Workload[];
  readonly services: readonly Service[];
  readonly policies: Policies;
  readonly autoscalers: Autoscaler[] = [];
  readonly cronJobs: CronJob[] = [];
  readonly events: PodEvent[] = [];
  /** `HOST IMAGE` for each image that lies on a host. */
  readonly pulled = new Set<string>();
  /** Objects that no controller looks at. */
  stored: readonly { readonly name: string; readonly document: Document; readonly createdUs: Us }[] = [];
  /** The labels and annotations that operators have added, by `Kind/name`. */
  readonly marks = new Map<string, unknown>();
  /** Where `kubectl port-forward` leads, by `HOST:PORT`. */
  readonly forwards = new Map<string, { readonly machine: Machine; readonly port: number }>();
  /** That of kubectl's context. */
  usualNamespace = 'default';
  private podsMade = 0;

  constructor(
    world: World,
    containers: Containers,
    nodes: readonly Pick<Node, 'machine' | 'capacity'>[],
    specs: readonly WorkloadSpec[],
    naming = USUAL_NAMING,
  ) {
    this.naming = naming;
    this.world = world;
    this.containers = containers;
    this.nodes = nodes.map(({ machine, capacity }) => ({
      machine,
      capacity,
      isCordoned: false,
      hasMemoryPressure: false,
    }));
    this.workloads = specs.map(workloadOf);
    this.services = specs.filter(({ port }) => port > 0).map(({ app, port }) => ({ name: app, app, port }));
    this.policies = new Policies(world, specs);
    for (const name of ['default', naming.namespace]) this.store({ kind: 'Namespace', metadata: { name } });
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
    return (machine?.isUp === true ? this.containers.usage?.(machine) : undefined) ?? { milliCpu: 0, bytes: 0 };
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

  /** Creates or replaces an object. The `stringData` of a secret becomes its encoded `data`. */
  store({ stringData = {}, ...given }: Document): void {
    const encoded = (key: string): Document => ({
      data: { [key]: btoa(`${valueAt(stringData, key)}`.replace(/[^\0-\xff]/g, '?')) },
    });
    const document = namesOf(stringData).map(encoded).reduce(merged, given) as Document;
    const name = String(valueAt(document, 'metadata', 'name'));
    const old = this.stored.find((each) => each.name === name && each.document['kind'] === document['kind']);
    const createdUs = old?.createdUs ?? this.world.nowUs;
    this.stored = [...this.stored.filter((each) => each !== old), { name, document, createdUs }];
  }

  /** A pod's own variables win over those of its config maps and secrets. */
  releaseOf({ workload: { envFrom }, template }: Pod): Template {
    if (envFrom === undefined) return template;
    const sources = this.stored.filter(({ name, document }) => envFrom.includes(`${document['kind']}/${name}`));
    const entries = sources.flatMap(({ document: { kind, data = {} } }) =>
      namesOf(data).map((key) => [key, (kind === 'Secret' ? atob : String)(`${valueAt(data, key)}`)] as const),
    );
    return { ...template, env: new Map([...entries, ...template.env]) };
  }

  /** Makes a template the newest revision; one that was there before leaves its old number. */
  revise(workload: Workload, template: Template): void {
    const made = workload.hasHeldRevision === true ? workload.revisions.slice(0, -1) : workload.revisions;
    const number = (made.at(-1)?.number ?? 0) + 1;
    const others = made.filter((each) => each.template !== template);
    workload.hasHeldRevision = workload.isPaused === true && others.length === made.length;
    if (workload.pods.every((pod) => pod.template === workload.template)) workload.settled = workload.template;
    workload.revisions = [...others.slice(-REVISIONS_KEPT), { number, template }];
    workload.template = template;
  }

  /** A revision of the same image, which is then what an undo leaves. */
  restart(workload: Workload): void {
    this.revise(workload, { ...workload.template, restartedUs: this.world.nowUs });
  }

  /** 0: the revision before the present one. False when there is no such revision. */
  undo(workload: Workload, revision: number): boolean {
    const { revisions } = workload;
    const found = revision === 0 ? revisions.at(-2) : revisions.find(({ number }) => number === revision);
    if (found !== undefined) this.revise(workload, found.template);
    return found !== undefined;
  }

  createPod(workload: Workload, template = workload.template, ordinal = 0): Pod {
    const { nowUs } = this.world;
    const pod: Pod = {
      name: workload.kind === 'StatefulSet' ? `${workload.name}-${ordinal}` : this.nextName(workload),
      workload,
      ordinal,
      template,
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

  /** Deletes a pod that its controller still wants. A replica set replaces it, also where a rollout is stuck or paused. */
  losePod(pod: Pod, isForced = false, command?: string): void {
    const { workload, template, phase } = pod;
    const isOld = template !== workload.template && workload.strategy === 'surge' && workload.isStrict === true;
    this.deletePod(pod, isForced, command);
    if (workload.kind === 'Deployment' && phase !== 'Terminating' && (isOld || workload.isPaused === true))
      this.createPod(workload, template);
  }

  deletePod(pod: Pod, isForced = false, command = 'rolling update'): void {
    const { ready, machine } = pod;
    if (pod.phase === 'Terminating' && !isForced) return;
    if (machine?.isUp === true) this.note(pod, 'Normal', 'Killing', `Stopping container ${pod.workload.container}`);
    pod.phase = 'Terminating';
    pod.ready = false;
    pod.isForgotten = isForced;
    this.containers.onDeleted?.(pod, ready, command);
    const waits = machine?.isUp === true && (machine.paused || this.containers.terminate?.(machine) === true);
    pod.dueUs = this.world.nowUs + (isForced ? 0 : waits ? (pod.workload.graceUs ?? GRACE_US) : DRAIN_US);
  }

  /** An event that only repeats the pod's last one is left out. */
  note({ name }: Pod, type: PodEvent['type'], reason: string, message: string): void {
    if (!this.world.logging || this.events.findLast(({ pod }) => pod === name)?.message === message) return;
    this.events.push({ atUs: this.world.nowUs, pod: name, type, reason, message });
  }

  private nextName({ name, revisions }: Workload): string {
    const letters = (count: number): string => (mixString(count, name) >>> 2).toString(32).padStart(6, 'x');
    return `${name}-${letters(revisions.at(-1)?.number ?? 0)}-${letters(-++this.podsMade).slice(1)}`;
  }
}
