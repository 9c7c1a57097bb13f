/** What the real nodes say about themselves. The simulation's own classes check that, and keep track of the members. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Engine } from '../../../engine/engine.ts';
import type { Attempt } from '../../../engine/histories/workloads/attempt.ts';
import type { FindingFacts } from '../../../plan/finding-facts.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { type NodeState, READY, type StatusRequest } from '../../../system/definition/cluster.ts';
import type { World } from '../../../system/definition/definition.ts';
import { ADMIN, nodeHostsOf } from '../../../system/definition/hosts.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import { isSameTerm } from '../../../system/definition/terms.ts';
import { Membership } from '../../membership.ts';
import { StateInvariants } from '../../state-invariants.ts';
import { readState } from '../../state-shape.ts';
import { answerOf } from '../../status-requests.ts';
import { hasReadableStates } from '../expected.ts';
import type { Clients } from './clients.ts';
import type { RealNode } from './node.ts';
import { type Notes, nowMs, RunProblem } from './notes.ts';
import { askAt, askOnLoopback } from './status.ts';

const [USUAL_MS, HASTY_MS] = [150, 30];
const STATE_TIMEOUT_MS = 1_000;

/** Those classes know a host by its name and identity alone. */
const asMachine = (node: RealNode): Machine => node as unknown as Machine;
const asNodes = (machines: readonly Machine[]): RealNode[] => machines as unknown as RealNode[];

export class States {
  readonly areReadable: boolean;
  /** While an election is awaited, the states are read more often. */
  isInHaste = false;
  /** What the config's functions see. */
  readonly view: World;
  private readonly current = new Map<string, NodeState>();
  private readonly lines = new Map<string, string[]>();
  private readonly definition: SystemDefinition;
  private readonly clients: Clients;
  private readonly notes: Notes;
  private readonly membership: Membership;
  private readonly invariants: StateInvariants;

  constructor(definition: SystemDefinition, nodes: readonly RealNode[], clients: Clients, notes: Notes) {
    this.areReadable = hasReadableStates(definition);
    this.definition = definition;
    this.clients = clients;
    this.notes = notes;
    this.membership = new Membership(
      nodeHostsOf(definition).map((host) => asMachine(nodes[host]!)),
      definition,
      false,
    );
    const report = (_: string, site: string, { hint: _hint, ...args }: FindingFacts): void =>
      notes.fail(
        site,
        Object.entries(args)
          .map((pair) => pair.join(' '))
          .join(', '),
      );
    const engine = { report, world: { nowUs: 0, trace: { recording: false } } } as unknown as Engine;
    this.invariants = new StateInvariants(engine, definition.properties ?? {}, (problem) =>
      notes.log('check', problem),
    );
    this.view = viewOf(this.current, this.lines, clients);
  }

  /** The nodes that vote, or may. They have a state. */
  get quorumGroup(): RealNode[] {
    return asNodes(this.membership.quorumGroup);
  }

  /** The nodes that clients ask. */
  get asked(): RealNode[] {
    return asNodes(this.membership.asked);
  }

  /** Those that call themselves the leader, the one in the highest term first. */
  get leaders(): RealNode[] {
    const termOf = (node: RealNode): number => this.of(node)?.term ?? 0;
    return this.quorumGroup
      .filter((node) => this.of(node)?.role === 'leader')
      .sort((one, other) => termOf(other) - termOf(one));
  }

  of(node: RealNode): NodeState | undefined {
    return node.isRunning ? this.current.get(node.name) : undefined;
  }

  /** False for a spare, and for a node that was removed or may have been. */
  isMember(node: RealNode): boolean {
    return this.membership.absenceOf(asMachine(node)) === undefined;
  }

  /** No system survives a voter that forgets its data. */
  mayBeWiped(node: RealNode): boolean {
    return this.membership.isSurelyRemoved(asMachine(node));
  }

  isPassive(node: RealNode): boolean {
    return this.membership.isPassive(asMachine(node));
  }

  isVoter(node: RealNode): boolean {
    return this.membership.voters.includes(asMachine(node)) && !this.isPassive(node);
  }

  async duringAction(name: string, node: RealNode, act: () => Promise<Attempt>): Promise<Attempt> {
    this.membership.onActionBegin(name, asMachine(node));
    const attempt = await act();
    this.membership.onActionEnd(name, asMachine(node), attempt.outcome);
    return attempt;
  }

  onStart({ name }: RealNode): void {
    this.current.delete(name);
  }

  onLine({ name }: RealNode, line: string): void {
    if (!this.lines.has(name)) this.lines.set(name, []);
    this.lines.get(name)!.push(line);
  }

