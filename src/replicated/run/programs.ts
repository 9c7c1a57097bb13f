/** Connects the programs of a run to its workload and to the states of its nodes. */

import type { Engine } from '../../engine/engine.ts';
import { UserError } from '../../plan/user-error.ts';
import { type Closable, HOME } from '../../programs/kernel/calls.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { assumed, broken, firstItem, itemAt } from '../../sim/invariant.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { StateInMemory, StatusRequest } from '../../system/definition/cluster.ts';
import type { Resolved } from '../../system/definition/defaults.ts';
import { ADMIN } from '../../system/definition/hosts.ts';
import { programsOf } from '../../system/definition/programs-form.ts';
import { withSettings } from '../../system/definition/settings.ts';
import type { ProgramFaults } from '../../system/faults/program-faults.ts';
import type { Answering } from '../../system/run/replication.ts';
import { rejectHungAdapter } from '../adapters/hangs.ts';
import type { Result } from '../adapters/messages.ts';
import { setLanes } from '../adapters/placement.ts';
import { watchDenials } from '../adapters/runtime.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { isOfSystem, reportWrongAnswer } from '../clients/wrong-answers.ts';
import { MaelstromServices } from '../maelstrom/services.ts';
import { MemoryWatch } from '../memory/watch.ts';
import { confiner } from '../own/confiner.ts';
import { connect, modelOf } from '../own/workload.ts';
import { StateHook } from '../rules/hook.ts';
import { SleepingNodes } from '../states/sleeping-nodes.ts';
import type { NodeStates } from '../states/states.ts';
import { askForStatus } from '../states/status-requests.ts';
import type { Cluster } from './cluster.ts';

const PATIENCE_US = 2 * SECOND;

/** The driver of an adapter has the adapter's file as its first argument. */
function connectModel(
  { workload }: WorkloadClients,
  { image, args }: Unit,
  definition: Resolved,
  { plan }: Engine,
): void {
  const model = modelOf(workload);
  if (model === undefined) return;
  const adapter = firstItem(programsOf(workload.adapter));
  const root = image.project.mounts.real(HOME) ?? broken('an adapter has no project');
  const filled = <Texts extends object>(texts: Texts): Texts => withSettings(texts, definition, plan);
  connect(model, { adapter, root, entry: args[0], filled }, confiner());
}

export class ClusterPrograms {
  readonly onDenied: Answering['onDenied'];
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly kernels: readonly (Kernel | undefined)[];
  private readonly sleeping: SleepingNodes;
  /** By name: when each node was last asked for its state. */
  private readonly askedUs = new Map<string, Us>();
  private readonly state: StatusRequest | StateInMemory | 'exposed' | 'adapter' | 'hook' | undefined;
  private services: MaelstromServices | undefined;

  constructor(
    engine: Engine,
    cluster: Cluster,
    kernels: ClusterPrograms['kernels'],
    definition: Resolved,
    faults: ProgramFaults,
  ) {
    const state = definition.state as ClusterPrograms['state'];
    this.engine = engine;
    this.cluster = cluster;
    this.kernels = kernels;
    this.state = state;
    this.sleeping = new SleepingNodes(engine);
    const { clients, demands } = cluster;
    this.onDenied =
      clients &&
      watchDenials(engine.world, kernels, clients, definition.given.workload ?? broken('clients lack a workload'));
    for (const machine of engine.world.machines) {
      const lanes = clients?.on(machine.id) && clients.addLanes(machine);
      if (lanes !== undefined) setLanes(firstItem(itemAt(faults.installations, machine.id).units), lanes);
    }
    if (clients)
      connectModel(
        clients,
        firstItem(itemAt(faults.installations, clients.first.machine.id).units),
        definition,
        engine,
      );
    if (clients) demands.checkAdapter = (...how) => rejectHungAdapter(engine, kernels, clients, ...how);
    if (state === undefined) return;
    if (typeof state === 'object' && 'memory' in state) {
      new MemoryWatch(engine, cluster, definition, state).start(faults);
      return;
    }
    if (state === 'hook') {
      new StateHook(cluster).start(faults);
      return;
    }
    const { afterEvent, machines } = engine.world;
    engine.world.afterEvent = (host) => {
      this.states.expire(itemAt(machines, host), this.lifeOf(itemAt(machines, host)));
      afterEvent?.(host);
    };
    if (state === 'adapter') engine.world.network.observer = engine.world.machine(ADMIN)?.id ?? -1;
    else if (state !== 'exposed') for (const node of cluster.members.quorumGroup) this.poll(node, state);
  }

