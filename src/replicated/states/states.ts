import type { Engine } from '../../engine/engine.ts';
import type { Look, Screen } from '../../engine/look.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { valueAt } from '../../sim/invariant.ts';
import type { Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { isSameTerm } from '../../system/definition/terms.ts';
import { noteElection, noteState } from '../../system/explain/notes.ts';
import { sightingsOf } from '../../system/faults/sightings.ts';
import type { Evidence } from '../../system/run/evidence.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { CONVERGENCE, disagreementOf } from '../checks/convergence.ts';
import { isOfSystem, reportWrongAnswer } from '../clients/wrong-answers.ts';
import type { Membership } from '../members/membership.ts';
import { type Reading, RuleWatch } from '../rules/watch.ts';
import { Positions } from './positions.ts';
import { StateInvariants } from './state-invariants.ts';
import { MalformedState, readState, STATE } from './state-shape.ts';
import { MissingSample } from './status-requests.ts';

/** What the nodes have said about themselves, and the invariants of a replicated log on that. */
export class NodeStates {
  /** By name, the nodes whose state is known now. */
  readonly current: Map<string, NodeState>;
  /** By name: why the last attempt to read a node has failed. */
  readonly errors = new Map<string, string>();
  /** By name: when the latest state was asked for. A state that is read without a request is never old. */
  readonly askedUs = new Map<string, Us>();
  /** The states are read so many times as often as usual. */
  haste = 1;
  onShown: ((node: Machine, life: number, state: NodeState) => void) | undefined;
  readonly invariants: StateInvariants;
  readonly rules: RuleWatch;
  readonly positions: Positions;
  /** The name and the role with which any node has reported some voters. */
  readonly listers = new Set<string>();
  /** Of the nodes. */
  readonly names: readonly string[];
  private readonly engine: Engine;
  private readonly evidence: Evidence;
  private readonly nodes: readonly Machine[];
  private readonly members: Membership;
  private readonly properties: Readonly<Record<string, unknown>>;
  private readonly latest = new Map<Machine, { readonly state: NodeState; readonly life: number }>();
  /** The wrong values that nodes have reported since their latest good state, in the same life. */
  private readonly wrongValues = new Map<Machine, string>();
  /** The fields that each node, and that any node in each role, has reported so far. */
  private readonly fields = new Map<Machine | NodeState['role'], Set<string>>();
  /** Those that have led, the most recently elected first. */
  private elected: readonly Machine[] = [];

  constructor(run: ClusterRun, members: Membership) {
    const { engine, evidence } = run;
    const { properties = {} } = run.definition;
    this.engine = engine;
    this.evidence = evidence;
    this.nodes = members.quorumGroup;
    this.members = members;
    this.current = evidence.nodes;
    this.properties = properties;
    this.invariants = new StateInvariants(engine, properties, (problem, remedy) => {
      if (isOfSystem(engine, false)) engine.giveUp(`${problem}; ${remedy}`);
      else evidence.abandon(new UserError(`state: ${problem}`, remedy, { code: 'wrong-answer' }));
    });
    this.rules = new RuleWatch(run, members, this.invariants);
    this.names = this.nodes.map(({ name }) => name);
    this.positions = new Positions(this.names);
  }

  /** The host that leads in the highest term, or -1. */
  get leader(): number {
    const termOf = ({ name }: Machine): number => this.current.get(name)?.term ?? 0;
    const leading = this.elected.filter(({ name }) => this.current.get(name)?.role === 'leader');
    return leading.sort((one, other) => termOf(other) - termOf(one))[0]?.id ?? -1;
  }

  get hasElected(): boolean {
    return this.elected.length > 0;
  }

  /** The highest commit number of a node whose state is known. */
  get committed(): number {
    return Math.max(-1, ...[...this.current.values()].map(({ commit_number = -1 }) => commit_number));
  }

  /** What a node has last reported, also if its process has ended since. */
  lastOf(node: Machine): NodeState | undefined {
    return this.latest.get(node)?.state;
  }

  /** Whether any node reports this field. */
  has(field: keyof NodeState): boolean {
    return [...this.latest.values()].some(({ state }) => state[field] !== undefined);
  }

  /** Whether a node now leaves out a field that it has reported before, and that nodes in its role do report. */
  hasDropped(node: Machine, field: keyof NodeState): boolean {
    const state = valueAt(this.current, node.name);
    const keys = state.role === undefined ? [node] : [node, state.role];
    return state[field] === undefined && keys.every((key) => this.fields.get(key)?.has(field));
  }

  /** Whether any node has ever reported this field in this role, or at all. */
  hasHad(field: keyof NodeState, role?: NodeState['role']): boolean {
    return (role === undefined ? this.nodes : [role]).some((key) => this.fields.get(key)?.has(field));
  }

  /** The fields that any node has reported. */
  get reported(): string[] {
    return STATE.unwrap()
      .keyof()
      .options.filter((field) => this.hasHad(field));
  }

  /** The views leave out a number that no node has reported. */
  get heads(): Screen['heads'] {
    const headOf = (field: keyof NodeState, head: string): string => (this.has(field) ? head : '');
    return {
      term: headOf('term', this.has('ballot') ? 'ballot' : 'term'),
      opNumber: headOf('op_number', 'op'),
      commitNumber: headOf('commit_number', 'commit'),
    };
  }

  /** Takes what the user's function reads of a node. `life` changes whenever the node's process does. */
  take(node: Machine, life: number, read: () => unknown): void {
    const state = this.validated(node, read);
    const latest = this.latest.get(node);
    if (latest?.life !== life) this.wrongValues.delete(node);
    else if (state instanceof MalformedState && state.cause === 'value') this.wrongValues.set(node, state.message);
    if (state === null || state instanceof MissingSample) {
      this.lose(node, state?.message ?? 'its state is null');
      return;
    }
    // Between two good states of one process, the node was neither starting nor stopping.
    if (this.wrongValues.has(node)) {
      const problem = `${node.name} reported a wrong value between two good states: ${this.wrongValues.get(node)}`;
      reportWrongAnswer(this.engine, { op: 'state', problem });
    }
    this.accept(node, life, state, { askedUs: this.askedUs.get(node.name) });
  }

  /** Checks a state that has the right shape, and makes it known. */
  accept(node: Machine, life: number, state: NodeState, reading: Reading): void {
    const latest = this.latest.get(node);
    const before = latest?.life === life ? latest.state : {};
    this.invariants.checkAll(node, state, before);
    this.show(node, life, state, reading.stack);
    this.rules.take(node, life, state, reading);
  }

  /** Makes a state known to the faults and the views, without checking it. */
  show(node: Machine, life: number, state: NodeState, stack?: Reading['stack']): void {
    const before = this.latest.get(node);
    this.current.set(node.name, state);
    this.latest.set(node, { state, life });
    this.onShown?.(node, life, state);
    this.positions.take(node.name, state, this.engine.world.nowUs);
    this.noteFields(node, state);
    this.noteFields(state.role, state);
    noteState(this.engine.world, node.id, state, before?.life === life ? before.state : {}, stack);
    this.members.onState(node, state, before?.life === life);
    this.takeElection(node, state, before?.life === life ? before.state : {});
    this.takeLists(node, state);
    if (state.voters?.length) this.listers.add(`${node.name} ${state.role}`);
    if (before?.life !== life || before.state.role !== state.role || !isSameTerm(before.state, state))
      sightingsOf(this.engine)?.states(node.id, this.standings());
  }

  private noteFields(key: Machine | NodeState['role'], state: NodeState): void {
    const fields = this.fields.get(key) ?? valueAt(this.fields.set(key, new Set()), key);
    for (const field in state) if (state[field as keyof NodeState] !== undefined) fields.add(field);
  }

  /** A leader that has been replaced may not know the latest change. */
  private takeLists(node: Machine, { voters, learners = [] }: NodeState): void {
    if (voters === undefined || voters.length === 0 || node.id !== this.leader) return;
    const term = valueAt(this.current, node.name).term ?? Infinity;
    if ([...this.invariants.leaders.values()].some((each) => each.term > term)) return;
    const { names } = this;
    const unknown = voters.find((name) => !names.includes(name));
    if (unknown === undefined) this.members.onLists(voters, learners);
    else if (isOfSystem(this.engine, false))
      this.engine.giveUp(`${node.name} lists ${masked(unknown)} among the voters, which is not a node`);
    else {
      const problem = `state of ${node.name} (seed ${this.engine.plan.seed}): voters: ${unknown} is not a node`;
      this.evidence.abandon(
        new UserError(problem, `list the voters by their host names: ${names.join(', ')}`, { code: 'wrong-answer' }),
      );
    }
  }

  /** Each node's role, and whether others are ahead of it. */
  private standings(): string[] {
    const { committed, current } = this;
    const newest = Math.max(...[...current.values()].map(({ term = 0 }) => term));
    return this.nodes.map(({ name }) => {
      if (!current.has(name)) return 'away';
      const { role = 'node', term = newest, commit_number = committed } = valueAt(current, name);
      return `${role}${term < newest ? ' of an old term' : ''}${commit_number < committed ? ' behind' : ''}`;
    });
  }

  lose({ name }: Machine, why: string): void {
    this.current.delete(name);
    this.errors.set(name, why);
  }

  /** Forgets the state of a process that has ended. */
  expire(node: Machine, life: number): void {
    if (this.current.has(node.name) && this.latest.get(node)?.life !== life) this.lose(node, 'it has restarted');
  }

  /** A cluster that is restored from a backup may count its terms and entries from the beginning. */
  forgetTerms(): void {
    this.invariants.leaders.clear();
    this.invariants.digests.clear();
    this.rules.excuses.onRestore();
  }

  /** How a node shows that it follows the leader: it has got further than `committed`, or it only says so. */
  followsBeyond({ name }: Machine, committed: number): 'committed' | 'claims' | undefined {
    const state = this.current.get(name);
    const { role, commit_number } = state ?? {};
    if (commit_number !== undefined) return commit_number > committed ? 'committed' : undefined;
    const leader = this.engine.world.machines[this.leader];
    const isInTerm = leader !== undefined && isSameTerm(state, this.current.get(leader.name));
    return isInTerm && (role === 'follower' || name === leader.name) ? 'claims' : undefined;
  }

  look(node: Machine): Look | null {
    const state = !this.nodes.includes(node) && node.isUp ? {} : this.current.get(node.name);
    if (state === undefined) return null;
    const { role = '-', term = 0, commit_number: commitNumber = 0, op_number: opNumber = 0 } = state;
    const phase = role === 'candidate' ? 'view-change' : 'normal';
    return { phase, leads: role === 'leader', role, term, opNumber, commitNumber };
  }

  /** Why these nodes do not yet follow one leader, with all that was `committed`; '' when they do. */
  disagreement(members: readonly Machine[], committed: number): string {
    return this.properties[CONVERGENCE.name] === false ? '' : disagreementOf(this, this.members, members, committed);
  }

  /** For a run without faults. No property would fail on a node that is never read. */
  requireSeen(): void {
    const name = this.unseen?.name;
    if (name === undefined) return;
    const why = this.errors.get(name) ?? 'it does not call exposeState()';
    const remedy = 'correct `state`, or list the services that are nodes of the cluster under `nodes`';
    this.evidence.abandon(new UserError(`state: ${name} was never read in the run without faults: ${why}`, remedy));
  }

  /** A node whose state has never been read. It may only be slow to start. */
  get unseen(): Machine | undefined {
    return this.nodes.find((node) => !this.latest.has(node) && this.members.absenceOf(node) !== 'spare');
  }

  /** What the user's function returns. A wrong shape is bad input only until a state has been read. */
  validated(node: Machine, read: () => unknown): NodeState | MissingSample | null {
    const { engine } = this;
    const state = readState(read, this.names);
    if (!(state instanceof MalformedState)) return state;
    const { message, remedy, cause } = state;
    if (cause === 'promise' || !isOfSystem(engine, this.latest.has(node) && cause !== 'name')) {
      const problem = `state of ${node.name} (seed ${engine.plan.seed}): ${message}`;
      this.evidence.abandon(new UserError(problem, remedy, { code: 'wrong-answer' }));
      return null;
    }
    // The node may be healthy in a role that the definition lacks, so no check may wait for another state.
    if (cause === 'name') engine.giveUp(`state of ${node.name}: ${message}; ${remedy}`);
    // A node that starts or stops may answer in another way, so this alone is no failure.
    else
      factsIn(engine.world).note('caveats', {
        sentence: `At times a state had the wrong shape, and was not checked; ${remedy}.`,
      });
    return state;
  }

  private takeElection(node: Machine, state: NodeState, before: NodeState): void {
    if (state.role !== 'leader' || (before.role === 'leader' && isSameTerm(before, state))) return;
    this.elected = [node, ...this.elected.filter((each) => each !== node)];
    noteElection(this.engine.world, node.id, state, this.members.voters);
    this.engine.world.mark(MOMENTS.election, node.id);
  }
}
