/**
 * The loop of a search, which `explore`, `fuzz` and `gate` share. search.ts chooses each plan from the earlier results,
 * and this loop keeps the workers busy with them. coordinator.ts runs it for `fuzz` and `explore`.
 */
import type { Slot } from '../order.ts';
import type { Search } from './search.ts';

/** How a command makes the runs of a search. */
export interface Runner {
  /** How many batches may be under way now. */
  width(): number;
  /** The most runs in a batch. The default is 1. */
  batch?(): number;
  /** Makes the runs, and reports their results to the search. It calls `goOn` after a report that comes long before its end. */
  run(slots: readonly Slot[], goOn: () => void): Promise<unknown>;
  /** Whether no further batch may begin. */
  isOver(): boolean;
  /** Makes the first run of a seed before its turn, and keeps the result for `run`. The slot has no index yet. */
  runAhead?(slot: Slot): Promise<unknown>;
  /** Whether a worker has nothing to do. */
  hasIdleWorker?(): boolean;
  /** Ends the loop without waiting for the batches that are under way. */
  readonly signal?: AbortSignal;
}

/** The loop of every search. It rejects as soon as a batch does. */
export function runSearch(search: Search, runner: Runner): Promise<void> {
  return new Promise((resolve, reject) => {
    let running = 0;
    let hasFailed = false;
    const fail = (error: unknown): void => {
      hasFailed = true;
      reject(error);
    };
    const launch = async (work: () => Promise<unknown>): Promise<void> => {
      running++;
      await work();
      running--;
      fill();
    };
    const goesOn = (): boolean => !hasFailed && !runner.signal?.aborted && !runner.isOver();
    const fill = (): void => {
      while (running < runner.width() && goesOn()) {
        const slots = nextBatch(search, runner);
        const ahead = slots.length === 0 && runner.hasIdleWorker?.() ? search.seedAhead() : undefined;
        if (slots.length === 0 && ahead === undefined) break;
        launch(() => (ahead === undefined ? runner.run(slots, fill) : runner.runAhead!(ahead))).catch(fail);
      }
      if (running > 0) return;
      const preparing = goesOn() ? search.prepare(runner.width()) : undefined;
      if (preparing === undefined) resolve();
      else launch(() => preparing).catch(fail);
    };
    runner.signal?.addEventListener('abort', () => resolve());
    fill();
  });
}

function nextBatch(search: Search, runner: Runner): Slot[] {
  const slots: Slot[] = [];
  while (slots.length < (runner.batch?.() ?? 1)) {
    const slot = search.next();
    if (slot === undefined) break;
    slots.push(slot);
  }
  return slots;
}
