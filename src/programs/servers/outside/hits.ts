/** Decides which requests of an outside host the faults hit, and reports the classes and the hits to the search. */
import type { Nemesis } from '../../../faults/nemesis.ts';
import { factsIn } from '../../../plan/facts/fact-log.ts';
import type { FaultPlan } from '../../../plan/plan.ts';
import { answerMark, SENDER_FAULTS } from '../../../plan/requests.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { World } from '../../../sim/world.ts';
import type { ServerFaults } from '../faults.ts';
import { type RequestClass, withErrorBody } from './classes.ts';
import { AFTER, faultsOf, IN_OVERLAP, type OutsideFault, type Protocol } from './faults.ts';
import type { Instruction } from './protocol.ts';

/** What an outside host needs of its run. */
export interface AroundOutside {
  readonly world: World;
  readonly faults: ServerFaults;
  nemesis(): Nemesis;
  isBooting(): boolean;
  /** Ends the run with an error of the user's. */
  reject(host: string, problem: string, remedy: string): void;
}

export class Hits {
  private readonly around: AroundOutside;
  private readonly machine: Machine;
  private readonly protocol: Protocol;
  private readonly faults: readonly OutsideFault[];
  /** By the label of a fault: how many of the requests that it has hit are still under way. */
  private readonly underWay = new Map<string, number>();
  /** By their marks, the classes that have been answered. */
  private readonly answered = new Map<string, string>();

  constructor(around: AroundOutside, machine: Machine, protocol: Protocol) {
    this.around = around;
    this.machine = machine;
    this.protocol = protocol;
    this.faults = faultsOf(protocol);
    around.faults.targets.set(machine.id, { faults: this.faults, inject: () => false, heal() {} });
  }

  /** Returns the fault that hits a request as it arrives. The caller must `finish` it. */
  before(request: RequestClass, sender: number, isOverlapping = false): FaultPlan | undefined {
    this.count(request);
    for (const point of isOverlapping ? [IN_OVERLAP, ...request.points] : request.points) {
      const fault = this.pass(point, request, sender);
      if (fault !== undefined) return fault;
    }
    return undefined;
  }

  /** The same for its answer. */
  after(request: RequestClass, sender: number): FaultPlan | undefined {
    const mark = answerMark(this.machine.name, request.what);
    if (this.answered.size === 0) this.around.nemesis().fireListeners.push((fault) => this.onFired(fault));
    this.answered.set(mark, request.what);
    this.around.nemesis().onMark(mark, sender);
    return this.pass(AFTER, request, sender);
  }

  instructionOf(fault: FaultPlan | undefined): Instruction {
    const known = this.faults.find(({ kind }) => kind === fault?.kind);
    return known === undefined ? {} : withErrorBody(known.instruction(fault!.params), this.protocol);
  }

  /** A fault ends with the last request that it hits, so that a cluster can count as healthy again. */
  finish({ label }: FaultPlan): void {
    const left = this.underWay.get(label)! - 1;
    this.underWay.set(label, left);
    if (left === 0 && this.protocol !== 'api' && !this.around.faults.isArmed(label)) this.around.nemesis().mend(label);
  }

  private pass(point: string, { what, groups }: RequestClass, sender: number): FaultPlan | undefined {
    const wider = this.protocol === 'api' ? undefined : groups;
    const fault = this.around.faults.pass(this.machine.id, point, what, sender, wider);
    if (fault === undefined) return undefined;
    this.underWay.set(fault.label, (this.underWay.get(fault.label) ?? 0) + 1);
    this.noteHit(fault.kind, what);
    return fault;
  }

  private onFired({ kind, trigger }: FaultPlan): void {
    const what = trigger.kind === 'on' && SENDER_FAULTS.includes(kind) ? this.answered.get(trigger.mark) : undefined;
    if (what !== undefined) this.noteHit(kind, what);
  }

  private noteHit(kind: string, what: string): void {
    if (this.protocol !== 'api')
      factsIn(this.around.world).add('hitRequests', { kind, server: this.machine.name, what });
  }

  /** No fault can be aimed at a request of the boot or of the last checks. */
  private count({ what, sort, points }: RequestClass): void {
    const { world, faults, isBooting } = this.around;
    if (this.protocol === 'api' || faults.isOver || isBooting()) return;
    const passed = [...points, AFTER, ...(sort === 'conditional write' ? [IN_OVERLAP] : [])];
    const fitting = this.faults.filter(
      ({ when, needsWrite }) =>
        typeof when === 'object' && passed.includes(when.point) && !(needsWrite && sort === 'read'),
    );
    const kinds = fitting.map(({ kind }) => kind).join(' ');
    factsIn(world).add('requestClasses', { server: this.machine.name, sort, kinds, what });
  }
}