  /** Answers the driver of an adapter, `exposeState`, or the bridge of a Maelstrom node. */
  answer(host: number, question: string): unknown {
    const { clients } = this.cluster;
    const nodes = this.cluster.members.quorumGroup;
    const asked = JSON.parse(question);
    if (asked.unlessFaulted && this.engine.nemesis.fired.length > 0) return undefined;
    if ('replyType' in asked && isOfSystem(this.engine, asked.hasWorked)) {
      const problem = `${itemAt(this.engine.world.machines, host).name} ${asked.rejected}`;
      return reportWrongAnswer(this.engine, { op: asked.replyType, problem });
    }
    if ('rejected' in asked) return this.rejectNode(host, asked.rejected);
    if ('service' in asked)
      return (this.services ??= new MaelstromServices(this.engine.plan.seed)).answer(host, asked.service, asked.body);
    if ('nodes' in asked) return nodes.map(({ name }) => name);
    if ('lifeOf' in asked) return this.beginRequest(this.hostNamed(asked.lifeOf));
    if ('stateOf' in asked) {
      this.takeResult(this.hostNamed(asked.stateOf), asked.life, asked.result);
      return this.states.haste;
    }
    if (!('exposed' in asked)) return clients?.on(host) && clients.next(host, asked.result, asked.lane);
    const node = nodes.find(({ id }) => id === host);
    if (this.state !== 'exposed' || node === undefined) return undefined;
    return this.take(node, () => {
      if (asked.error !== undefined) throw asked.error;
      return asked.state;
    });
  }

  private hostNamed(name: string): Machine {
    return this.engine.world.machine(name) ?? broken(`${name} is no host`);
  }

  private get states(): NodeStates {
    return assumed(this.engine.world, this.cluster.states, 'the table of states');
  }

  private rejectNode(host: number, problem: string): void {
    const { evidence } = this.cluster;
    const lines = [
      `maelstrom: ${itemAt(this.engine.world.machines, host).name} ${problem}`,
      ...evidence.logs(host).slice(-5),
    ];
    const remedy =
      'check `command`; a node prints one { src, dest, body } of JSON a line on stdout, and everything else on stderr';
    evidence.abandon(new UserError(lines.join('\n  '), remedy, { code: 'wrong-answer' }));
  }

  /** `life` is that of the node when the adapter was asked for its state. */
  private takeResult(node: Machine, life: number, result: Result): void {
    if (result.outcome === 'malformed')
      (this.cluster.clients ?? broken('a state is read without a client')).reject(result.error);
    if (result.outcome === 'wrong') {
      const problem = `the adapter calls the state of ${node.name} wrong`;
      reportWrongAnswer(this.engine, { op: 'state', problem, reason: result.error });
    }
    if (life !== this.lifeOf(node) || !node.isUp) return;
    if (result.outcome === 'ok') this.take(node, () => result.output);
    else if (!node.paused) this.states.lose(node, result.error);
  }

  /** Returns the life of a node that is about to be asked for its state. */
  private beginRequest(node: Machine): number {
    this.askedUs.set(node.name, this.engine.world.nowUs);
    return this.lifeOf(node);
  }

  private take(node: Machine, read: () => unknown): void {
    const askedUs = this.askedUs.get(node.name);
    if (this.sleeping.hasSleptSince(node.id, askedUs ?? this.engine.world.nowUs)) return;
    if (askedUs !== undefined) this.states.askedUs.set(node.name, askedUs);
    this.states.take(node, this.lifeOf(node), read);
    this.cluster.claims.check(node.id);
  }

  /** Grows whenever a program of the host starts or ends. */
  private lifeOf({ id, incarnation }: Machine): number {
    const units = this.kernels[id]?.units ?? [];
    return units.reduce((sum, { lives, exitCode }) => sum + 2 * lives + (exitCode === null ? 0 : 1), incarnation);
  }

  /** A node has at most one open request, so its answers cannot overtake each other. */
  private poll(node: Machine, request: StatusRequest): void {
    const { world } = this.engine;
    const { states } = this;
    const everyUs = (request.everyMs ?? 200) * MS;
    let open: { readonly kernel: Kernel; readonly untilUs: Us; readonly request: Closable } | undefined;
    let viaLoopback = false;
    const ask = (kernel: Kernel): void => {
      if (open?.kernel === kernel) {
        if (world.nowUs < open.untilUs) return;
        open.request.close();
        states.lose(node, 'it does not answer');
      }
      const life = this.beginRequest(node);
      const sent = askForStatus(kernel, request, viaLoopback, (answer) => {
        open = undefined;
        if (life !== this.lifeOf(node) || !node.isUp) return;
        if (typeof answer !== 'string') return this.take(node, () => request.read(answer));
        states.lose(node, answer);
        // A node may listen on only one of its two addresses.
        if (answer.startsWith('ECONNREFUSED')) viaLoopback = !viaLoopback;
      });
      open = { kernel, untilUs: world.nowUs + PATIENCE_US, request: sent };
      kernel.finishEvent();
    };
    this.engine.repeat(everyUs, () => {
      const kernel = this.kernels[node.id];
      if (kernel !== undefined && !node.paused) node.act(() => ask(kernel));
      return Math.ceil(everyUs / states.haste);
    });
  }
}
