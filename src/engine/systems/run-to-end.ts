import type { DrivenRun, RunOptions, RunOutcome } from '../run.ts';
import type { System } from '../system.ts';

/** A subject whose last check is asynchronous leaves its promise here. No event happens while it is awaited. */
export interface Judging {
  readonly judging?: Promise<void> | undefined;
}

/** By system. Its runs share real servers, so the next one must wait for the check of the one before. */
const busy = new Map<string, Promise<unknown>>();

/** Gives the outcome that a run from the start would have, but sooner; or undefined where it cannot. */
type Shortcut = (system: System, plan: RunOutcome['result']['plan'], options: RunOptions) => RunOutcome | undefined;

/** A property of the system, so that it survives when the system is wrapped. */
const SHORTCUT = Symbol('shortcut');

export const withShortcut = (system: System, shortcut: Shortcut): System =>
  Object.assign({ ...system }, { [SHORTCUT]: shortcut });

export const byShortcut: Shortcut = (system, plan, options) => Reflect.get(system, SHORTCUT)?.(system, plan, options);

/** Makes a run of a system whose verdict may come through a promise. `instead` is asked first, when the servers are free. */
export async function runToEnd(
  system: string,
  run: () => DrivenRun,
  instead?: () => RunOutcome | undefined,
): Promise<RunOutcome> {
  while (busy.has(system)) await busy.get(system);
  const known = instead?.();
  if (known !== undefined) return known;
  const { subject, outcome } = run();
  const { judging } = subject as Judging;
  if (judging !== undefined) {
    const free = (): boolean => busy.delete(system);
    busy.set(system, judging.then(free, free));
    await judging;
  }
  return outcome();
}
