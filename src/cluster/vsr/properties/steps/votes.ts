import type { LogSuffix, VsrMessage } from '../../message.ts';
import { equalSums } from '../durability/disk-image.ts';
import { entryOf, type Fail, headerOf, type Inside, isFaulty } from './inside.ts';

const ID = 'INV-VIEWCHANGE-SAFE';

/** A DoViewChange tells the truth about each slot. The log of the next view is chosen from nothing else (R8). */
export function checkVote(r: Inside, { op: head, suffix, tenures }: VsrMessage, fail: Fail): void {
  if (tenures === null) fail('INV-RECOVERY-SAFE', 'tenures-not-told');
  if (suffix === null || head !== r.op) return;
  for (let op = r.checkpointOp + 1; op <= r.checkpointOp + r.journal.slotCount; op++) {
    const at = op - suffix.first;
    const isHeld = op <= head && entryOf(r, op) !== null;
    const isDenied = at >= suffix.headers.length || suffix.nack[at] === 1;
    const isUnknown = op <= head && headerOf(r, op) === null;
    const mayDeny = !isHeld && !isUnknown && !(isFaulty(r, op) && r.journal.faultyOps[op % r.journal.slotCount] === op);
    if (isHeld !== (suffix.present[at] === 1) || (isDenied && !mayDeny)) fail(ID, 'vote-misstates-slot', { op });
    else if (mayDeny && !isDenied && !isFaulty(r, op)) fail('INV-AVAILABLE', 'denial-withheld', { op });
  }
}

/** The leader of a new view has just chosen its log from these votes. */
export function checkChoice(r: Inside, fail: Fail): void {
  const votes = [...r.viewChange.votes.values()];
  const logView = Math.max(...votes.map((vote) => vote.logView));
  const commit = Math.max(...votes.map((vote) => Math.max(vote.commit, vote.checkpointOp)));
  const newest = votes.filter((vote) => vote.logView === logView).map(({ suffix }) => suffix as LogSuffix);
  if (r.op < commit) fail(ID, 'committed-op-dropped', { op: commit });
  for (let op = Math.max(r.checkpointOp, r.op - r.journal.slotCount) + 1; op <= r.op; op++) {
    const [own, shown] = [headerOf(r, op), newest.flatMap(({ headers, first }) => headers[op - first] ?? [])];
    if (shown.some(({ sum }) => own === null || !equalSums(own.sum, sum))) fail(ID, 'other-entry-chosen', { op });
    if (op > commit && own === null) fail(ID, 'unknown-entry-chosen', { op });
  }
  // With a change of voters in the logs, it takes the protocol's own reasoning to say whose denials count.
  if (votes.some(({ memberships }) => memberships !== null) || r.membership.op > 0) return;
  const mayHold = ({ first, headers, nack }: LogSuffix): boolean =>
    first + headers.length > r.op + 1 && !nack.subarray(Math.max(0, commit + 1 - first), r.op + 2 - first).includes(1);
  const holders = newest.filter((suffix) => suffix.first <= r.op + 1 && mayHold(suffix)).length;
  const needed = Math.ceil(r.members.length / 2);
  if (holders > 0 && votes.length - holders < needed) fail(ID, 'dropped-without-denials', { op: r.op + 1, holders });
}

/** A vote that a replica gave before it lost its disk counts no more once that loss is known (R7). */
export function checkTenures({ viewChange, recovery, replica }: Inside, fail: Fail): void {
  if (viewChange.chosen) return;
  for (const [voter, { tenure }] of viewChange.votes) {
    const isTold = [...viewChange.votes.values()].some(({ tenures }) => (tenures?.[voter] ?? 0) > tenure);
    if (voter !== replica && isTold && tenure < (recovery.peerTenures[voter] as number))
      fail('INV-RECOVERY-SAFE', 'stale-vote-kept', { voter });
  }
}
