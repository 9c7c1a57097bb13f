import { basename } from 'node:path';
import type { Engine } from '../engine/engine.ts';
import { heal } from '../engine/liveness.ts';
import type { IncidentLog, Operations } from '../engine/operations.ts';
import type { BuildOptions } from '../engine/system.ts';
import { faultKind } from '../faults/kinds.ts';
import { isUserError, unlessUserError } from '../plan/user-error.ts';
import { ACCIDENT } from '../programs/linux/last-words.ts';
import type { ServerKernel } from '../programs/servers/host.ts';
import type { Postgres } from '../programs/servers/postgres/server.ts';
import type { Kernel } from '../programs/supervisor/kernel.ts';
import type { Cause, Unit } from '../programs/supervisor/unit.ts';
import type { StopCause } from '../sim/host/journal.ts';
import type { Machine } from '../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../sim/time.ts';
import { workloadHostsOf } from '../system/definition/hosts.ts';
import type { SystemDefinition } from '../system/definition/programs.ts';
import { markOf } from '../system/faults/of-servers.ts';
import type { Compiled } from '../system/programs/compiled.ts';
import { IN_RUNBOOK } from '../system/run/crashes.ts';
import { DeployedSubject } from '../system/run/deployed-subject.ts';
import { isOutsideServer, OutsideHosts } from '../system/run/outside.ts';
import type { Layout, Prepared } from './layout.ts';
import { OnCall } from './oncall/on-call.ts';
import { backOffUs } from './oncall/platforms/containers.ts';
import { type Service, serviceOn } from './oncall/site.ts';
import { programFilesOf } from './program-files.ts';
import { RealTools } from './real-tools.ts';
import { SupervisedKernel } from './supervised-kernel.ts';
import { Traffic } from './traffic.ts';

const PAUSE_MS = 5_000;
/** The calm between the end of the load and the last restart, for work that is still queued. */
const SETTLE_US = 30 * SECOND;
/** A service counts as back when it has run for so long. */
const STEADY_US = 10 * SECOND;
/** A real server needs so long to shut down. By then PostgreSQL has every asynchronous commit on disk. */
const SHUTDOWN_US = 300 * MS;
const DATABASES = 'SELECT datname FROM pg_database WHERE datallowconn ORDER BY oid';

/** The arguments of a {@link DeployedSubject} that has the hosts of a scenario. */
function widened({ definition, programs }: Prepared, { hosts, clients, setup }: Layout) {
  const { operations, outside: apis, atEnd, checks: _, strikes: __, ...rest } = definition;
  const named = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, '']));
  const inner: SystemDefinition = {
    ...rest,
    services: named(hosts.filter(({ role }) => role === 'replica').map(({ name }) => name)),
    clients: named(clients),
  };
  const outside = apis === undefined ? undefined : new OutsideHosts({ ...inner, outside: apis });
  const auditors = {
    ...(outside?.definition ?? inner).auditors,
    ...named(hosts.slice(setup.neighbour).map(({ name }) => name)),
  };
  const own = hosts.map(({ name }, id) => [...(programs.get(serviceOn(setup, { id })?.host ?? name) ?? [])]);
  return { whole: { ...inner, auditors }, programs: outside?.served(own) ?? own, outside };
}

function standInsOf({ definition: { outside = {}, substitutes = {} }, servers }: Prepared): string[] {
  return [
    ...servers.flatMap(({ server }) => server.caveat ?? []),
    ...Object.entries(outside).map(([host, part]) =>
      isOutsideServer(part)
        ? `The server ${host} is trusted, so faults hit only the way to it.`
        : `The outside API ${host} is a stand-in.`,
    ),
    ...Object.keys(substitutes).map((name) => `A substitute is loaded in the place of the package ${name}.`),
  ];
}

