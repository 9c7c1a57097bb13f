import { ChunkReader } from '../../platform/host/chunk-reader.ts';
import { type DiskOp, type Host, type Message, type Process, ProcessAssertion } from '../../sim/api.ts';
import { verifyPrepare } from '../storage/record.ts';
import {
  onCheckpoint,
  onCheckpointDisk,
  onCheckpointPersisted,
  onCheckpointRetry,
  onGetCheckpoint,
} from './checkpoint.ts';
import { advanceCommit } from './commit.ts';
import { TIMER, TOKEN, type VsrConfig } from './config.ts';
import { onHeartbeat, onHeartbeatAck, sendHeartbeat } from './heartbeat.ts';
import type { VsrMessage } from './message.ts';
import {
  acknowledge,
  clockReason,
  drainPending,
  drainQueue,
  learnCommit,
  onDurableAdvance,
  onPrepare,
  onPrepareOk,
  onRequest,
  prepareOwn,
  takeRepaired,
  updateCheckpointQuorum,
} from './normal.ts';
import { onLossPersisted, open } from './open.ts';
import {
  onAbdicateTimer,
  onDoViewChange,
  onElectionTimeout,
  onStartViewChange,
  onViewChangeTimer,
} from './proposals.ts';
import { bidFarewell, hearMemberships, isKnown, onFarewell } from './reconfiguration.ts';
import { learnEpoch, onRecovery, onRecoveryResponse, onRecoveryTimer, regainVote } from './recovery.ts';
import { hearRelease, refuseUnreadable } from './releases.ts';
import { onGetPrepare, onRepairMissing, repairRound, startRepair } from './repair.ts';
import { Replica, type ReplicaHooks } from './replica.ts';
import { onPrepareRetry } from './retransmit.ts';
import { StallWatch } from './stall-watch.ts';
import { isFromStandby } from './standby.ts';
import type { StateMachine } from './state-machine.ts';
import type { SuperblockState } from './superblock.ts';
import { proposeRelease } from './upgrade.ts';
import { askForView, beginViewIfReady, onGetView, onLogViewDurable, onStartView, sendVote } from './view-change.ts';

/** What a replica says before it knows its tenure again: none of it promises anything. */
const WITHOUT_TENURE: readonly VsrMessage['kind'][] = ['recovery', 'ping', 'pong'];
const REPAIR_ANSWERS: readonly VsrMessage['kind'][] = ['repairPrepare', 'repairMissing', 'checkpoint'];

/**
 * A replica as a process: one gate for every input (invariants, epoch, tenure, view), then the function of the
 * protocol that handles it.
 */
export class VsrProcess implements Process {
  readonly replica: Replica;
  private readonly host: Host;
  private readonly config: VsrConfig;
  private readonly reader: ChunkReader;
  private readonly stallWatch: StallWatch = new StallWatch();
  /** Whether an epoch of cluster time was in force at the last ping. */
  private synchronised: boolean;

  constructor(host: Host, config: VsrConfig, machine: StateMachine, hooks: ReplicaHooks) {
    this.host = host;
    this.config = config;
    this.reader = new ChunkReader(host, TOKEN.open);
    this.synchronised = false;
    const replica = new Replica(host, config, machine, hooks);
    this.replica = replica;
    replica.prepareOwn = (operation, timestampUs, body) => prepareOwn(replica, operation, timestampUs, body);
    replica.journal.onDurable = () => {
      onDurableAdvance(replica);
      regainVote(replica);
    };
    replica.journal.onFailure = (error) => this.diskFailed(error);
    replica.journal.repeatsSync = config.rules.repeatsSync;
    replica.superblock.onDone = (state) => this.persisted(state);
    replica.superblock.onFailed = (error) => this.diskFailed(error);
  }

  onStart(): void {
    open(this.replica, this.reader);
    this.host.setTimer(TIMER.ping, 0, Math.min(this.config.pingUs, 20_000), 0);
    if (this.config.scrubUs > 0) this.host.setTimer(TIMER.scrub, this.config.scrubUs, this.config.scrubUs, 0);
    this.replica.clock.start(this.host.monotonicUs());
  }

