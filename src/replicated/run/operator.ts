/** Runs the actions of the adapter on the administrator's host. */

import { isOk } from '../../engine/histories/workloads/attempt.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { partOf } from '../../faults/kind.ts';
import { ASKED, HELD } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { ADD, changesMembers, REMOVE } from '../../system/definition/hosts.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Client } from '../clients/client.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Membership } from '../members/membership.ts';
import type { NodeStates } from '../states/states.ts';
import type { Steps } from '../workloads/script.ts';

/** The operator waits so long for the states to show a removal, or the start of a wiped node. */
const PATIENCE_US: Us = 2 * SECOND;
const LOOK_MS = 50;
/** An addition may begin with a removal, and with a wait for the wiped node. */
export const ACTION_TIMEOUTS = 3;

export interface Request {
  readonly name: string;
  readonly node: Machine;
  readonly overlaps?: boolean;
  /** The node that the adapter is to ask. Otherwise it chooses one itself. */
  readonly via?: Machine | undefined;
}

/** An action that the adapter has got, with the cluster as it was then. */
export interface Call {
  readonly name: string;
  readonly node: Machine;
  readonly beganUs: Us;
  /** How many the leader has listed. */
  readonly voters: number;
  readonly wasLeader: boolean;
  /** The node was outside, and may have had data of the cluster. */
  readonly wasFormer: boolean;
  readonly changesNothing: boolean;
  /** Undefined while it is under way. */
  hasSucceeded?: boolean;
}

interface Operated {
  readonly members: Membership;
  readonly states: NodeStates | undefined;
}

/** The answers to two changes of one node would not show which of them has come last. */
const conflicts = (one: Request, other: Request): boolean =>
  one.node === other.node && changesMembers(one.name) && changesMembers(other.name);

export class Operator {
  /** In the order in which they began. */
  readonly calls: Call[] = [];
  private readonly run: ClusterRun;
  private readonly cluster: Operated;
  private readonly clients: WorkloadClients;
  private readonly underWay = new Set<Request>();

  constructor(run: ClusterRun, cluster: Operated, clients: WorkloadClients) {
    this.run = run;
    this.cluster = cluster;
    this.clients = clients;
  }

  /** Returns false if the action must wait for another. One that never succeeds fails the exploration. */
  begin(request: Request): boolean {
    this.run.engine.world.mark(`${ASKED}the action ${request.name} succeeds`, -1);
    const lane = this.clients.isActing ? this.laneBeside(request) : this.clients.admin;
    if (lane === undefined) return false;
    this.underWay.add(request);
    lane.tasks.push(this.perform(lane, request));
    return true;
  }

  /** What the call of an action would be at this moment. */
  callNow(name: string, node: Machine): Call {
    const { members, states } = this.cluster;
    return {
      name,
      node,
      beganUs: this.run.engine.world.nowUs,
      voters: members.quorumGroup.filter((each) => members.listingOf(each) === 'voter').length,
      wasLeader: node.id === states?.leader,
      wasFormer: members.isFormer(node),
      changesNothing: members.changesNothing(name, node),
    };
  }

  /** An action that has not begun yet keeps the next one waiting, so that the members know of each before the next is allowed. */
  private laneBeside(request: Request): Client | undefined {
    const { machine } = this.clients.admin ?? broken('an action has no client');
    const lanes = this.clients.lanesOn(machine);
    if (!request.overlaps || lanes.some(({ tasks }) => tasks.length > 0)) return undefined;
    return [...this.underWay].some((each) => conflicts(each, request))
      ? undefined
      : lanes.findLast(({ isIdle }) => isIdle);
  }

  private *perform(lane: Client, request: Request): Steps {
    if (yield* this.makeReady(lane, request)) yield* this.call(lane, request);
    this.underWay.delete(request);
  }

  private *call(lane: Client, { name, node, via }: Request): Steps<boolean> {
    const { world } = this.run.engine;
    lane.node = node;
    world.mark(actionMarks(name).begins, node.id);
    const call = this.callNow(name, node);
    this.calls.push(call);
    call.hasSucceeded = isOk(yield { op: 'action', name, ...(via && { via: via.name }) });
    if (!call.hasSucceeded) return false;
    world.mark(actionMarks(name).succeeds, node.id);
    world.mark(`${HELD}the action ${name} succeeds`, -1);
    return true;
  }

  /**
   * With `wipeBeforeAdd`, wipes a former member. Returns false if it cannot be added now. No system survives voters that
   * forget their data, so a node that may still be one is removed once more first.
   */
  private *makeReady(lane: Client, { name, node }: Request): Steps<boolean> {
    const { engine, definition } = this.run;
    const { members, states } = this.cluster;
    if (name !== ADD || !definition.wipeBeforeAdd || !members.isFormer(node)) return true;
    const isRemoved = (): boolean => members.isSurelyRemoved(node);
    // The leader's list shows a removal only at the next reading of its state.
    if (!isRemoved() && (yield* this.call(lane, { name: REMOVE, node }))) yield* this.until(isRemoved);
    const obstacle = isRemoved() ? this.faultOf(node) : 'its removal is not certain';
    if (obstacle !== '') {
      const problem = `${node.name} is not wiped and added, because ${obstacle}`;
      leaveNote(engine.world, 'phase', problem);
      // A scenario is about its actions, while a search only tries them.
      if (engine.plan.alerts !== null) engine.doubt ||= problem;
      return false;
    }
    // This is the turn of a client's program, in which no other host may act.
    engine.appoint(engine.world.nowUs, () => this.wipe(node));
    yield LOOK_MS;
    yield* this.until(() => states?.current.has(node.name) === true);
    return true;
  }

  private faultOf({ id, powered }: Machine): string {
    const inForce = [...this.run.engine.nemesis.inForce];
    if (inForce.some(({ fault, hosts }) => partOf(fault.kind) === 'disk' && hosts.includes(id)))
      return 'its disk has a fault';
    return powered ? '' : 'its host is down';
  }

  private wipe(node: Machine): void {
    leaveNote(this.run.engine.world, 'node', 'is stopped, wiped and started again, so that it can be added', node.id);
    node.resume(true);
    node.stop('stop');
    this.run.resetDisk(node);
    node.scheduleStart(0);
  }

  private *until(holds: () => boolean): Steps {
    const { world } = this.run.engine;
    for (const untilUs = world.nowUs + PATIENCE_US; world.nowUs < untilUs && !holds();) yield LOOK_MS;
  }
}
