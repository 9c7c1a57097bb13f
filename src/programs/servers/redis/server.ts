import { hash } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';
import { findBinary, versionOf, type Wanted } from '../../toolchain/binaries.ts';
import type { Server, ServerFault, ServerRun } from '../server.ts';
import { configText, notSimulated, PORT, type Settings, settingsOf } from './config.ts';
import { faultsOf } from './faults.ts';
import type { RedisOptions } from './options.ts';
import { RedisProcess } from './process.ts';
import { RealRedis } from './real.ts';

export const REDIS: Wanted = {
  title: 'Redis',
  names: ['redis-server', 'valkey-server'],
  variable: 'FIREDRILL_REDIS',
  packages: { apt: 'redis-server', dnf: 'valkey', brew: 'redis', conda: 'redis-server' },
};

const MAJOR_VERSION_MIN = 7;

/** The options of all `redis()` services of a system, by host. */
export type Peers = ReadonlyMap<string, RedisOptions>;

/** The servers of each system by host, so that a primary finds its replicas. */
const ofSystem = new WeakMap<object, Map<string, RedisServer>>();

/** A real Redis or Valkey behind one simulated host. */
export class RedisServer implements Server {
  readonly product: string;
  readonly version: string;
  readonly digest: string;
  readonly faults: readonly ServerFault[];
  readonly usesDisk = false;
  readonly caveat?: string;
  private readonly settings: Settings;
  private readonly config: string;
  private readonly real: RealRedis;
  private readonly replicas: () => RedisProcess[];
  private latest: RedisProcess | null = null;

  /** `system` is any object that the hosts of one system share. */
  constructor(host: string, peers: Peers, system: object) {
    const settings = (this.settings = settingsOf(host, peers.get(host)!));
    const binary = binaryOf(settings);
    const replicaNames = [...peers.keys()].filter((name) => peers.get(name)?.replicaOf === host);
    const servers = ofSystem.get(system) ?? new Map<string, RedisServer>();
    ofSystem.set(system, servers.set(host, this));
    this.replicas = () => replicaNames.flatMap((name) => servers.get(name)?.latest ?? []);
    this.product = basename(realpathSync(binary)).startsWith('valkey') ? 'valkey' : 'redis';
    this.version = versionOf(binary);
    if (Number.parseInt(this.version, 10) < MAJOR_VERSION_MIN)
      throw new UserError(
        `${binary} is version ${this.version}, and redis() needs Redis ${MAJOR_VERSION_MIN} or later, or Valkey`,
        `install a newer server, and name it in ${REDIS.variable}`,
      );
    this.config = configText(settings, primaryPortOf(host, settings, peers));
    this.digest = hash('sha256', this.config);
    const ignored = notSimulated(settings);
    if (ignored.length > 0) this.caveat = `These settings of Redis are not simulated: ${ignored.join(', ')}.`;
    this.faults = faultsOf(settings, replicaNames.length > 0);
    this.real = new RealRedis(this.product === 'valkey' ? 'Valkey' : 'Redis', binary);
    this.real.data.reset(this.config);
    this.real.start(0, { unixUs: () => 1e15, monotonicUs: () => 0 });
    if (!this.real.isUp)
      throw new UserError(`redis() of ${host} does not start: ${this.real.lastWords()}`, 'check its `config`');
    this.real.kill();
  }

  close(): void {
    this.real.close();
  }

  beginRun(): ServerRun {
    const { real, settings } = this;
    real.kill();
    real.data.reset(this.config);
    const state = { real, settings, sessions: 0 };
    return { start: (host) => (this.latest = new RedisProcess(host, state, this.replicas)) };
  }
}

function binaryOf({ bin }: Settings): string {
  if (process.platform !== 'linux')
    throw new UserError(
      `redis() needs Linux, and this is ${process.platform}: the library that puts Redis on the simulated clock is written for Linux`,
      'run the tests in a Linux container or in WSL; docs/guides/redis.md has a command',
    );
  return findBinary(REDIS, bin);
}

function primaryPortOf(host: string, { replicaOf }: Settings, peers: Peers): number {
  if (replicaOf === undefined) return PORT;
  const primaries = [...peers.keys()].filter((name) => peers.get(name)?.replicaOf === undefined);
  if (primaries.includes(replicaOf)) return settingsOf(replicaOf, peers.get(replicaOf)!).port;
  throw new UserError(
    `redis() of ${host}: replicaOf names ${replicaOf}, which is not a primary`,
    primaries.length === 0 ? 'add a service redis() without replicaOf' : `name one of ${primaries.join(', ')}`,
  );
}
