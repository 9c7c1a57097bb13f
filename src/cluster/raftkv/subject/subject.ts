import type { Engine } from '../../../engine/engine.ts';
import { Guards } from '../../../engine/guards.ts';
import type { Look, Screen } from '../../../engine/look.ts';
import type { IncidentLog, Operations } from '../../../engine/operations.ts';
import type { Property } from '../../../engine/property.ts';
import type { Remembered } from '../../../engine/subject.ts';
import type { BuildOptions, HostEntry } from '../../../engine/system.ts';
import { worldOf } from '../../../engine/world-of.ts';
import type { FaultSurface } from '../../../faults/surface.ts';
import type { HttpRequest } from '../../../platform/host/host-fleet.ts';
import type { Host } from '../../../sim/api.ts';
import type { StopCause } from '../../../sim/host/journal.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { ByteSlab } from '../../../sim/slab.ts';
import type { Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { diskIdOf } from '../../raft/entry.ts';
import { RaftMessage } from '../../raft/messages.ts';
import { Client, type Clientele } from '../client.ts';
import type { Answer, Cluster, Installation, Item, Load, Status } from '../cluster.ts';
import { defectsOf } from '../guards.ts';
import { Judges } from '../judges/judges.ts';
import { MUTANTS } from '../mutants.ts';
import { operationsOf } from '../operations/operations.ts';
import { Server, type SharedByServers } from '../server/server.ts';
import { configOf, loadOf } from '../settings.ts';
import { RECORD_VERSION } from '../store/records.ts';
import { describeHttp, type Request, Tcp } from '../wire.ts';
import { ZONES } from './faults.ts';
import { RandomOperator } from './operator.ts';
import { Servers } from './servers.ts';

/** RaftKV in a world of its own, with the answers to what the engine asks. */
export class RaftKv implements Cluster {
  readonly world: World;
  readonly surface: FaultSurface;
  readonly servers: readonly number[];
  readonly properties: readonly Property[];
  readonly restUsMax: Us;
  readonly guards: SharedByServers['guards'];
  readonly installations: readonly Installation[];
  readonly load: Load;
  readonly screen: Screen = {
    heads: { term: 'term', opNumber: 'last', commitNumber: 'commit' },
    columns: [
      { head: 'snap', width: 7, read: (host) => this.status(host)?.raft?.snapshotIndex ?? null },
      { head: 'keys', width: 7, read: (host) => this.status(host)?.items.size ?? null },
    ],
  };
  onServed: Cluster['onServed'] = null;
  private readonly engine: Engine;
  private readonly judges: Judges;
  private readonly all: Servers;
  private readonly operator: RandomOperator;
  private readonly clientele: Clientele;
  private readonly around: SharedByServers;
  /** By host: its last process, which the machine forgets before it tells of a stop. */
  private readonly lastServers: Server[] = [];

  constructor(engine: Engine, options: BuildOptions, hosts: readonly HostEntry[]) {
    const { plan } = engine;
    const { electionTimeoutUs, restart, restartDelayUs } = plan.cluster;
    const server = (host: Host) => new Server(host, this.installations[host.id]!, this.around);
    const client = (host: Host) => new Client(host, this.clientele);
    const programs = hosts.map(({ name, role }) => ({
      name,
      factory: role === 'replica' ? server : role === 'client' ? client : null,
    }));
    const world = worldOf(plan, options, programs);
    world.describe = (message) =>
      message instanceof RaftMessage ? message.describe() : describeHttp(message as Request);
    this.engine = engine;
    this.world = world;
    this.restUsMax = 40 * electionTimeoutUs + 4 * restartDelayUs;
    this.guards = new Guards(plan, { mutants: MUTANTS, ...defectsOf(plan) }, (mark) => {
      if (!world.marks.has(mark)) world.mark(mark, -1);
    });
    this.judges = new Judges(engine, this, options.observer);
    this.properties = this.judges.properties;
    this.all = new Servers(engine, world, this.judges.raft);
    this.servers = this.all.hosts;
    this.operator = new RandomOperator(engine, this, this.all);
    this.installations = this.servers.map((host) => ({
      config: configOf(plan, options.settings, host),
      walVersion: RECORD_VERSION,
    }));
    this.load = loadOf(plan, options.settings);
    this.around = this.surroundings();
    this.clientele = this.clients();
    this.surface = this.faultSurface(hosts.flatMap(({ role }, host) => (role === 'client' ? [host] : [])));
    for (const machine of world.machines) {
      const isServer = this.servers.includes(machine.id);
      machine.supervisor.policy = isServer ? restart : 'always';
      machine.supervisor.delayUs = restartDelayUs;
      machine.enabled = !isServer || this.all.founders.includes(machine.id);
      // Room is taken a block at a time, so that a full disk cuts a record short.
      machine.disk.sparse = isServer;
    }
  }

  get members(): readonly number[] {
    return this.all.members;
  }

  get position(): number {
    return this.judges.store.truth.position;
  }

  positionOf(items: ReadonlyMap<string, Item>): number {
    return this.judges.store.truth.positionOf(items);
  }

  expected(): ReadonlyMap<string, Item> {
    return this.judges.store.truth.now();
  }

  declareRestore(positionMin: number): void {
    this.judges.raft.forget();
    this.judges.store.declareRestore(positionMin);
  }

  declareEmptied(host: number): void {
    this.judges.raft.forgetHost(host);
  }

  isEmptied(host: number): boolean {
    const state = this.all.at(host)?.replica?.raft.state;
    return state !== undefined && diskIdOf(state.log.membership, host) !== state.diskId;
  }

  status(host: number): Status | null {
    return this.all.at(host)?.status() ?? null;
  }

  metrics(host: number): string {
    return this.installations[host]?.metrics?.() ?? '';
  }

  request(host: number, from: number, request: HttpRequest, done: (answer: Answer) => void): boolean {
    const listener = this.all.at(host)?.listener;
    if (listener && this.installations[host]!.accepts?.() !== false)
      this.world.machines[host]!.act(() => listener.serve(from, request, done));
    return Boolean(listener);
  }

  start(): void {
    this.all.form(this.surface.clientHosts);
    if (this.servers.length > 1) this.judges.watchService();
  }

  operate(log: IncidentLog): Operations {
    return operationsOf(this.engine, this, log);
  }

  quiet(): void {
    this.clientele.isActive = false;
  }

  probe(): void {
    for (const host of this.surface.clientHosts) this.world.machines[host]!.act(() => this.lookAtClient(host)?.probe());
  }

  pending(servers: readonly number[]): string {
    return this.unrest(servers)?.[1] ?? '';
  }

  stuckAt(servers: readonly number[]): string {
    return this.unrest(servers)?.[0] ?? 'no-calm';
  }

  look(host: number): Look | null {
    const status = this.status(host);
    if (status === null) return null;
    const { sequence } = status;
    const { state = 'single', term = 0, lastIndex = sequence, commitIndex = sequence } = status.raft ?? {};
    const phase = state === 'candidate' ? 'view-change' : 'normal';
    const leads = state === 'leader' || state === 'single';
    return {
      phase,
      status: state === 'candidate' ? 'election' : phase,
      leads,
      role: state,
      term,
      opNumber: lastIndex,
      commitNumber: commitIndex,
    };
  }

  lookAtClient(host: number): Client | null {
    const client = this.world.machines[host]?.process;
    return client instanceof Client ? client : null;
  }

  committed(): number {
    return this.position;
  }

  isSpare(host: number): boolean {
    return !this.members.includes(host) && !this.world.machines[host]!.enabled;
  }

  /** A follower that is going to give up on its leader does so within three election timeouts. */
  calmUs(): Us {
    return this.servers.length > 1 ? 3 * this.engine.plan.cluster.electionTimeoutUs : 0;
  }

  survey(): (servers: readonly number[]) => boolean {
    return (servers) => !this.all.isForming && servers.length * 2 > this.members.length;
  }

  electoratesToCome(): readonly (readonly number[])[] {
    return this.operator.electoratesToCome();
  }

  remember(): Remembered {
    const audit = (): string => {
      for (const host of this.members) this.judges.store.audit(host, this.all.at(host)!.store);
      return '';
    };
    return { missing: '', audit };
  }

  undecided(): boolean {
    return this.judges.store.linearizable.isUndecided;
  }

  onMark(mark: string, host: number): void {
    this.judges.onMark(mark, host);
  }

  onStart(machine: Machine): void {
    const { id, process: server } = machine;
    this.judges.onStart(machine);
    if (server instanceof Server) this.lastServers[id] = server;
  }

  onStop(machine: Machine, cause: StopCause, isOwn: boolean): void {
    this.judges.onStop(machine, isOwn);
    const state = this.lastServers[machine.id]?.replica?.raft.state;
    if (cause !== 'stop' && state?.role === 'leader' && state.isChanging)
      machine.reached('change-interrupted-by-crash');
  }

  private unrest(servers: readonly number[]): ReturnType<Servers['unrest']> {
    // A leader outside the core that some links leave a majority is in the right, although others cannot reach it.
    const leader = this.all.leader();
    if (this.engine.frozen && !servers.includes(leader) && this.all.reachesMajority(leader)) return null;
    const clients = this.surface.clientHosts.map((host) => this.lookAtClient(host));
    const waits = clients.some((client) => client !== null && (client.request !== 0 || client.isProbing));
    return this.all.unrest(servers) ?? (waits ? ['unanswered', 'a client waits for its answer'] : null);
  }

  private surroundings(): SharedByServers {
    const { cluster, disk, startWallMs } = this.engine.plan;
    const { electionTimeoutUs, heartbeatUs } = cluster;
    return {
      guards: this.guards,
      observer: this.judges.store,
      raftObserver: this.judges.raft,
      slab: new ByteSlab(),
      startWallMs,
      serverCount: this.servers.length,
      timing: { electionTimeoutUs, heartbeatUs, leaseUs: Math.floor(electionTimeoutUs / 2) },
      blockBytes: disk.sectorBytes,
      tcp: new Tcp(this.world),
      meter: this,
    };
  }

  private clients(): Clientele {
    const { engine, world } = this;
    return {
      seed: world.seed,
      workload: engine.plan.workload,
      load: this.load,
      tcp: this.around.tcp,
      paceUs: new Map(),
      keys: [],
      isActive: true,
      servers: () => this.members,
      onInvoke: () => engine.invokes(),
      onReturn: (host) => engine.returns(host),
      onWrite: (server, isAnswered) =>
        isAnswered ? this.judges.served.restart() : this.judges.served.onWriteFailed(server),
      onUnknown: (host) => world.trace.recording && engine.tell({ kind: 'outcome-unknown', host }),
    };
  }

  private faultSurface(clientHosts: readonly number[]): FaultSurface {
    const { engine, world, all } = this;
    return {
      world,
      replicaHosts: this.servers,
      clientHosts,
      quorum: (all.founders.length >> 1) + 1,
      zones: ZONES,
      maintenance: this.operator,
      load: { connect: () => null, pace: (host, thinkUs) => this.clientele.paceUs.set(host, thinkUs) },
      primaryHost: () => all.leader(),
      isHealthy: (host) => all.unrest([host]) === null,
      corruptMemory: () => false,
      crashClient: (host) => world.machines[host]!.stop('crash'),
      driftPpm: (host) => engine.plan.clock.driftPpm[host] ?? 0,
    };
  }
}
