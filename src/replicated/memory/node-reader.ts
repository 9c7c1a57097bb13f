import { UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { NodeState, StateInMemory } from '../../system/definition/cluster.ts';
import { isSameTerm } from '../../system/definition/terms.ts';
import type { NodeStates } from '../states/states.ts';
import type { Ballot, Ballots } from './ballots.ts';
import { Formulas } from './formulas.ts';
import type { Location } from './locator.ts';
import type { VoteReader } from './no-vote.ts';
import type { Preset } from './presets.ts';
import { isInEventLoop, Settling } from './rest.ts';
import { VariableReader } from './variable-reader.ts';

const UPDATE_MS_MAX = 100;

/** What the readers of all nodes share. */
export interface Reading {
  readonly variables: Preset;
  readonly source: StateInMemory;
  readonly states: NodeStates;
  readonly ballots: Ballots<Machine>;
  readonly votes: VoteReader;
}

interface Sample {
  readonly state: NodeState;
  readonly ballot: Ballot;
  readonly counters: NodeState;
  readonly addresses: string;
}

const hasSameStanding = (one?: Sample, other?: Sample): boolean =>
  one?.state.role === other?.state.role &&
  isSameTerm(one?.state, other?.state) &&
  one?.ballot.vote === other?.ballot.vote;

const OF_LOG = ['commit_number', 'op_number', 'applied_number', 'digest'] as const;

const hasSameLog = (one?: Sample, other?: Sample): boolean =>
  OF_LOG.every((field) => one?.state[field] === other?.state[field]);

/** Reads and checks the state of one node, from a start of its server to the end of that process. */
export class NodeReader {
  readonly location: Location;
  /** Why the present values are no state. */
  mistake: UserError | undefined;
  private readonly shared: Reading;
  private readonly node: Machine;
  private readonly life: number;
  /** The role, term and vote settle apart from the log, which changes all the time under load. */
  private readonly standing = new Settling();
  private readonly log = new Settling();
  private readonly whole = new Settling();
  private readonly memory: VariableReader;
  private readonly formulas: Formulas;
  private usedNs = -1;
  private sample: Sample | undefined;
  private atMessage: Sample | undefined;
  /** The first message to a peer since the present ballot has settled. */
  private firstSentUs: Us | undefined;
  private shown: NodeState | undefined;
  private settledStanding: NodeState = {};
  private settledLog: NodeState = {};
  private restsSinceUs: Us | undefined;
  private updateUsMax: Us = 0;

  constructor(shared: Reading, node: Machine, location: Location, life: number) {
    this.shared = shared;
    this.node = node;
    this.location = location;
    this.life = life;
    this.memory = new VariableReader(location.base, location.layout.variables);
    this.formulas = new Formulas(shared.variables, this.memory.integers);
  }

  get isSettled(): boolean {
    return this.whole.isSettled;
  }

  /** To be called within the system call that sends or receives. */
  onMessage(hasSleeper: boolean): void {
    this.restsSinceUs = undefined;
    this.read();
    // The sleeper may have reset a counter that it is about to fill again. The libraries of the presets never do that.
    if (hasSleeper && typeof this.shared.source.memory !== 'string') return;
    const { sample, atMessage } = this;
    // Behind a changed pointer is another object, which may not be filled yet.
    if (sample !== undefined && sample !== atMessage && sample.addresses === atMessage?.addresses)
      this.shared.states.invariants.checkRise(this.node, sample.counters, atMessage.counters);
    this.atMessage = sample;
  }

  onSendToPeer(nowUs: Us, couldStore: boolean): void {
    const { sample, standing, node } = this;
    if (sample === undefined) return;
    if (couldStore && standing.isSettled) this.firstSentUs ??= nowUs;
    this.shared.ballots.onSend(node, sample.ballot, nowUs, nowUs - (this.firstSentUs ?? nowUs));
  }

  beginRest(nowUs: Us): void {
    const { updateMsMax = isInEventLoop(this.location.process) ? 0 : UPDATE_MS_MAX } = this.shared.variables;
    this.updateUsMax = updateMsMax * MS;
    this.restsSinceUs = nowUs;
    this.read();
  }

  endRest(): void {
    this.restsSinceUs = undefined;
  }

  /** Counts the rest so far, and checks the values that have settled by it. Returns whether the whole state has just done so. */
  settle(nowUs: Us): boolean {
    const { sample, node, restsSinceUs, updateUsMax } = this;
    if (restsSinceUs === undefined || this.isSettled) return false;
    const { states, ballots } = this.shared;
    const forUs = nowUs - restsSinceUs;
    this.restsSinceUs = nowUs;
    if (sample !== undefined && this.standing.rest(forUs, updateUsMax)) {
      states.invariants.checkTermRise(node, sample.state, this.settledStanding);
      this.settledStanding = sample.state;
      states.invariants.checkLeader(node, sample.state);
      ballots.onSettled(node, sample.ballot);
    }
    if (sample !== undefined && this.log.rest(forUs, updateUsMax)) {
      states.invariants.checkBound(node, sample.state);
      states.invariants.checkCommitRise(node, sample.state, this.settledLog);
      states.invariants.checkDigest(node, sample.state, this.settledLog);
      this.settledLog = sample.state;
    }
    if (!this.whole.rest(forUs, updateUsMax)) return false;
    // Many states never settle, so those that do are like polled ones.
    if (sample !== undefined) states.rules.take(node, this.life, sample.state, { askedUs: restsSinceUs });
    return true;
  }

  /** Gives the faults and the views the latest state. */
  publish(): void {
    const { node, shown } = this;
    const state = this.sample?.state;
    if (state === undefined) this.shared.states.lose(node, 'its state is null, or a pointer on the way to it is');
    else if (state !== shown) {
      // A leader that steps down may store the new term before its new role. That is no election.
      const mayStepDown = shown?.role === 'leader' && state.role === 'leader' && !isSameTerm(state, shown);
      if (mayStepDown && !this.standing.isSettled) return;
      this.shared.states.show(node, this.life, state);
    }
    this.shown = state;
  }

  private read(): void {
    const { memory, sample: before } = this;
    const { threads, usedNs } = this.location.process;
    // That time grows whenever a thread of the process has run.
    if (usedNs === this.usedNs) return;
    this.usedNs = usedNs;
    if (!memory.refresh(threads.values().next().value!.tracee.control)) return;
    this.mistake = undefined;
    this.sample = memory.isValid ? this.sampleOf(memory.addresses) : undefined;
    this.whole.restart();
    if (!hasSameLog(before, this.sample)) this.log.restart();
    if (hasSameStanding(before, this.sample)) return;
    this.standing.restart();
    this.firstSentUs = undefined;
    if (this.sample !== undefined) this.shared.ballots.onSeen(this.node, this.sample.ballot);
  }

  private sampleOf(addresses: string): Sample | undefined {
    const { variables, source, states, votes } = this.shared;
    const named = this.formulas.state();
    if (named instanceof UserError) this.mistake = named;
    if (named instanceof UserError || named === null) return undefined;
    const given = variables.complete?.(named) ?? named;
    const state = source.read ? states.validated(this.node, () => source.read!(given, this.node.name)) : given;
    if (state === null || state instanceof Error) return undefined;
    const vote = votes.idIn(this.formulas.votedFor, state);
    const ballot = { term: state.term ?? 0, vote, role: state.role, life: this.life };
    return { state, ballot, addresses, counters: this.formulas.plainCountersOf(state) };
  }
}
