import type { VsrKind, VsrMessage } from '../../message.ts';
import { equalSums } from '../durability/disk-image.ts';
import { entryOf, type Fail, headerOf, type Inside, leads, TIMERS } from './inside.ts';

/** A message that the present step must send, of one of these kinds. `to` is -1 for anybody. */
export interface Duty {
  readonly to: number;
  readonly kinds: readonly VsrKind[];
}

/** Of an earlier epoch, or from a process whose disk is known to be lost since. Such a message must change nothing (R7). */
export function isForeign(r: Inside, from: number, { epoch, tenure, kind }: VsrMessage): boolean {
  if (epoch !== r.epoch) return epoch < r.epoch || r.recovery.nonce === 0;
  return tenure < (r.recovery.peerTenures[from] as number) && kind !== 'recovery';
}

export function isFromPrimary(r: Inside, from: number, { kind, view }: VsrMessage): boolean {
  return (
    (kind === 'prepare' || kind === 'heartbeat') && view === r.view && r.status === 'normal' && from === view % r.seats
  );
}

/** Whether a prepare of a known peer is the next entry of this backup's log, and has a free slot. */
export function takesPrepare(r: Inside, from: number, message: VsrMessage): boolean {
  const { op, prepare } = message;
  if (op !== r.op + 1 || !isFromPrimary(r, from, message)) return false;
  const head = r.op === r.checkpointOp ? r.checkpointOpSum : headerOf(r, r.op)?.sum;
  const isFree = op - r.journal.slotCount <= Math.min(r.checkpointOp, r.checkpointQuorumOp);
  return isFree && head !== undefined && prepare !== null && equalSums(prepare.parent, head);
}

/** Who asks again and again would get its answer from somebody else at last, and hide that this replica gives none. */
export function dutyOf(r: Inside, to: number, message: VsrMessage): Duty | null {
  const { kind, view, op } = message;
  if (r.mustRecover || r.isolated || message.tenure < (r.recovery.peerTenures[to] as number)) return null;
  if (kind === 'heartbeat') {
    // A change waits for the newcomer, and in an idle cluster no prepare asks for its acknowledgement.
    const isNewcomer = r.membership.phase === 'catching-up' && !r.membership.voters.includes(r.replica);
    const isStored = r.superblock.current?.mustRecover !== true;
    return isNewcomer && isStored && r.members.includes(r.replica) && isFromPrimary(r, to, message)
      ? { to, kinds: ['prepareOk'] }
      : null;
  }
  if (kind === 'getPrepare') {
    const entry = entryOf(r, op);
    const isHeld = entry !== null && equalSums(entry.sum, message.sum);
    return { to, kinds: isHeld ? ['repairPrepare'] : ['repairPrepare', 'repairMissing'] };
  }
  if (kind === 'getCheckpoint')
    return view <= r.view && (r.checkpointBlob?.op ?? 0) > op ? { to, kinds: ['checkpoint'] } : null;
  const isBehind = kind === 'startViewChange' ? message.nonce <= r.view && view < r.view : view <= r.view;
  if (kind !== 'getView' && !((kind === 'startViewChange' || kind === 'doViewChange') && isBehind)) return null;
  if (leads(r)) return { to, kinds: ['startView'] };
  const helps = kind !== 'getView' && view < r.view && r.status === 'view-change' && r.members.includes(r.replica);
  return helps ? { to, kinds: ['startViewChange'] } : null;
}

/** A voter proposes a view when it has waited too long, and goes on proposing it until that view begins. */
export function dutyAtTimer(r: Inside, timer: number): Duty | null {
  if (timer !== TIMERS.election && timer !== TIMERS.viewChange) return null;
  if (!r.opened || r.retired || r.durableView < 0 || r.peers.length < 2) return null;
  const isDue =
    timer === TIMERS.election
      ? r.members.includes(r.replica) && !leads(r) && !r.mustRecover && !r.isolated
      : r.status === 'view-change' || r.viewChange.proposed > r.view;
  return isDue ? { to: -1, kinds: ['startViewChange'] } : null;
}

/** What a replica says of its log is its log, and who answers a recovery has stored the asker's tenure (R7). */
export function checkAnswer(r: Inside, to: number, message: VsrMessage, fail: Fail): void {
  const { kind, op, suffix } = message;
  if (kind === 'recoveryResponse') {
    const { members = [], peerTenures = [] } = r.superblock.current ?? {};
    const stored = peerTenures[members.indexOf(to)] ?? Infinity;
    if (message.tenures === null) fail('INV-RECOVERY-SAFE', 'tenures-not-told');
    if (stored < message.id0) fail('INV-RECOVERY-SAFE', 'answered-before-sync', { to });
    if (op !== r.op || message.commit !== r.commitMax) fail('INV-RECOVERY-SAFE', 'answer-misstates-log');
  }
  if (suffix === null || op !== r.op) return;
  for (let each = r.checkpointOp + 1; each <= op; each++) {
    const [own, told] = [headerOf(r, each), suffix.headers[each - suffix.first]];
    if (own !== null && !(told && equalSums(own.sum, told.sum))) fail('INV-PREFIX', 'told-other-log', { op: each });
  }
}
