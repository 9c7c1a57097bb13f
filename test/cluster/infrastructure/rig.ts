import { Connection } from '../../../src/cluster/infrastructure/postgres/client.ts';
import type { PostgresOptions } from '../../../src/cluster/infrastructure/postgres/options.ts';
import { Postgres } from '../../../src/cluster/infrastructure/postgres/server.ts';
import { POSTGRES_TOOLS } from '../../../src/cluster/infrastructure/postgres/tools/table.ts';
import type { RedisOptions } from '../../../src/cluster/infrastructure/redis/options.ts';
import { REDIS_TOOLS } from '../../../src/cluster/infrastructure/redis/redis-cli.ts';
import { Redis } from '../../../src/cluster/infrastructure/redis/server.ts';
import { type Failure, failureOf } from '../../../src/cluster/infrastructure/runtime/failure.ts';
import { Service } from '../../../src/cluster/infrastructure/runtime/service.ts';
import { installSockets } from '../../../src/cluster/infrastructure/runtime/sockets.ts';
import type { Task } from '../../../src/cluster/infrastructure/runtime/tasks.ts';
import { blankPlan } from '../../../src/engine/blank-plan.ts';
import { worldOf } from '../../../src/engine/world-of.ts';
import { type LinkPlan, START_WALL_MS } from '../../../src/plan/plan.ts';
import type { HostFleet } from '../../../src/platform/host/host-fleet.ts';
import { PlainFleet } from '../../../src/platform/host/plain-fleet.ts';
import { Shells } from '../../../src/scenarios/operator/shells.ts';
import type { ProcessFactory } from '../../../src/sim/api.ts';
import type { Machine } from '../../../src/sim/host/machine.ts';
import { HOUR, SECOND, type Us } from '../../../src/sim/time.ts';
import type { World } from '../../../src/sim/world.ts';

const startWallMs = START_WALL_MS;

export function postgres(options: Partial<PostgresOptions> = {}): ProcessFactory {
  const schema = 'CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL DEFAULT 0)';
  return (host) => new Postgres(host, { startWallMs, database: 'app', schema, ...options });
}

/** Host 0 begins as the primary, and each follows the other when it is a standby. */
export function postgresPair(options: Partial<PostgresOptions> = {}): ProcessFactory[] {
  return [0, 1].map((id) => postgres({ ...options, beginsAsStandby: id === 1, upstream: () => 1 - id }));
}

export function redis(options: Partial<RedisOptions> = {}): ProcessFactory {
  return (host) => new Redis(host, { startWallMs, persistence: 'none', ...options });
}

/** Servers `s0`, `s1` ... and behind them a host `client`, all started. */
export class Rig {
  readonly world: World;
  readonly clientHost: Machine;
  private shells: Shells<HostFleet> | undefined;

  constructor(servers: readonly ProcessFactory[], seed = 1, link: Partial<LinkPlan> = {}) {
    const plan = blankPlan('services', seed);
    this.world = worldOf({ ...plan, network: { ...plan.network, ...link } }, { recording: false, logging: true }, [
      ...servers.map((factory, id) => ({ name: `s${id}`, factory })),
      { name: 'client', factory: (host) => new Service(host) },
    ]);
    this.clientHost = this.host(servers.length);
    installSockets(this.world);
    for (const machine of this.world.machines) machine.start();
    this.pass(SECOND);
  }

  get client(): Service {
    return this.clientHost.process as Service;
  }

  host(id: number): Machine {
    return this.world.machines[id] as Machine;
  }

  pass(us: Us): void {
    this.world.runUntil(this.world.nowUs + us);
  }

  restart(id: number): void {
    this.host(id).stop('crash');
    this.host(id).start();
    this.pass(SECOND);
  }

  /** Begins a task of the client. The list gets its outcome. */
  begin<Outcome>(task: Task<Outcome>): (Outcome | Failure)[] {
    const outcomes: (Outcome | Failure)[] = [];
    function* watched(): Task {
      try {
        outcomes.push(yield* task);
      } catch (thrown) {
        outcomes.push(failureOf(thrown));
      }
    }
    this.clientHost.act(() => this.client.spawn(watched()));
    return outcomes;
  }

  run<Outcome>(task: Task<Outcome>): Outcome | Failure {
    const outcomes = this.begin(task);
    while (outcomes.length === 0) if (!this.world.step()) throw new Error('the task waits for ever');
    return outcomes[0] as Outcome | Failure;
  }

  connect(server = 0, user = 'app'): Connection {
    return new Connection(this.client, { user, server: () => server, timeoutUs: HOUR });
  }

  /** What a script prints on both streams, and an exit code other than 0. */
  sh(script: string, host = 's0'): string {
    this.shells ??= this.openShells();
    const result = this.shells.run(script, host, HOUR);
    return `${result?.stdout}${result?.stderr}${result?.code === 0 ? '' : `exit ${result?.code}`}`;
  }

  private openShells(): Shells<HostFleet> {
    const { world } = this;
    const fleet = new PlainFleet(world, {
      startWallMs,
      unit: 'db',
      program: 'db',
      dataDirectory: '/data',
      servers: [],
    });
    const table = { commands: new Map([...POSTGRES_TOOLS, ...REDIS_TOOLS]) };
    const advance = (untilUs: Us): boolean => {
      world.runUntil(untilUs);
      return true;
    };
    const clock = { nowUs: () => world.nowUs, wallMs: () => startWallMs, advance };
    return new Shells({ fleet, table, resolveHost: (name) => name, canReach: () => true }, clock, 1);
  }
}
