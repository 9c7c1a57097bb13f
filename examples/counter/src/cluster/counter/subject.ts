import type { Engine } from '../../engine/engine.ts';
import type { ClientLook, Look } from '../../engine/look.ts';
import { MUTANT_FIRED } from '../../engine/marks.ts';
import type { Operations } from '../../engine/operations.ts';
import type { Property } from '../../engine/property.ts';
import type { Subject } from '../../engine/subject.ts';
import type { BuildOptions, HostEntry } from '../../engine/system.ts';
import { worldOf } from '../../engine/world-of.ts';
import type { FaultSurface } from '../../faults/surface.ts';
import type { Host } from '../../sim/api.ts';
import { SECOND } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { Client } from './client.ts';
import { operationsOf } from './operations.ts';
import { countKept } from './properties.ts';
import { type CounterEvent, PRIMARY, SERVERS } from './protocol.ts';
import { Server } from './server.ts';

export const SKIPS_FSYNC = 'counter-skips-fsync';

/** The counter in a world of its own, with the answers to what the engine asks. */
export class Counter implements Subject {
  readonly servers = SERVERS;
  readonly members = SERVERS;
  readonly restUsMax = 30 * SECOND;
  readonly screen = { heads: { term: 'term', opNumber: 'count', commitNumber: 'stored' }, columns: [] };
  readonly world: World;
  readonly surface: FaultSurface;
  readonly properties: readonly Property[];
  private readonly engine: Engine;
  private isActive = true;

  constructor(engine: Engine, options: BuildOptions, hosts: readonly HostEntry[]) {
    const { plan } = engine;
    this.engine = engine;
    this.properties = [countKept(engine)];
    const tell = (event: CounterEvent): void => {
      if (event.kind === 'asked') engine.invokes();
      if (event.kind === 'answered') engine.returns(event.client);
      engine.tell<CounterEvent>(event);
    };
    const syncsBeforeAnswer = (): boolean => {
      if (plan.mutant === SKIPS_FSYNC) this.world.mark(MUTANT_FIRED, -1);
      return plan.mutant !== SKIPS_FSYNC;
    };
    const lingerUs = Number(options.settings['lingerUs']);
    const server = (host: Host) => new Server(host, { hostCount: hosts.length, lingerUs, syncsBeforeAnswer, tell });
    const client = (host: Host) => new Client(host, plan.workload, () => this.isActive, tell);
    const programs = hosts.map(({ name, role }) => ({
      name,
      factory: role === 'replica' ? server : role === 'client' ? client : null,
    }));
    this.world = worldOf(plan, options, programs);
    for (const { id, supervisor } of this.world.machines) {
      supervisor.policy = SERVERS.includes(id) ? plan.cluster.restart : 'always';
      supervisor.delayUs = plan.cluster.restartDelayUs;
    }
    this.surface = {
      world: this.world,
      replicaHosts: SERVERS,
      clientHosts: hosts.flatMap(({ role }, host) => (role === 'client' ? [host] : [])),
      quorum: SERVERS.length,
      zones: [],
      primaryHost: () => PRIMARY,
      isHealthy: (host) => this.look(host) !== null,
      corruptMemory: () => false,
      crashClient: (host) => this.world.machines[host]?.stop('crash'),
    };
  }

  start(): void {
    for (const machine of this.world.machines) machine.start();
  }

  quiet(): void {
    this.isActive = false;
  }

  probe(): void {
    for (const machine of this.world.machines) {
      const { process: client } = machine;
      if (client instanceof Client) machine.act(() => client.add());
    }
  }

  pending(servers: readonly number[]): string {
    const down = servers.find((host) => this.look(host) === null);
    if (down !== undefined) return `counter-${down} is down`;
    const waiting = this.surface.clientHosts.some((host) => this.lookAtClient(host)?.request !== 0);
    return waiting ? 'a client waits for its answer' : '';
  }

  look(host: number): Look | null {
    const server = this.world.machines[host]?.process;
    if (!(server instanceof Server && server.isOpen)) return null;
    return { phase: 'normal', leads: host === PRIMARY, term: 0, opNumber: server.held, commitNumber: server.total };
  }

  lookAtClient(host: number): ClientLook | null {
    const client = this.world.machines[host]?.process;
    return client instanceof Client ? client : null;
  }

  committed(): number {
    return Math.min(...SERVERS.map((host) => this.look(host)?.commitNumber ?? 0));
  }

  operate(): Operations {
    return operationsOf(this.engine);
  }
}
