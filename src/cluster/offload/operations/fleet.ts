import type { Engine } from '../../../engine/engine.ts';
import type { IncidentLog } from '../../../engine/operations.ts';
import type { Compose } from '../../../platform/host/compose.ts';
import { daemonOf } from '../../../platform/host/docker.ts';
import type { HttpAnswer, HttpRequest, NetworkDevice, OtherProcess } from '../../../platform/host/host-fleet.ts';
import { metricsText } from '../../../platform/host/metrics-text.ts';
import type { Staffed } from '../../../platform/host/people.ts';
import { PeopleLog } from '../../../platform/host/people-log.ts';
import { PlainFleet } from '../../../platform/host/plain-fleet.ts';
import { alertsAnswer, queryAnswer } from '../../../platform/host/prometheus-api.ts';
import { daemonUnit } from '../../../platform/host/tools/containers/docker-compose.ts';
import type { Unit } from '../../../platform/host/unit.ts';
import type { UnitFile } from '../../../platform/host/unit-file.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS } from '../../../sim/time.ts';
import { CLICKHOUSE_PORT } from '../../infrastructure/clickhouse/protocol.ts';
import { ClickHouse } from '../../infrastructure/clickhouse/server.ts';
import { POSTGRES_PORT } from '../../infrastructure/postgres/protocol.ts';
import { PREFECT_PORT } from '../../infrastructure/prefect/protocol.ts';
import { PrefectServer } from '../../infrastructure/prefect/server.ts';
import { sparkProcesses } from '../../infrastructure/spark/tools.ts';
import { usageOf } from '../containers.ts';
import type { Installation } from '../installation.ts';
import { HOST, METRICS_PORT, UNIT } from '../layout.ts';
import { Scheduler } from '../pipeline/scheduler.ts';

const PROMETHEUS_PORT = 9090;
const FIRST_CLIENT_PID = 7_001;

const page = (body: string, code = 200): HttpAnswer => ({ code, contentType: 'text/plain', body });
const NOT_FOUND = page('not found\n', 404);

/** The Docker host and its containers, as an operator's tools see them. */
export class Fleet extends PlainFleet implements Staffed {
  readonly site: Installation;
  readonly compose: Compose;
  readonly people: PeopleLog;
  readonly mend: (label: string) => boolean;
  private readonly log: IncidentLog;

  constructor(engine: Engine, site: Installation, log: IncidentLog) {
    super(site.world, {
      startWallMs: site.startWallMs,
      unit: UNIT,
      program: 'scheduler.py',
      dataDirectory: '/var/lib/docker',
      servers: site.servers.filter((host) => host === HOST.docker),
      ports: [METRICS_PORT],
    });
    this.site = site;
    this.compose = site.compose;
    this.docker.set(this.compose.host, { ...daemonOf(this.compose.services), compose: this.compose });
    this.runtime = { usage: ({ id }) => usageOf(site.container(id)) };
    this.people = new PeopleLog(site.world);
    this.mend = (label) => engine.mend(label);
    this.log = log;
  }

  /** The operator works on the Docker host. */
  override resolve(name: string): string | null {
    return name === 'operator' ? this.compose.host.name : super.resolve(name);
  }

  override machineOf(name: string, onHost: string): Machine | null {
    const asker = this.compose.services.find(({ machine }) => machine.name === onHost)?.machine;
    const needsDns = asker !== undefined && name !== onHost && !/^(localhost|[\d.]+)$/.test(name);
    return needsDns ? this.compose.resolve(name, asker) : super.machineOf(name, onHost);
  }

  override listens(machine: Machine, port: number): boolean {
    if (port === POSTGRES_PORT) return machine.id === HOST.database && machine.isUp;
    return this.server(machine, port) !== null || (port !== METRICS_PORT && super.listens(machine, port));
  }

  override http(machine: Machine, port: number, request: HttpRequest): HttpAnswer | null {
    return this.server(machine, port)?.(request) ?? null;
  }

  processes(machine: Machine): readonly OtherProcess[] {
    const { site } = this;
    if (machine.id !== HOST.docker) return sparkProcesses(machine);
    const waiting = [site.schedulerHost, HOST.terminal].flatMap((host) => [
      ...(site.open(host, Scheduler)?.awaited ?? []),
    ]);
    const clients = waiting.map((argv, at) => ({
      pid: FIRST_CLIENT_PID + at,
      user: 'root',
      command: ['docker exec', site.machine(HOST.spark).name, ...argv].join(' '),
    }));
    return [...site.neighbours, ...clients];
  }

  interfaces({ id }: Machine): readonly NetworkDevice[] {
    return id === HOST.docker ? [{ name: 'docker0', address: '172.17.0.1/16' }] : [];
  }

  unitFile({ id }: Machine): UnitFile | undefined {
    return id === HOST.docker ? this.site.unit : undefined;
  }

  units({ id }: Machine, usual: Unit[]): Unit[] {
    return id === HOST.docker ? [...usual, daemonUnit(this, this.compose)] : usual;
  }

  private prometheus(request: HttpRequest): HttpAnswer {
    if (request.path === '/api/v1/alerts') return alertsAnswer(this.log.alerts());
    const nowMs = this.startWallMs + Math.floor(this.world.nowUs / MS);
    return request.path === '/api/v1/query' ? queryAnswer(request, nowMs, this.log.query) : NOT_FOUND;
  }

  /** Every port of HTTP is published on the Docker host, too. */
  private server({ id }: Machine, port: number): ((request: HttpRequest) => HttpAnswer) | null {
    const { site } = this;
    const isAsked = (host: number, its: number): boolean => port === its && (id === host || id === HOST.docker);
    const only =
      (wanted: string, body: string) =>
      ({ path }: HttpRequest) =>
        path === wanted ? page(body) : NOT_FOUND;
    if (isAsked(HOST.monitor, PROMETHEUS_PORT)) return (request) => this.prometheus(request);
    if (isAsked(HOST.clickhouse, CLICKHOUSE_PORT))
      return site.open(HOST.clickhouse, ClickHouse) && only('/ping', 'Ok.\n');
    if (isAsked(HOST.prefect, PREFECT_PORT))
      return site.open(HOST.prefect, PrefectServer) && only('/api/health', 'true');
    if (!isAsked(site.schedulerHost, METRICS_PORT)) return null;
    const exporter = site.exporting()?.exporter;
    if (exporter !== undefined) return () => page(metricsText(exporter.all()));
    return site.hasNeighbour('port') ? () => NOT_FOUND : null;
  }
}
