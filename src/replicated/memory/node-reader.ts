import { UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { NodeState, StateInMemory } from '../../system/definition/cluster.ts';
import type { NodeStates } from '../states.ts';
import type { Ballot, Ballots } from './ballots.ts';
import { plainCountersOf, stateOf, type Values, voteOf } from './formulas.ts';
import type { Location } from './locator.ts';
import type { Preset } from './presets.ts';
import { isInEventLoop, Settling } from './rest.ts';
import { VariableReader } from './variable-reader.ts';

const UPDATE_MS_MAX = 100;

/** What the readers of all nodes share. */
export interface Reading {
  readonly variables: Preset;
  readonly source: StateInMemory;
  readonly states: NodeStates;
  readonly ballots: Ballots;
}

interface Sample {
  readonly state: NodeState;
  readonly ballot: Ballot;
  readonly counters: NodeState;
  readonly addresses: string;
}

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
  private usedNs = -1;
  private sample: Sample | undefined;
  private atMessage: Sample | undefined;
  private sent: Sample | undefined;
  private shown: NodeState | undefined;
  private settled: NodeState = {};
  private restsSinceUs: Us | undefined;
  private updateUsMax: Us = 0;

  constructor(shared: Reading, node: Machine, location: Location, life: number) {
    this.shared = shared;
    this.node = node;
    this.location = location;
    this.life = life;
    this.memory = new VariableReader(location.base, location.layout.variables);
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
    if (sample === undefined || sample === this.sent) return;
    this.shared.ballots.onSend(node, sample.ballot, nowUs, couldStore && standing.isSettled);
    if (standing.isSettled) this.sent = sample;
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
      this.checkSettledRise(sample.state, 'term');
      states.invariants.checkLeader(node, sample.state);
      ballots.onSettled(node, sample.ballot);
    }
    if (sample !== undefined && this.log.rest(forUs, updateUsMax)) {
      states.invariants.checkBound(node, sample.state);
      this.checkSettledRise(sample.state, 'commit_number');
    }
    return this.whole.rest(forUs, updateUsMax);
  }

  /** Gives the faults and the views the latest state. */
  publish(): void {
    const { node, shown } = this;
    const state = this.sample?.state;
    if (state === undefined) this.shared.states.lose(node, 'its state is null, or a pointer on the way to it is');
    else if (state !== shown) {
      // A leader that steps down may store the new term before its new role. That is no election.
      const mayStepDown = shown?.role === 'leader' && state.role === 'leader' && state.term !== shown.term;
      if (mayStepDown && !this.standing.isSettled) return;
      this.shared.states.show(node, this.life, state);
    }
    this.shown = state;
  }

  private checkSettledRise(state: NodeState, field: 'term' | 'commit_number'): void {
    const next = { ...this.settled, [field]: state[field] };
    this.shared.states.invariants.checkRise(this.node, next, this.settled);
    this.settled = next;
  }

  private read(): void {
    const { memory } = this;
    const { threads, usedNs } = this.location.process;
    // That time grows whenever a thread of the process has run.
    if (usedNs === this.usedNs) return;
    this.usedNs = usedNs;
    if (!memory.refresh(threads.values().next().value!.tracee.control)) return;
    this.mistake = undefined;
    this.sample = memory.isValid ? this.sampleOf(memory.values, memory.addresses) : undefined;
    const { state = {}, ballot } = this.sample ?? {};
    this.standing.see(`${state.role} ${state.term} ${ballot?.vote}`);
    this.log.see(`${state.commit_number} ${state.op_number}`);
    this.whole.restart();
    if (ballot !== undefined) this.shared.ballots.onSeen(this.node, ballot);
  }

  private sampleOf(values: Values, addresses: string): Sample | undefined {
    const { variables, source, states } = this.shared;
    const named = stateOf(variables, values);
    if (named instanceof UserError) this.mistake = named;
    if (named instanceof UserError || named === null) return undefined;
    const given = variables.complete?.(named) ?? named;
    const state = source.read ? states.validated(this.node, () => source.read!(given, this.node.name)) : given;
    if (state === null || state instanceof Error) return undefined;
    const ballot = { term: state.term ?? 0, vote: voteOf(variables, values), role: state.role, life: this.life };
    return { state, ballot, addresses, counters: plainCountersOf(variables, values, state) };
  }
}
