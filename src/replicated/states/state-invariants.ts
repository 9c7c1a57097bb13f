import type { Engine } from '../../engine/engine.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { type NodeState, READY } from '../../system/definition/cluster.ts';
import { BALLOT_HINT, isSameTerm, standingOf, termText } from '../../system/definition/terms.ts';
import { propertyHint } from '../checks/switches.ts';
import { Digests, LAG_HINT, mayBeApplying } from './digests.ts';

/** The invariants of a replicated log on the states of its nodes, however those were read. */
export class StateInvariants {
  /** By term or ballot. */
  readonly leaders = new Map<string, { readonly name: string; readonly term: number }>();
  readonly digests: Digests;
  /** The last values that a process had reported up to a state, which may leave one out, as many formats do with a zero. */
  private readonly counters = new WeakMap<NodeState, NodeState>();
  private readonly engine: Engine;
  private readonly properties: Readonly<Record<string, unknown>>;
  /** The states can be right or wrong, and only a change of the config can tell which. */
  private readonly onUnclear: (problem: string, remedy: string) => void;

  constructor(engine: Engine, properties: StateInvariants['properties'], onUnclear: StateInvariants['onUnclear']) {
    this.onUnclear = onUnclear;
    this.engine = engine;
    this.properties = properties;
    this.digests = new Digests(engine.world, (node) => this.compared(node, READY.digest));
  }

  /** Both states are of the same process. */
  checkAll(node: Machine, state: NodeState, before: NodeState): void {
    this.checkBound(node, state);
    const former = this.counters.get(before) ?? before;
    const { term, commit_number } = state;
    this.counters.set(state, {
      ...former,
      ...(term !== undefined && { term }),
      ...(commit_number !== undefined && { commit_number }),
    });
    this.checkRise(node, state, former);
    this.checkDigest(node, state, before);
    if (before.role !== 'leader' || !isSameTerm(before, state)) this.checkLeader(node, state);
  }

  checkBound(node: Machine, { commit_number = -Infinity, op_number = Infinity }: NodeState): void {
    if (commit_number > 0 && op_number < Infinity) this.compared(node, READY.bounded);
    if (commit_number > op_number) this.fail(node, READY.bounded, { commit_number, op_number });
  }

  /** Both states are of the same process. */
  checkRise(node: Machine, state: NodeState, before: NodeState): void {
    this.checkCommitRise(node, state, before);
    this.checkTermRise(node, state, before);
  }

  checkCommitRise(node: Machine, { commit_number: is = Infinity }: NodeState, before: NodeState): void {
    const was = before.commit_number ?? -Infinity;
    if (was > 0 && is < Infinity) this.compared(node, READY.commit_number);
    if (is < was) this.fail(node, READY.commit_number, { was, is });
  }

  checkTermRise(node: Machine, { term: is = Infinity }: NodeState, before: NodeState): void {
    const was = before.term ?? -Infinity;
    if (was > -Infinity && is < Infinity) this.compared(node, READY.term);
    if (is < was) this.fail(node, READY.term, { was, is });
  }

  checkLeader(node: Machine, state: NodeState): void {
    const { term, ballot } = standingOf(state);
    if (state.role !== 'leader' || term === undefined) return;
    const key = termText({ term, ballot });
    const other = this.leaders.get(key)?.name ?? node.name;
    this.compared(node, READY.oneLeader);
    if (other !== node.name)
      this.fail(node, READY.oneLeader, ballot === undefined ? { term, other, hint: BALLOT_HINT } : { ballot, other });
    this.leaders.set(key, { name: node.name, term });
  }

  /** Both states are of the same process. */
  checkDigest(node: Machine, state: NodeState, before: NodeState): void {
    const conflict = this.digests.take(node, state);
    if (conflict === undefined || !this.isOn(READY.digest)) return;
    if (!mayBeApplying(state, before)) this.fail(node, READY.digest, conflict);
    else
      this.onUnclear(
        `the digest of ${node.name} changed while its commit_number stayed ${state.commit_number}`,
        LAG_HINT,
      );
  }

  isOn(property: string): boolean {
    return this.properties[property] !== false;
  }

  compared({ name }: Pick<Machine, 'name'>, property: string): void {
    if (this.isOn(property)) checksIn(this.engine.world).compared('rule', property, name);
  }

  /** `hint` comes before the one that every invariant has. */
  fail({ name }: Machine, property: string, { hint, ...args }: FindingFacts): void {
    const hints = [hint ?? [], propertyHint(property).hint].flat();
    if (this.isOn(property)) this.engine.report('INV-ALWAYS', property, { on: name, ...args, hint: hints.join('; ') });
  }
}
