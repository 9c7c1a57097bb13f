/** What all commands with a limit of real time have in common. */

import { cutOffAt, GRACE_MS } from '../../campaign/time-limit.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { OutOfTime } from '../../plan/out-of-time.ts';
import type { TextOutput } from '../../report/text-output.ts';
import type { Engine } from './engine.ts';

/** When runs are cut off, by `performance.now()`. Infinity if the user has not given `--for`. */
export function lastMsOf(forMs: number | null | undefined, { beganMs = performance.now() }: Engine): number {
  return beganMs + (forMs ?? Infinity) + GRACE_MS;
}

const REMEDY = '\n  remedy: give --for more time';

export const untestedText = ({ message }: OutOfTime): string => `nothing was tested: ${message}${REMEDY}`;

/** For a command whose time has ended before it had any result. Returns the exit code. */
export function tellOutOfTime(error: OutOfTime, json: boolean, out: TextOutput): number {
  out.stderr(`firedrill: there is no result, because ${error.message}${REMEDY}\n`);
  if (json) out.stdout(`${JSON.stringify({ outOfTime: error.message, exitCode: EXIT.inconclusive }, null, 2)}\n`);
  return EXIT.inconclusive;
}

/** The same engine, whose runs in this process are cut off at `lastMs`. */
export function engineUntil(lastMs: number, engine: Engine, name?: string): Engine {
  return { ...engine, runPlan: async () => cutOffAt(lastMs, await engine.runPlan(), name) };
}
