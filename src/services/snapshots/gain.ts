/** Whether the copies of one snapshot cost less than the boot that they save. That depends on the machine, so it is measured. */

/** The first copy alone may have an unusually long run. */
const COPIES_MIN = 3;
/** Code that the parent has not run yet is cold in every copy. That costs about as much again as the kernel's work. */
const COST_OF_KERNEL_TIME = 2;

export class Gain {
  private readonly bootMs: number;
  private copies = 0;
  private kernelMs = 0;

  /** `bootMs` is the processor time of the boot. */
  constructor(bootMs: number) {
    this.bootMs = bootMs;
  }

  /** A copy has spent so long in the kernel, which is mostly for `fork()` and its page faults. */
  add(kernelMs: number): void {
    this.copies++;
    this.kernelMs += kernelMs;
  }

  get isLoss(): boolean {
    return this.copies >= COPIES_MIN && COST_OF_KERNEL_TIME * this.kernelMs > this.copies * this.bootMs;
  }
}
