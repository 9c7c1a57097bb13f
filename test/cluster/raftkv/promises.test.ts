import { expect, it } from 'vitest';
import type { Entry } from '../../../src/cluster/raft/entry.ts';
import { RaftMessage, TAG } from '../../../src/cluster/raft/messages.ts';
import { RaftJudge } from '../../../src/cluster/raft/properties/raft-judge.ts';

const membership = { voters: [0, 1, 2], nonVoters: [] };
const entry = (index: number, term: number): Entry => ({ index, term, command: null, membership: null });
const logOf = (...terms: number[]) => ({
  base: { index: 0, term: 0 },
  entries: terms.map((term, at) => entry(at + 1, term)),
  membership,
});
const ack = (term: number, index: number) => new RaftMessage(TAG.appendReply, term, index, 0, true);

/** Host 1 has three entries of term 1 on its disk, is in term 2, and has acknowledged them. */
function stage() {
  const sites: string[] = [];
  const judge = new RaftJudge((_id, site) => void sites.push(site), { onCommit() {}, onCandidate() {} }, true);
  const log = logOf(1, 1, 1);
  judge.onStart(1, 2, log);
  judge.onSend(1, 0, ack(2, 3));
  const append = (added: Entry) => {
    if (added.index <= log.entries.length) judge.onCut(1, 2, added);
    log.entries.splice(added.index - 1, 9, added);
    judge.onAppend(1, log);
    return [added];
  };
  const vote = (lastIndex: number) => {
    judge.onSend(2, 1, new RaftMessage(TAG.vote, 0, lastIndex, 1, false));
    judge.onSend(1, 2, new RaftMessage(TAG.voteReply, 0, 0, 0, true));
  };
  const canvass = (askedIn: number, grantedIn: number) => {
    judge.onSend(1, 0, new RaftMessage(TAG.preVote, 3, 3, 1, false).inRound(askedIn));
    judge.onSend(0, 1, new RaftMessage(TAG.preVoteReply, 0, 0, 0, true).inRound(grantedIn));
    judge.onCandidate(1, false, log);
  };
  const heartbeat = () => judge.onSend(1, 0, new RaftMessage(TAG.heartbeatReply, 2, 0, 0, true));
  const chunk = (term: number, ok: boolean) =>
    judge.onSend(1, 0, new RaftMessage(TAG.snapshotReply, term, 9, 0, ok).hinting(64));
  return { chunk, judge, sites, log, append, vote, canvass, heartbeat };
}

const CASES: [what: string, site: string, play: (s: ReturnType<typeof stage>) => unknown][] = [
  ['it restarts with all that it had', '', (s) => s.judge.onStart(1, 2, logOf(1, 1, 1))],
  ['it restarts without its last entry', 'acknowledged-entry-lost', (s) => s.judge.onStart(1, 2, logOf(1, 1))],
  ['it was emptied', '', (s) => [s.judge.forgetHost(1), s.judge.onStart(1, 0, logOf())]],
  ['it restarts in an earlier term', 'term-forgotten', (s) => s.judge.onStart(1, 1, logOf(1, 1, 1))],
  ['it tells a term that is not synced', 'term-told-before-sync', (s) => s.judge.onSend(1, 0, ack(3, 1))],
  [
    'it acknowledges early',
    'acknowledged-before-sync',
    (s) => [s.append(entry(4, 2)), s.judge.onSend(1, 0, ack(2, 4))],
  ],
  ['it cuts at an equal entry', 'cut-without-conflict', (s) => s.append(entry(2, 1))],
  ['a cut that was not synced is undone', '', (s) => [s.append(entry(2, 2)), s.judge.onStart(1, 2, logOf(1, 1, 1))]],
  [
    'a synced cut is undone',
    'removed-entry-returned',
    (s) => [s.judge.onSynced(1, s.append(entry(2, 2))), s.judge.onStart(1, 2, logOf(1, 1, 1))],
  ],
  [
    'a snapshot replaces later entries',
    'snapshot-drops-entries',
    (s) => s.judge.onInstall(1, 2, { ...logOf(), base: { index: 2, term: 1 } }),
  ],
  ['it repeats how much of a snapshot it has', '', (s) => [s.chunk(2, true), s.chunk(2, false)]],
  ["it counts another leader's chunk", 'claimed-bytes-of-other-snapshot', (s) => [s.chunk(1, true), s.chunk(2, false)]],
  ['it votes for an equal log', '', (s) => s.vote(3)],
  ['it votes for a shorter log', 'voted-for-older-log', (s) => s.vote(2)],
  ['it runs after a PreVote', '', (s) => s.canvass(7, 7)],
  ['it counts an earlier PreVote', 'ran-without-pre-vote', (s) => s.canvass(7, 6)],
  [
    'it runs without having a vote',
    'ran-without-being-voter',
    (s) => [Object.assign(s.log, { membership: { voters: [0], nonVoters: [1] } }), s.canvass(7, 7)],
  ],
  ['it leads by its own vote', 'elected-by-minority', (s) => [s.judge.onVote(1, 2, 1), s.judge.onLeader(1, 2, s.log)]],
  [
    'a later heartbeat confirms a read',
    '',
    (s) => [s.judge.onReadBegin(), s.heartbeat(), s.judge.onReadConfirm(0, 2, 1, s.log)],
  ],
  [
    'an earlier heartbeat confirms a read',
    'read-confirmed-by-minority',
    (s) => [s.heartbeat(), s.judge.onReadBegin(), s.judge.onReadConfirm(0, 2, 1, s.log)],
  ],
];

it.each(CASES)('%s: "%s"', (_what, site, play) => {
  const scene = stage();
  play(scene);
  expect(scene.sites.join()).toBe(site);
});
