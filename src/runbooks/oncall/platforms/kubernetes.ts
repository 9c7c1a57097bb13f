/** Each service is a deployment or a stateful set in one namespace. Each of its hosts is a node with room for one pod. */
import { launch } from '../../../platform/host/kubernetes/controllers.ts';
import { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import { NO_LIMITS, type Probes, type Workload, type WorkloadSpec } from '../../../platform/host/kubernetes/objects.ts';
import { isRolledOut } from '../../../platform/host/kubernetes/rollout.ts';
import type { Sample } from '../../../platform/host/metrics-text.ts';
import type { PlainFleet } from '../../../platform/host/plain-fleet.ts';
import type { Release } from '../../../platform/host/runtime.ts';
import { coresOf } from '../../../platform/host/tools/processes/cpu-reading.ts';
import { memoryOf } from '../../../platform/host/tools/processes/process-table.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { kubeSamples, PASSING_METRICS } from '../monitoring/kube-state.ts';
import { type Platform, type Service, type Site, serviceOn } from '../site.ts';
import { balancer, endOutage, imageOf, installFirst, keepsFiles, poolOf, withImages } from './containers.ts';
import { followKubelets, isSettled, keysOfSet, rollOut } from './pod-sets.ts';
import { Prober } from './probes.ts';

/** The prober counts the failures, so the kubelet acts on its word at once. It first sees a container after a second. */
const PROBES: Probes = { firstUs: SECOND, periodUs: 0, unreadyUs: 0, deadUs: 1 };
const MANIFEST = /^kind: *["']?(?:Deployment|StatefulSet|DaemonSet|HorizontalPodAutoscaler|PodDisruptionBudget)\b/m;

function specOf(site: Site, service: Service): WorkloadSpec {
  const { name, container, replicas } = service;
  const hasClaims = keepsFiles(service);
  const kind = container.workload ?? (hasClaims ? 'StatefulSet' : 'Deployment');
  // A deployment's pods cannot follow each other on one volume while both run.
  const hosts = poolOf(site, service).slice(0, hasClaims && kind === 'Deployment' ? replicas : undefined);
  return {
    kind,
    name,
    app: name,
    container: container.name ?? name,
    port: service.port || container.readiness?.port || Number(service.env['PORT']) || service.metrics?.port || 80,
    hosts,
    claims: hasClaims ? hosts.map((_, at) => `data-${name}-${at}`) : [],
    strategy: hasClaims ? 'recreate' : 'surge',
    requestBytes: 0,
    priority: 0,
    startUs: SECOND,
    isStrict: true,
    isOrdered: container.podManagementPolicy !== 'Parallel',
    isUnbounded: true,
    probes: PROBES,
    replicas,
    template: { image: imageOf(service), limits: NO_LIMITS, env: new Map() },
  };
}

export class OnKubernetes implements Platform {
  private readonly site: Site;
  private readonly cluster: Kubernetes;
  private readonly prober: Prober;
  private readonly choose: ReturnType<typeof balancer>;
  private isLaunched = false;
  readonly passingMetrics = PASSING_METRICS;

  constructor(site: Site, fleet: PlainFleet) {
    const prober = new Prober(site, (machine) => {
      const pod = this.cluster.podOn(machine);
      if (pod !== undefined) this.cluster.note(pod, 'Warning', 'Unhealthy', 'Liveness probe failed');
    });
    const nodes = site.services
      .flatMap((service) => poolOf(site, service))
      .map((machine) => ({
        machine,
        capacity: { milliCpu: 1_000 * coresOf(machine), bytes: memoryOf(machine).total },
      }));
    fleet.runtime = withImages(site, fleet.runtime);
    const containers = {
      ...fleet.runtime,
      install: (machine: Machine, { image, env, unset }: Release) =>
        fleet.runtime.install?.(machine, { image, env: new Map([...this.configured(machine), ...env]), unset }),
      isReady: (machine: Machine) => site.kubelet(machine)?.isAvailable ?? prober.isReady(machine),
      isAlive: (machine: Machine) => prober.isAlive(machine),
      onPlaced(machine: Machine) {
        if (!machine.isUp) site.kubelet(machine)?.forgetPod();
        if (!keepsFiles(serviceOn(site, machine)!) && machine.incarnation > 0 && !machine.isUp)
          site.resetFiles(machine);
      },
    };
    const specs = [...Map.groupBy(site.services, ({ name }) => name).values()].map((members) => ({
      ...specOf(site, members[0]!),
      ...(members[0]!.pod && keysOfSet(site, members)),
    }));
    this.site = site;
    this.prober = prober;
    this.choose = balancer(site);
    this.cluster = fleet.kubernetes = new Kubernetes(site.engine.world, containers, nodes, specs, {
      namespace: site.namespace,
      appLabel: site.appLabel,
    });
  }

  start(): void {
    const { cluster, site } = this;
    installFirst(site);
    for (const node of cluster.nodes) {
      node.isSpare = true;
      node.machine.enabled = false;
    }
    for (const { container, env: data } of site.services)
      if (container.configMap !== undefined)
        cluster.store({ kind: 'ConfigMap', metadata: { name: container.configMap, namespace: site.namespace }, data });
    site.engine.appoint(0, () => {
      const turn = launch(cluster);
      this.isLaunched = true;
      site.engine.repeat(SECOND, () => {
        for (const [{ name }, port] of this.prober.ports)
          Object.assign(cluster.services.find((each) => each.name === name) ?? {}, { port });
        followKubelets(site, cluster);
        return turn();
      });
    });
  }

  starting(machine: Machine): void {
    endOutage(this.site, machine);
  }

  stopped(machine: Machine): void {
    const { name, container, pod: own } = serviceOn(this.site, machine)!;
    const pod = this.cluster.podOn(machine);
    const isHeldBack = pod?.ready === false && pod.workload.pods.some(({ template }) => template !== pod.template);
    if (isHeldBack && machine.stopCause === 'crash' && (own?.readinessProbe ?? container.readiness) === undefined)
      this.site.assumed.add(
        `The new containers of ${name} ended within a second, so its rollout stopped. It has no readiness probe, and a container that lives longer would count as ready and replace the old pods.`,
      );
  }

  /** The config describes the workloads, so their manifests are not read. */
  ignored(): [path: string, keys: string[]][] {
    if (this.site.services.some(({ pod }) => pod !== undefined)) return [];
    return this.site.files.flatMap(([path, text]) => (MANIFEST.test(text) ? [[path, ['all keys']]] : []));
  }

  instances(service: Service): Machine[] {
    if (!this.isLaunched) return poolOf(this.site, service).slice(0, service.replicas);
    const pods = this.workloadOf(service).pods.filter(
      ({ phase }) => phase === 'Running' || phase === 'CrashLoopBackOff',
    );
    return pods.flatMap(({ machine }) => (machine !== null && service.pool.includes(machine.id) ? machine : []));
  }

  /** A service without a ready pod refuses connections, as a host does on which nothing runs. */
  route(name: string): Machine | undefined {
    const { site, cluster } = this;
    const short = name.replace(/\.svc(\.cluster\.local)?$/, '');
    const isNamed = (each: Service, text: string): boolean =>
      each.pod === undefined && [each.host, each.name, `${each.name}.${site.namespace}`].includes(text);
    const service = site.services.find((each) => isNamed(each, short));
    if (service === undefined) {
      // A pod of a stateful set has a name of its own below that of its service.
      const [, label, domain = ''] = /^([^.]+)\.(.*)/.exec(short) ?? [];
      const set = site.services.find((each) => isNamed(each, domain));
      if (set !== undefined) return poolOf(site, set).find((machine) => this.hostnameOf(machine) === label);
      return site.services.some(({ pod }) => pod !== undefined) ? site.named(name) : undefined;
    }
    const pool = poolOf(site, service);
    return this.choose(cluster.endpoints(service.name)) ?? pool.findLast(({ isUp }) => !isUp) ?? pool[0];
  }

  hostnameOf(machine: Machine): string | undefined {
    const service = serviceOn(this.site, machine);
    if (service === undefined || service.pod !== undefined) return undefined;
    const { kind, name, hosts } = this.workloadOf(service);
    return kind === 'StatefulSet' ? `${name}-${hosts.indexOf(machine)}` : this.cluster.podOn(machine)?.name;
  }

  deploy(service: Service, release: string, partition = 0): void {
    const workload = this.workloadOf(service);
    if (service.pod !== undefined || partition > 0)
      rollOut(this.cluster, workload, imageOf(service, release), partition);
    else this.cluster.revise(workload, { ...workload.template, image: imageOf(service, release) });
  }

  labels(machine: Machine): Record<string, string> {
    const pod = this.cluster.podOn(machine);
    return pod === undefined
      ? {}
      : { container: pod.workload.container, namespace: this.site.namespace, pod: pod.name };
  }

  samples(): Sample[] {
    return kubeSamples(this.cluster);
  }

  lack(): string {
    const late = this.cluster.workloads.find((each) => !(each.keepsDisks ? isSettled(each) : isRolledOut(each)));
    return late === undefined ? '' : `the pods of ${late.name} are not all up to date and ready`;
  }

  /** A release has variables of its own, so only what an operator has changed in the config map is put on top of them. */
  private configured(machine: Machine): [string, string][] {
    const { container, env } = serviceOn(this.site, machine)!;
    const map = this.cluster.stored.find(
      ({ name, document }) => name === container.configMap && document['kind'] === 'ConfigMap',
    );
    const all = Object.entries(map?.document['data'] ?? {}).map(([name, value]): [string, string] => [
      name,
      String(value),
    ]);
    return all.filter(([name, value]) => env[name] !== value);
  }

  private workloadOf({ name }: Service): Workload {
    return this.cluster.workload(name)!;
  }
}
