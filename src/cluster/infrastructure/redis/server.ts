import type { Host } from '../../../sim/api.ts';
import type { Us } from '../../../sim/time.ts';
import type { Caller } from '../runtime/calls.ts';
import { Service } from '../runtime/service.ts';
import { sleep, type Task } from '../runtime/tasks.ts';
import { type Administered, administer, SLOW_US } from './administration.ts';
import { Clients } from './clients.ts';
import { error, KEY_COMMANDS, LINEAR } from './commands.ts';
import { type Effect, Keyspace, type KeyType } from './keyspace.ts';
import type { Policy, RedisOptions } from './options.ts';
import { Persistence } from './persistence.ts';
import { COMMAND, type Reply } from './protocol.ts';
import { Replication, SYNC } from './replication.ts';

/** A round figure: reading or freeing a million elements takes half a second. */
const ELEMENTS_PER_US = 2;

/** A key of a program that is not simulated, whose content is only counted. */
export interface BulkKey {
  readonly type: KeyType;
  readonly elements: number;
  readonly bytes: number;
  readonly ttlUs?: Us;
}

/** A Redis server with one database: scenarios/services.md. */
export class Redis extends Service implements Administered {
  readonly options: RedisOptions;
  readonly keyspace: Keyspace;
  readonly clients: Clients;
  readonly persistence: Persistence;
  readonly replication: Replication;
  readonly slowCommands: Reply[] = [];
  maxMemoryBytes: number;
  policy: Policy;
  isOpen = false;
  /** Its one thread is at work until then. */
  private busyUntilUs: Us = 0;

  constructor(host: Host, options: RedisOptions) {
    super(host);
    this.options = options;
    this.maxMemoryBytes = options.maxMemoryBytes ?? 0;
    this.policy = options.policy ?? 'noeviction';
    this.keyspace = new Keyspace(
      () => host.wallUs(),
      (key, why) => {
        if (why === 'evicted') host.reached('redis-evicted');
        options.observe?.({ kind: 'redis-removed', host: host.id, key, why });
      },
    );
    this.clients = new Clients(host, options.maxClients ?? 10_000);
    this.persistence = new Persistence(this, this.keyspace, options);
    this.replication = new Replication(this, this.keyspace, options.replicaOf ?? -1);
  }

  /** For properties: the text of a string, '' for another type, null without such a key. */
  peek(key: string): string | null {
    const item = this.keyspace.peek(key);
    return item?.type === 'string' ? (item.texts[0] ?? '') : item === undefined ? null : '';
  }

  keys(): string[] {
    return this.keyspace.keys();
  }

  /** Within `Machine.act`. It may pass the limit of memory, as one large write does. */
  plant(key: string, { type, elements, bytes, ttlUs }: BulkKey): void {
    const expiresUs = ttlUs === undefined ? null : this.host.wallUs() + ttlUs;
    this.keyspace.set(key, { type, texts: type === 'string' ? [''] : [], bulk: { elements, bytes }, expiresUs });
    this.spawn(this.keep());
  }

  /** Opens idle connections, up to the limit, and returns what closes them. */
  occupy(count: number): () => void {
    return this.clients.occupy(count);
  }

  protected override *main(): Task {
    const { host, options, replication } = this;
    this.serve(COMMAND, (words, caller) => this.command(words, caller));
    this.whenCallerEnds((caller) => this.clients.callers.delete(caller));
    yield* this.persistence.load();
    yield* sleep(options.startUs ?? 0);
    this.isOpen = true;
    this.serve(SYNC, (offset, caller) => replication.send(offset, caller.host));
    host.log('info', () => 'Ready to accept connections');
    options.observe?.({ kind: 'redis-opened', host: host.id });
    yield* replication.follow((effects) => this.keep(effects));
  }

  private *command(words: readonly string[], caller: Caller): Task<Reply> {
    const { keyspace, host } = this;
    const [first = '', ...args] = words;
    const name = first.toLowerCase();
    this.clients.admit(caller);
    if (!this.isOpen && name !== 'info') error('LOADING Redis is loading the dataset in memory');
    yield* this.takeTurn(LINEAR.includes(name) ? args : [], words);
    const hasRoom = this.makeRoom();
    const command = KEY_COMMANDS.get(name);
    if (command === undefined) return yield* administer(this, words, caller);
    const [arity, access, run] = command;
    if (arity < 0 ? words.length < -arity : words.length !== arity)
      error(`ERR wrong number of arguments for '${name}' command`);
    if (access === 'grows' && !hasRoom) {
      host.reached('redis-out-of-memory');
      error("OOM command not allowed when used memory > 'maxmemory'.");
    }
    if (access !== 'reads' && this.persistence.isFailing) error('MISCONF Redis is unable to persist to disk.');
    if (access !== 'reads' && this.replication.master >= 0)
      error("READONLY You can't write against a read only replica.");
    const reply = run(keyspace, ...(args as [string]));
    yield* this.keep();
    return reply;
  }

  /** Waits for the commands before it, and for as long as it takes to go through these keys. */
  private takeTurn(keys: readonly string[], words: readonly string[]): Task {
    const elements = keys.reduce((sum, key) => sum + (this.keyspace.peek(key)?.bulk?.elements ?? 0), 0);
    const nowUs = this.host.monotonicUs();
    if (this.busyUntilUs > nowUs) this.host.reached('redis-blocked');
    const tookUs = Math.floor(elements / ELEMENTS_PER_US);
    if (tookUs > SLOW_US)
      this.slowCommands.unshift([
        this.slowCommands.length,
        Math.floor((this.options.startWallMs + this.host.wallUs() / 1_000) / 1_000),
        tookUs,
        ...words,
      ]);
    this.busyUntilUs = Math.max(nowUs, this.busyUntilUs) + tookUs;
    return sleep(this.busyUntilUs - nowUs);
  }

  private makeRoom(): boolean {
    if (this.maxMemoryBytes === 0 || this.replication.master >= 0 || !this.isOpen) return true;
    const spares = (): boolean => this.options.rules?.sparesLastingKeys?.() ?? true;
    const hasRoom = this.keyspace.shrinkTo(this.maxMemoryBytes, this.policy, spares);
    if (this.keyspace.effects.length > 0) this.spawn(this.keep());
    return hasRoom;
  }

  /** The effects are taken when the task runs, so that they are stored in their order. */
  private *keep(replicated: readonly Effect[] = []): Task {
    const effects = [...this.keyspace.effects.splice(0), ...replicated];
    if (effects.length > 0) this.replication.feed(effects);
    yield* this.persistence.keep(effects);
  }
}
