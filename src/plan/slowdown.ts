/**
 * How many times longer than usual the runs of this process take. The limits of real time that firedrill sets by itself grow by
 * this factor, and those that a user gives do not. No run depends on it.
 */
let factor = 1;
let listener: (() => void) | undefined;

export const slowdown = (): number => factor;

export function noteSlowdown(times: number): void {
  factor = times;
  listener?.();
}

/** A command learns of it only when it prepares a system. */
export function onSlowdown(hear: (() => void) | undefined): void {
  listener = hear;
}
