import type { Engine } from '../../../../engine/engine.ts';
import type { IncidentLog } from '../../../../engine/operations.ts';
import type { HostTree } from '../../../../engine/reach.ts';
import { daemonOf } from '../../../../platform/host/docker.ts';
import type { Firewall } from '../../../../platform/host/firewall.ts';
import {
  type HttpAnswer,
  type HttpReply,
  type HttpRequest,
  type OtherProcess,
  wallMsOf,
} from '../../../../platform/host/host-fleet.ts';
import { Journald } from '../../../../platform/host/journald.ts';
import { PeopleLog } from '../../../../platform/host/people-log.ts';
import { PlainFleet } from '../../../../platform/host/plain-fleet.ts';
import { type Steps, until } from '../../../../platform/host/tool.ts';
import type { Unit } from '../../../../platform/host/unit.ts';
import type { UnitFile } from '../../../../platform/host/unit-file.ts';
import type { Machine } from '../../../../sim/host/machine.ts';
import { MS, SECOND } from '../../../../sim/time.ts';
import type { Cluster } from '../../cluster.ts';
import { HTTP_PORT, RAFT_PORT } from '../../config.ts';
import { DATA_DIRECTORY, RAFT_LOG } from '../../layout.ts';
import type { FleetEvent } from '../events.ts';
import { dashboardFiles } from '../monitoring/dashboards.ts';
import { GRAFANA_PORT, Grafana } from '../monitoring/grafana.ts';
import { PROMETHEUS_PORT, Prometheus } from '../monitoring/prometheus.ts';
import type { Logged } from '../request-log.ts';
import { settingOf } from '../settings.ts';
import { Firewalls } from './firewalls.ts';
import { Neighbour } from './neighbour.ts';
import { SCRIPTS } from './scripts.ts';
import { Service } from './service.ts';

/** `performance.write_timeout`: after it the server closes a connection that it has not answered. */
const WRITE_TIMEOUT_US = 10 * SECOND;

/** The hosts of a scenario as an operator meets them. */
export class Fleet extends PlainFleet {
  readonly engine: Engine;
  readonly cluster: Cluster;
  readonly log: IncidentLog;
  readonly people: PeopleLog;
  readonly prometheus: Prometheus;
  readonly requests: Logged[] = [];
  /** By host; none in a run without shells. */
  readonly services: Service[] = [];
  treeOf: (host: string) => HostTree | null = () => null;
  private readonly grafana: Grafana;
  private readonly firewalls: Firewalls;
  private readonly neighbours: readonly Neighbour[];
  private readonly journals: readonly Journald[];

  constructor(engine: Engine, cluster: Cluster, log: IncidentLog) {
    const { world, plan } = engine;
    const { servers } = cluster;
    const ports = servers.length > 1 ? [HTTP_PORT, RAFT_PORT] : [HTTP_PORT];
    super(world, {
      startWallMs: plan.startWallMs,
      unit: 'raftkv',
      program: 'kvstore',
      dataDirectory: DATA_DIRECTORY,
      servers,
      ports,
    });
    this.engine = engine;
    this.cluster = cluster;
    this.log = log;
    this.people = new PeopleLog(world);
    this.prometheus = new Prometheus(log);
    this.grafana = new Grafana(this.prometheus);
    this.installDocker();
    this.firewalls = new Firewalls(world);
    this.neighbours = servers.map(() => new Neighbour());
    this.journals = world.machines.map((machine) => new Journald(machine, settingOf(plan, 'lineBytes')));
  }

