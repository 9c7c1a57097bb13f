/** When a replica proposes a view, and when it enters one (R7). */
import type { VsrMessage } from '../../message.ts';
import { type Inside, leads } from '../steps/inside.ts';
import type { RuleSet, Step } from './step.ts';
import { everybodyOf, isMajority, isToLead, mayVote, newestState, primaryOf, proposersOf } from './terms.ts';

/** Election timeouts for which a backup that hears its primary lets a peer complain. They double with each time. */
const PATIENCE = 3;
const ROUNDS_MAX = 8;

const isIn = (mask: number, host: number): boolean => (mask & (1 << host)) !== 0;
const isWanted = (r: Inside, view: number, also = -1): boolean =>
  isMajority(proposersOf(r), (host) => host === also || isIn(r.viewChange.proposals.get(view) ?? 0, host));
const aimOf = (r: Inside): number => Math.max(r.view, r.viewChange.proposed);

/** What a message tells of memberships may change who votes, so these rules wait for a step without such news. */
function expectOfVoter(s: Step, site: string, holds: () => boolean): void {
  const { r, before } = s;
  s.expect(site, () => r.change.heard !== before.heard || holds());
}

function expectCounted(s: Step, view: number): void {
  const { r, from, before } = s;
  expectOfVoter(s, 'proposal-not-counted', () => r.view >= view || isIn(r.viewChange.proposals.get(view) ?? 0, from));
  const hasOtherAim = (): boolean => r.viewChange.proposed !== before.proposed && r.viewChange.proposed !== view;
  expectOfVoter(s, 'wanted-view-not-entered', () => r.view !== before.view || hasOtherAim() || !isWanted(r, view));
}

function onProposal(s: Step, message: VsrMessage): void {
  const { r, from, before } = s;
  const { nonce: view } = message;
  if (!mayVote(r)) return void expectOfVoter(s, 'voted-without-vote', () => s.isIgnored());
  if (view <= r.view)
    return void s.expect('old-proposal-obeyed', () => aimOf(r) === Math.max(before.view, before.proposed));
  expectCounted(s, view);
  const isOfPrimary = r.status === 'normal' && message.view === r.view && from === primaryOf(r);
  if (isOfPrimary || before.proposed > 0)
    expectOfVoter(
      s,
      'proposal-not-followed',
      () => r.view > before.view || aimOf(r) >= Math.max(view, before.proposed),
    );
  else if (r.status === 'normal') onComplaint(s, message);
  else s.expect('proposed-without-reason', () => r.viewChange.proposed === 0);
}

/** A peer that reaches a majority and not the primary shows that the primary is the one that is badly connected. */
function onComplaint(s: Step, { request: reached, view }: VsrMessage): void {
  const { r, from, nowUs, before } = s;
  const { complaintUs, complaintRound } = r.viewChange;
  const isConnected = isIn(reached, r.replica) && isMajority(proposersOf(r), (host) => isIn(reached, host));
  const isValid = isConnected && !(view === r.view && isIn(reached, primaryOf(r)));
  const sinceUs = complaintUs[from] || nowUs;
  const isDue = isValid && nowUs - sinceUs >= PATIENCE * r.electionTimeoutUs() * (1 << Math.min(complaintRound, 6));
  expectOfVoter(s, 'complaint-misjudged', () => {
    if (isDue) return aimOf(r) > before.view && r.viewChange.complaintRound > complaintRound;
    return r.viewChange.proposed === 0 && complaintUs[from] === (isValid ? sinceUs : 0);
  });
}

function onVote(s: Step, message: VsrMessage): void {
  const { r, from, before } = s;
  const known = r.viewChange.votes.get(from);
  const isCounted = (): boolean => r.viewChange.votes.get(from) === message;
  const collects = message.view === r.view && r.status === 'view-change' && isToLead(r);
  if (!mayVote(r))
    expectOfVoter(s, 'voted-without-vote', () => s.isIgnored() && r.viewChange.votes.get(from) === known);
  else if (message.view > r.view) expectCounted(s, message.view);
  else if (collects) expectOfVoter(s, 'vote-not-counted', () => isCounted() || r.status !== before.status);
}

function onElectionTimer(s: Step): void {
  const { r, before } = s;
  const { proposals, viewSeen, round } = r.viewChange;
  if (leads(r) || !mayVote(r)) return void s.expect('proposed-without-reason', () => s.isIgnored());
  const isPassedBy = before.proposed > r.view && viewSeen >= before.proposed;
  const wanted = [...proposals.keys()].filter((view) => isWanted(r, view, r.replica));
  let view = Math.max(r.view + 1, before.proposed, isPassedBy ? viewSeen + 1 : 0, ...wanted);
  const voters = proposersOf(r).flat();
  while (!voters.includes(primaryOf(r, view))) view++;
  const isEntered = isWanted(r, view, r.replica);
  s.expect('wrong-view-proposed', () => (isEntered ? r.view : r.viewChange.proposed) === view);
  s.expect('no-backoff', () => r.viewChange.round === Math.min(round + 1, ROUNDS_MAX));
}

function onViewChangeTimer(s: Step): void {
  const { r } = s;
  const view = r.status === 'view-change' ? r.view : r.viewChange.proposed;
  if (r.status !== 'view-change' && view <= r.view) s.expect('proposed-without-reason', () => s.isIgnored());
  else if (r.durableView >= 0) {
    const hosts = everybodyOf(r);
    s.expect('proposal-not-sent', () => s.hasSentToAll('startViewChange', hosts, ({ nonce }) => nonce === view));
  }
}

function afterRareStep(s: Step): void {
  const { r, before, message } = s;
  const { viewChange } = r;
  if (message !== null && s.isAdmitted && message.kind !== 'request')
    s.demand('view-not-noted', viewChange.viewSeen >= message.view);
  const hasEntered = before.opened && r.view > before.view && r.logView === before.logView;
  if ((hasEntered || viewChange.proposed > before.proposed) && r.durableView >= 0) {
    const isOfAim = ({ nonce }: VsrMessage): boolean => nonce === aimOf(r);
    s.demand('proposal-not-sent', s.hasSentToAll('startViewChange', everybodyOf(r), isOfAim));
  }
  if (viewChange.proposed > r.view) {
    s.demand('own-proposal-not-counted', isIn(viewChange.proposals.get(viewChange.proposed) ?? 0, r.replica));
    s.demand(
      'sent-proposal-forgotten',
      viewChange.proposalSent >= viewChange.proposed ||
        !s.hasSent('startViewChange', -1, ({ nonce }) => nonce === viewChange.proposed),
    );
  }
  s.demand(
    'votes-of-other-view-kept',
    [...viewChange.votes.values()].every(({ view }) => view === r.view),
  );
  if (!hasEntered) return;
  const isReset = !viewChange.chosen && !viewChange.installing && viewChange.proposed === 0;
  s.demand('old-view-not-left', r.status === 'view-change' && isReset && r.repair.pending.size === 0);
  s.demand('view-not-stored', newestState(r)?.view === r.view);
}

export const proposalRules = (): RuleSet => ({
  onMessage: { startViewChange: onProposal, doViewChange: onVote },
  onTimer: { election: onElectionTimer, viewChange: onViewChangeTimer },
  afterRareStep,
});
