/** When a replica takes a checkpoint, gives it to a peer, or installs a peer's. */
import type { Header } from '../../../storage/prepare.ts';
import type { CheckpointBlob, VsrMessage } from '../../message.ts';
import { TIMERS } from '../steps/inside.ts';
import type { RuleSet, Step } from './step.ts';
import { hasSum, isToLead, newestState } from './terms.ts';

function onGetCheckpoint(s: Step, { op, view }: VsrMessage): void {
  const { r, from } = s;
  const gives = (r.checkpointBlob?.op ?? 0) > op && view <= r.view && !r.mustRecover;
  const isTrue = (answer: VsrMessage): boolean =>
    answer.blob === r.checkpointBlob && answer.op === r.op && answer.commit === r.commitMax;
  s.expect('checkpoint-answer-wrong', () => (gives ? s.hasSent('checkpoint', from, isTrue) : s.isIgnored()));
  // The next checkpoint would be written into bytes that are on their way to the peer.
  if (gives) s.expect('sent-checkpoint-used-again', () => r.nextCheckpoint.unshared === null);
}

/** The log that came with the checkpoint that is being installed. */
interface Coming {
  readonly logView: number;
  readonly head: number;
  readonly headers: readonly (Header | null)[];
}

function checkInstalled(s: Step, coming: Coming | null): void {
  const { r, before } = s;
  const stands = r.commit >= r.checkpointOp && r.commitMax >= r.checkpointOp && r.durableOp >= r.checkpointOp;
  s.demand('transfer-not-installed', stands && r.repair.dirty && s.isArmed(TIMERS.repair));
  if (r.logView !== before.logView) return;
  if (coming === null || coming.logView !== r.logView) {
    s.demand('log-of-other-view-installed', r.op === Math.max(before.op, r.checkpointOp));
    return;
  }
  const isKnown = (header: Header | null): boolean =>
    header === null ||
    header.op <= Math.max(r.checkpointOp, r.op - r.journal.slotCount) ||
    hasSum(r, header.op, header.sum);
  s.demand('transferred-log-not-installed', r.op >= coming.head && coming.headers.every(isKnown));
  const named = new Set(r.viewHeaders.map(({ op }) => op));
  const isNamed = (header: Header | null): boolean =>
    header === null || header.op <= r.checkpointOp || header.view === r.logView || named.has(header.op);
  s.demand('header-not-named', coming.headers.every(isNamed));
}

export function checkpointRules(): RuleSet {
  let coming: Coming | null = null;

  function onCheckpoint(s: Step, message: VsrMessage): void {
    const { r, from, before } = s;
    const blob = message.blob as CheckpointBlob;
    const { checksumFailures, nextCheckpoint } = r;
    const isAhead =
      blob.op > r.commit && blob.op >= r.checkpointOp && nextCheckpoint.cause === '' && before.nonce === 0;
    const follows = !isToLead(r) && [message.view, message.logView, r.logView].every((view) => view === r.view);
    const hasAsked =
      isToLead(r) &&
      r.status === 'view-change' &&
      before.chosen &&
      !before.installing &&
      from === r.repair.transferFrom;
    const pending = nextCheckpoint.blob;
    if (!isAhead || !(follows || hasAsked)) {
      s.expect('checkpoint-taken-wrongly', () => s.isIgnored() && nextCheckpoint.blob === pending);
      return;
    }
    const [head, headers] = follows ? [message.op, message.suffix?.headers ?? []] : [r.op, r.viewHeaders];
    coming = { logView: r.logView, head, headers };
    const told = follows ? message : { commit: 0, memberships: null };
    const membershipOp = Math.max(r.membership.op, told.memberships?.[1].op ?? 0);
    const hasLearnt = (): boolean => r.commitMax >= told.commit && r.membership.op === membershipOp;
    const isTaken = (): boolean => nextCheckpoint.blob === blob && r.repair.transferring && hasLearnt();
    s.expect('checkpoint-not-taken', () => r.checksumFailures > checksumFailures || isTaken());
  }

  function afterStep(s: Step): void {
    const { r, before } = s;
    const { blob, synced, cause } = r.nextCheckpoint;
    const due = r.commit - (r.commit % r.config.checkpointOps);
    s.demand('checkpoint-not-begun', Math.max(r.checkpointOp, blob?.op ?? 0) >= due);
    s.demand(
      'transfer-misjudged',
      r.repair.transferring === (cause === 'transfer') && (blob === null) === (cause === ''),
    );
    if (blob !== null && synced) s.demand('synced-checkpoint-not-stored', newestState(r)?.checkpointOp === blob.op);
    if (before.transferring && !r.repair.transferring) checkInstalled(s, coming);
    s.demand(
      'superblock-written-again',
      r.superblock.waiting === null || r.superblock.waiting !== r.superblock.writing,
    );
    if (r.checkpointOp === before.checkpointOp || !before.opened) return;
    const stored = r.superblock.current;
    const isSame = stored?.checkpointOp === r.checkpointOp && stored.checkpointFile === r.checkpointFile;
    const hasSums = stored?.checkpointSum === r.checkpointSum && stored.checkpointOpSum === r.checkpointOpSum;
    const hasBlob = r.checkpointBlob?.op === r.checkpointOp && r.checkpointBlob.bytes.length === r.checkpointBytes;
    s.demand(
      'checkpoint-differs-from-stored',
      isSame && hasSums && hasBlob && stored.checkpointBytes === r.checkpointBytes,
    );
    s.demand('former-checkpoint-overwritten', r.checkpointFile !== before.stored?.checkpointFile);
  }

  return { onMessage: { getCheckpoint: onGetCheckpoint, checkpoint: onCheckpoint }, afterStep };
}