/** A run of a scenario on a user's system. The clients work all the time, and a platform supervises the services. */
export class ScenarioSubject extends DeployedSubject {
  readonly sliceUs = SECOND;
  readonly isOperated = true;
  protected readonly watchUs: Us | undefined;
  protected readonly steadyUs: Us = STEADY_US;
  protected readonly settleUs: Us = SETTLE_US;
  protected readonly prepared: Prepared;
  private readonly layout: Layout;
  /** The clients, without those of a workload. */
  private readonly ownClients: readonly number[];
  private readonly traffic: Traffic;
  private readonly tools: RealTools | undefined;
  protected onCall!: OnCall;
  protected isFinishing = false;
  /** By host: when a client last failed, and how often a service has ended soon after its start. */
  private readonly failedUs = new Map<number, Us>();
  private readonly quickEnds = new Map<number, number>();

  constructor(engine: Engine, options: BuildOptions, prepared: Prepared, layout: Layout) {
    const { whole, programs, outside } = widened(prepared, layout);
    super(engine, options, { ...prepared, definition: whole, hosts: programs, outside }, null);
    this.prepared = prepared;
    this.layout = layout;
    const { tools } = prepared;
    if (tools !== undefined && !isUserError(tools))
      this.tools = new RealTools(tools.image, this.world, layout.setup, this.installations);
    const ofWorkload = workloadHostsOf(prepared.definition);
    this.ownClients = this.clients.filter((host) => !ofWorkload.includes(this.machine(host).name));
    this.traffic = new Traffic(this.world, this.servers.length, this.ownClients);
    Object.assign(this.surface, { replicaHosts: this.servers.filter((host) => !layout.hosts[host]!.isSpare) });
    for (const unit of this.clientUnits) Object.assign(unit, { restart: 'always', restartUs: this.pauseUs });
  }

  operate(log: IncidentLog): Operations {
    this.onCall = new OnCall(log, {
      ...this.layout.setup,
      engine: this.engine,
      assumed: new Set(),
      standIns: standInsOf(this.prepared),
      isStrict: () => this.isInService,
      madeSuperusers: ({ host, kind }) =>
        kind === 'postgres'
          ? (this.prepared.servers.find(({ name }) => name === host)!.server as Postgres).madeSuperusers()
          : [],
      kernel: (machine) => (machine.isUp ? this.kernels[machine.id] : undefined),
      kubelet: ({ id }) => this.pods.kubelets.get(id),
      named: (name) => this.world.machines[super.route(name) ?? -1],
      install: (machine, release, env, unset = []) => this.installRelease(machine, release, env, unset),
      programEnv: ({ id }) => this.installations[id]!.units[0]?.env ?? {},
      resetFiles: (machine) => this.resetFiles(machine),
      terminate: (machine) => this.terminate(machine),
      serverMarks: () =>
        [...this.realServers.faults.passages.values()].filter(({ peer }) => peer < this.servers.length).map(markOf),
      databases: ({ name }) =>
        this.realServers.queries.sql(`${name}/template1`, DATABASES).map((row) => row['datname']),
    });
    const names = this.tools === undefined ? [] : this.prepared.definition.operations!.tools!;
    const operations = this.onCall.operations({
      realPrograms: new Map(names.map((name) => [basename(name), (call) => this.tools!.start(call)])),
      watchUs: this.watchUs,
      lack: () => this.lack(),
      finish: () => this.finish(),
      programFiles: (host) => programFilesOf(this.installations[host]!, this.tools?.image),
    });
    return Object.assign(operations, { hasRecovered: () => this.engine.nemesis.activeCount === 0 && this.looksWell() });
  }

  override start(): void {
    const { hosts, setup } = this.layout;
    super.start();
    if (this.atEnd !== undefined) this.evidence.exposure.watch(this.engine);
    for (const host of this.servers) {
      const machine = this.machine(host);
      const [unit] = this.installations[host]!.units;
      machine.enabled = !hosts[host]!.isSpare;
      if (unit !== undefined) Object.assign(machine.supervisor, { policy: unit.restart, delayUs: unit.restartUs });
    }
    for (const host of [setup.neighbour, setup.operator, setup.monitor]) this.machine(host).scheduleStart(0);
  }

  override guarded<Ending>(drive: () => Ending, looping?: Ending): Ending {
    try {
      const ending = super.guarded(drive, looping);
      if (this.evidence.mistake !== null) throw this.evidence.mistake;
      return ending;
    } finally {
      this.tools?.end();
    }
  }

