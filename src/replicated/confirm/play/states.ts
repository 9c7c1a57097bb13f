/** What the real nodes say about themselves. The simulation's own classes check that, and keep track of the members. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Engine } from '../../../engine/engine.ts';
import type { Attempt } from '../../../engine/histories/workloads/attempt.ts';
import type { FindingFacts } from '../../../plan/finding-facts.ts';
import type { Excuse } from '../../../plan/read-back.ts';
import { JsonLines } from '../../../programs/kernel/json-lines.ts';
import { STATE_PATH } from '../../../programs/kernel/state-file.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { NodeState, StatusRequest } from '../../../system/definition/cluster.ts';
import type { World } from '../../../system/definition/definition.ts';
import { ADMIN, nodeHostsOf } from '../../../system/definition/hosts.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import { isSameTerm } from '../../../system/definition/terms.ts';
import { CONVERGENCE, disagreementOf } from '../../checks/convergence.ts';
import type { KnownStates, Members } from '../../checks/state-check.ts';
import { Membership } from '../../members/membership.ts';
import { stateAfter } from '../../rules/hook.ts';
import type { Report } from '../../rules/report.ts';
import { StateInvariants } from '../../states/state-invariants.ts';
import { readState } from '../../states/state-shape.ts';
import { answerOf } from '../../states/status-requests.ts';
import { hasReadableStates } from '../expected.ts';
import type { Clients } from './clients.ts';
import type { RealNode } from './node.ts';
import { type Notes, nowUs, RunProblem } from './notes.ts';
import { RealRules } from './rules.ts';
import { askAt, askOnLoopback } from './status.ts';

const [USUAL_MS, HASTY_MS] = [150, 30];
const STATE_TIMEOUT_MS = 1_000;

/** Those classes know a host by its name and identity alone. */
export const asMachine = (node: RealNode): Machine => node as unknown as Machine;
const asNodes = (machines: readonly Machine[]): RealNode[] => machines as unknown as RealNode[];

export class States implements KnownStates, Members {
  readonly areReadable: boolean;
  /** While an election is awaited, the states are read more often. */
  isInHaste = false;
  /** What the config's functions see. */
  readonly view: World;
  readonly current = new Map<string, NodeState>();
  readonly errors = new Map<string, string>();
  readonly members: Membership;
  private readonly lines = new Map<string, string[]>();
  private readonly definition: SystemDefinition;
  private readonly clients: Clients;
  private readonly notes: Notes;
  private readonly rules: RealRules;
  /** By name, also of a process that has ended. */
  private readonly latest = new Map<string, Pick<Report, 'life' | 'state'>>();
  private hookLives = 0;
  private readonly invariants: StateInvariants;

  constructor(definition: SystemDefinition, nodes: readonly RealNode[], clients: Clients, notes: Notes) {
    this.areReadable = hasReadableStates(definition);
    this.definition = definition;
    this.clients = clients;
    this.notes = notes;
    this.members = new Membership(
      nodeHostsOf(definition).map((host) => asMachine(nodes[host]!)),
      definition,
      false,
    );
    this.rules = new RealRules(definition, this.members, this.current);
    const report = (property: string, site: string, { hint: _, ...args }: FindingFacts): void => {
      const facts = Object.entries(args).map((pair) => pair.join(' '));
      notes.fail({ property, site, args }, args.breach ?? facts.join(', '));
    };
    const engine = { report, world: { nowUs: 0, trace: { recording: false } } } as unknown as Engine;
    this.invariants = new StateInvariants(engine, definition.properties ?? {}, (problem) =>
      notes.quote('check', problem),
    );
    this.view = viewOf(this.current, this.lines, clients);
  }

  /** The nodes that vote, or may. They have a state. */
  get quorumGroup(): RealNode[] {
    return asNodes(this.members.quorumGroup);
  }

  /** The nodes that clients ask. */
  get asked(): RealNode[] {
    return asNodes(this.members.asked);
  }

  /** Those that call themselves the leader, the one in the highest term first. */
  get leaders(): RealNode[] {
    const termOf = (node: RealNode): number => this.of(node)?.term ?? 0;
    return this.quorumGroup
      .filter((node) => this.of(node)?.role === 'leader')
      .sort((one, other) => termOf(other) - termOf(one));
  }

  get leader(): number {
    return this.leaders[0]?.id ?? -1;
  }

  get committed(): number {
    return Math.max(-1, ...[...this.current.values()].map(({ commit_number = -1 }) => commit_number));
  }

  /** The nodes whose states must agree. */
  get due(): Machine[] {
    return this.members.quorumGroup.filter((node) => this.excuseOf(node) === undefined);
  }

  of(node: RealNode): NodeState | undefined {
    return this.current.get(node.name);
  }

