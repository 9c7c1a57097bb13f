import { UserError } from '../../../plan/user-error.ts';
import type { StopCause } from '../../../sim/host/journal.ts';
import type { ServerData } from '../data.ts';
import type { FaultParams, ServerHost, ServerProcess, SessionState } from '../server.ts';
import { unsupportedIn } from './commands.ts';
import { Front, type RunState } from './front.ts';
import { KIND } from './records.ts';
import { ErrorReply, fromBytes, type Reply, toBytes } from './resp.ts';
import { commandText, wordText } from './words.ts';

/** No host can have this name, so the demoted server never finds its primary. */
const NO_PRIMARY = 'new_primary';
const KEYS_SHOWN_MAX = 5;

/** A Redis host from one start to its next crash: its faults, and what `atEnd` can ask. */
export class RedisProcess implements ServerProcess {
  isRunning = true;
  private readonly host: ServerHost;
  private readonly state: RunState;
  private readonly front: Front;
  private readonly replicas: () => readonly RedisProcess[];
  private isLoading = false;
  private isDemoted = false;

  constructor(host: ServerHost, state: RunState, replicas: () => readonly RedisProcess[]) {
    this.host = host;
    this.state = state;
    this.replicas = replicas;
    this.front = new Front(host, state);
    this.front.onBoot = () => {
      this.isLoading = this.isDemoted = false;
      if (['redis.loading', 'redis.readonly', 'redis.disk-full'].some((kind) => host.inForce(kind)))
        this.followFaults();
    };
    this.front.listen();
  }

  /** A replica only repeats its primary. */
  get data(): ServerData | undefined {
    return this.state.settings.replicaOf === undefined ? this.front.data : undefined;
  }

  stop(cause: StopCause | 'end-of-run'): void {
    const { real } = this.state;
    this.isRunning = false;
    if (cause === 'end-of-run') real.kill();
    else this.front.killProcess();
    if (cause !== 'power-loss') return;
    // Half of the time nothing unsynced survives. Otherwise the file ends anywhere, and the server drops a torn command.
    const lostBytes = real.data.losePower(this.host.nowUs, (bytes) =>
      this.host.random() % 2 === 0 ? 0 : this.host.random() % (bytes + 1),
    );
    if (lostBytes > 0)
      this.host.note(`loses the last ${lostBytes} bytes of its append-only file, which were not synced`, '');
  }

  inject(kind: string, params: FaultParams): boolean {
    const needsReplica = kind === 'redis.replica-lag' || (kind === 'redis.failover' && this.replicas().length > 0);
    if (needsReplica) return this.successor() !== undefined;
    if (!this.front.isListening) return false;
    if (kind === 'redis.down' || kind === 'redis.loading') this.front.kill();
    if (kind === 'redis.down') return true;
    this.front.listen();
    this.front.boot();
    if (kind === 'redis.failover') return (this.state.replicated = this.snapshot()) !== undefined;
    if (kind === 'redis.evict') return this.evict(Number(params['keys'] ?? 1));
    this.followFaults();
    return true;
  }

  heal(kind: string): void {
    if (kind === 'redis.failover') this.failOver();
    this.front.listen();
    this.front.feedReplicas();
    if (this.state.real.isUp) this.followFaults();
  }

  query(...args: unknown[]): unknown {
    const isWord = (arg: unknown): boolean => typeof arg === 'string' || typeof arg === 'number';
    if (args.length === 0 || !args.every(isWord))
      throw new UserError(
        'command(): the words of a command are strings or numbers',
        "write command('cache', 'GET', 'key')",
      );
    const words = args.map((arg) => toBytes(String(arg)));
    const command = { name: words[0]!.toUpperCase(), words, site: '' };
    const unsupported = unsupportedIn(command);
    if (unsupported !== '')
      throw new UserError(`command(): ${unsupported} is not simulated`, 'see docs/guides/redis.md');
    this.front.boot();
    this.front.run();
    const plain = (reply: Reply): unknown => {
      if (reply instanceof ErrorReply)
        throw new UserError(
          `command(): ${commandText(command)} fails: ${fromBytes(reply.message)}`,
          'correct the command in atEnd',
        );
      return Array.isArray(reply) ? reply.map(plain) : typeof reply === 'string' ? fromBytes(reply) : reply;
    };
    return plain(this.front.ask(words)[0]!);
  }

