/** The hosts of a user's system, as the ordinary tools see them. */

import type { IncidentLog } from '../../engine/operations.ts';
import type { Certificate } from '../../platform/host/certificate.ts';
import {
  type Caller,
  type Connection,
  type HttpAnswer,
  type HttpReply,
  type HttpRequest,
  type OtherProcess,
  type ServiceProcess,
  SSH_PORT,
} from '../../platform/host/host-fleet.ts';
import { metricsText } from '../../platform/host/metrics-text.ts';
import type { Staffed } from '../../platform/host/people.ts';
import { PeopleLog } from '../../platform/host/people-log.ts';
import { PlainFleet } from '../../platform/host/plain-fleet.ts';
import { FOREVER_US, type Steps } from '../../platform/host/tool.ts';
import type { Unit } from '../../platform/host/unit.ts';
import type { UnitFile } from '../../platform/host/unit-file.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import { exchange } from './http.ts';
import { LargeFiles } from './large-files.ts';
import { Link } from './link.ts';
import { Prometheus } from './monitoring/prometheus.ts';
import type { Scraper } from './monitoring/scraper.ts';
import { machineAt, type Platform, type Service, type Site, serviceOn } from './site.ts';

const PROMETHEUS_PORT = 9_090;
/** curl takes these ports for HTTPS. The simulated TLS accepts every certificate. */
const TLS_PORTS: readonly number[] = [443, 8_443];

export class Fleet extends PlainFleet implements Staffed {
  readonly site: Site;
  readonly people: PeopleLog;
  readonly largeFiles: LargeFiles;
  readonly hasOneDisk = true;
  platform!: Platform;
  scraper!: Scraper;
  private readonly log: IncidentLog;

  constructor(site: Site, log: IncidentLog) {
    const { world, plan } = site.engine;
    const servers = site.services.flatMap(({ pool }) => pool);
    super(world, { startWallMs: plan.startWallMs, unit: plan.system, program: 'node', dataDirectory: '/app', servers });
    this.site = site;
    this.log = log;
    this.largeFiles = new LargeFiles(site);
    this.people = new PeopleLog(world);
    for (const machine of world.machines) machine.address ??= addressOf(machine.id);
    this.runtime = {
      terminate(machine) {
        site.terminate(machine);
        return true;
      },
      wrote: ({ unit }) => site.services.some(({ name }) => name === unit),
    };
  }

  mend(label: string): boolean {
    return this.site.engine.mend(label);
  }

  override machineOf(name: string, onHost: string): Machine | null {
    // The first host of a service has its name, and must still find itself.
    return (name === onHost ? undefined : this.platform.route?.(name)) ?? super.machineOf(name, onHost);
  }

  override resolve(name: string): string | null {
    return this.world.machine(name)?.name ?? super.resolve(name);
  }

  unitOn(machine: Machine): string {
    return serviceOn(this.site, machine)?.name ?? this.unit;
  }

  unitFile(machine: Machine): UnitFile | undefined {
    return this.platform.unitFile?.(machine);
  }

  processOn(machine: Machine): ServiceProcess {
    const { kind = 'node', command = '', metrics } = serviceOn(this.site, machine) ?? {};
    const ports = this.site.kernel(machine)?.sockets.ports ?? [];
    return { user: kind, command, ports: kind === 'node' || !metrics ? ports : [...ports, metrics.port] };
  }

  units(machine: Machine, usual: Unit[]): Unit[] {
    return this.platform.units?.(machine, usual) ?? usual;
  }

  /** A host that stands for all shows the fullest of their disks. */
  rootDisk(machine: Machine): { size: number; used: number } {
    const { largeFiles, site, world } = this;
    const shown =
      largeFiles.isShared && machine.id === site.operator
        ? world.machines.filter((each) => this.hasService(each))
        : [machine];
    largeFiles.account();
    const { disk } = shown.reduce((fullest, each) =>
      each.disk.freeBytes() < fullest.disk.freeBytes() ? each : fullest,
    );
    return { size: disk.capacityBytes, used: disk.capacityBytes - disk.freeBytes() };
  }

  processes(machine: Machine): OtherProcess[] {
    return this.platform.processes?.(machine) ?? [];
  }

  /** The machine that answers on a port of a host. */
  behind(host: Machine, port: number): Machine {
    return this.platform.published?.(host, port) ?? host;
  }

  override listens(host: Machine, port: number): boolean {
    const machine = this.behind(host, port);
    if (port === SSH_PORT) return super.listens(machine, port);
    if (this.exporterOn(machine, port) !== undefined || this.isPrometheus(machine, port)) return machine.powered;
    return this.site.kernel(machine)?.sockets.ports.includes(port) === true;
  }

  connections(machine: Machine): Connection[] {
    const sockets = this.site.kernel(machine)?.sockets;
    return [...(sockets?.connections.values() ?? [])].flatMap(({ isEstablished, peer, local, remote }) => {
      if (!isEstablished) return [];
      const other = machineAt(this.site, peer);
      const isAccepted = sockets!.ports.includes(local.port);
      return [
        isAccepted ? { from: other, to: machine, port: local.port } : { from: machine, to: other, port: remote.port },
      ];
    });
  }

  certificate(machine: Machine, port: number): Certificate | null {
    if (!TLS_PORTS.includes(port)) return null;
    const names = [machine.name, serviceOn(this.site, machine)?.host ?? machine.name, 'localhost'];
    return { names, issuer: 'CN=firedrill', fromMs: 0, untilMs: this.startWallMs + FOREVER_US / MS };
  }

  override http(host: Machine, port: number, request: HttpRequest, caller?: Caller): HttpReply {
    const machine = this.behind(host, port);
    if (!this.listens(machine, port)) return null;
    if (this.isPrometheus(machine, port)) return new Prometheus(this.site, this.log, this.scraper).answer(request);
    const exported = this.exporterOn(machine, port);
    if (exported !== undefined) return this.exporter(exported, machine, request);
    return this.ask(
      caller ?? { from: machineAt(this.site, this.site.operator), name: machine.name },
      machine,
      port,
      request,
    );
  }

  private isPrometheus({ id }: Machine, port: number): boolean {
    return id === this.site.monitor && port === PROMETHEUS_PORT;
  }

  private exporterOn(machine: Machine, port: number): Service | undefined {
    const service = serviceOn(this.site, machine);
    return service?.kind !== 'node' && service?.metrics?.port === port ? service : undefined;
  }

  private *exporter(service: Service, machine: Machine, { path }: HttpRequest): Steps<HttpAnswer> {
    if (path !== service.metrics!.path) return plainAnswer(404, '404 page not found\n');
    return plainAnswer(200, metricsText(yield* this.scraper.exported(service, machine)));
  }

  private *ask({ from, name }: Caller, to: Machine, port: number, request: HttpRequest): Steps<HttpAnswer | null> {
    const link = yield* Link.open(this.site, from, to, port, FOREVER_US);
    if (typeof link === 'string') return null;
    const authority = port === 80 || port === 443 ? name : `${name}:${port}`;
    const asking = { ...request, authority, agent: 'curl/7.88.1', isSecure: TLS_PORTS.includes(port) };
    return yield* exchange(link, asking, FOREVER_US);
  }
}

const plainAnswer = (code: number, body: string): HttpAnswer => ({
  code,
  contentType: 'text/plain; charset=utf-8',
  body,
});
