import type { DiskOp } from '../../../../sim/api.ts';
import { markErrorsOf } from '../../../../sim/own-errors.ts';
import type { Us } from '../../../../sim/time.ts';
import type { VsrMessage } from '../../message.ts';
import { PREPARES_FILE } from '../durability/disk-image.ts';
import type { Claimed } from '../durability/durable-copies.ts';
import { momentOf } from '../log/committed-ops.ts';
import type { GroundTruth, Property, Report } from '../property.ts';
import type { Acknowledged } from '../replica-rules/primary.ts';
import { ReplicaRules } from '../replica-rules/replica-rules.ts';
import { checkAnswer, type Duty, dutyAtTimer, dutyOf, isForeign, isFromPrimary, takesPrepare } from './duties.ts';
import { type Fail, type Inside, leads, TIMERS } from './inside.ts';
import { HeardHeads } from './lag.ts';
import { checkAwaited, checkLog, checkOwnChange } from './log-shape.ts';
import { OnDisk } from './on-disk.ts';
import { checkWritten, Restarts } from './restarts.ts';
import { checkChoice, checkTenures, checkVote } from './votes.ts';
import { isAlone, missingTimer } from './wake-ups.ts';

/** Election timeouts for which a backup that hears its primary lets a peer complain (R7). */
const PATIENCE = 3;
/** The disk is read for one acknowledgement in so many. */
const HEADER_EVERY = 3;
const ROUTINE_STEPS = 800;
const SAMPLE = 251;
/** So many steps after the last change, the rules see only one in several of the messages that an idle cluster sends. */
const [BUSY_STEPS, IDLE_SAMPLE] = [100, 7] as const;

/** One process of a replica, with its state before the present step. */
class Life {
  readonly r: Inside;
  readonly fail: Fail;
  readonly rules: ReplicaRules | null;
  isRead = false;
  isOpened = false;
  superblock: unknown = null;
  status = '';
  view = -1;
  op = 0;
  commitMax = 0;
  proposed = 0;
  membershipOp = 0;
  isChosen = false;
  isIsolated = false;
  /** What the present step has to bring about. */
  dueOp = 0;
  duty: Duty | null = null;
  isForeign = false;
  /** The view that it was in when it last sent a proposal. */
  proposedIn = -1;
  wasAlone = false;
  /** Its commit number at its last heartbeat as primary. */
  heartbeatCommit = 0;
  /** By peer: its first proposal since this replica last gave in to one, and how often it has done that. */
  complainedUs: Us[] = [];
  givenIn = 0;
  /** Routine steps since the last sign that the cluster is not calm. */
  routineSteps = 0;
  idleMessages = 0;
  heads: HeardHeads | null = null;

  constructor(r: Inside, acknowledged: Acknowledged | null, report: Report) {
    this.r = r;
    this.fail = (property, site, args) => report(property, site, { replica: r.replica, view: r.view, ...args });
    this.rules = acknowledged === null ? null : new ReplicaRules(r, acknowledged, this.fail);
  }
}

/**
 * Checks each replica by itself, step by step: its log, its superblock, its timers, its votes and its answers. VSR makes up
 * for most mistakes of one replica, so the properties of the whole cluster see them only when more goes wrong at once.
 */
export class Steps implements Property {
  readonly id = 'INV-SUPERBLOCK';
  readonly kinds = [
    ...['prepareOk', 'startViewChange', 'doViewChange', 'startView', 'getView'],
    ...['recoveryResponse', 'repairPrepare', 'repairMissing', 'checkpoint', 'heartbeat'],
  ] as VsrMessage['kind'][];
  private readonly truth: GroundTruth;
  private readonly isIntended: boolean;
  private readonly report: Report;
  private readonly onDisks: OnDisk;
  private readonly restarts: Restarts;
  private readonly lives: (Life | undefined)[] = [];
  /** By replica: the highest op that it has acknowledged in a view, and the tenure with which it did. */
  private readonly promises: (
    | { moment: number; op: number; highestOp: number; tenure: number; isVoid: boolean }
    | undefined
  )[] = [];