  isSpare(host: number): boolean {
    // A recording asks before the run has a platform.
    if (this.onCall === undefined) return this.layout.hosts[host]?.isSpare === true;
    const service = this.serviceOn(host);
    return service !== undefined && !this.onCall.platform.instances(service).includes(this.machine(host));
  }

  override pending(hosts: readonly number[]): string {
    return super.pending(hosts.filter((host) => !this.isSpare(host)));
  }

  override route(name: string): number | undefined {
    return this.onCall.platform.route?.(name)?.id ?? super.route(name);
  }

  hostnameOf(host: number): string | undefined {
    return this.onCall.platform.hostnameOf?.(this.machine(host));
  }

  override print(host: number, line: string): void {
    super.print(host, line);
    this.log(host, line);
  }

  override crashed(
    host: number,
    unit: Unit,
    error: string,
    cause: Cause,
    site: string,
    place?: Record<string, string>,
  ): void {
    this.log(host, site === '' ? error : `${error} (${site})`);
    if (this.mayCrash(host) && cause.code !== ACCIDENT && this.crashes.isPartOfIncident(host, unit)) {
      this.crashes.excuse(host, IN_RUNBOOK, error);
      return;
    }
    const isRepeated = this.clients.includes(host) && unit.lives > 1;
    const hint = '; in a scenario clients start again and again, unless operations.load takes their place';
    super.crashed(host, unit, isRepeated ? error + hint : error, cause, site, place);
  }

  override onStop(machine: Machine, cause: StopCause): void {
    this.tools?.end(machine);
    super.onStop(machine, cause);
    const service = this.serviceOn(machine.id);
    if (service === undefined) return;
    const isQuick = cause !== 'stop' && this.world.nowUs - machine.startedUs < STEADY_US;
    const count = isQuick ? (this.quickEnds.get(machine.id) ?? 0) + 1 : 0;
    this.quickEnds.set(machine.id, count);
    if (this.isInService) this.onCall.platform.stopped?.(machine, count);
    else machine.supervisor.delayUs = backOffUs(service, count);
  }

  override failed(host: number): void {
    if (this.clients.includes(host)) this.failedUs.set(host, this.world.nowUs);
  }

  /** `shell` and `runbook` never come to the end of a run, so the error is thrown by the next event. */
  override diedOf(host: number, problem: string, remedy?: string): void {
    const { engine } = this;
    const error = this.uses.error(`${problem} (host ${this.machine(host).name}, seed ${engine.plan.seed})`, remedy);
    engine.appoint(this.world.nowUs, () => {
      throw error;
    });
  }

  protected override boot(machine: Machine): Kernel {
    const service = this.serviceOn(machine.id);
    if (service !== undefined) this.onCall.platform.starting?.(machine);
    if (service?.kind !== 'node' || service.pod !== undefined) return super.boot(machine);
    const kernel = new SupervisedKernel(this.world, machine, this.installations[machine.id]!, this);
    kernel.onEnd = (code, wasAsked) => this.stopSoon(machine, 0, code === 0 || wasAsked ? 'exit' : 'crash');
    return (this.kernels[machine.id] = kernel);
  }

  protected override lacks(host: number): string {
    if (this.clients.includes(host)) return this.kernels[host]?.isWorking ? 'still runs' : '';
    if (this.serviceOn(host) === undefined) return super.lacks(host);
    return this.world.nowUs - this.machine(host).startedUs < this.steadyUs ? 'has only just started' : '';
  }

  /** That programs crash is part of an incident, and recovery is judged by what runs afterwards. */
  protected mayCrash(_host: number): boolean {
    return this.engine.nemesis.firstFiredUs >= 0;
  }

  protected get isInService(): boolean {
    return !this.isFinishing && (this.world.nowUs >= STEADY_US || this.engine.nemesis.firstFiredUs >= 0);
  }

  private get clientUnits(): Unit[] {
    return this.ownClients.flatMap((host) => this.installations[host]!.units);
  }

  private get pauseUs(): Us {
    return (this.prepared.definition.operations?.pauseMs ?? PAUSE_MS) * MS;
  }

  private get atEnd(): SystemDefinition['atEnd'] {
    const { operations, atEnd } = this.prepared.definition;
    return operations?.atEnd ?? atEnd;
  }