  /** Puts on each host what an installation has there. */
  attach(treeOf: (host: string) => HostTree): void {
    const { cluster, world } = this;
    this.treeOf = treeOf;
    const servers = world.machines.filter((machine) => this.hasService(machine));
    for (const machine of servers) {
      const service = new Service(cluster, machine, treeOf(machine.name), this.engine.plan);
      service.install(cluster.isSpare?.(machine.id) === true);
      this.services.push(service);
      const installation = cluster.installations[machine.id]!;
      installation.launch = () => {
        this.tell({ kind: 'launched', host: machine.id, hasRaftLog: machine.disk.fileExists(RAFT_LOG) });
        return service.launch(this.managerEnvironment(machine));
      };
      installation.accepts = () => service.accepts();
      installation.isTaken = (port) => this.processes(machine).some(({ ports }) => ports?.includes(port));
    }
    for (const tree of [...servers.map(({ name }) => name), 'operator'].map(treeOf)) {
      tree.makeFolder('/backup');
      for (const [name, text] of SCRIPTS) tree.write(`/usr/local/bin/${name}`, `#!/bin/bash${text}\n`, 0o755);
    }
    const monitor = treeOf('monitor');
    monitor.write(
      '/root/raftkv_alerts.yml',
      this.log.rules().files.findLast(({ file }) => file.endsWith('alerts.yml'))?.text ?? '',
    );
    for (const [name, text] of dashboardFiles(cluster.guards.has('cache-in-cluster')))
      monitor.write(`/root/dashboards/${name}`, text);
  }

  tell(event: FleetEvent): void {
    this.engine.tell<FleetEvent>(event);
  }

  mend(label: string): boolean {
    return this.engine.mend(label);
  }

  override machineOf(name: string, onHost: string): Machine | null {
    return super.machineOf(name === 'prometheus' ? 'monitor' : name, onHost);
  }

  override listens(machine: Machine, port: number): boolean {
    return (
      super.listens(machine, port) && (port !== HTTP_PORT || this.cluster.status(machine.id)?.isListening === true)
    );
  }

  override http(machine: Machine, port: number, request: HttpRequest): HttpReply {
    if (port === HTTP_PORT && this.listens(machine, port)) return this.ask(machine, request);
    if (machine.name !== 'monitor') return null;
    const server = port === PROMETHEUS_PORT ? this.prometheus : port === GRAFANA_PORT ? this.grafana : null;
    return server?.answer(request, wallMsOf(this, machine)) ?? null;
  }

  firewall({ id }: Machine): Firewall {
    return this.firewalls.of(id);
  }

  journald({ id }: Machine): Journald {
    return this.journals[id]!;
  }

  processes({ id }: Machine): readonly OtherProcess[] {
    return this.neighbours[id]?.processes() ?? [];
  }

  unitFile({ id }: Machine): UnitFile | undefined {
    return this.services[id]?.unit;
  }

  units(machine: Machine, usual: Unit[]): Unit[] {
    if (this.services[machine.id] === undefined) return usual;
    return [...usual, this.neighbours[machine.id]!.unit(() => !this.listens(machine, HTTP_PORT))];
  }

  stopping({ id }: Machine, command: string): void {
    this.tell({ kind: 'stopping', host: id, command });
  }

  /** Only the container of Prometheus is modelled. */
  private installDocker(): void {
    const { prometheus: program, world } = this;
    const created = (mounted: ReadonlyMap<string, string>): void => void Object.assign(program, { mounted });
    for (const machine of world.machines) {
      const container = {
        name: 'prometheus',
        image: 'prom/prometheus:latest',
        command: '/bin/prometheus',
        machine,
        program,
        created,
      };
      this.docker.set(
        machine,
        machine.name === 'monitor' ? daemonOf([container]) : { containers: null, images: new Set() },
      );
    }
  }

  private *ask(machine: Machine, request: HttpRequest): Steps<HttpAnswer | null> {
    const { id: host, process: server } = machine;
    const answers: HttpAnswer[] = [];
    this.tell({ kind: 'asked', host, request });
    this.cluster.request(host, this.world.machine('operator')!.id, request, (answer) => {
      answers.push(answer);
      this.tell({ kind: 'answered', host, request, code: answer.code, body: answer.body });
    });
    yield until(() => answers.length > 0 || machine.process !== server, WRITE_TIMEOUT_US, 10 * MS);
    return answers[0] ?? null;
  }
}
