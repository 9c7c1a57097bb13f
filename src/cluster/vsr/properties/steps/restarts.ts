import type { Prepare } from '../../../storage/prepare.ts';
import type { SuperblockState } from '../../superblock.ts';
import {
  equalSums,
  HEADER_SLOT_BYTES,
  HEADERS_FILE,
  PREPARES_FILE,
  sumDigits,
  VOTE_FILES,
} from '../durability/disk-image.ts';
import type { GroundTruth } from '../property.ts';
import { DURABLE, entryOf, type Fail, headerOf, type Inside, isFaulty } from './inside.ts';
import { WORD_AT } from './on-disk.ts';

const ID = 'INV-SUPERBLOCK';
/** States that a replica may find at a start. Repeated crashes within one update leave a few to choose from. */
const STATES_MAX = 16;
const COPY_SECTORS = 4;

function textOf(state: SuperblockState): string {
  const { members, peerTenures, checkpointOpSum, checkpointSum, viewHeaders, memberships } = state;
  return [
    [state.epoch, state.view, state.logView, state.commit, state.tenure, members, peerTenures],
    [state.checkpointOp, state.checkpointFile, state.checkpointBytes, [checkpointOpSum, checkpointSum].map(sumDigits)],
    [state.mustRecover, state.isolated, state.retired === true],
    viewHeaders.map(({ op, view, sum, parent }) => [op, view, sumDigits(sum), sumDigits(parent)]),
    memberships?.map(({ op, sum, phase, voters, next, standbys }) =>
      [op, sumDigits(sum), phase, voters, next, standbys].join('/'),
    ),
  ].join(' ');
}

/** A replica starts with what it has made durable: with nothing less, and with nothing else. */
export class Restarts {
  private readonly truth: GroundTruth;
  /** By replica: the states that its earlier processes have written last. */
  private written: SuperblockState[][] = [];
  /** By replica: the entries that its last process had synced, and the view of that log. */
  private synced: ({ readonly logView: number; readonly entries: readonly Prepare[] } | undefined)[] = [];

  constructor(truth: GroundTruth) {
    this.truth = truth;
  }

  /** An operator has written superblocks. */
  forget(): void {
    this.written = [];
    this.synced = [];
  }

  onStop({ replica, logView, journal, superblock: { current, writing } }: Inside): void {
    const entries = journal.entries.filter(
      (entry, slot): entry is Prepare => entry !== null && journal.states[slot] === DURABLE,
    );
    this.synced[replica] = { logView, entries };
    const states = [...(this.written[replica] ?? []), ...[current, writing].filter((state) => state !== null)];
    this.written[replica] = states.slice(-STATES_MAX);
  }

  /** The superblock has just been read. Unless the journal has been found missing at once, nothing else has changed. */
  onRead(r: Inside, fail: Fail): void {
    const { current } = r.superblock;
    const written = this.written[r.replica] ?? [];
    if (current === null || written.length === 0 || this.hasLied(r.replica)) return;
    if (!current.mustRecover && !written.map(textOf).includes(textOf(current))) fail(ID, 'read-other-state');
    const lost = r.recovery.journalLost ? -1 : fieldsLost(r, current);
    if (lost >= 0) fail(ID, 'state-not-taken-over', { field: lost });
  }

  /** `acknowledged`: the highest op that it has acknowledged with the log that it has now. */
  onOpened(r: Inside, acknowledged: number, fail: Fail): void {
    const written = this.written[r.replica] ?? [];
    if (written.length === 0 || this.hasLied(r.replica)) return;
    if (r.mustRecover) {
      if (!written.some((state) => state.mustRecover) && !this.hasLostFile(r)) fail(ID, 'vote-given-up-needlessly');
      return;
    }
    for (let op = r.checkpointOp + 1; op <= acknowledged; op++) {
      if (op > r.commitMax && entryOf(r, op) === null && !isFaulty(r, op)) fail(ID, 'promise-not-found', { op });
    }
    this.checkSynced(r, fail);
  }

