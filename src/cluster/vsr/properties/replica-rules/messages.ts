/** What each message that a replica sends must say, and who may send it. */
import type { VsrKind, VsrMessage } from '../../message.ts';
import { type Inside, leads } from '../steps/inside.ts';
import { isSettled } from './members.ts';
import type { RuleSet, Step } from './step.ts';
import { hasPartIn, hasSum, isMember, primaryOf, sumAt } from './terms.ts';

/** All that a replica without a trusted log may say. */
const WITHOUT_LOG: readonly VsrKind[] = [
  ...['recovery', 'getView', 'getPrepare', 'getCheckpoint', 'heartbeatAck'],
  ...['ping', 'pong', 'farewell', 'reply', 'rejected'],
] as VsrKind[];

const isWithin = (value: number, least: number, most: number): boolean => least <= value && value <= most;
const hasHead = (r: Inside, { op, sum }: VsrMessage): boolean =>
  op === r.op && (sumAt(r, op) === null || hasSum(r, op, sum));

/** Whom it has exchanged pings with lately. */
function connectedOf({ r, nowUs }: Step): number {
  const isHeard = (host: number): boolean =>
    (r.viewChange.peerPongUs[host] as number) >= Math.max(0, nowUs - 3 * r.config.pingUs);
  return r.members.filter(isHeard).reduce((mask, host) => mask | (1 << host), 1 << r.replica);
}

const IS_RIGHT: Partial<Record<VsrKind, (s: Step, message: VsrMessage, to: number) => boolean>> = {
  prepare: ({ r, before }, { op, sum, commit }) =>
    (before.leads || leads(r)) && hasSum(r, op, sum) && isWithin(commit, before.commitMax, r.commitMax),
  heartbeat: ({ r, before, nowUs }, { op, sum, commit, nonce }) =>
    hasSum(r, op, sum) && isWithin(commit, before.commitMax, r.commitMax) && nonce === nowUs,
  prepareOk: ({ r, before }, { op, sum, commit }, to) => {
    // The headers that come with a checkpoint may have taken the slots of committed entries.
    const isOfLog = hasSum(r, op, sum) || (r.repair.transferring && op <= r.commitMax);
    return to === primaryOf(r) && op <= r.durableOp && isOfLog && isWithin(commit, before.commit, r.commit);
  },
  startView: ({ r, before }, { op, sum, commit, suffix }) => {
    // Those who join may have to name the head in the next view.
    const tellsHead = op === 0 || r.checkpointBlob?.op !== r.checkpointOp || suffix?.headers.at(-1)?.op === op;
    return op >= before.op && hasSum(r, op, sum) && isWithin(commit, before.commitMax, r.commitMax) && tellsHead;
  },
  startViewChange: (s, { request, nonce }, to) => {
    const helpsAsker = request === 0 && to === s.from && nonce === s.before.view;
    return helpsAsker || s.r.members !== s.before.members || request === connectedOf(s);
  },
  doViewChange: ({ r }, { op, sum, commit, tenures }, to) => {
    const tellsTenure = (host: number): boolean =>
      tenures?.[host] === (host === r.replica ? r.recovery.tenure : r.recovery.peerTenures[host]);
    const tellsLog = op === r.op && commit === r.commitMax && (op > r.checkpointOp || hasSum(r, op, sum));
    return (
      to === primaryOf(r) && r.status === 'view-change' && r.logView < r.view && tellsLog && r.peers.every(tellsTenure)
    );
  },
  recoveryResponse: ({ r }, message) => hasHead(r, message),
  getCheckpoint: ({ r }, { op }, to) => to !== r.replica && op === Math.max(r.commit, r.checkpointOp - 1),
  getPrepare: ({ r }, { op }, to) => op > r.checkpointOp && (to !== r.replica || !isMember(r)),
  repairPrepare: (_s, { op, sum, prepare }) => prepare?.op === op && prepare.sum === sum,
  farewell: ({ r }, { commit }, to) =>
    isSettled(r) && commit >= r.membership.op && (r.retired || !hasPartIn(r.membership, to)),
  reply: ({ r }, { client, request, op, nonce, timeUs }) => {
    const session = r.sessions.table.get(client);
    if (r.isolated) return false;
    if (session === undefined || session.op > op) return op > 0;
    return (
      session.op === op && session.request === request && session.session === nonce && session.timestampUs === timeUs
    );
  },
};

function tellsOfSender({ r, before }: Step, message: VsrMessage): boolean {
  const { logView, checkpointOp, checkpointQuorumOp, memberships } = message;
  const told = memberships?.[1].op ?? 0;
  const isOfLog = logView === r.logView || logView === before.logView;
  const hasCheckpoints =
    isWithin(checkpointOp, before.checkpointOp, r.checkpointOp) &&
    isWithin(checkpointQuorumOp, before.checkpointQuorumOp, r.checkpointQuorumOp);
  const isOfMembers =
    r.membership !== before.membership ||
    (told === r.membership.op && (r.epoch === 0 && told === 0) === (memberships === null));
  return isOfLog && hasCheckpoints && isOfMembers && message.tenure === r.recovery.tenure && message.hello === r.hello;
}

function afterStep(s: Step): void {
  const { r, before } = s;
  let last: VsrMessage | null = null;
  for (const { to, message } of s.sent) {
    const { kind } = message;
    if (kind === 'request' || kind === 'rejected' || message === last) continue;
    last = message;
    s.demand('sender-misstated', tellsOfSender(s, message));
    if (IS_RIGHT[kind]?.(s, message, to) === false)
      s.demand(`wrong-${kind.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`, false);
    s.demand('spoke-without-log', !(before.mustRecover && r.mustRecover) || WITHOUT_LOG.includes(kind));
    s.demand('spoke-after-retiring', !(before.retired && r.retired) || kind === 'farewell');
  }
}

export const messageRules = (): RuleSet => ({ afterStep });
