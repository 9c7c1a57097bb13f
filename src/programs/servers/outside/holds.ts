/**
 * Holds a write until a rival has made one like it, or until an object of its sender has been deleted. The later writes of
 * its sender wait behind it. Otherwise a retry would overtake it, and no rival would ever have a reason to take over.
 * Behind `outside.hold-one` only the retries wait. So one task of a node stalls, while its heartbeats and its collector go on.
 */
import type { FaultPlan } from '../../../plan/plan.ts';
import { HOLD_FOR_RIVAL, HOLD_ONE, OBJECT_DELETED, RIVAL_WROTE } from '../../../plan/requests.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { HttpClass } from './classes.ts';
import type { AroundOutside, Attempt } from './hits.ts';

export interface Holdable extends Attempt {
  readonly kind: HttpClass;
  /** A deletion that fails in part loses those that stay. */
  objects: readonly string[];
}

interface Hold {
  readonly fault: FaultPlan;
  readonly untilUs: Us;
  /** In the order in which they go on. Each leaves the list when the server has answered it. */
  readonly queue: Holdable[];
  /** The write's own object, and its sender's last one of each shape. A collector that deletes other garbage does not race with it. */
  readonly awaited: readonly string[];
  isReleased: boolean;
}

export class Holds {
  private readonly around: AroundOutside;
  private holds: Hold[] = [];
  /** By their senders and shapes, the last writes that have succeeded. */
  private readonly written = new Map<string, Holdable>();

  constructor(around: AroundOutside) {
    this.around = around;
  }

  begin(request: Holdable, fault: FaultPlan): void {
    const untilUs = this.around.world.nowUs + Number(fault.params['ms']) * MS;
    const own = [...this.written.values(), request].filter(({ sender }) => sender === request.sender);
    const awaited = fault.kind === HOLD_ONE ? request.objects : own.flatMap(({ objects }) => objects);
    this.holds.push({ fault, untilUs, queue: [request], awaited, isReleased: false });
  }

  /** Returns the fault behind whose request this request has to wait, if any. */
  join(request: Holdable): FaultPlan | undefined {
    const isBehind = ({ fault, queue: [first] }: Hold): boolean =>
      fault.kind === HOLD_ONE
        ? request.identity === first!.identity
        : request.kind.isWrite && request.sender === first!.sender;
    const hold = this.holds.find((each) => isBehind(each) && !this.isOver(each));
    hold?.queue.push(request);
    return hold?.fault;
  }

  isHeld(request: Holdable): boolean {
    const hold = this.holds.find(({ queue }) => queue.includes(request));
    return hold !== undefined && !(this.isOver(hold) && hold.queue[0] === request);
  }

  onAnswer(request: Holdable, status: number): void {
    const { sender, kind, objects } = request;
    for (const { queue } of this.holds) if (queue[0] === request) queue.shift();
    this.holds = this.holds.filter(({ queue }) => queue.length > 0);
    if (status >= 300) return;
    if (kind.isWrite) this.written.set(`${sender} ${kind.shape}`, request);
    const isDelete = kind.sort === 'delete' && kind.operation !== 'AbortMultipartUpload';
    if (isDelete) this.around.world.mark(OBJECT_DELETED, -1);
    for (const hold of this.holds.filter((each) => !this.isOver(each))) {
      const [first] = hold.queue;
      const isRival = sender !== first!.sender && kind.shape === first!.kind.shape && kind.isWrite;
      const isAwaited = isDelete && objects.some((each) => hold.awaited.includes(each));
      hold.isReleased = hold.fault.kind === HOLD_FOR_RIVAL ? isRival : isAwaited;
      if (hold.isReleased && !isDelete) this.around.world.mark(RIVAL_WROTE, -1);
    }
  }

  private isOver(hold: Hold): boolean {
    const { world, nemesis } = this.around;
    hold.isReleased ||= world.nowUs >= hold.untilUs || !nemesis().activeLabels.includes(hold.fault.label);
    return hold.isReleased;
  }
}
