/** The names that containers have beside those of their hosts: aliases, and the records of Kubernetes' services. */

import type { NameRecord, Names } from '../../programs/kernel/names.ts';
import { addressOn } from '../../programs/kernel/packet.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { DOMAIN, mix2 } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { API_ADDRESS, type PodService, searchPathOf } from '../definition/pods.ts';
import type { PodAddresses } from './addresses.ts';
import type { Kubelet } from './kubelet.ts';
import type { Pods } from './pods.ts';

const API_NAME = 'kubernetes.default.svc.cluster.local';
const POD_NAME = /^(\d+-\d+-\d+-\d+)\.[a-z0-9-]+\.pod\.cluster\.local$/;
const NO_RECORD: NameRecord = { addresses: [], host: -1 };

/** A pod under one of the services that select it. */
interface Endpoint {
  readonly kubelet: Kubelet;
  readonly service: PodService;
  /** The full names of the service, and of the pod under it. */
  readonly domain: string;
  readonly name: string;
}

const isPublished = ({ kubelet, service }: Endpoint): boolean =>
  service.publishesUnready ? kubelet.exists : kubelet.isReady;
const recordOf = (machines: readonly Machine[]): NameRecord => ({
  addresses: machines.map(addressOn),
  host: machines[0]?.id ?? -1,
});

function endpointsOf(kubelet: Kubelet, hostname: string): Endpoint[] {
  const { spec, machine } = kubelet;
  return (spec.services ?? []).map((service) => {
    const domain = `${service.name}.${searchPathOf(spec)[0]}`;
    return {
      kubelet,
      service,
      domain,
      get name() {
        return `${spec.subdomain === service.name ? hostname : addressOn(machine).replaceAll('.', '-')}.${domain}`;
      },
    };
  });
}

interface Cached {
  readonly record: NameRecord | undefined;
  readonly untilUs: Us;
  /** The count of changes of pods when the record was read. */
  readonly changes: number;
}

export class ContainerNames implements Names {
  readonly pods: PodAddresses | undefined;
  private readonly world: World;
  private readonly installations: readonly Installation[];
  private readonly kubelets: ReadonlyMap<number, Kubelet>;
  private readonly endpoints: readonly Endpoint[];
  private readonly clusterIps: ReadonlyMap<string, string>;
  private readonly cache = new Map<string, Cached>();
  private readonly onApiCall: (host: number) => void;
  private choices = 0;

  constructor(
    world: World,
    { installations, kubelets }: Pods,
    addresses: PodAddresses,
    onApiCall: (host: number) => void,
  ) {
    this.world = world;
    this.installations = installations;
    this.kubelets = kubelets;
    this.onApiCall = onApiCall;
    this.pods = kubelets.size === 0 ? undefined : addresses;
    this.clusterIps = new Map(
      [...kubelets.values()].flatMap(({ spec }) => Object.entries(spec.context?.clusterIps ?? {})),
    );
    this.endpoints = [...kubelets.values()].flatMap((each) =>
      endpointsOf(each, this.aliasesOf(each.machine)[0] ?? each.machine.name),
    );
  }

  /** The one pod to which the name of a service leads now, for callers that can use only one. */
  route(name: string): number | undefined {
    const host = this.world.machine(name) === null ? (this.searched(name)?.host ?? -1) : -1;
    return host < 0 ? undefined : host;
  }

  lookUp(name: string, from: number): NameRecord | undefined {
    // A Node program asks for every address, to learn whether that is outside the system.
    if (this.pods?.formerHostAt(name) !== undefined) return { addresses: [name], host: -1 };
    const reversed = name.endsWith('.in-addr.arpa') ? name.split('.').slice(0, 4).reverse().join('.') : '';
    if (this.pods?.formerHostAt(reversed) !== undefined) return NO_RECORD;
    if (this.kubelets.has(from)) {
      // The resolver of a pod has a search path of its own, and the bare name of another pod means nothing there.
      const host = this.world.machine(name)?.id;
      const isShort = host === undefined ? this.searched(name) !== undefined : this.kubelets.has(host);
      return this.throughCache(name, from) ?? (isShort ? NO_RECORD : this.shared(name));
    }
    return this.shared(name) ?? (this.world.machine(name) === null ? this.searched(name) : undefined);
  }

  nameOf(host: number): string | undefined {
    const own = this.endpoints.filter((each) => each.kubelet.machine.id === host && isPublished(each));
    return (own.find(({ kubelet, service }) => kubelet.spec.subdomain === service.name) ?? own[0])?.name;
  }