  constructor(
    truth: GroundTruth,
    { claimed, isIntended = false }: { readonly claimed: Claimed; readonly isIntended?: boolean },
    report: Report,
  ) {
    this.isIntended = isIntended;
    this.onDisks = new OnDisk(truth, claimed);
    this.truth = truth;
    this.report = report;
    this.restarts = new Restarts(truth);
  }

  onBoot(r: Inside): void {
    this.lives[r.replica] = new Life(r, this.isIntended ? this.promises : null, this.report);
  }

  onStop(replica: number): void {
    const life = this.lives[replica];
    if (life === undefined) return;
    this.restarts.onStop(life.r);
    this.onDisks.noteCheckpoint(life.r);
    this.lives[replica] = undefined;
  }

  onDeclaredLoss(): void {
    this.restarts.forget();
    this.promises.length = 0;
  }

  /** Before the replica handles a message. Returns whether this step is checked. */
  onReceive(replica: number, from: number, message: VsrMessage): boolean {
    const { kind } = message;
    const life = this.lives[replica] as Life;
    if (isRoutine(kind)) {
      // The rules for clocks need every reading.
      if (kind !== 'pong' && isSkipped(life)) return false;
    } else if (!OF_REORDERING.includes(kind)) life.routineSteps = 0;
    this.expect(this.begin(replica), from, message);
    if (!isIdleTalk(kind) || isIdleTalkChecked(life)) life.rules?.onMessage(from, message);
    return true;
  }

  private expect(life: Life, from: number, message: VsrMessage): void {
    const { r } = life;
    if (!r.opened || message.kind === 'request') return;
    life.isForeign = isForeign(r, from, message);
    if (life.isForeign || r.retired || message.epoch !== r.epoch || !r.peers.includes(from)) return;
    if (isFromPrimary(r, from, message) && !r.members.includes(r.replica))
      (life.heads ??= new HeardHeads()).hear(r, message);
    if (message.kind === 'prepare') life.dueOp = takesPrepare(r, from, message) ? message.op : 0;
    else if (message.kind === 'heartbeat' || !isRoutine(message.kind)) life.duty = dutyOf(r, from, message);
  }

  afterMessage(replica: number, from: number, message: VsrMessage): void {
    const life = this.lives[replica] as Life;
    const { r, fail } = life;
    if (r.op < life.dueOp) fail('INV-AVAILABLE', 'prepare-not-taken', { op: life.dueOp });
    if (life.isForeign && (r.view !== life.view || r.op !== life.op || r.commitMax !== life.commitMax))
      fail('INV-MEMBERSHIP', 'foreign-message-obeyed', { from });
    if (message.kind === 'startViewChange') this.checkPatience(life, from);
    this.end(life, !isRoutine(message.kind));
    this.checkRules(life, isRoutine(message.kind));
  }

  onTimer(replica: number, timer: number): void {
    const life = this.begin(replica);
    life.duty = dutyAtTimer(life.r, timer);
    life.rules?.onTimer(timer);
  }

  afterTimer(replica: number, timer: number): void {
    const life = this.lives[replica] as Life;
    if (timer === TIMERS.heartbeat) this.checkProgress(life);
    else if (
      timer === TIMERS.election &&
      life.duty !== null &&
      life.r.view === life.view &&
      life.r.viewChange.proposed <= life.view
    )
      life.fail('INV-AVAILABLE', 'proposal-not-kept');
    else if (timer === TIMERS.ping) {
      // After a pause, this timer may come before the one that makes it give way.
      const isLeftAlone = isAlone(life.r);
      if (isLeftAlone && life.wasAlone) life.fail('INV-AVAILABLE', 'leads-without-quorum');
      life.wasAlone = isLeftAlone;
      if (!life.r.members.includes(replica)) life.heads?.check(life.r, life.fail);
    }
    this.end(life, timer === TIMERS.ping);
    this.checkRules(life, timer === TIMERS.heartbeat || timer === TIMERS.prepareRetry || timer === TIMERS.ping);
  }

