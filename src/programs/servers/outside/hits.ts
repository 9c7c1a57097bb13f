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
  /** Whether the lists of this host may get short pages now. */
  shortensPages(host: number): boolean;
  /** A fault hits a request. It `isError` if the sender gets a failing status or a broken connection. */
  onHit?(sender: number, server: number, isError: boolean): void;
  /** Ends the run with an error of the user's. */
  reject(host: string, problem: string, remedy: string): void;
}

/** A request and its retries have the same `identity`. */
export interface Attempt {
  readonly kind: RequestClass;
  readonly sender: number;
  readonly identity: string;
}

export class Hits {
  private readonly around: AroundOutside;
  private readonly machine: Machine;
  private readonly protocol: Protocol;
  private readonly faults: readonly OutsideFault[];
  /** By the label of a fault: how many of the requests that it has hit are still under way. */
  private readonly underWay = new Map<string, number>();
  /** By a point and an identity: the fault that also hits so many further retries there. */
  private readonly pursued = new Map<string, { readonly fault: FaultPlan; left: number }>();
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
  before(request: Attempt, isOverlapping = false): FaultPlan | undefined {
    const { kind } = request;
    this.count(kind);
    for (const point of isOverlapping ? [IN_OVERLAP, ...kind.points] : kind.points) {
      const fault = this.pass(point, request);
      if (fault !== undefined) return fault;
    }
    return undefined;
  }

  /** The same for its answer. */
  after(request: Attempt): FaultPlan | undefined {
    const { what, groups } = request.kind;
    const nemesis = this.around.nemesis();
    if (this.answered.size === 0) nemesis.fireListeners.push((fault) => this.onFired(fault));
    this.answered.set(answerMark(this.machine.name, what), what);
    for (const name of [what, ...groups]) nemesis.onMark(answerMark(this.machine.name, name), request.sender);
    return this.pass(AFTER, request);
  }

  instructionOf(fault: FaultPlan | undefined): Instruction {
    const known = this.faults.find(({ kind }) => kind === fault?.kind);
    return known === undefined ? {} : withErrorBody(known.instruction(fault!.params), this.protocol);
  }

  /** A fault ends with the last request that it hits, so that a cluster can count as healthy again. */
  finish({ label }: FaultPlan): void {
    const left = this.underWay.get(label)! - 1;
    this.underWay.set(label, left);
    const waits =
      this.around.faults.isArmed(label) || [...this.pursued.values()].some(({ fault }) => fault.label === label);
    if (left === 0 && this.protocol !== 'api' && !waits) this.around.nemesis().mend(label);
  }

  private pass(point: string, { kind, sender, identity }: Attempt): FaultPlan | undefined {
    const wider = this.protocol === 'api' ? undefined : kind.groups;
    const key = `${point} ${identity}`;
    const first = this.around.faults.pass(this.machine.id, point, kind.what, sender, wider);
    const retries = Number(first?.params['retries'] ?? 0);
    if (first !== undefined && retries > 0) this.pursued.set(key, { fault: first, left: retries });
    const fault = first ?? this.pursue(key);
    if (fault === undefined) return undefined;
    this.underWay.set(fault.label, (this.underWay.get(fault.label) ?? 0) + 1);
    this.noteHit(fault.kind, kind.what);
    const { status, connection = 'silent' } = this.instructionOf(fault);
    this.around.onHit?.(sender, this.machine.id, status !== undefined || connection !== 'silent');
    return fault;
  }

  private pursue(key: string): FaultPlan | undefined {
    const found = this.pursued.get(key);
    if (found === undefined) return undefined;
    const isActive = this.around.nemesis().activeLabels.includes(found.fault.label);
    if (!isActive || --found.left === 0) this.pursued.delete(key);
    return isActive ? found.fault : undefined;
  }

  private onFired({ kind, trigger }: FaultPlan): void {
    const what = trigger.kind === 'on' && SENDER_FAULTS.includes(kind) ? this.answered.get(trigger.mark) : undefined;
    if (what !== undefined) this.noteHit(kind, what);
  }

  private noteHit(kind: string, what: string): void {
    if (this.protocol !== 'api')
      factsIn(this.around.world).add('hitRequests', { kind, server: this.machine.name, what });
  }

  /** No fault can be aimed at a request of the boot or of the last checks. But the last restart shows the classes of a recovery. */
  private count({ what, sort, points }: RequestClass): void {
    const { world, faults, isBooting } = this.around;
    if (this.protocol === 'api' || isBooting()) return;
    const passed = [...points, AFTER, ...(sort === 'conditional write' ? [IN_OVERLAP] : [])];
    const fitting = this.faults.filter(
      ({ when, needsWrite }) =>
        typeof when === 'object' && passed.includes(when.point) && !(needsWrite && sort === 'read'),
    );
    const kinds = fitting.map(({ kind }) => kind).join(' ');
    const [facts, fact] = [factsIn(world), { server: this.machine.name, sort, kinds, what }];
    if (!faults.isOver || facts.countOf('requestClasses', fact) === 0) facts.add('requestClasses', fact);
  }
}
