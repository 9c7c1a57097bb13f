import type { Engine } from '../../engine/engine.ts';
import { addNotice } from '../../plan/facts/notices.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ServerData, Stop } from '../../programs/servers/data.ts';
import type { ServerKernel } from '../../programs/servers/host.ts';
import type { Server, ServerRun, SessionState } from '../../programs/servers/server.ts';
import type { Mail } from '../../programs/servers/smtp/mail.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import type { RunContext } from '../../programs/supervisor/unit.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { World } from '../../sim/world.ts';
import type { Queries } from '../definition/servers.ts';
import { ServerFaultsOfRun } from '../faults/of-servers.ts';

/** A real server with the host that it stands behind. */
export interface PlacedServer {
  readonly host: number;
  readonly name: string;
  /** The function that defined it: `postgres`, `redis` or `smtp`. */
  readonly definedBy: string;
  readonly server: Server;
  /** It is loaded with the server, because other systems have no use for it. */
  readonly Kernel: typeof ServerKernel;
}

/** The real servers of one run. */
export class RunningServers {
  readonly faults: ServerFaultsOfRun;
  readonly queries: Queries;
  /** Gets the stops of all sessions, in a trial of the search for races. It must be set before the run starts. */
  steer: ((stop: Stop) => void) | undefined;
  /** The data of the databases that run inside programs, by host. */
  embedded: ReadonlyMap<number, ServerData> = new Map();
  private readonly world: World;
  readonly placed: readonly PlacedServer[];
  private readonly runs = new Map<number, ServerRun>();
  private readonly kernels = new Map<number, ServerKernel>();

  constructor(engine: Engine, world: World, placed: readonly PlacedServer[]) {
    this.world = world;
    this.placed = placed;
    this.faults = new ServerFaultsOfRun(world, () => engine.nemesis, engine.plan.isBaseline === true);
    this.queries = {
      sql: (place, text, params) => {
        const [host = '', database] = String(place).split('/');
        const isMysql = placed.some(({ name, definedBy }) => name === host && definedBy === 'mysql');
        return this.query('sql', isMysql ? 'mysql' : 'postgres', host, [text, params, database]) as never;
      },
      command: (host, ...args) => this.query('command', 'redis', host, args) as never,
      documents: (place, collection, filter) => {
        const [host = '', database] = String(place).split('/');
        return this.query('documents', 'mongodb', host, [database, collection, filter]) as never;
      },
      mail: (host) => {
        const all = placed.flatMap(({ definedBy, name }) => (definedBy === 'smtp' ? [name] : []));
        const names = host === undefined ? all : [host];
        const mails = names.flatMap((name) => this.query('mail', 'smtp', name, []) as Mail[]);
        return mails.sort((one, other) => one.atUs - other.atUs);
      },
    };
    for (const { host, server } of placed) {
      this.faults.targets.set(host, {
        faults: server.faults,
        inject: (kind, params) => {
          let hasHit = false;
          if (world.machines[host]!.paused) return false;
          this.kernels.get(host)?.actOnServer((running) => {
            hasHit = running.inject?.(kind, params) ?? true;
          });
          return hasHit;
        },
        heal: (kind) => this.kernels.get(host)?.actOnServer((running) => running.heal?.(kind)),
      });
    }
  }

  /** The kernel of a host that runs a server; undefined for any other host. */
  boot(machine: Machine, installation: Installation, around: RunContext): ServerKernel | undefined {
    const { id } = machine;
    const placed = this.placed.find(({ host }) => host === id);
    if (placed === undefined) return undefined;
    const { server, Kernel } = placed;
    if (!this.runs.has(id)) {
      this.runs.set(id, server.beginRun());
      if (server.caveat !== undefined) addNotice(this.world, 'caveats', { sentence: server.caveat });
    }
    const kernel = new Kernel(this.world, machine, installation, around, this.runs.get(id)!, this.faults);
    kernel.steer = this.steer;
    this.kernels.set(id, kernel);
    return kernel;
  }

  /** Calls `action` for the data of each server that is up and offers it. */
  withData(action: (data: ServerData, server: Omit<PlacedServer, 'server' | 'Kernel'>) => void): void {
    for (const [host, data] of this.embedded)
      action(data, { host, name: this.world.machines[host]!.name, definedBy: 'sqlite' });
    for (const server of this.placed)
      this.kernels.get(server.host)?.actOnServer(({ data }) => data && action(data, server));
  }

  get isAtRest(): boolean {
    for (const data of this.embedded.values()) if (!data.isAtRest) return false;
    for (const { server } of this.kernels.values()) if (server?.data?.isAtRest === false) return false;
    return true;
  }

  has(host: number): boolean {
    return this.runs.has(host);
  }

  stop(host: number, cause: StopCause): void {
    this.kernels.get(host)?.stopServer(cause);
  }

  endRun(): void {
    for (const kernel of this.kernels.values()) kernel.stopServer('end-of-run');
  }

  /** The open connections of all servers that are up. */
  sessions(): (SessionState & { readonly server: string })[] {
    return this.placed.flatMap(({ host, name }) =>
      (this.kernels.get(host)?.server?.sessions() ?? []).map((session) => ({ ...session, server: name })),
    );
  }

  private query(method: string, definedBy: string, name: string, args: readonly unknown[]): unknown {
    const fitting = this.placed.filter((each) => each.definedBy === definedBy);
    const found = fitting.find((each) => each.name === name);
    if (found === undefined)
      throw new UserError(
        `${method}(): ${name} is not a ${definedBy}() host`,
        fitting.length === 0
          ? `add a service such as ${definedBy === 'smtp' ? 'mail' : 'db'}: ${definedBy}()`
          : `name one of ${fitting.map((each) => each.name).join(', ')}`,
      );
    const running = this.kernels.get(found.host)?.server;
    if (!running) throw new UserError(`${method}(): ${name} is not running`, `call ${method}() inside atEnd`);
    return running.query(...args);
  }
}
