import { expect, it } from 'vitest';
import type { Entry } from '../../../src/cluster/raft/entry.ts';
import { RaftMessage, TAG } from '../../../src/cluster/raft/messages.ts';
import { ServerRules } from '../../../src/cluster/raft/properties/server-rules.ts';

const membership = { voters: [0, 1, 2], nonVoters: [] };
const entry = (index: number, term = 2): Entry => ({ index, term, command: null, membership: null });
const message = (kind: keyof typeof TAG, term: number, index = 0, logTerm = 0, ok = false) =>
  new RaftMessage(TAG[kind], term, index, logTerm, ok);

/** Host 1 is in term 2, with two entries of that term. Host 0 leads that term, or else host 1 itself. */
function stage(leads: boolean) {
  const sites: string[] = [];
  const rules = new ServerRules(
    (_id, site) => void sites.push(site),
    (term) => (term === 2 ? Number(leads) : undefined),
  );
  const clock = { nowUs: 0, isArmed: true };
  const server = {
    host: { id: 1, monotonicUs: () => clock.nowUs, isArmed: () => clock.isArmed },
    options: { electionTimeoutUs: 10, trailingLogs: 1 },
    ...{
      role: leads ? 'leader' : 'follower',
      term: 2,
      votedFor: -1,
      leader: leads ? 1 : -1,
      commitIndex: 1,
      diskId: 0,
    },
    log: { base: { index: 0, term: 0 }, entries: [entry(1), entry(2)], membership },
    snapshot: { index: 0, term: 0, membership, bytes: new Uint8Array() },
  };
  /** One step: the input (null for a timer), what it changes, and what is sent. */
  const step = (input: RaftMessage | null, changes = {}, sent: RaftMessage[] = [], from = 0, waiting = 0) => {
    if (input === null) rules.onTimeout(server);
    else rules.onReceive(server, from, input);
    Object.assign(server, changes);
    for (const each of sent) rules.onSend(1, from, each);
    rules.onHandled(server, true, waiting);
  };
  rules.onStart(server);
  if (leads) step(null);
  const later = (us: number) => (clock.nowUs += us);
  return { sites, rules, server, clock, step, later };
}
type Case = [site: string, play: (s: ReturnType<typeof stage>) => unknown];

const beat = message('heartbeat', 2, 2, 2).committing(2);
const answer = message('heartbeatReply', 2, 0, 0, true);
const followed = { leader: 0, commitIndex: 2 };
const voted = [message('voteReply', 3, 0, 0, true)];
const preVote = (ok: boolean) => [message('preVoteReply', 2, 0, 0, ok)];

