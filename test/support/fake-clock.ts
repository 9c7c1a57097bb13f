import { onTestFinished, vi } from 'vitest';
import { noteCoarseClock } from '../../src/plan/seldom.ts';

/**
 * Replaces the real clock until the test ends. That includes the coarse clock, which an earlier test with Linux programs
 * may have left in this process, and which would let real time decide how often the fake one is asked.
 */
export function fakeClock(nowMs: () => number): void {
  const spy = vi.spyOn(performance, 'now').mockImplementation(nowMs);
  const coarse = noteCoarseClock(undefined);
  onTestFinished(() => {
    spy.mockRestore();
    if (coarse !== undefined) noteCoarseClock(coarse);
  });
}