  private serviceOn(id: number): Service | undefined {
    return serviceOn(this.layout.setup, { id });
  }

  private log(host: number, line: string): void {
    const service = this.serviceOn(host);
    if (service !== undefined) this.machine(host).keepLine(service.name, 'info', line);
  }

  private installRelease(
    machine: Machine,
    tag: string,
    added: ReadonlyMap<string, string>,
    unset: readonly string[],
  ): void {
    const release: Compiled | undefined = this.prepared.releases.get(this.serviceOn(machine.id)!.host)?.get(tag);
    if (release === undefined) return;
    const { image, args = [], env } = release;
    Object.assign(this.installations[machine.id]!.units[0]!, {
      image,
      args,
      env: Object.fromEntries([...Object.entries(env ?? {}), ...added].filter(([name]) => !unset.includes(name))),
    });
  }

  private resetFiles(machine: Machine): void {
    this.resetDisk(machine, this.prepared.programs.get(this.serviceOn(machine.id)!.host) ?? []);
  }

  private terminate(machine: Machine): void {
    const kernel = this.kernels[machine.id];
    const kubelet = this.pods.kubelets.get(machine.id);
    if (kubelet !== undefined) kubelet.remove(() => this.stopSoon(machine, 0, 'exit'));
    else if (kernel instanceof SupervisedKernel) machine.act(() => kernel.shutDown());
    else this.terminateServer(machine, kernel as ServerKernel);
  }

  private terminateServer(machine: Machine, kernel: ServerKernel): void {
    kernel.actOnServer((server) => {
      const { kind } = this.serviceOn(machine.id)!;
      if (kind === 'postgres') unlessUserError(() => server.inject?.('postgres.terminate', {}), undefined);
      // A Redis that is loading, or whose disk is full, ends without a snapshot.
      else if (kind === 'redis') unlessUserError(() => server.query('SAVE'), undefined);
    });
    this.stopSoon(machine, SHUTDOWN_US, 'exit');
  }

  private stopSoon(machine: Machine, delayUs: Us, cause: 'exit' | 'crash'): void {
    const { incarnation } = machine;
    this.engine.appoint(this.world.nowUs + delayUs, () => {
      if (machine.incarnation === incarnation && machine.isUp) machine.stop(cause, true);
    });
  }

  /** Without a workload, damage to the data does not show before the end. So only faults that do none can be over. */
  protected looksWell(): boolean {
    const { plan, nemesis } = this.engine;
    const kinds = plan.faults.filter(({ label }) => nemesis.fired.includes(label)).map(({ kind }) => faultKind(kind));
    return kinds.every((kind) => kind?.stops ?? kind?.disturbs) && this.lack() === '';
  }

  protected lack(): string {
    const { nowUs } = this.world;
    const [failing] = [...this.failedUs].find(([, atUs]) => nowUs - atUs < this.pauseUs + STEADY_US) ?? [];
    return (
      this.pending(this.servers) ||
      this.traffic.lack(this.engine.nemesis.firstFiredUs) ||
      (failing === undefined ? '' : `the client ${this.machine(failing).name} fails`)
    );
  }

  /** Ends the load, and then checks what any run of the system is checked for after its last restart. */
  private finish(): void {
    const { engine, world, atEnd } = this;
    const { operations } = this.prepared.definition;
    const { settleMs } = this.definition;
    this.isFinishing = true;
    heal(engine);
    for (const unit of this.clientUnits) Object.assign(unit, { restart: 'no' });
    // A start that is already due still happens.
    if (this.ownClients.length > 0 || this.cluster?.clients === undefined) engine.advance(world.nowUs + this.pauseUs);
    if (operations?.load !== undefined) for (const host of this.ownClients) this.machine(host).stop('stop');
    else if (!this.phases.demand(this.clients, 'client-does-not-end')) return;
    if (this.cluster?.recovers() === false) return;
    if (!engine.advance(world.nowUs + Math.max(this.settleUs, settleMs * MS))) return;
    if (!this.phases.restart() || !this.phases.checkData()) return;
    const view = { ...this.view, clientRequests: this.traffic.requests() };
    if (atEnd !== undefined) this.judging = this.evidence.atEnd({ services: {}, atEnd }, view);
  }
}