  onDisk(replica: number, { kind, file, error }: DiskOp): boolean {
    if (kind !== 'read' && error === '' && isSkipped(this.lives[replica] as Life)) return false;
    const { rules } = this.begin(replica);
    // The other completions only lead to the next request to the disk.
    if (kind === 'read' || (kind === 'fsync' && file !== PREPARES_FILE)) rules?.onDisk();
    return true;
  }

  afterDisk(replica: number, { kind, error, file }: DiskOp): void {
    const life = this.lives[replica] as Life;
    const { r, fail } = life;
    if (error === 'EIO' && kind !== 'read') fail('INV-SUPERBLOCK', 'goes-on-after-disk-error');
    if (!life.isRead && kind === 'read' && r.superblock.current !== null) {
      life.isRead = true;
      if (file === 'superblock') this.restarts.onRead(r, fail);
    }
    if (kind !== 'read' && r.superblock.current !== life.superblock) this.onDisks.checkSuperblock(r, fail);
    life.superblock = r.superblock.current;
    if (r.opened && !life.isOpened) {
      const promise = this.promises[replica];
      life.isOpened = true;
      if (r.mustRecover && promise !== undefined) promise.isVoid = true;
      const isOfLog = promise?.isVoid === false && promise.moment === momentOf({ epoch: r.epoch, view: r.logView });
      this.restarts.onOpened(r, isOfLog ? promise.op : 0, fail);
    }
    this.end(life, false);
    this.checkRules(life, true);
  }

  private checkRules({ r, rules }: Life, isRoutine: boolean): void {
    const sent = rules?.isInStep === true ? this.truth.unsentBy?.(r.replica) : undefined;
    if (sent !== undefined) rules?.afterStep(sent, isRoutine);
  }

  /** Messages leave when the step is over. */
  onSend(from: number, to: number, message: VsrMessage): void {
    const life = this.lives[from];
    if (life === undefined) return;
    const { r, fail, duty } = life;
    const { kind } = message;
    if (duty !== null && (duty.to === to || duty.to < 0) && duty.kinds.includes(kind)) life.duty = null;
    if (kind === 'prepareOk') this.notePromise(life, message);
    else if (kind === 'startViewChange') {
      // One that tells whom its sender reaches is its own proposal. The others only help a peer that is behind.
      if (message.request !== 0) life.proposedIn = r.view;
    } else if (kind === 'doViewChange') checkVote(r, message, fail);
    else checkAnswer(r, to, message, fail);
    if (life.isIsolated && r.isolated && PROMISING.includes(kind)) fail('INV-FENCED', 'spoke-while-isolated');
  }

  private notePromise({ r, fail, routineSteps }: Life, message: VsrMessage): void {
    const { op, tenure } = message;
    const moment = momentOf(message);
    if (r.superblock.current?.mustRecover === true) fail('INV-RECOVERY-SAFE', 'acknowledged-before-recovery-stored');
    const known = (this.promises[r.replica] ??= { moment, op, highestOp: op, tenure, isVoid: false });
    const isSameEpoch = known.moment >= momentOf({ epoch: message.epoch, view: 0 });
    if (isSameEpoch && tenure < known.tenure + Number(known.isVoid)) fail('INV-RECOVERY-SAFE', 'tenure-used-again');
    if (op !== known.op && op % (routineSteps > ROUTINE_STEPS ? SAMPLE : HEADER_EVERY) === 0)
      this.onDisks.checkHeader(r, message, fail);
    known.op = known.moment === moment && !known.isVoid ? Math.max(known.op, op) : op;
    known.highestOp = known.moment === moment ? Math.max(known.highestOp, op) : op;
    known.moment = moment;
    known.tenure = tenure;
    known.isVoid = false;
  }

  /** A primary gives up for want of progress only when it has made none (R12a). */
  private checkProgress(life: Life): void {
    const { r, fail } = life;
    const hasGivenUp = life.status === 'normal' && r.status === 'view-change';
    if (hasGivenUp && r.commit !== life.heartbeatCommit)
      fail('INV-NO-NEEDLESS-VIEW-CHANGE', 'gave-up-despite-progress');
    life.heartbeatCommit = r.commit;
  }

