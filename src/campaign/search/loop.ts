import type { Slot } from '../order.ts';
import type { Search } from './search.ts';

/** How a command makes the runs of a search. */
export interface Runner {
  /** How many batches may be under way now. */
  width(): number;
  /** The most runs in a batch. The default is 1. */
  batch?(): number;
  /** Makes the runs, and reports their results to the search. */
  run(slots: readonly Slot[]): Promise<unknown>;
  /** Whether no further batch may begin. */
  isOver(): boolean;
  /** The search pauses when it has handed out so many seeds. */
  readonly seedsMax?: number;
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
    const launch = async (slots: readonly Slot[]): Promise<void> => {
      running++;
      await runner.run(slots);
      running--;
      fill();
    };
    const fill = (): void => {
      while (!hasFailed && !runner.signal?.aborted && running < runner.width() && !runner.isOver()) {
        const slots = nextBatch(search, runner);
        if (slots.length === 0) break;
        launch(slots).catch(fail);
      }
      if (running === 0) resolve();
    };
    runner.signal?.addEventListener('abort', () => resolve());
    fill();
  });
}

function nextBatch(search: Search, runner: Runner): Slot[] {
  const slots: Slot[] = [];
  while (slots.length < (runner.batch?.() ?? 1)) {
    const slot = search.next(runner.seedsMax);
    if (slot === undefined) break;
    slots.push(slot);
  }
  return slots;
}
