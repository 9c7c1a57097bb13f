import { checkOwnExit } from '../../../engine/checkers/needless-exit.ts';
import type { Engine } from '../../../engine/engine.ts';
import type { Property } from '../../../engine/property.ts';
import type { Observer } from '../../../engine/system.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { type Entry, NO_MEMBERS, suffrageOf } from '../../raft/entry.ts';
import { RAFT_MEANINGS, RaftJudge } from '../../raft/properties/raft-judge.ts';
import type { Cluster } from '../cluster.ts';
import { nodeName } from '../config.ts';
import type { Command } from '../store/command.ts';
import { AVAILABLE_MEANING, Available } from './available.ts';
import type { CallsKept } from './history.ts';
import { unpadded } from './linearizable.ts';
import { Served } from './served.ts';
import { STORE_MEANINGS, StoreJudge, type Trouble } from './store-judge.ts';

/** The properties that judge every run of RaftKV. */
export const MEANINGS = {
  ...RAFT_MEANINGS,
  ...STORE_MEANINGS,
  'INV-AVAIL': AVAILABLE_MEANING,
  'INV-NO-NEEDLESS-EXIT': 'a server exited by itself, although nothing was wrong with its disk',
} as const;

/** By mark. A write counts as refused only when its server has lived to hear that. */
const TROUBLES: ReadonlyMap<string, Trouble> = new Map([
  ['fault:host.power-loss', 'power'],
  ['fault:host.down', 'power'],
  ['wal-write-failed', 'refusal'],
  ['fault:disk.fsync-error', 'sync'],
  ['fault:disk.bit-rot', 'damage'],
  ['fault:disk.zeroed', 'damage'],
  ['fault:disk.latent-error', 'damage'],
]);

/** Raft's entries name no client. */
function entryText({ command, membership }: Entry): string {
  if (membership !== null) {
    const others = membership.nonVoters.map((host) => `${nodeName(host)} (no vote)`);
    return `members ${[...membership.voters.map(nodeName), ...others].join(' ')}`;
  }
  if (command === null) return 'no-op';
  const { op, key, value } = command as Command;
  return value === '' ? `${op} ${key}` : `${op} ${key} = ${unpadded(value)}`;
}

/** The judges of one run. Servers tell them directly what happens all the time; `properties` hear the engine. */
export class Judges {
  readonly raft: RaftJudge;
  readonly store: StoreJudge;
  readonly available: Available;
  readonly served: Served;
  readonly properties: readonly Property[];
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  /** In a scenario the operator's shell changes files and settings, and no checker hears of it. */
  private readonly isRandom: boolean;

  constructor(engine: Engine, cluster: Cluster, observer: Observer | null) {
    const report = engine.report.bind(engine);
    const store = new StoreJudge(cluster.world, report);
    const tellApplied = (host: number, entry: Entry): void => {
      const { index, term, command } = entry;
      const sum = ((command?.digest ?? term) >>> 0).toString(16).padStart(8, '0');
      engine.tell({
        kind: 'applied',
        host,
        entry: { op: index, term, client: 0, request: 0, what: entryText(entry), sum, hash: '' },
      });
    };
    this.engine = engine;
    this.cluster = cluster;
    this.isRandom = engine.plan.variant === 'swarm';
    this.store = store;
    this.served = new Served(engine, cluster);
    this.available = new Available(engine, cluster);
    this.raft = new RaftJudge(
      report,
      {
        onCommit(host, entry, isFirst) {
          if (isFirst) store.onCommitted(entry.index, entry.command as Command | null);
          if (cluster.world.trace.recording) tellApplied(host, entry);
        },
        onCandidate: (host, isAsked) => this.available.onCandidate(host, isAsked),
      },
      this.isRandom,
    );
    const heard = typeof observer === 'function' ? observer({ nowUs: () => cluster.world.nowUs }) : observer;
    (heard as Property<CallsKept> | null)?.onEvent?.({ kind: 'calls-kept', by: store.linearizable });
    this.properties = [{ id: 'INV-LIN', onEnd: () => store.linearizable.judge() }, ...(heard === null ? [] : [heard])];
  }

  /** For a cluster; a single node has no majority. */
  watchService(): void {
    this.available.start();
    if (this.isRandom) this.served.start();
  }

  onMark(mark: string, host: number): void {
    if (mark === 'ack') return;
    if (this.store.trouble === 'none') this.store.trouble = TROUBLES.get(mark) ?? 'none';
    if (!this.isRandom) return;
    if (mark.startsWith('fault:')) this.served.restart();
    else if (mark === 'lease-expired' || mark === 'stalled-leader-resigned') this.available.onResign(host);
    else if (mark === 'leader-removed' && suffrageOf(this.raft.membership ?? NO_MEMBERS, host) !== 'none') {
      this.engine.report('INV-NO-NEEDLESS-EXIT', 'member-shut-down', { replica: host });
    }
  }

  onStart({ id }: Machine): void {
    if (this.isRandom && this.isDamaged(id, 'raft/')) this.raft.forgetHost(id);
  }

  onStop({ id, incarnation, disk }: Machine, isOwn: boolean): void {
    const { engine, cluster } = this;
    this.served.onStop(id);
    if (!isOwn || !this.isRandom) return;
    // The binary is meant to end when it finds no leader or cannot join (AMB-21, AMB-22).
    const isImpatient = !cluster.guards.has('join-once') || !cluster.guards.has('http-before-leader');
    const reasons = {
      diskRefused: () => disk.refusedTo === incarnation,
      isUnfit: () => isImpatient || this.isDamaged(id, ''),
    };
    checkOwnExit(reasons, engine.report.bind(engine), id, incarnation);
  }

  /** Whether a fault has taken synced bytes from a file with this prefix. */
  private isDamaged(host: number, prefix: string): boolean {
    const { entries } = this.cluster.world.ledger;
    return entries.some((entry) => entry.host === host && entry.faultClass !== 'A' && entry.file.startsWith(prefix));
  }
}
