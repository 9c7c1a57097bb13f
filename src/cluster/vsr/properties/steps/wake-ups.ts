import { entryOf, type Inside, leads, TIMERS } from './inside.ts';

type Timer = keyof typeof TIMERS;

/**
 * A replica that waits for something has a timer that will ask again or give up, since any message can be lost. Without
 * one it depends on some other event to wake it, and only a rare silence would show that. Returns the timer that it lacks.
 */
export function missingTimer(r: Inside, hasProposedThisView: boolean): Timer | null {
  const { status, viewChange, recovery } = r;
  const lacks = (timer: Timer): boolean => !r.host.isArmed(TIMERS[timer]);
  if (r.retired || r.isolated) return null;
  if (leads(r)) {
    if (lacks('heartbeat')) return 'heartbeat';
    if (lacks('abdicate')) return 'abdicate';
    if (r.op > r.commitMax && lacks('prepareRetry')) return 'prepareRetry';
  } else if (recovery.nonce === 0 && lacks('election')) return 'election';
  const isChanging = status === 'view-change' && hasProposedThisView && r.logView < r.view;
  if ((isChanging || viewChange.proposed > r.view) && lacks('viewChange')) return 'viewChange';
  if ((status === 'recovering' || recovery.nonce !== 0) && r.members.length > 1 && lacks('recovery')) return 'recovery';
  return status === 'normal' && !r.repair.transferring && lacksEntries(r) && lacks('repair') ? 'repair' : null;
}

function lacksEntries(r: Inside): boolean {
  for (let op = r.commit + 1; op <= r.op; op++) if (entryOf(r, op) === null) return true;
  return false;
}

/** A primary that no quorum answers must give way, because its heartbeats may still keep the others from electing (R7). */
export function isAlone(r: Inside): boolean {
  if (!leads(r) || r.isolated) return false;
  // An answer counts for `abdicateUs`, then it waits that long for a quorum, and its timer may take as long again.
  const sinceUs = r.host.monotonicUs() - 3 * r.config.abdicateUs;
  const isHeard = (voter: number): boolean => voter === r.replica || (r.primary.peerHeardUs[voter] as number) > sinceUs;
  return r.members.length > 1 && r.members.filter(isHeard).length * 2 <= r.membership.voters.length && isStable(r);
}

const isStable = ({ membership, commitMax }: Inside): boolean =>
  membership.phase === 'stable' && membership.op <= commitMax;
