import type { DiskOp, Host, Message, Process } from '../../../sim/api.ts';
import { NOBODY } from '../../raft/entry.ts';
import type { RaftMessage } from '../../raft/messages.ts';
import { RAFT_TIMER, type RaftOptions } from '../../raft/ports.ts';
import type { Installation, Status } from '../cluster.ts';
import { configProblem, HTTP_PORT, RAFT_PORT } from '../config.ts';
import { Listener, type Meter } from '../http/listener.ts';
import type { Origin } from '../observe.ts';
import type { Command } from '../store/command.ts';
import { type Context, NOTHING_COUNTED } from '../store/context.ts';
import { Files, type Task } from '../store/files.ts';
import { RaftStorage } from '../store/raft-storage.ts';
import { Store } from '../store/store.ts';
import { TIMER } from '../timers.ts';
import { HTTP_TAG, REFUSED, type Reply, type Request, replyTo, type Tcp } from '../wire.ts';
import { beginLog, isBlank } from './founding.ts';
import { Joiner } from './joiner.ts';
import { Replica, restoreStore } from './replica.ts';

/** Election timeouts for which the binary waits for a leader before it gives up: 30 s. */
const LEADER_TIMEOUTS = 30;

/** What all servers of a run share. */
export interface SharedByServers
  extends Pick<Context, 'guards' | 'observer' | 'raftObserver' | 'slab' | 'startWallMs' | 'serverCount'> {
  readonly timing: Pick<RaftOptions, 'electionTimeoutUs' | 'heartbeatUs' | 'leaseUs'>;
  readonly blockBytes: number;
  readonly tcp: Tcp;
  readonly meter: Meter;
}

/** The process `kvstore`: it reads its configuration, opens the store, starts Raft, joins, and listens. */
export class Server implements Process {
  readonly store: Store;
  replica: Replica | null = null;
  joiner: Joiner | null = null;
  listener: Listener | null = null;
  isOpen = false;
  private readonly context: Context;
  private readonly installation: Installation;
  private readonly around: SharedByServers;
  /** Why it cannot start, or ''. */
  private readonly problem: string;

  constructor(host: Host, installation: Installation, around: SharedByServers) {
    const { guards, observer, raftObserver, slab, startWallMs, serverCount } = around;
    const launched = installation.launch?.() ?? installation.config;
    const config = typeof launched === 'string' ? installation.config : launched;
    const files = new Files(host, around.blockBytes);
    const { walVersion } = installation;
    const counters = { ...NOTHING_COUNTED };
    this.context = {
      host,
      files,
      config,
      walVersion,
      startWallMs,
      serverCount,
      guards,
      counters,
      observer,
      raftObserver,
      slab,
    };
    this.problem = typeof launched === 'string' ? launched : configProblem(config);
    this.store = new Store(this.context);
    this.installation = installation;
    this.around = around;
  }

  /** Nothing is on its way to the disk. */
  get isIdle(): boolean {
    return this.store.isIdle && this.context.files.isIdle;
  }

  status(): Status {
    const { config, counters } = this.context;
    const { items, sequence, index } = this.store;
    const raft = this.replica?.status() ?? null;
    return {
      config,
      counters,
      items,
      sequence,
      index,
      raft,
      isListening: this.listener !== null,
    };
  }

  onStart(): void {
    if (this.problem !== '') this.context.host.exit(this.problem);
    this.context.files.run(this.open());
    this.goOn();
  }

  onMessage(from: number, message: Message): void {
    const { host } = this.context;
    if (message.tag === HTTP_TAG.reply) this.joiner?.onReply(message as Reply);
    else if (message.tag !== HTTP_TAG.request) this.replica?.onMessage(from, message as RaftMessage<Command>);
    else if (!this.around.tcp.delivers(from, host.id, message as Request)) return;
    else if (this.listener === null) host.send(from, replyTo(message as Request, REFUSED));
    else if (this.installation.accepts?.() !== false) this.listener.onRequest(from, message as Request);
    this.goOn();
  }

  onTimer(timer: number): void {
    const { host, files } = this.context;
    if (timer < RAFT_TIMER.end) this.replica?.onTimer(timer);
    else if (timer === TIMER.batch) this.store.onBatchDue();
    else if (timer === TIMER.raftSnapshot) this.replica?.onSnapshotDue();
    else if (timer === TIMER.join) this.joiner?.onTimeout();
    else if (timer === TIMER.leaderWait) host.exit('timeout waiting for leader');
    else files.onTimer(timer);
    this.goOn();
  }

  onDisk(op: DiskOp): void {
    this.context.files.onDisk(op);
    this.goOn();
  }

  private *open(): Task {
    const { host, config, observer } = this.context;
    let origin: Origin = 'alone';
    if (config.raftEnabled === 1) origin = yield* this.openWithRaft();
    else yield* this.store.open(false);
    this.isOpen = true;
    host.reached('store-opened');
    observer.onOpened(host.id, origin, this.store);
    if (this.replica !== null) this.joiner = new Joiner(this.context, this.replica.raft.state, this.around.tcp);
  }

  private *openWithRaft(): Task<Origin> {
    const { context, store, around } = this;
    const { bootstrap, appendEntriesMax, trailingLogs, chunkBytes } = context.config;
    this.bind(RAFT_PORT);
    const storage = new RaftStorage(context);
    const found = yield* storage.open();
    const origin = isBlank(found) ? (bootstrap === 1 ? 'founder' : 'blank') : 'member';
    yield* store.open(origin !== 'founder');
    const recovered = origin === 'member' ? found : yield* beginLog(context, store, storage, found);
    if (recovered.snapshot !== null) yield* restoreStore(context, store, recovered.snapshot);
    const options = { ...around.timing, appendEntriesMax, trailingLogs, chunkBytes };
    this.replica = new Replica(context, store, { options, storage, recovered });
    return origin;
  }

  /** After each event: what has waited for Raft to get somewhere. */
  private goOn(): void {
    this.replica?.changes.advance();
    if (this.listener !== null || !this.isOpen) return;
    const { host, guards } = this.context;
    const isUnready = this.joiner?.isJoining === true || this.replica?.raft.state.leader === NOBODY;
    if (isUnready && host.isArmed(TIMER.leaderWait)) return;
    if (isUnready && guards.waives('http-before-leader')) {
      const waitUs = LEADER_TIMEOUTS * this.around.timing.electionTimeoutUs;
      host.setTimer(TIMER.leaderWait, waitUs, waitUs, 0);
      return;
    }
    host.cancelTimer(TIMER.leaderWait);
    this.bind(HTTP_PORT);
    this.listener = new Listener(this.context, this.store, this.replica, this.around.meter);
    host.log('info', () => `starting HTTP server: addr=:${HTTP_PORT}`);
  }

  private bind(port: number): void {
    if (this.installation.isTaken?.(port)) this.context.host.exit(`listen tcp :${port}: bind: address already in use`);
  }
}
