import { lineAt } from '../../jvm/classes.ts';
import type { JavaFrame } from '../../jvm/frames.ts';
import type { StepWish } from './requests.ts';

/** Decides where one step of a thread ends. The frame of a caller lies at a higher address. */
export class Step {
  /** The thread must be looked at before each bytecode of a frame from this address on. */
  lowestFrame: number;
  private readonly wish: StepWish;
  private readonly from: JavaFrame | undefined;

  /** A thread without frames stops at its next bytecode. */
  constructor(wish: StepWish, from: JavaFrame | undefined) {
    this.wish = wish;
    this.from = from;
    this.lowestFrame = this.firstLowestFrame;
  }

  /** `isWanted` is false in a class that the debugger skips. */
  endsAt({ method, bci, base }: JavaFrame, isWanted: boolean): boolean {
    const { wish, from } = this;
    if (base < this.lowestFrame && wish.depth !== 'into') return false;
    if (base === from?.base && method.address === from.method.address) {
      this.lowestFrame = this.firstLowestFrame;
      return !wish.isByLine || lineAt(method.lines, bci) !== lineAt(from.method.lines, from.bci);
    }
    if (!isWanted) this.lowestFrame = base + 1;
    // A generated class has no lines, and only passes a call on to a lambda.
    else if (wish.isByLine && method.lines.length === 0) this.lowestFrame = wish.depth === 'into' ? 0 : base + 1;
    else return true;
    return false;
  }

  private get firstLowestFrame(): number {
    const { wish, from } = this;
    return from === undefined || wish.depth === 'into' ? 0 : from.base + (wish.depth === 'out' ? 1 : 0);
  }
}
