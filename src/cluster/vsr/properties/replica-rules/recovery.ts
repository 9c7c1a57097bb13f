/** How a replica that has lost its log gets its vote back, and how the others help it (R7). */
import type { VsrMessage } from '../../message.ts';
import { type Inside, leads, TIMERS } from '../steps/inside.ts';
import { hasAdopted } from './new-view.ts';
import type { RuleSet, Step } from './step.ts';
import { everybodyOf, isMajority, isMember, newestState, primaryOf, standbysOf, votersOfAnswers } from './terms.ts';

function onQuestion(s: Step, { tenure, nonce }: VsrMessage): void {
  const { r, from } = s;
  if (r.status !== 'normal' || r.mustRecover || r.isolated || !isMember(r)) {
    s.expect('recovery-answered-wrongly', () => s.isIgnored());
    return;
  }
  const tenureIn = (state: ReturnType<typeof newestState>): number =>
    state?.peerTenures[state.members.indexOf(from)] ?? 0;
  const isWhole = (answer: VsrMessage): boolean => answer.nonce === nonce && (answer.suffix !== null) === leads(r);
  const isOutsider = !r.peers.includes(from);
  if (isOutsider && (r.change.heard !== null || !standbysOf(r).includes(from))) return;
  if (isOutsider || tenureIn(r.superblock.current) >= tenure)
    s.expect('recovery-not-answered', () => r.change.heard !== null || s.hasSent('recoveryResponse', from, isWhole));
  else s.expect('tenure-not-stored', () => s.hasSent('recoveryResponse') || tenureIn(newestState(r)) >= tenure);
}

function onAnswer(s: Step, message: VsrMessage): void {
  const { r, from, before } = s;
  if (before.nonce === 0 || message.nonce !== before.nonce)
    return void s.expect('old-answer-counted', () => s.isIgnored());
  const isCurrent = ([host, { tenure }]: [number, VsrMessage]): boolean =>
    !r.peers.includes(host) || tenure >= (message.tenures?.[host] ?? 0);
  const answers = new Map([...r.recovery.answers].filter(isCurrent)).set(from, message);
  const all = [...answers.values()];
  const view = Math.max(...all.map((each) => each.view));
  const newest = answers.get(primaryOf(r, view));
  const isQuorum = isMajority(votersOfAnswers(all, before), (host) => answers.has(host));
  s.expect('tenures-not-learnt', () => hasLearnt(r, message, before.members));
  if (!isQuorum || newest?.view !== view || newest.suffix === null) {
    s.expect('recovered-too-early', () => s.isIgnored() && r.recovery.answers.size === answers.size);
    return;
  }
  const { tenure } = r.recovery;
  const known = Math.max(...all.map(({ tenures }) => tenures?.[r.replica] ?? 0));
  if (tenure > 0 && known <= tenure) {
    s.expect('recovery-not-ended', () => r.recovery.nonce === 0 && hasAdopted(s, newest) && r.catchUpTo === newest.op);
    return;
  }
  const least = Math.max(known, (newest.tenures?.[r.replica] ?? 0) + 1, view + 1);
  s.expect('tenure-not-raised', () => r.recovery.tenure >= least && r.recovery.answers.size === 0);
  s.expect('nonce-used-again', () => r.recovery.nonce !== 0 && r.recovery.nonce !== before.nonce);
}

function hasLearnt(r: Inside, { tenures }: VsrMessage, hosts: readonly number[]): boolean {
  return hosts.every((host) => (r.recovery.peerTenures[host] as number) >= (tenures?.[host] ?? 0));
}

function onVote(s: Step, vote: VsrMessage): void {
  const { r, from, before } = s;
  s.expect('tenures-not-learnt', () => r.viewChange.votes.get(from) !== vote || hasLearnt(r, vote, before.members));
}

function onTimer(s: Step): void {
  const { r } = s;
  const { nonce, viewNonce } = r.recovery;
  if (r.isolated || (nonce === 0 && r.status !== 'recovering'))
    return void s.expect('asked-needlessly', () => s.isIgnored());
  const [kind, echoed] = nonce === 0 ? (['getView', viewNonce] as const) : (['recovery', nonce] as const);
  s.expect('peers-not-asked', () => s.hasSentToAll(kind, everybodyOf(r), (each) => each.nonce === echoed));
}

/** Only a replica that holds nothing may recover in another epoch, because a log may be one that the operator gave up. */
export function expectOfOtherEpoch(s: Step, { kind, epoch, memberships }: VsrMessage): void {
  const { r, from, before } = s;
  const isBlank = before.nonce !== 0 && r.op === 0 && r.commitMax === 0;
  if (epoch < r.epoch || !isBlank || kind !== 'heartbeat' || memberships === null) {
    s.expect('other-epoch-obeyed', () => r.epoch === before.epoch && r.change.heard === before.heard && s.isIgnored());
    return;
  }
  s.expect('epoch-not-learnt', () => {
    const hasVoters = `${r.membership.voters}` === `${memberships[0].voters}`;
    const hasForgotten = r.recovery.peerTenures.every((tenure, host) => tenure === 0 || host === from);
    const hasNoOldNews = r.change.heard === null || r.change.heard === memberships[1];
    return r.epoch === epoch && !r.retired && hasVoters && hasForgotten && hasNoOldNews && r.recovery.tenure === 0;
  });
}

export function recoveryRules(): RuleSet {
  const tenures: number[] = [];

  function afterStep(s: Step): void {
    const { r, before, message } = s;
    if (!before.mustRecover) return;
    const isWhole = r.status === 'normal' && !r.repair.dirty && !r.repair.transferring && r.durableOp >= r.op;
    const isReady =
      isWhole && r.recovery.nonce === 0 && r.commit >= Math.min(before.catchUpTo, r.catchUpTo || Infinity);
    if (!r.mustRecover) s.demand('vote-taken-too-early', isReady && newestState(r)?.mustRecover === false);
    else if ((message?.kind === 'heartbeat' && s.isAdmitted) || r.durableOp > before.durableOp)
      s.demand('vote-not-regained', !isReady || r.checkpointOp > before.checkpointOp || r.commit > before.commit);
    if (r.recovery.nonce !== before.nonce && r.recovery.nonce !== 0)
      s.demand('peers-not-asked', s.isArmed(TIMERS.recovery));
  }

  function afterRareStep(s: Step): void {
    const { r, before, message } = s;
    const { peerTenures, durableTenures } = r.recovery;
    const { current } = r.superblock;
    if (r.epoch !== before.epoch) tenures.length = 0;
    if (message !== null && s.isAdmitted && message.kind !== 'request')
      tenures[s.from] = Math.max(tenures[s.from] ?? 0, message.tenure);
    for (const host of r.peers) {
      s.demand('tenure-forgotten', (peerTenures[host] as number) >= (tenures[host] ?? 0));
      tenures[host] = peerTenures[host] as number;
    }
    if (current === null || current === before.stored) return;
    s.demand(
      'stored-tenure-misjudged',
      current.members.every((host, at) => durableTenures[host] === current.peerTenures[at]),
    );
  }

  return {
    onMessage: { recovery: onQuestion, recoveryResponse: onAnswer, doViewChange: onVote },
    onTimer: { recovery: onTimer },
    afterStep,
    afterRareStep,
  };
}