  excuseOf(node: Machine): Excuse | undefined {
    return this.members.mayBeAdded(node) ? 'maybe-added' : this.members.absenceOf(node);
  }

  /** False for a spare, and for a node that was removed or may have been. */
  isMember(node: RealNode): boolean {
    return this.members.absenceOf(asMachine(node)) === undefined;
  }

  /** No system survives a voter that forgets its data. */
  mayBeWiped(node: RealNode): boolean {
    return this.members.isSurelyRemoved(asMachine(node));
  }

  isPassive(node: RealNode): boolean {
    return this.members.isPassive(asMachine(node));
  }

  isVoter(node: RealNode): boolean {
    return this.members.voters.includes(asMachine(node)) && !this.isPassive(node);
  }

  async duringAction(name: string, node: RealNode, act: () => Promise<Attempt>): Promise<Attempt> {
    this.members.onActionBegin(name, asMachine(node));
    const attempt = await act();
    this.members.onActionEnd(name, asMachine(node), attempt.outcome);
    return attempt;
  }

  lose({ name }: RealNode, why: string): void {
    this.current.delete(name);
    this.errors.set(name, why);
  }

  hookOf(node: RealNode): (bytes: Buffer) => void {
    this.lose(node, 'it has given none since its start');
    const source = { fields: {}, life: ++this.hookLives };
    const lines = new JsonLines((line) => {
      const state = stateAfter(source, line, this.names);
      if (typeof state === 'string') throw new RunProblem(`state of ${node.name}: ${state}; the line was ${line}`);
      if (state === null) {
        source.life = ++this.hookLives;
        this.lose(node, 'its last line was null');
      } else this.take(node, { life: source.life, askedUs: undefined, state });
    });
    return (bytes) => void (this.quorumGroup.includes(node) && lines.write(bytes, STATE_PATH));
  }

  onLine({ name }: RealNode, line: string): void {
    if (!this.lines.has(name)) this.lines.set(name, []);
    this.lines.get(name)!.push(line);
  }

  /** Reads the states until the process ends. */
  watch(): void {
    if (this.areReadable && this.definition.state !== 'hook')
      for (const node of this.quorumGroup) void this.observe(node);
  }

  disagreement(nodes: readonly Machine[], committed: number): string {
    const isOff = !this.areReadable || this.definition.properties?.[CONVERGENCE.name] === false;
    return isOff ? '' : disagreementOf(this, this.members, nodes, committed);
  }

  private get names(): string[] {
    return Object.keys(this.definition.services);
  }

  private async observe(node: RealNode): Promise<never> {
    for (const route = { viaLoopback: false }; ; await sleep(this.isInHaste ? HASTY_MS : USUAL_MS)) {
      const [{ life }, askedUs] = [node, nowUs()];
      const state = node.isRunning && !node.isPaused ? await this.read(node, route) : undefined;
      if (life !== node.life || node.isPaused) continue;
      if (state !== undefined && node.isRunning) this.take(node, { life, askedUs, state });
      else this.lose(node, node.isRunning ? 'it gives none' : 'it is down');
    }
  }

  private async read(node: RealNode, route: { viaLoopback: boolean }): Promise<NodeState | undefined> {
    const { name, host } = node;
    const { names } = this;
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

  private take(node: RealNode, report: Pick<Report, 'life' | 'askedUs' | 'state'>): void {
    const { invariants, members, notes } = this;
    const [machine, { state }, latest] = [asMachine(node), report, this.latest.get(node.name)];
    const before = latest?.life === report.life ? latest.state : undefined;
    if (state.role !== before?.role || !isSameTerm(state, before))
      notes.quote(node.name, `reports ${JSON.stringify(state)}`);
    invariants.checkAll(machine, state, before ?? {});
    this.current.set(node.name, state);
    this.latest.set(node.name, report);
    members.onState(machine, state, before !== undefined);
    if (state.voters?.length && node === this.leaders[0]) members.onLists(state.voters, state.learners ?? []);
    for (const { node: blamed, rule, sentence } of this.rules.take({ ...report, node: node.name }))
      invariants.fail(members.quorumGroup.find(({ name }) => name === blamed)!, rule, { breach: sentence });
    for (const [name, property] of Object.entries(this.definition.properties ?? {}))
      if (property && property.when === 'always' && !this.holds(property.holds))
        notes.fail({ property: 'INV-ALWAYS', site: name, args: {} }, `it does not hold on ${node.name}`);
    notes.wake();
  }

  private holds(property: (nodes: World['nodes'], world: World) => boolean): boolean {
    const running = this.quorumGroup.flatMap((node) => (this.of(node) ? [[node.name, this.of(node)!] as const] : []));
    try {
      return property(new Map(running), this.view);
    } catch (error) {
      this.notes.quote('check', `a property throws ${error}`);
      this.notes.miss('a property, which throws');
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
      return nowUs();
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