  onMessage(from: number, incoming: Message): void {
    const message = incoming as VsrMessage;
    const r = this.replica;
    r.assertInvariants();
    if (!r.opened) return;
    if (message.kind === 'request') {
      onRequest(r, message);
      return;
    }
    if (message.epoch > r.epoch) learnEpoch(r, message);
    if (message.epoch === r.epoch) hearMemberships(r, from, message);
    if (message.epoch !== r.epoch || !(isKnown(r, from) || isFromStandby(r, from, message.kind))) {
      this.host.reached('foreign-message-refused');
      if (message.epoch === r.epoch && message.kind !== 'farewell') bidFarewell(r, from);
      return;
    }
    if (r.retired) {
      if (message.kind !== 'farewell') bidFarewell(r, from);
      return;
    }
    if (message.tenure >= (r.recovery.peerTenures[from] as number)) r.recovery.peerTenures[from] = message.tenure;
    else if (!WITHOUT_TENURE.includes(message.kind)) {
      this.host.reached('stale-incarnation-dropped');
      return;
    }
    hearRelease(r, from, message);
    if (message.prepare !== null) refuseUnreadable(r, message.prepare);
    if (message.view > r.viewChange.viewSeen) r.viewChange.viewSeen = message.view;
    this.dispatch(r, from, message);
  }

  private dispatch(r: Replica, from: number, message: VsrMessage): void {
    switch (message.kind) {
      case 'prepare':
        if (message.prepare !== null && r.config.rules.verifies() && !verifyPrepare(message.prepare)) {
          r.checksumFailures++;
          this.host.reached('damaged-prepare-refused');
          return;
        }
        if (this.inView(r, from, message)) onPrepare(r, from, message);
        return;
      case 'heartbeat':
        if (this.inView(r, from, message)) onHeartbeat(r, from, message);
        if (r.mustRecover) regainVote(r);
        return;
      case 'prepareOk':
        if (message.view === r.view) onPrepareOk(r, from, message);
        return;
      case 'heartbeatAck':
        if (message.view === r.view) onHeartbeatAck(r, from, message);
        return;
      case 'startViewChange':
        onStartViewChange(r, from, message);
        return;
      case 'doViewChange':
        onDoViewChange(r, from, message);
        return;
      case 'startView':
        onStartView(r, from, message);
        return;
      case 'getView':
        onGetView(r, from, message);
        return;
      case 'recovery':
        onRecovery(r, from, message);
        return;
      case 'recoveryResponse':
        onRecoveryResponse(r, from, message);
        return;
      default:
        this.dispatchRepair(r, from, message);
    }
  }

  private dispatchRepair(r: Replica, from: number, message: VsrMessage): void {
    // Until its nonce is answered a replica takes no repair: it may be meant for a former life, in an epoch given up.
    if (r.recovery.nonce !== 0 && REPAIR_ANSWERS.includes(message.kind)) return;
    switch (message.kind) {
      case 'getPrepare':
        onGetPrepare(r, from, message);
        return;
      case 'repairPrepare':
        this.repaired(r, message);
        return;
      case 'repairMissing':
        onRepairMissing(r, from, message);
        return;
      case 'getCheckpoint':
        onGetCheckpoint(r, from, message);
        return;
      case 'checkpoint':
        onCheckpoint(r, from, message);
        return;
      case 'farewell': {
        const proven = onFarewell(r, message);
        if (proven === 0 || r.status !== 'normal') return;
        learnCommit(r, Math.min(proven, r.op));
        // What follows may have been acknowledged long since, and waited for what the message proves.
        r.durableOp = 0;
        onDurableAdvance(r);
        return;
      }
      case 'ping':
        this.pong(r, from, message);
        return;
      case 'pong':
        r.viewChange.peerPongUs[from] = this.host.monotonicUs();
        r.clock.learn(from, message.nonce, this.host.monotonicUs(), message.timeUs, this.host.wallUs());
        return;
      default:
        return;
    }
  }

  /** Settles the view of a primary's message: older ones are dropped, newer ones make this replica ask for the view. */
  private inView(r: Replica, from: number, message: VsrMessage): boolean {
    if (message.view < r.view) return false;
    if (message.view === r.view && r.status === 'normal') return true;
    if (r.viewChange.installing || from !== r.leaderOf(message.view)) return false;
    if (!(r.mustRecover && r.recovery.nonce !== 0) && !r.isolated) askForView(r, from, message.view);
    return false;
  }

  private repaired(r: Replica, message: VsrMessage): void {
    const prepare = message.prepare;
    if (prepare === null) return;
    if (!verifyPrepare(prepare)) {
      r.checksumFailures++;
      return;
    }
    if (prepare.op > r.op && message.view !== r.view) return;
    if (!takeRepaired(r, prepare)) return;
    this.host.reached('entry-repaired');
    if (r.status === 'normal') learnCommit(r, r.commitMax);
    beginViewIfReady(r);
    if (r.repair.dirty && !this.host.isArmed(TIMER.repair)) startRepair(r);
  }

