import { MINUTE, MS, type Us } from '../../../sim/time.ts';
import { CREATE, EXISTS, LAST, LIST, REMOVE, type StoredObject } from '../object-store/protocol.ts';
import { Failure } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { attempt, sleep, type Task } from '../runtime/tasks.ts';
import type { SampledRow } from '../sql/sampled-rows.ts';

interface Snapshot {
  /** By the writer's wall clock. */
  readonly atUs: Us;
  /** Data files that the snapshot before it has and this one has not. */
  readonly removed: readonly string[];
}

/** The object `TABLE/metadata/vNNNNNN`. Data files are the objects `TABLE/data/NAME`. */
export interface Metadata {
  readonly version: number;
  /** Names of the data files of the newest snapshot. */
  readonly files: readonly string[];
  readonly snapshots: readonly Snapshot[];
  readonly properties: Readonly<Record<string, number>>;
}

const EMPTY: Metadata = { version: 0, files: [], snapshots: [], properties: {} };
/** Iceberg's commit.retry.num-retries and commit.retry.min-wait-ms. */
const RETRIES = 4;
const RETRY_US: Us = 100 * MS;
const TIMEOUT_US: Us = MINUTE;

/**
 * A table in a Hadoop catalog, which is a library and no server: whoever creates the next version's object has committed.
 * Rows have no key, so nothing keeps one from being appended twice.
 */
export class IcebergTable {
  private readonly service: Service;
  private readonly store: number;
  private readonly name: string;

  constructor(service: Service, store: number, name: string) {
    this.service = service;
    this.store = store;
    this.name = name;
  }

  *load(): Task<Metadata> {
    const newest = yield* this.service.call(this.store, LAST, `${this.name}/metadata/`, TIMEOUT_US);
    return (newest?.body as Metadata | undefined) ?? EMPTY;
  }

  *rows({ files }: Metadata): Task<SampledRow[]> {
    const stored = yield* this.dataFiles();
    return files.flatMap((file) => {
      const object = stored.find(({ key }) => key === this.keyOf(file));
      if (object === undefined) throw new Failure('NotFound', `NotFoundException: ${this.keyOf(file)}`);
      return object.body as SampledRow[];
    });
  }

  /** A name that no other writer chooses. */
  newFile(): string {
    const { service } = this;
    return `${service.host.id}-${service.host.incarnation}-${service.nextDescriptor()}`;
  }

  /** No reader sees the file before a snapshot names it. */
  write(file: string, rows: readonly SampledRow[]): Task {
    return this.service.call(this.store, CREATE, { key: this.keyOf(file), body: rows }, TIMEOUT_US);
  }

  /** `propertiesOf` sees each version that the commit is tried on, and may throw to give it up. */
  append(base: Metadata, files: readonly string[], propertiesOf = (current: Metadata) => current.properties): Task {
    return this.commit(base, (current) => ({
      ...this.snapshot(current, files, []),
      properties: propertiesOf(current),
    }));
  }

  /** Puts one file in the place of all that `base` has. What was appended since stays. */
  rewrite(base: Metadata, file: string): Task {
    return this.commit(base, (current) => {
      if (base.files.every((each) => current.files.includes(each))) return this.snapshot(current, [file], base.files);
      throw new Failure('Validation', 'ValidationException: Missing required files to delete');
    });
  }

  /** Forgets old snapshots but the newest `kept`. Files that only those had become orphans. */
  *expire(ageUs: Us, kept: number): Task {
    const beforeUs = this.service.host.wallUs() - ageUs;
    yield* this.commit(yield* this.load(), (current) => ({
      ...current,
      snapshots: current.snapshots.filter(({ atUs }, index, all) => atUs >= beforeUs || index >= all.length - kept),
    }));
  }

  /** Returns how many. Only its age tells an orphan from a file whose commit is still to come. */
  *removeOrphans(ageUs: Us): Task<number> {
    const beforeUs = this.service.host.wallUs() - ageUs;
    const { files, snapshots } = yield* this.load();
    const named = [...files, ...snapshots.slice(1).flatMap(({ removed }) => removed)].map((file) => this.keyOf(file));
    const old = (yield* this.dataFiles()).filter(({ modifiedUs }) => modifiedUs < beforeUs);
    const orphans = old.map(({ key }) => key).filter((key) => !named.includes(key));
    if (orphans.length > 0) yield* this.service.call(this.store, REMOVE, orphans, TIMEOUT_US);
    return orphans.length;
  }

  private snapshot(current: Metadata, added: readonly string[], removed: readonly string[]): Metadata {
    return {
      ...current,
      files: [...current.files.filter((file) => !removed.includes(file)), ...added],
      snapshots: [...current.snapshots, { atUs: this.service.host.wallUs(), removed }],
    };
  }

  /** A commit that loses is made again on top of the winner. One without an answer may have happened, and is not. */
  private *commit(base: Metadata, change: (current: Metadata) => Metadata): Task {
    const { service } = this;
    for (let retries = 0, current = base; ; retries++, current = yield* this.load()) {
      const body = { ...change(current), version: current.version + 1 };
      const key = `${this.name}/metadata/v${String(body.version).padStart(6, '0')}`;
      const outcome = yield* attempt(service.call(this.store, CREATE, { key, body }, TIMEOUT_US));
      if (!(outcome instanceof Failure)) return;
      if (outcome.code !== EXISTS || retries === RETRIES) {
        const exception = outcome.isUncertain ? 'CommitStateUnknownException' : 'CommitFailedException';
        throw new Failure(outcome.code, `${exception}: ${outcome.message}`);
      }
      service.host.reached('iceberg-commit-retried');
      yield* sleep(RETRY_US << retries);
    }
  }

  private keyOf(file: string): string {
    return `${this.name}/data/${file}`;
  }

  private dataFiles(): Task<readonly StoredObject[]> {
    return this.service.call(this.store, LIST, this.keyOf(''), TIMEOUT_US);
  }
}