  /** Its header tells what to ask for where a record is damaged, and writing an intact one again could tear it. */
  private checkSynced(r: Inside, fail: Fail): void {
    const { logView, entries = [] } = this.synced[r.replica] ?? {};
    const damage = this.truth.ledger.entries.filter(({ host }) => host === r.replica);
    if (logView !== r.logView || damage.some(({ file }) => file !== PREPARES_FILE)) return;
    for (const { op, view, sum } of entries) {
      if (op <= r.checkpointOp || view !== logView) continue;
      // An fsync may have lied about the header.
      const at = (op % r.journal.slotCount) * HEADER_SLOT_BYTES + WORD_AT;
      const word = this.truth.peekDurable(r.replica, HEADERS_FILE, at, 4);
      if (word === null || new DataView(word.buffer, word.byteOffset).getInt32(0, true) !== sum.a) continue;
      const found = entryOf(r, op);
      if (isFaulty(r, op) && headerOf(r, op) === null) fail(ID, 'header-not-found', { op });
      if (found !== null && equalSums(found.sum, sum) && r.journal.states[op % r.journal.slotCount] !== DURABLE)
        fail(ID, 'synced-entry-written-again', { op });
    }
  }

  private hasLied(replica: number): boolean {
    return this.truth.ledger.entries.some(({ host, faultClass }) => host === replica && faultClass === 'C');
  }

  /** One damaged copy of the superblock, or some slots of the journal, are no reason to give up the vote (R5). */
  private hasLostFile({ replica, journal }: Inside): boolean {
    const { ledger } = this.truth;
    const [superblock = [], ...zones] = VOTE_FILES.map((name) =>
      ledger.entries.filter(({ host, file }) => host === replica && file === name),
    );
    const copies = new Set(superblock.map(({ sector }) => Math.floor(sector / COPY_SECTORS)));
    if (copies.size + ledger.refusedReads(replica, 'superblock') > 1) return true;
    return zones.some(({ length }) => length >= journal.slotCount);
  }
}

/** The number of the first field of the superblock that the replica's memory does not show; -1 for none. */
function fieldsLost(r: Inside, state: SuperblockState): number {
  return [
    r.epoch === state.epoch && r.view === state.view && r.logView === state.logView,
    r.commitMax >= state.commit && r.op >= state.checkpointOp,
    r.checkpointOp === state.checkpointOp && r.checkpointOpSum === state.checkpointOpSum,
    r.checkpointSum === state.checkpointSum && r.checkpointBytes === state.checkpointBytes,
    r.checkpointFile === state.checkpointFile && r.viewHeaders.length === state.viewHeaders.length,
    r.mustRecover === state.mustRecover && r.isolated === state.isolated && r.retired === (state.retired === true),
    r.recovery.tenure === (state.mustRecover ? 0 : state.tenure),
    state.members.every((member, at) => r.recovery.peerTenures[member] === state.peerTenures[at]),
    r.membership.op === (state.memberships?.[1].op ?? 0),
  ].indexOf(false);
}

/** What a replica writes is safe to start from, and when it has nothing left to write, its promises are on the disk. */
export function checkWritten(r: Inside, fail: Fail): void {
  const { current, writing, waiting } = r.superblock;
  const next = waiting ?? writing;
  if (next !== null && next.checkpointOp > r.checkpointOp && !r.nextCheckpoint.synced)
    fail(ID, 'names-unsynced-checkpoint', { op: next.checkpointOp });
  if (next !== null || current === null || r.mustRecover) return;
  const hasEndedChange =
    r.former.phase === 'joint' && r.change.settledOp === r.membership.op && r.commitMax >= r.membership.op;
  const isKept = [
    current.view === r.view,
    current.logView === r.logView || r.status !== 'normal',
    current.checkpointOp === r.checkpointOp,
    !current.mustRecover && current.tenure === r.recovery.tenure,
    (current.retired === true) === r.retired && current.isolated === r.isolated,
    !hasEndedChange || ((current.memberships?.[1].op ?? 0) >= r.membership.op && current.commit >= r.membership.op),
  ];
  if (isKept.includes(false)) fail(ID, 'state-not-written', { field: isKept.indexOf(false) });
}
