/** How a replica gets the entries that it lacks, and gives them to others. */
import type { Prepare, Sum } from '../../../storage/prepare.ts';
import type { VsrMessage } from '../../message.ts';
import { equalSums } from '../durability/disk-image.ts';
import { entryOf, headerOf, type Inside, isFaulty, leads, TIMERS } from '../steps/inside.ts';
import { ANYBODY, type RuleSet, type Step } from './step.ts';
import { hasSlotFor, hasSum, isToLead, opsOf } from './terms.ts';

const NO_SUM: Sum = { a: 0, b: 0, c: 0, d: 0 };

const othersOf = (r: Inside): readonly number[] => r.members.filter((host) => host !== r.replica);

function onGetPrepare(s: Step, { op, sum, view }: VsrMessage): void {
  const { r, from } = s;
  if (r.mustRecover) return void s.expect('answered-without-log', () => s.isIgnored());
  const entry = entryOf(r, op) ?? r.journal.covered.get(op);
  // Without a sum the asker trusts the answer, and only the primary knows what follows the commit number.
  const vouches = r.status === 'normal' && view === r.view && op <= Math.min(r.op, leads(r) ? r.op : r.commitMax);
  const gives = entry !== undefined && (equalSums(sum, NO_SUM) ? vouches : equalSums(sum, entry.sum));
  s.expect('repair-answer-wrong', () =>
    s.hasSent(gives ? 'repairPrepare' : 'repairMissing', from, (each) => each.op === op),
  );
}

function onRepairPrepare(s: Step, message: VsrMessage): void {
  const { r, before } = s;
  const prepare = message.prepare as Prepare;
  const { op, sum, parent } = prepare;
  const { checksumFailures } = r;
  const isTaken = (): boolean => r.checksumFailures > checksumFailures || entryOf(r, op)?.sum === sum;
  if (before.nonce !== 0) s.expect('repaired-before-recovery', () => s.isIgnored());
  else if (op > r.op) {
    const isOfView = message.view === r.view && prepare.view === r.view && !isToLead(r);
    const follows = isOfView && op === r.op + 1 && hasSlotFor(r, op) && hasSum(r, r.op, parent);
    s.expect('head-repaired-wrongly', () => (follows ? isTaken() : r.op === before.op));
  } else if (op > r.checkpointOp && entryOf(r, op) === null) {
    const hasSlot = op > r.op - r.journal.slotCount;
    const wanted = headerOf(r, op)?.sum ?? (hasSlot ? headerOf(r, op + 1)?.parent : undefined);
    if (wanted !== undefined && equalSums(wanted, sum)) s.expect('missing-entry-not-taken', isTaken);
    else if (wanted !== undefined || op < r.op) s.expect('unknown-entry-taken', () => entryOf(r, op) === null);
  } else if (op > r.checkpointOp) {
    const state = r.journal.states[op % r.journal.slotCount];
    s.expect('entry-written-twice', () => r.journal.states[op % r.journal.slotCount] === state);
  }
}

function onRepairMissing(s: Step, { op, checkpointOp }: VsrMessage): void {
  const { r, before } = s;
  const isCovered = op <= checkpointOp && op > Math.max(r.commit, r.checkpointOp);
  const asks = isCovered && before.nonce === 0 && r.nextCheckpoint.cause === '';
  if (!asks) s.expect('checkpoint-asked-needlessly', () => s.isIgnored());
  else if (r.view % r.seats !== r.replica) s.expect('checkpoint-not-asked-for', () => s.hasSent('getCheckpoint'));
  else if (r.status === 'view-change' && isToLead(r))
    s.expect('checkpoint-not-asked-for', () => s.hasSent('getCheckpoint', s.from) && r.repair.transferFrom === s.from);
}

/** After a round of repair. */
function checkRound(s: Step): void {
  const { r, before } = s;
  const ops = opsOf(r.checkpointOp + 1, r.op);
  const gap = ops.find((op) => op > before.commit && headerOf(r, op) === null) ?? Infinity;
  const lacked = ops.find((op) => op < gap && entryOf(r, op) === null && headerOf(r, op) !== null);
  const isBackup = r.status === 'normal' && r.view % r.seats !== r.replica;
  const isBehind = isBackup && r.repair.primaryOp > r.op;
  const lacksState = r.commit < r.checkpointOp;
  if (lacked !== undefined && othersOf(r).length > 0)
    s.demand(
      'entry-not-asked-for',
      s.hasSent('getPrepare', ANYBODY, ({ op, sum }) => op === lacked && hasSum(r, op, sum)),
    );
  if (isBehind && !r.repair.pending.has(r.op + 1))
    s.demand(
      'entry-not-asked-for',
      s.hasSent('getPrepare', ANYBODY, ({ op }) => op === r.op + 1),
    );
  // The only checkpoint in reach may be damaged, so a new leader also follows the chain back into the gap.
  const named = ops.find((op) => op > gap && headerOf(r, op) !== null) ?? 0;
  if (before.chosen && named - 1 > Math.max(0, r.op - r.journal.slotCount) && othersOf(r).length > 0)
    s.demand(
      'entry-not-asked-for',
      s.hasSent('getPrepare', ANYBODY, ({ op }) => op === named - 1),
    );
  const hasSource = isBackup || (before.chosen && r.repair.transferFrom >= 0);
  if ((gap <= r.op || lacksState) && hasSource && r.nextCheckpoint.cause === '')
    s.demand('checkpoint-not-asked-for', s.hasSent('getCheckpoint'));
  const isMissing = isBehind || lacksState || ops.some((op) => entryOf(r, op) === null || isFaulty(r, op));
  if (isMissing) s.demand('repair-given-up', r.repair.dirty && s.isArmed(TIMERS.repair));
  else if (!r.repair.transferring && r.view % r.seats !== r.replica) s.demand('repair-never-ends', !r.repair.dirty);
  s.demand(
    'entry-not-written',
    ops.every(
      (op) =>
        op > gap || entryOf(r, op) === null || !isFaulty(r, op) || r.journal.states[op % r.journal.slotCount] !== 0,
    ),
  );
}

export function repairRules(): RuleSet {
  /** What the rounds have asked for again and again without an answer, and whom. */
  let asking = { what: '', rounds: 0, hosts: new Set<number>() };

  /** One silent peer may delay a repair, and must not prevent it. */
  function checkTurns(s: Step): void {
    const { r } = s;
    const [first] = s.sent.filter(({ message }) => message.kind === 'getPrepare' || message.kind === 'getCheckpoint');
    const what = `${first?.message.kind} ${first?.message.op} ${first?.message.sum.a} ${r.view} ${r.members} ${r.status}`;
    if (what !== asking.what) asking = { what, rounds: 0, hosts: new Set() };
    if (first === undefined || r.status !== 'normal') return;
    asking.hosts.add(first.to);
    if (++asking.rounds > 2 * r.members.length)
      s.demand(
        'peer-never-asked',
        othersOf(r).every((host) => asking.hosts.has(host)),
      );
  }

  function onTimer(s: Step): void {
    if (s.r.status === 'recovering') s.expect('repaired-before-recovery', () => s.isIgnored());
  }

  function afterRareStep(s: Step): void {
    const { r, before } = s;
    if (s.timer !== TIMERS.repair || before.status === 'recovering' || r.status !== before.status) return;
    checkRound(s);
    checkTurns(s);
  }

  return {
    onMessage: { getPrepare: onGetPrepare, repairPrepare: onRepairPrepare, repairMissing: onRepairMissing },
    onTimer: { repair: onTimer },
    afterRareStep,
  };
}
