import type { Firewall } from '../../../platform/host/firewall.ts';
import { type HttpReply, type HttpRequest, SSH_PORT } from '../../../platform/host/host-fleet.ts';
import { Journald } from '../../../platform/host/journald.ts';
import { metricsText } from '../../../platform/host/metrics-text.ts';
import type { Staffed } from '../../../platform/host/people.ts';
import type { PeopleLog } from '../../../platform/host/people-log.ts';
import { PlainFleet } from '../../../platform/host/plain-fleet.ts';
import { clusterIp } from '../../../platform/host/tools/containers/kubectl/kinds/network.ts';
import type { Unit } from '../../../platform/host/unit.ts';
import type { UnitFile } from '../../../platform/host/unit-file.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { ChainNode } from '../chain/chain-node.ts';
import { ROOT_BYTES } from '../deployment/root-disk.ts';
import { unitNameOf } from '../deployment/systemd.ts';
import type { App } from '../layout.ts';
import { serving } from '../outages.ts';
import type { Platform } from '../platform.ts';
import { askChainNode, askCoordinator } from './http.ts';
import type { Metrics } from './metrics.ts';

/** The runbook's address of the API: a port-forward on the operator's machine. */
const FORWARDED = '127.0.0.2';
const JOURNAL_LINE_BYTES = 512;
const SERVICES: readonly App[] = ['coordinator', 'postgresql', 'postgresql-replica', 'redis', 'blockchain-node'];

/** The platform as the tools of its hosts see it. */
export class PlatformFleet extends PlainFleet implements Staffed {
  readonly platform: Platform;
  readonly people: PeopleLog;
  readonly metrics: Metrics;
  private readonly journals = new Map<Machine, Journald>();

  constructor(platform: Platform, metrics: Metrics) {
    const { world, engine } = platform;
    super(world, {
      startWallMs: engine.plan.startWallMs,
      unit: world.unit,
      program: 'server',
      dataDirectory: '/var/lib/postgresql/data',
      servers: world.machines.filter((machine) => platform.workloadOn(machine) !== undefined).map(({ id }) => id),
      ports: [...new Set(world.machines.flatMap((machine) => platform.workloadOn(machine)?.port || []))],
    });
    this.platform = platform;
    this.kubernetes = platform.kubernetes;
    for (const machine of world.machines)
      this.docker.set(machine, {
        containers: null,
        images: new Set(),
        prune: (what) => platform.rootDisk(machine).prune(what),
      });
    this.runtime = { usage: (machine) => platform.strain.usage(machine) };
    this.people = platform.people;
    this.metrics = metrics;
  }

  /** A service without endpoints still has its address, which refuses. The monitor's host stands for that. */
  override machineOf(name: string, onHost: string): Machine | null {
    const { platform } = this;
    const service = name === FORWARDED ? 'coordinator' : SERVICES.find((each) => each === name);
    if (service === undefined) return super.machineOf(name, onHost);
    if (name !== FORWARDED && !platform.resolvesNames) return null;
    return (
      this.world.machines[platform.route(service, this.world.machine(onHost)?.id ?? 0)] ?? this.world.machine('monitor')
    );
  }

  override listens(machine: Machine, port: number): boolean {
    return port === SSH_PORT
      ? super.listens(machine, port)
      : machine.isUp && this.platform.workloadOn(machine)?.port === port;
  }

  override http(machine: Machine, port: number, request: HttpRequest): HttpReply {
    const { platform, metrics } = this;
    const node = serving(machine, ChainNode);
    if (!this.listens(machine, port) || (node === null && platform.purposeOf(machine) !== 'coordinator')) return null;
    if (request.path === '/metrics') {
      return {
        code: 200,
        contentType: 'text/plain',
        body: metricsText(metrics.ofCoordinator(machine) ?? metrics.ofChainNode(machine) ?? []),
      };
    }
    return node === null ? askCoordinator(platform, machine, request) : askChainNode(platform, node, request);
  }

  drops(from: Machine, to: Machine): boolean {
    return from !== to && this.platform.kubernetes?.policies.allows(from.id, to.id) === false;
  }

  firewall(machine: Machine): Firewall {
    return this.platform.firewalls.of(machine);
  }

  lookUp(name: string): string | null {
    const { kubernetes, resolvesNames } = this.platform;
    if (!resolvesNames) return 'down';
    const service = kubernetes?.services.find((each) => each.name === name);
    return kubernetes && service ? clusterIp(kubernetes, service) : null;
  }

  rootDisk(machine: Machine): { size: number; used: number } {
    return { size: ROOT_BYTES, used: this.platform.rootDisk(machine).usedBytes };
  }

  /** Only a kubelet starts a pod. */
  units(_machine: Machine, usual: Unit[]): Unit[] {
    return this.platform.kubernetes === null ? usual : usual.filter(({ name }) => name === 'chrony');
  }

  unitOn(machine: Machine): string {
    return unitNameOf(this.platform.purposeOf(machine));
  }

  unitFile(machine: Machine): UnitFile | undefined {
    return this.platform.systemd?.installations.get(machine)?.unit;
  }

  journald(machine: Machine): Journald {
    const journal = this.journals.get(machine) ?? new Journald(machine, JOURNAL_LINE_BYTES);
    this.journals.set(machine, journal);
    return journal;
  }

  /** A single unit cannot be restarted without a gap, so only the last of several counts. */
  stopping(machine: Machine): void {
    const all = this.platform.systemd?.hostsOf('coordinator') ?? [];
    if (all.length < 2 || !all.includes(machine) || !machine.isUp) return;
    const readyLeft = all.filter((each) => each !== machine && each.isUp && each.enabled).length;
    this.platform.tell({ kind: 'coordinator-withdrawn', pod: machine.name, readyLeft });
  }

  mend(label: string): boolean {
    return this.platform.engine.mend(label);
  }
}
