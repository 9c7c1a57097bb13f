import type { Us } from '../../../sim/time.ts';
import { type Suffrage, suffrageOf } from '../../raft/entry.ts';
import type { Leader } from '../../raft/leader.ts';
import type { Raft } from '../../raft/raft.ts';
import { nodeName } from '../config.ts';
import type { Command } from '../store/command.ts';
import type { Context } from '../store/context.ts';

/** Election timeouts that a change may take: RaftKV's 10 s. */
export const CHANGE_TIMEOUTS = 10;

interface Wish {
  readonly host: number;
  readonly suffrage: Suffrage;
  readonly untilUs: Us;
  readonly done: (isCommitted: boolean) => void;
}

/** Joins and removals that a leader was asked for. Raft takes one step at a time; the rest wait here. */
export class Changes {
  private readonly context: Context;
  private readonly raft: Raft<Command>;
  private wishes: Wish[] = [];

  constructor(context: Context, raft: Raft<Command>) {
    this.context = context;
    this.raft = raft;
  }

  get isIdle(): boolean {
    return this.wishes.length === 0;
  }

  /** It replaces an earlier wish about that server. */
  ask(host: number, suffrage: Suffrage, done: Wish['done']): void {
    const untilUs = this.context.host.monotonicUs() + CHANGE_TIMEOUTS * this.raft.state.options.electionTimeoutUs;
    this.wishes.find((wish) => wish.host === host)?.done(false);
    this.wishes = [...this.wishes.filter((wish) => wish.host !== host), { host, suffrage, untilUs, done }];
    this.advance();
  }

  /** To be called after whatever Raft has done. */
  advance(): void {
    const { leader } = this.raft;
    if (this.isIdle) {
      const emptied = leader?.emptiedVoter;
      if (emptied !== undefined) this.ask(emptied, 'voter', () => {});
      return;
    }
    const nowUs = this.context.host.monotonicUs();
    this.wishes = this.wishes.filter((wish) => {
      const isCommitted = this.isCommitted(wish);
      const waits = !isCommitted && leader !== null && nowUs <= wish.untilUs && this.step(leader, wish);
      if (!waits) wish.done(isCommitted);
      return waits;
    });
  }

  /** A leader that has committed its own removal leads no more, and still answers. */
  private isCommitted({ host, suffrage }: Wish): boolean {
    const { log, commitIndex, term } = this.raft.state;
    const both = [log.membership, log.membershipAt(commitIndex)];
    if (suffrage === 'voter' && this.raft.leader?.emptiedVoter === host) return false;
    return log.termAt(commitIndex) === term && both.every((membership) => suffrageOf(membership, host) === suffrage);
  }

  /** False for what cannot be done. A newcomer votes only when it has caught up (dissertation §4.2.1). */
  private step(leader: Leader<Command>, { host: server, suffrage }: Wish): boolean {
    const { host, guards } = this.context;
    const { log, commitIndex, options } = this.raft.state;
    const present = suffrageOf(log.membership, server);
    if (suffrage === 'voter' && leader.emptiedVoter === server) {
      // To give the vote to the new directory in one step would change two servers at once.
      if (leader.change(server, 'non-voter') > 0) host.reached('emptied-voter-demoted');
      return true;
    }
    if (present === suffrage) return true;
    if (present === 'voter' && log.membership.voters.length === 1) return false;
    const isBehind = leader.matchOf(server) < Math.max(1, commitIndex - options.appendEntriesMax);
    const next = suffrage === 'voter' && isBehind && !guards.waives('catch-up-before-vote') ? 'non-voter' : suffrage;
    if (next !== present && leader.change(server, next) > 0) {
      if (present === 'non-voter' && next === 'voter') host.reached('non-voter-promoted');
      host.log('info', () => `updating configuration: server-id=${nodeName(server)} suffrage=${next}`);
    }
    return true;
  }
}
