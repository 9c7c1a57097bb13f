import type { DrivenRun, RunOutcome } from '../run.ts';

/** A subject whose last check is asynchronous leaves its promise here. No event happens while it is awaited. */
export interface Judging {
  readonly judging?: Promise<void> | undefined;
}

/** By system. Its runs share real servers, so the next one must wait for the check of the one before. */
const busy = new Map<string, Promise<unknown>>();

/** Makes a run of a system whose verdict may come through a promise. */
export async function runToEnd(system: string, run: () => DrivenRun): Promise<RunOutcome> {
  while (busy.has(system)) await busy.get(system);
  const { subject, outcome } = run();
  const { judging } = subject as Judging;
  if (judging !== undefined) {
    const free = (): boolean => busy.delete(system);
    busy.set(system, judging.then(free, free));
    await judging;
  }
  return outcome();
}
