/**
 * Holds a write until a rival has made one like it, or until something has been deleted. The later writes of its sender wait
 * behind it. Otherwise a retry would overtake it, and no rival would ever have a reason to take over.
 */
import type { FaultPlan } from '../../../plan/plan.ts';
import { HOLD_FOR_RIVAL, OBJECT_DELETED, RIVAL_WROTE } from '../../../plan/requests.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { HttpClass } from './classes.ts';
import type { AroundOutside } from './hits.ts';

export interface Holdable {
  readonly sender: number;
  readonly kind: HttpClass;
}

interface Hold {
  readonly fault: FaultPlan;
  readonly untilUs: Us;
  /** In the order in which they go on. Each leaves the list when the server has answered it. */
  readonly queue: Holdable[];
  isReleased: boolean;
}

export class Holds {
  private readonly around: AroundOutside;
  private holds: Hold[] = [];

  constructor(around: AroundOutside) {
    this.around = around;
  }

  begin(request: Holdable, fault: FaultPlan): void {
    const untilUs = this.around.world.nowUs + Number(fault.params['ms']) * MS;
    this.holds.push({ fault, untilUs, queue: [request], isReleased: false });
  }

  /** Returns the fault behind whose write this request has to wait, if any. */
  join(request: Holdable): FaultPlan | undefined {
    if (!request.kind.isWrite) return undefined;
    const hold = this.holds.find((each) => each.queue[0]!.sender === request.sender && !this.isOver(each));
    hold?.queue.push(request);
    return hold?.fault;
  }

  isHeld(request: Holdable): boolean {
    const hold = this.holds.find(({ queue }) => queue.includes(request));
    return hold !== undefined && !(this.isOver(hold) && hold.queue[0] === request);
  }

  onAnswer(request: Holdable, status: number): void {
    const { sender, kind } = request;
    for (const { queue } of this.holds) if (queue[0] === request) queue.shift();
    this.holds = this.holds.filter(({ queue }) => queue.length > 0);
    if (status >= 300) return;
    const isDelete = kind.sort === 'delete' && kind.operation !== 'AbortMultipartUpload';
    if (isDelete) this.around.world.mark(OBJECT_DELETED, -1);
    for (const hold of this.holds.filter((each) => !this.isOver(each))) {
      const [first] = hold.queue;
      const isRival = sender !== first!.sender && kind.shape === first!.kind.shape && kind.isWrite;
      hold.isReleased = hold.fault.kind === HOLD_FOR_RIVAL ? isRival : isDelete;
      if (hold.isReleased && !isDelete) this.around.world.mark(RIVAL_WROTE, -1);
    }
  }

  private isOver(hold: Hold): boolean {
    const { world, nemesis } = this.around;
    hold.isReleased ||= world.nowUs >= hold.untilUs || !nemesis().activeLabels.includes(hold.fault.label);
    return hold.isReleased;
  }
}