it.each<Case>([
  ['', (s) => s.step(beat, followed, [answer])],
  ['request-unanswered', (s) => s.step(beat, followed)],
  ['request-unanswered heartbeat-waits-for-disk', (s) => [s.step(beat, followed), s.step(beat, {}), s.sites.pop()]],
  ['commit-not-followed', (s) => s.step(beat, { leader: 0 }, [answer])],
  ['leader-not-followed', (s) => s.step(beat, { commitIndex: 2 }, [answer])],
  ['entries-not-taken', (s) => s.step(message('append', 2, 2, 2).withEntries([entry(3)]), followed, [answer])],
  ['follows-wrong-leader', (s) => s.step(answer, { leader: 2 })],
  ['clients-left-waiting', (s) => s.step(answer, {}, [], 0, 1)],
  ['no-timer-pending', (s) => [(s.clock.isArmed = false), s.step(answer)]],
  ['newer-term-ignored', (s) => s.step(message('appendReply', 3))],
  ['led-without-election', (s) => s.step(answer, {}, [beat])],
  ['acts-after-shutdown', (s) => [(s.server.role = 'shutdown'), s.step(beat, { role: 'follower' })]],
  ['', (s) => s.step(message('vote', 3, 2, 2), { term: 3, votedFor: 0 }, voted)],
  ['vote-not-recorded', (s) => s.step(message('vote', 3, 2, 2), { term: 3 }, voted)],
  ['voted-against-rules', (s) => s.step(message('vote', 3, 1, 2), { term: 3, votedFor: 0 }, voted)],
  ['vote-forgotten', (s) => [s.step(answer, { votedFor: 0 }), s.rules.onStart({ ...s.server, votedFor: -1 })]],
  ['term-moved-by-challenger', (s) => s.step(message('preVote', 3, 2, 2), { term: 3 }, preVote(true))],
  ['pre-vote-granted-wrongly', (s) => s.step(message('preVote', 3, 1, 2), {}, preVote(true))],
  ['pre-vote-withheld', (s) => s.step(message('preVote', 3, 2, 2), {}, preVote(false))],
  ['hand-over-ignored', (s) => s.step(message('timeoutNow', 2))],
  ['', (s) => s.step(null, { role: 'pre-candidate' })],
  ['no-election-after-timeout', (s) => s.step(null)],
  ['election-before-timeout', (s) => [s.step(beat, followed, [answer]), s.step(null, { role: 'pre-candidate' })]],
  ['log-not-compacted', (s) => s.rules.onSnapshot({ ...s.server, snapshot: { ...s.server.snapshot, index: 2 } }, 2)],
  [
    'compacted-entry-returned',
    (s) => {
      const { log } = s.server;
      s.step(answer, { log: { ...log, base: { index: 2, term: 2 }, entries: [] } });
      s.rules.onStart({ ...s.server, log });
    },
  ],
])('a follower: "%s"', (site, play) => {
  const scene = stage(false);
  play(scene);
  expect(scene.sites.join(' ')).toBe(site);
});

const ack = message('appendReply', 2, 2, 0, true);
const round = (number: number) => message('heartbeat', 2).inRound(number);
const echo = (number: number) => message('heartbeatReply', 2, 0, 0, true).inRound(number);

it.each<Case>([
  ['', (s) => [s.later(25), s.step(answer), s.step(null)]],
  ['leads-without-majority', (s) => [s.later(25), s.step(null)]],
  ['leads-without-disk', (s) => [s.later(35), s.step(answer), s.step(null)]],
  ['sent-what-is-held', (s) => [s.step(ack), s.step(ack, {}, [message('append', 2, 1, 2)])]],
  ['commit-withheld', (s) => [s.step(answer), s.rules.onSynced(1, 2), s.step(ack)]],
  ['', (s) => [s.step(answer), s.rules.onSynced(1, 2), s.step(ack, { commitIndex: 2 })]],
  ['read-not-begun', (s) => [s.rules.onRead(s.server), s.step(null)]],
  ['read-left-waiting', (s) => [s.rules.onRead(s.server), s.step(answer, {}, [round(1)]), s.step(echo(1))]],
  ['handed-over-to-no-successor', (s) => s.rules.onHandOver(s.server, 1)],
  ['successor-is-behind', (s) => s.step(answer, {}, [message('timeoutNow', 2)])],
  ['', (s) => [s.step(answer), s.rules.onHandOver(s.server, 0), s.step(ack, {}, [message('timeoutNow', 2)])]],
  ['hand-over-not-made', (s) => [s.step(answer), s.step(ack), s.rules.onHandOver(s.server, 0)]],
  ['hand-over-not-made', (s) => [s.step(answer), s.rules.onHandOver(s.server, 0), s.step(ack)]],
  [
    'appends-during-hand-over',
    (s) => [s.rules.onHandOver(s.server, 0), s.server.log.entries.push(entry(3)), s.step(null)],
  ],
  [
    'leads-without-vote',
    (s) => {
      s.server.log.membership = { voters: [0], nonVoters: [] };
      return [s.step(null), s.later(25), s.step(answer), s.step(null)];
    },
  ],
])('a leader: "%s"', (site, play) => {
  const scene = stage(true);
  play(scene);
  expect(scene.sites.join(' ')).toBe(site);
});