  sessions(): SessionState[] {
    const clients = [...this.front.connections.values()].filter(({ id, isReplica }) => id > 0 && !isReplica);
    return clients.map(({ id, end, last, conversation, transaction }) => ({
      session: id,
      client: this.host.peerOf(end).name,
      statement: last === null ? '' : commandText(last),
      site: last?.site ?? '',
      state: conversation.unanswered.length > 0 ? 'waiting' : transaction === null ? 'idle' : 'idle in transaction',
      transaction,
      locks: [],
    }));
  }

  /** Puts the real server into the states that the lasting faults ask for. */
  private followFaults(): void {
    const { front, host } = this;
    const { real } = this.state;
    front.run();
    if (!real.isUp) return;
    const isLoading = host.inForce('redis.loading') !== undefined;
    const isDemoted = host.inForce('redis.readonly') !== undefined;
    if (isLoading !== this.isLoading) real.queue(KIND.LOADING, Number(isLoading));
    this.isLoading = isLoading;
    real.queue(KIND.DISK_FULL, Number(host.inForce('redis.disk-full') !== undefined));
    // A server that is loading takes no REPLICAOF, so that waits until it has finished.
    if (isDemoted !== this.isDemoted && !isLoading) {
      front.ask(isDemoted ? ['REPLICAOF', NO_PRIMARY, 6379] : ['REPLICAOF', 'NO', 'ONE']);
      this.isDemoted = isDemoted;
    }
    front.run();
  }

  /** The server's own eviction would take every key of a small data set at once, so the keys are chosen here. */
  private evict(count: number): boolean {
    const { front, host } = this;
    front.run();
    if (!this.state.real.isUp || this.isLoading || this.info('replication').includes('role:slave')) return false;
    const [policy] = front.ask(['CONFIG', 'GET', 'maxmemory-policy']);
    const needsExpiry = String(Object(policy)[1]).startsWith('volatile');
    const candidates = [...this.info('keyspace').matchAll(/^db(\d+):/gm)].flatMap(([, db]) => {
      const keys = [front.ask(['SELECT', db!], ['KEYS', '*'])[1]].flat().filter((key) => typeof key === 'string');
      const lives = needsExpiry ? front.ask(['SELECT', db!], ...keys.map((key) => ['PTTL', key])).slice(1) : [];
      return keys.filter((_, at) => lives[at] !== -1).map((key) => ({ db: db!, key }));
    });
    const chosen = Array.from(
      { length: Math.min(count, candidates.length) },
      () => candidates.splice(host.random() % candidates.length, 1)[0]!,
    );
    if (chosen.length === 0) return false;
    front.ask(
      ...chosen.flatMap(({ db, key }) => [
        ['SELECT', db],
        ['DEL', key],
      ]),
    );
    const names = chosen.slice(0, KEYS_SHOWN_MAX).map(({ key }) => wordText(key, false));
    host.note(
      `evicts ${names.join(', ')}${chosen.length > names.length ? ` and ${chosen.length - names.length} more` : ''}`,
      '',
    );
    front.run();
    return true;
  }

  /**
   * A managed service moves the primary's name to the promoted replica, and attaches a replica to it again. Clients see
   * the same when the primary's host restarts with the replica's data, which is what happens here.
   */
  private failOver(): void {
    const successor = this.front.isListening ? this.successor() : undefined;
    const data = successor?.snapshot() ?? this.state.replicated;
    if (data === undefined || !this.front.isListening) {
      this.host.note('stays the primary, because no replica is ready to take over', '');
      return;
    }
    const { real, settings } = this.state;
    this.front.kill();
    const hasAof = settings.persist === 'always' || settings.persist === 'everysec';
    real.data.replaceBy(data, hasAof);
    this.host.note(`fails over, and now has only what ${successor?.host.name ?? 'its replica'} had received`, '');
    this.front.boot(true);
  }

  private snapshot(): Buffer | undefined {
    return this.state.real.data.snapshot(() => this.front.ask(['SAVE'])[0] === 'OK');
  }

  /** A replica that has completed its first synchronisation. */
  private successor(): RedisProcess | undefined {
    const isReady = (replica: RedisProcess): boolean =>
      replica.isRunning && replica.state.real.isUp && replica.info('replication').includes('master_link_status:up');
    return this.replicas().find(isReady);
  }

  private info(section: string): string {
    return String(this.front.ask(['INFO', section])[0]);
  }
}
