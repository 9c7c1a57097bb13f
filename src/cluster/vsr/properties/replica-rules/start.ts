/** What a replica makes of its disk at a start (R5, R7). */
import { entryOf, headerOf, isFaulty, RECONFIGURE, TIMERS } from '../steps/inside.ts';
import type { RuleSet, Step } from './step.ts';
import { hasSum, isToLead, opsOf } from './terms.ts';

function checkLogFound(s: Step): void {
  const { r } = s;
  const { journal, checkpointOp, viewHeaders } = r;
  const named = new Set(viewHeaders.map(({ op }) => op));
  const namedHead = Math.max(checkpointOp, ...named);
  const isKnown = viewHeaders.every(
    ({ op, sum }) => op <= Math.max(checkpointOp, r.op - journal.slotCount) || hasSum(r, op, sum),
  );
  s.demand('named-header-not-known', isKnown && r.op >= namedHead);
  for (const [slot, header] of journal.headers.entries()) {
    const stands = journal.faultyOps[slot] as number;
    const isPlaced =
      stands > checkpointOp && stands <= checkpointOp + journal.slotCount && stands % journal.slotCount === slot;
    s.demand('faulty-slot-not-placed', journal.faulty[slot] === 0 || isPlaced);
    if (header === null) continue;
    const { op, view } = header;
    const isOfLog = op > checkpointOp && (op <= namedHead ? named.has(op) : view === r.logView);
    s.demand('entry-of-other-log-kept', isOfLog && (op <= r.op || isFaulty(r, op)));
    s.demand('entry-not-written', entryOf(r, op) === null || journal.states[slot] !== 0);
  }
  // Only a slot that may have held an acknowledged entry keeps what follows it in the log.
  const hasGap = opsOf(namedHead + 1, r.op).some((op) => headerOf(r, op) === null && !isFaulty(r, op));
  s.demand('log-goes-on-after-gap', !hasGap && (r.op === namedHead || headerOf(r, r.op) !== null));
  const isInForce = (op: number): boolean => {
    const entry = entryOf(r, op);
    return entry?.operation !== RECONFIGURE || entry.epoch < r.epoch || op <= r.membership.op;
  };
  s.demand('entry-not-in-force', opsOf(checkpointOp + 1, r.op).every(isInForce));
  s.demand('log-not-checked', r.repair.dirty);
}

function afterStep(s: Step): void {
  const { r, before } = s;
  if (before.opened) return;
  const { installing, proposed } = r.viewChange;
  s.demand('state-not-restored', r.commit === (r.checkpointBlob?.op ?? 0));
  s.demand('damaged-copy-not-repaired', r.durableView >= 0 || r.superblock.writing !== null);
  if (r.mustRecover) {
    const asks = r.recovery.nonce !== 0 && r.recovery.tenure === 0 && r.status === 'recovering';
    const hasNewJournal = r.superblock.current !== before.stored;
    s.demand('lost-log-claimed', !hasNewJournal || (r.view === 0 && r.logView === 0 && r.viewHeaders.length === 0));
    s.demand('recovery-not-begun', asks && r.superblock.current?.mustRecover === true);
    return;
  }
  checkLogFound(s);
  if (r.isolated || r.retired)
    return void s.demand('started-wrongly', r.status === 'recovering' && s.sent.length === 0);
  if (r.members.length === 1 && r.members[0] === r.replica) return void s.demand('started-wrongly', r.view > r.logView);
  // A primary may have prepared more than its disk shows, so it leads its view again only if it has never led.
  const hasLed = r.logView === r.view && isToLead(r) && !r.fresh;
  const status = r.logView < r.view || (isToLead(r) && r.fresh) ? 'view-change' : 'recovering';
  const begins = isToLead(r) && r.fresh && r.logView === r.view;
  s.demand('started-wrongly', r.status === status && installing === begins && proposed > 0 === hasLed);
  s.demand('peers-not-asked', s.isArmed(TIMERS.recovery));
}

export const startRules = (): RuleSet => ({ afterStep });
