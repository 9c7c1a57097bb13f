import { Election } from './election.ts';
import { NOBODY, type Payload, type Snapshot } from './entry.ts';
import { Follower } from './follower.ts';
import { Leader } from './leader.ts';
import { RaftMessage, TAG } from './messages.ts';
import { type Ports, RAFT_TIMER, type Recovered } from './ports.ts';
import { RaftState } from './state.ts';

/**
 * One server of Raft: terms (paper §5.1), and which role hears what. In this folder "paper" is Ongaro and Ousterhout, In
 * Search of an Understandable Consensus Algorithm (extended version), and "dissertation" is Ongaro's, both of 2014.
 */
export class Raft<Command extends Payload> {
  readonly state: RaftState<Command>;
  /** Takes commands, reads and changes while this server leads. */
  leader: Leader<Command> | null = null;
  private readonly election: Election<Command>;
  private readonly follower: Follower<Command>;

  constructor(ports: Ports<Command>, recovered: Recovered<Command>) {
    this.state = new RaftState(ports, recovered);
    this.election = new Election(this.state, () => this.lead());
    this.follower = new Follower(this.state);
    this.election.wait();
  }

  onTimer(timer: number): void {
    if (timer === RAFT_TIMER.election) this.election.onTimeout();
    else this.leader?.onTick();
  }

  onMessage(from: number, message: RaftMessage<Command>): void {
    const { state, election } = this;
    const { tag, term } = message;
    if (state.role === 'shutdown' || (tag === TAG.vote && election.isLoyal(from, message))) return;
    const movesTerm = tag !== TAG.preVote && !(tag === TAG.preVoteReply && message.ok);
    if (term > state.term && movesTerm) {
      this.stepDown('follower');
      state.setVote(term, NOBODY);
    }
    switch (tag) {
      case TAG.preVote:
        election.onPreVote(from, message);
        break;
      case TAG.preVoteReply:
        election.onPreVoteReply(from, message);
        break;
      case TAG.vote:
        if (this.leader === null) election.onVote(from, message);
        break;
      case TAG.voteReply:
        election.onVoteReply(from, message);
        break;
      case TAG.appendReply:
      case TAG.heartbeatReply:
      case TAG.snapshotReply:
        if (term === state.term) this.leader?.onReply(from, message);
        break;
      default:
        this.follow(from, message);
    }
  }

  /** The product has taken a snapshot of committed entries, and made it durable (paper §7). */
  compact(snapshot: Snapshot): void {
    const { state } = this;
    const { host, log, options } = state;
    if (snapshot.index <= (state.snapshot?.index ?? 0)) return;
    state.snapshot = snapshot;
    const index = Math.min(snapshot.index, log.lastIndex - options.trailingLogs);
    if (index <= log.base.index) return;
    host.reached('log-compacted');
    host.log('info', () => `compacting logs: from=${log.base.index + 1} to=${index}`);
    log.compactThrough(index);
    state.ports.storage.replaceLog(log.base, [...log.entries]);
  }

  stepDown(role: 'follower' | 'shutdown'): void {
    const { state, leader } = this;
    const { host, machine, observer } = state.ports;
    state.role = role;
    state.leader = NOBODY;
    if (leader === null) return;
    this.leader = null;
    observer.onResign(host.id);
    leader.end();
    machine.onResign();
    if (role === 'follower') this.election.wait();
  }

  private lead(): void {
    const { state } = this;
    const { host, observer } = state.ports;
    state.role = 'leader';
    state.leader = host.id;
    observer.onLeader(host.id, state.term, state.log);
    host.reached('leader-elected');
    host.log('info', () => `election won, entering leader state: term=${state.term}`);
    this.leader = new Leader(state, (role) => this.stepDown(role));
    this.leader.begin();
  }

  private follow(from: number, message: RaftMessage<Command>): void {
    const { state, follower } = this;
    const { host } = state;
    if (message.term < state.term && !state.waives('old-leader-refused')) {
      host.reached('old-leader-refused');
      // Only the term counts. Round 0 confirms no read, should its receiver lead this term by now.
      state.sendDurably(from, new RaftMessage(TAG.heartbeatReply, state.term, 0, 0, true));
      return;
    }
    if (state.leader !== from) {
      this.stepDown('follower');
      state.leader = from;
      host.log('info', () => `entering follower state: term=${state.term}`);
    }
    state.contactUs = host.monotonicUs();
    if (message.tag === TAG.append) follower.onAppend(from, message);
    else if (message.tag === TAG.heartbeat) follower.onHeartbeat(from, message);
    else if (message.tag === TAG.snapshot) follower.onSnapshot(from, message);
    else if (this.election.mayRun()) this.election.run(true);
  }
}