  onTimer(timer: number): void {
    const r = this.replica;
    r.assertInvariants();
    if (timer === TIMER.ping) {
      this.ping(r);
      return;
    }
    if (!r.opened || r.retired) return;
    switch (timer) {
      case TIMER.election:
        onElectionTimeout(r);
        return;
      case TIMER.heartbeat:
        this.stallWatch.check(r);
        sendHeartbeat(r);
        return;
      case TIMER.prepareRetry:
        onPrepareRetry(r);
        return;
      case TIMER.abdicate:
        onAbdicateTimer(r);
        return;
      case TIMER.viewChange:
        onViewChangeTimer(r);
        return;
      case TIMER.repair:
        this.repair(r);
        return;
      case TIMER.checkpointRetry:
        onCheckpointRetry(r);
        return;
      case TIMER.recovery:
        onRecoveryTimer(r);
        return;
      default:
        return;
    }
  }

  private repair(r: Replica): void {
    if (r.status === 'recovering') return;
    if (r.status === 'normal') drainPending(r);
    const missing = repairRound(r);
    if (r.status === 'normal') advanceCommit(r);
    if (!missing) {
      regainVote(r);
      if (r.isPrimary) drainQueue(r);
    }
    beginViewIfReady(r);
  }

  onDisk(op: DiskOp): void {
    const r = this.replica;
    r.assertInvariants();
    if (r.journal.onDisk(op)) return;
    if (r.superblock.onDisk(op)) return;
    if (onCheckpointDisk(r, op)) return;
    // Without room, the first entry that is written fails, too. An error of the device would go unnoticed.
    if (op.token === TOKEN.create && op.error === 'EIO') this.diskFailed(`${op.kind} of ${op.file}: ${op.error}`);
    this.reader.onDisk(op);
  }

  /** The superblock holds `state` on all its copies: what waited for that goes on. */
  private persisted(state: SuperblockState): void {
    const r = this.replica;
    r.durableView = state.view;
    r.durableLogView = state.logView;
    for (const [index, member] of state.members.entries()) {
      r.recovery.durableTenures[member] = state.peerTenures[index] ?? 0;
    }
    if (r.recovery.journalLost) {
      // The update that has ended may be an earlier one, which repaired a copy and does not tell of the loss.
      if (state.mustRecover === r.mustRecover) onLossPersisted(r);
      return;
    }
    if (!r.opened) return;
    if (onCheckpointPersisted(r, state.checkpointOp)) {
      updateCheckpointQuorum(r);
      if (r.status === 'normal') {
        advanceCommit(r);
        onDurableAdvance(r);
        drainQueue(r);
      }
      if (r.repair.dirty) startRepair(r);
      beginViewIfReady(r);
    }
    if (r.viewChange.installing && r.durableView === r.view && r.durableLogView === r.view) {
      onLogViewDurable(r);
      regainVote(r);
    } else if (r.status === 'view-change' && r.durableView === r.view && !r.viewChange.voteSent) {
      sendVote(r);
    } else if (r.status === 'normal' && !r.isLeader()) {
      acknowledge(r);
    }
  }

  /** A reported error of the disk: the replica stops and leaves the question of what is durable to its restart (R4). */
  private diskFailed(error: string): void {
    this.host.reached('disk-error-reported');
    if (!this.config.rules.stopsOnSyncError()) return;
    this.host.exit(`disk error: ${error}`);
  }

  // ---- Clock synchronisation ----

  private ping(r: Replica): void {
    const failure = this.config.rules.failsAnyway(r.incarnation, r.op);
    if (failure === 'exit') this.host.exit('for no reason');
    if (failure === 'exception') throw new TypeError('planted');
    if (failure === 'assertion') throw new ProcessAssertion('planted', 'a bug of the replica itself');
    if (!r.isMember(r.replica)) {
      // Cluster time is the members' own: a standby takes it up when it is promoted.
      this.host.setTimer(TIMER.ping, Math.floor(this.config.pingUs / 2), this.config.pingUs, 0);
      return;
    }
    const nowUs = this.host.monotonicUs();
    const wallUs = this.host.wallUs();
    if (r.clock.tick(nowUs, wallUs)) {
      this.host.reached('clock-epoch-installed');
    } else if (this.synchronised && !r.clock.isSynchronised(nowUs)) {
      this.host.log('warn', () => `cluster clock: epoch expired: ${clockReason(r)}`);
      this.host.reached('clock-epoch-expired');
    }
    this.synchronised = r.clock.isSynchronised(nowUs);
    if (r.retired) return;
    const message = r.message('ping');
    message.nonce = nowUs;
    r.broadcast(r.sealed(message, 0, Math.floor(nowUs / this.config.pingUs)));
    proposeRelease(r);
    this.host.setTimer(TIMER.ping, Math.floor(this.config.pingUs / 2), this.config.pingUs, 0);
  }

  private pong(r: Replica, from: number, message: VsrMessage): void {
    const answer = r.message('pong');
    answer.nonce = message.nonce;
    answer.timeUs = this.host.wallUs();
    r.send(from, r.sealed(answer, 0, Math.floor(message.nonce / this.config.pingUs)));
  }
}