  /** A peer that is badly connected itself must not make the views go round. */
  private checkPatience(life: Life, from: number): void {
    const { r, fail } = life;
    const nowUs = r.host.monotonicUs();
    const sinceUs = (life.complainedUs[from] ??= nowUs);
    const hasGivenIn = life.status === 'normal' && life.proposed === 0 && r.viewChange.proposed > 0;
    if (!hasGivenIn || from === life.view % r.seats) return;
    if (nowUs - sinceUs < PATIENCE * r.config.electionTimeoutUs * (1 << Math.min(life.givenIn++, 6)))
      fail('INV-NO-NEEDLESS-VIEW-CHANGE', 'gave-in-at-once', { from });
    delete life.complainedUs[from];
  }

  private begin(replica: number): Life {
    const life = this.lives[replica] as Life;
    const { r } = life;
    if (life.duty !== null) life.fail('INV-AVAILABLE', 'request-unanswered', { to: life.duty.to });
    life.duty = null;
    life.dueOp = 0;
    life.isForeign = false;
    life.status = r.status;
    life.view = r.view;
    life.op = r.op;
    life.commitMax = r.commitMax;
    life.proposed = r.viewChange.proposed;
    life.membershipOp = r.membership.op;
    life.isChosen = r.viewChange.chosen;
    life.isIsolated = r.isolated;
    return life;
  }

  /** The whole state is looked at after rare inputs and changes of status, which keeps the routine cheap. */
  private end(life: Life, isRare: boolean): void {
    const { r, fail } = life;
    if (!r.opened) return;
    if (r.membership.op > life.membershipOp && life.status === 'normal' && leads(r)) checkOwnChange(r, fail);
    for (let replica = 0; replica < this.lives.length; replica++) {
      const each = this.lives[replica];
      if (each !== undefined) this.onDisks.noteCheckpoint(each.r);
    }
    this.onDisks.checkSlots(r, life.status === 'normal' && r.status === 'normal' ? life.op : r.op, fail);
    if (r.viewChange.chosen && !life.isChosen) checkChoice(r, fail);
    if (!isRare && r.status === life.status && r.view === life.view) return;
    if (r.status !== life.status || r.membership.phase !== 'stable' || r.mustRecover) life.routineSteps = 0;
    checkLog(r, fail);
    checkAwaited(r, this.lives[r.view % r.seats]?.r, fail);
    checkWritten(r, fail);
    if (r.viewChange.votes.size > 1) checkTenures(r, fail);
    const timer = missingTimer(r, life.proposedIn === r.view && life.view === r.view);
    if (timer !== null) fail('INV-AVAILABLE', 'no-timer-pending', { timer });
  }
}

markErrorsOf(Steps, ['onBoot', 'onReceive', 'afterMessage', 'onTimer', 'afterTimer', 'onDisk', 'afterDisk']);

/** A long stretch of plain replication repeats itself, so it is only sampled. */
function isSkipped(life: Life): boolean {
  return ++life.routineSteps > ROUTINE_STEPS && life.routineSteps % SAMPLE !== 0 && life.heads === null;
}

function isIdleTalkChecked(life: Life): boolean {
  return life.routineSteps < BUSY_STEPS || life.routineSteps > ROUTINE_STEPS || ++life.idleMessages % IDLE_SAMPLE === 0;
}

/** A healthy cluster sends these, too, when its prepares overtake each other. */
const OF_REORDERING: readonly string[] = ['getPrepare', 'repairPrepare', 'repairMissing'];

const PROMISING: readonly string[] = ['prepareOk', 'doViewChange', 'heartbeat', 'recoveryResponse'];

function isRoutine(kind: string): boolean {
  if (kind === 'prepare' || kind === 'prepareOk' || kind === 'request') return true;
  return isIdleTalk(kind) || kind === 'pong';
}

const isIdleTalk = (kind: string): boolean => kind === 'heartbeat' || kind === 'heartbeatAck' || kind === 'ping';