  /** As kube-proxy does, this takes a ready pod at random for each connection, and refuses it if there is none. */
  balance(address: string, port: number, from: number): ReturnType<Names['balance']> {
    if (this.kubelets.size === 0) return undefined;
    if (address === API_ADDRESS) this.onApiCall(from);
    const behind = this.endpoints.filter(({ service }) => service.address === address);
    if (behind.length === 0) return [...this.clusterIps.values()].includes(address) ? 'ECONNREFUSED' : undefined;
    const targets = behind.filter(isPublished).flatMap(({ kubelet, service }) => {
      const mapping = service.ports.find((each) => each.port === port && each.protocol === undefined);
      return mapping === undefined ? [] : { host: kubelet.machine.id, port: mapping.targetPort };
    });
    const draw = mix2(this.world.seed, DOMAIN.program, -2, this.choices++) >>> 0;
    return targets[draw % targets.length] ?? 'ECONNREFUSED';
  }

  /** An answer, also a negative one, outlasts the replacement of a pod. Changes of readiness alone show at once. */
  private throughCache(name: string, from: number): NameRecord | undefined {
    const { nowUs } = this.world;
    const { changes, cacheUs } = this.pods!;
    const record = this.inCluster(name);
    const last = this.cache.get(name);
    const cached = last !== undefined && nowUs < last.untilUs ? last : undefined;
    if (cached === undefined || cached.changes === changes) {
      this.cache.set(name, { record, changes, untilUs: cached?.untilUs ?? nowUs + cacheUs });
      return record;
    }
    if (cached.record?.addresses.join() !== record?.addresses.join()) this.pods!.misleads(from);
    return cached.record;
  }

  private aliasesOf({ id }: Machine): readonly string[] {
    return this.installations[id]?.units[0]?.image.commands?.container?.names ?? [];
  }

  private withAlias(name: string): Machine[] {
    return this.world.machine(name) === null
      ? this.world.machines.filter((each) => this.aliasesOf(each).includes(name))
      : [];
  }

  /** An alias that several running hosts have leads to all of them. */
  private shared(name: string): NameRecord | undefined {
    const running = this.withAlias(name).filter(({ isUp }) => isUp);
    return running.length > 1 ? recordOf(running) : undefined;
  }

  /** A host that is no pod, such as that of an adapter, finds the short names of every namespace. */
  private searched(name: string): NameRecord | undefined {
    if (this.endpoints.some(({ service }) => service.address === name) || [...this.clusterIps.values()].includes(name))
      return { addresses: [name], host: -1 };
    const domains = new Set([...this.kubelets.values()].flatMap(({ spec }) => searchPathOf(spec)));
    const candidates = [name.replace(/\.$/, ''), ...[...domains].map((domain) => `${name}.${domain}`)];
    return candidates.map((each) => this.inCluster(each)).find(Boolean);
  }

  /** The records of Kubernetes' specification of DNS-based service discovery. */
  private inCluster(asked: string): NameRecord | undefined {
    if (asked === API_NAME && this.kubelets.size > 0) return { addresses: [API_ADDRESS], host: -1 };
    const ofAddress = POD_NAME.exec(asked)?.[1]?.replaceAll('-', '.');
    const pod = ofAddress && [...this.kubelets.values()].find(({ machine }) => addressOn(machine) === ofAddress);
    if (pod) return recordOf([pod.machine]);
    const [, portName, protocol, name = asked] = /^_([\w-]+)\._(tcp|udp|sctp)\.(.*)$/.exec(asked) ?? [];
    const all = this.endpoints.filter((each) => each.domain === name || each.name === name);
    const [first] = all;
    if (first === undefined)
      return this.clusterIps.has(asked) ? { addresses: [this.clusterIps.get(asked)!], host: -1 } : undefined;
    const published = all.filter(isPublished);
    const record = recordOf(published.map(({ kubelet }) => kubelet.machine));
    const portsOf = ({ service }: Endpoint) =>
      service.ports.filter(
        (each) =>
          portName === undefined || (each.name === portName && (each.protocol ?? 'TCP').toLowerCase() === protocol),
      );
    const { address } = first.service;
    if (portName !== undefined && portsOf(first).length === 0) return NO_RECORD;
    if (address !== undefined && first.domain === name)
      return { addresses: [address], host: record.host, targets: portsOf(first).map(({ port }) => ({ name, port })) };
    const targets = published.flatMap((each) =>
      portsOf(each).map(({ targetPort }) => ({ name: each.name, port: targetPort })),
    );
    return { ...record, targets };
  }
}