  /** Reads the states until the process ends. */
  watch(): void {
    if (this.areReadable) for (const node of this.quorumGroup) void this.observe(node);
  }

  /** Why the members do not yet follow one leader, with all that was `committed`; '' when they do. */
  disagreement(committed: number): string {
    if (!this.areReadable || this.definition.properties?.[READY.converge] === false) return '';
    const members = this.quorumGroup.filter((node) => this.isMember(node));
    const unknown = members.find((node) => this.of(node) === undefined);
    if (unknown !== undefined) return `the state of ${unknown.name} is not known`;
    const [leader, second] = this.leaders.filter((node) => this.isMember(node));
    if (leader === undefined && members.some((node) => this.of(node)!.role !== undefined)) return 'no node leads';
    if (second !== undefined) return `both ${leader!.name} and ${second.name} lead`;
    for (const node of members) {
      const state = this.of(node)!;
      const { role, term, commit_number = committed } = state;
      if (leader !== undefined && term !== undefined && !isSameTerm(state, this.of(leader)))
        return `${node.name} is in another term than the leader`;
      if (commit_number < committed) return `${node.name} has committed ${commit_number} of ${committed}`;
      if (role === 'candidate' && this.isVoter(node)) return `${node.name} is still a candidate`;
    }
    return '';
  }

  private async observe(node: RealNode): Promise<never> {
    let latest = { life: -1, state: {} as NodeState };
    for (const route = { viaLoopback: false }; ; await sleep(this.isInHaste ? HASTY_MS : USUAL_MS)) {
      const { life } = node;
      const state = node.isRunning && !node.isPaused ? await this.read(node, route) : undefined;
      if (life !== node.life || node.isPaused) continue;
      if (state === undefined || !node.isRunning) this.current.delete(node.name);
      else {
        this.take(node, state, latest.life === life ? latest.state : undefined);
        latest = { life, state };
      }
    }
  }

  private async read(node: RealNode, route: { viaLoopback: boolean }): Promise<NodeState | undefined> {
    const { name, host } = node;
    const names = Object.keys(this.definition.services ?? {});
    const valid = (state: ReturnType<typeof readState>): NodeState | undefined =>
      state === null || state instanceof Error ? undefined : state;
    if (this.definition.state === 'adapter') {
      const result = await this.clients.perform(ADMIN, {
        node: name,
        input: { op: 'state' },
        timeoutMs: STATE_TIMEOUT_MS,
      });
      return result.outcome === 'ok' ? valid(readState(() => result.output, names)) : undefined;
    }
    const request = this.definition.state as StatusRequest;
    const text = await (route.viaLoopback
      ? askOnLoopback(host.dial(request.port), name, request)
      : askAt(host.address, name, request));
    // A node may listen on only one of its two addresses.
    if (text === undefined) route.viaLoopback = !route.viaLoopback && node.listensOn(request.port);
    return text === undefined ? undefined : valid(readState(() => request.read(answerOf(name, text)), names));
  }

  private take(node: RealNode, state: NodeState, before: NodeState | undefined): void {
    const { invariants, membership, notes } = this;
    const machine = asMachine(node);
    if (state.role !== before?.role || !isSameTerm(state, before))
      notes.log(node.name, `reports ${JSON.stringify(state)}`);
    invariants.checkBound(machine, state);
    invariants.checkRise(machine, state, before ?? {});
    invariants.checkDigest(machine, state, before ?? {});
    invariants.checkLeader(machine, state);
    this.current.set(node.name, state);
    membership.onState(machine, state, before !== undefined);
    if (state.voters?.length && node === this.leaders[0]) membership.onLists(state.voters, state.learners ?? []);
    for (const [name, property] of Object.entries(this.definition.properties ?? {}))
      if (property && property.when === 'always' && !this.holds(property.holds))
        notes.fail(name, `it does not hold on ${node.name}`);
    notes.wake();
  }

  private holds(property: (nodes: World['nodes'], world: World) => boolean): boolean {
    const running = this.quorumGroup.flatMap((node) => (this.of(node) ? [[node.name, this.of(node)!] as const] : []));
    try {
      return property(new Map(running), this.view);
    } catch (error) {
      this.notes.miss(`a property, which throws ${error}`);
      return true;
    }
  }
}

function viewOf(nodes: World['nodes'], lines: ReadonlyMap<string, string[]>, clients: Clients): World {
  const durable = (): never => {
    throw new RunProblem('a real disk does not show what is durable');
  };
  return {
    get nowUs() {
      return Math.round(nowMs() * 1_000);
    },
    get history() {
      return clients.history.filter(({ outcome }) => outcome !== 'not-done');
    },
    nodes,
    logs: (host) => [...(lines.get(host) ?? [])],
    durable,
    durableBytes: durable,
  };
}
