import { hash } from 'node:crypto';
import { UserError } from '../../../plan/user-error.ts';
import { mix2 } from '../../../sim/mix.ts';
import { findBinary, versionOf, type Wanted } from '../../toolchain/binaries.ts';
import type { Repeatable, Server, ServerRun } from '../server.ts';
import { Aliases } from './aliases.ts';
import { encode } from './bson.ts';
import { Collections, NOTHING, type Packed, packed, type Snapshot, unpacked } from './data.ts';
import type { RunState } from './engine.ts';
import { FAULTS } from './faults.ts';
import { MongoProcess, type Settings } from './process.ts';
import { RealMongo } from './real.ts';
import { runSetup, type SetupCommand } from './setup.ts';

export const MONGODB: Wanted = {
  title: 'MongoDB',
  names: ['mongod'],
  variable: 'FIREDRILL_MONGODB',
  packages: { conda: 'mongodb' },
};

/** The rewritten pipelines need `$sortArray`. */
const MAJOR_VERSION_MIN = 6;
/** The server's sessions and its log only grow, so it is replaced now and then. */
const COMMANDS_MAX = 200_000;
/** A program that sends one of these may act otherwise when it finds its collections already there. */
const LOOKS_AT_SCHEMA = /^(listCollections|listDatabases|drop|dropDatabase|dropIndexes|renameCollection|collMod)$/;

const ONE_MEMBER = 'MongoDB ran as a replica set of one member, so stale reads and rolled-back writes were not tested.';
const SLOW_CONFLICTS =
  'It slows down repeated write conflicts, so a limit above about 40 retries was not tested either.';

/** One MongoDB over all runs. It keeps the snapshot that each of them starts from. */
export class MongoServer implements Server {
  readonly product = 'mongodb';
  readonly version: string;
  readonly faults = FAULTS;
  readonly usesDisk = false;
  readonly caveat = `${ONE_MEMBER} ${SLOW_CONFLICTS}`;
  digest: string;
  private readonly real: RealMongo;
  private readonly settings: Settings;
  private keepsSchema: boolean;
  private readonly collections: Collections;
  private snapshot: Snapshot = NOTHING;
  private latest: RunState | undefined;
  private process: MongoProcess | undefined;
  private isMigrating = false;

  constructor(settings: Settings, keepsSchema: boolean, bin: string | undefined) {
    if (process.platform !== 'linux')
      throw new UserError(
        `mongodb() needs Linux, and this is ${process.platform}: the library that puts MongoDB on the simulated clock is written for Linux`,
        'run the tests in a Linux container or in WSL',
      );
    const binary = findBinary(MONGODB, bin);
    this.version = versionOf(binary);
    if (Number.parseInt(this.version, 10) < MAJOR_VERSION_MIN)
      throw new UserError(
        `${binary} is version ${this.version}, and mongodb() needs MongoDB ${MAJOR_VERSION_MIN} or later`,
        `install a newer server, and name it in ${MONGODB.variable}`,
      );
    this.settings = settings;
    this.keepsSchema = keepsSchema;
    this.digest = hash(
      'sha256',
      JSON.stringify([settings.port, settings.replicaSet, settings.passwords.users, keepsSchema]),
    );
    this.real = new RealMongo(binary);
    this.collections = new Collections(this.real);
  }

  /** Starts the real server, and takes what the commands do into the snapshot. */
  setUp(commands: readonly SetupCommand[], unixMs: number): void {
    const { real, collections } = this;
    real.start();
    real.setTime(unixMs * 1_000);
    const aliases = new Aliases(new Map());
    let draws = 0;
    const random = (): number => mix2(0, 0, 0, draws++) >>> 0;
    runSetup({ real, collections }, commands, { random, objectId: () => aliases.objectId(unixMs, random()) });
    this.digest = hash(
      'sha256',
      Buffer.concat([Buffer.from(this.digest), ...commands.map(({ command }) => encode(command))]),
    );
    this.snapshot = collections.snapshot();
  }

  /**
   * Takes what happens during `migration` into the snapshot. It makes one run on this server, or repeats the effect of an
   * earlier one, and returns its digest.
   */
  async migrate(migration: (repeatable: Repeatable<Packed>) => Promise<string>): Promise<void> {
    let result: Snapshot | undefined;
    const take = (): Snapshot => {
      if (result === undefined && !this.latest?.counts.connections)
        throw new UserError(
          'mongodb: the migration program has ended without connecting to the database',
          'give it the URL under `env`, as the services get it',
        );
      return (result ??= this.collections.snapshot());
    };
    const repeat = (effect: Packed): boolean => Boolean((result = unpacked(effect)));
    this.isMigrating = true;
    const digest = await migration({ state: this.version + this.digest, effect: () => packed(take()), repeat });
    this.digest = hash('sha256', this.digest + digest);
    this.isMigrating = false;
    this.snapshot = take();
  }

  beginRun(): ServerRun {
    const { real, collections } = this;
    this.stopLatest();
    if (!real.isRunning || real.commands > COMMANDS_MAX) {
      real.start();
      collections.forget();
    }
    collections.restore(this.snapshot, false);
    collections.beginRun();
    const run: RunState = {
      real,
      collections,
      aliases: new Aliases(real.awaitMajority()),
      commands: new Set(),
      counts: { connections: 0, transactions: 0, elections: 0 },
      isLatest: () => this.latest === run,
    };
    this.latest = run;
    return { start: (host) => (this.process = new MongoProcess(host, run, this.settings)) };
  }

  /**
   * mongoose creates collections and indexes when a service starts, and serves requests meanwhile. In production an
   * earlier deployment has made them, so later runs start with those of the first one.
   */
  afterFirstRun(): void {
    if (this.isMigrating || !this.keepsSchema) return;
    this.keepsSchema = false;
    if ([...(this.latest?.commands ?? [])].some((name) => LOOKS_AT_SCHEMA.test(name))) return;
    this.stopLatest();
    this.snapshot = { collections: this.collections.catalog(), documents: this.snapshot.documents };
  }

  close(): void {
    this.real.stop();
  }

  /** A run that has ended with an error may have left transactions open. */
  private stopLatest(): void {
    this.process?.stop();
    this.process = undefined;
  }
}
