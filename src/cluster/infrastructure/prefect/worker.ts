import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { attempt, Signal, type Task } from '../runtime/tasks.ts';
import { API_TIMEOUT_US, CLAIM, SET_STATE, WAKE } from './protocol.ts';

export interface WorkerOptions {
  /** Negative when its name has no address. */
  server(): number;
  /** Returns whether the run has completed. */
  flow(id: number): Task<boolean>;
  /** A concurrency limit of 1 with the strategy CANCEL_NEW. Prefect has none unless told. */
  isLimited(): boolean;
  /** Where the worker can hang. */
  beforePoll?(): Task;
}

const POLL_AGAIN_US: Us = 30 * SECOND;

/** What a worker's process does. When it ends, its runs end with it and stay RUNNING at the server. */
export function* work(service: Service, options: WorkerOptions): Task {
  const woken = new Signal();
  let isWoken = false;
  let running = 0;
  const wake = (): void => {
    isWoken = true;
    woken.notify();
  };
  function* run(id: number): Task {
    let state: 'CANCELLED' | 'COMPLETED' | 'FAILED' = 'CANCELLED';
    if (running === 0 || !options.isLimited()) {
      running++;
      state = (yield* options.flow(id)) ? 'COMPLETED' : 'FAILED';
      running--;
    }
    yield* attempt(service.call(options.server(), SET_STATE, { id, state }, API_TIMEOUT_US));
  }
  service.answer(WAKE, wake);
  // A worker that polls would find its server gone, and say so.
  service.whenCallerEnds(wake);
  for (;;) {
    if (options.beforePoll !== undefined) yield* options.beforePoll();
    isWoken = false;
    const claimed = yield* attempt(service.call(options.server(), CLAIM, null, API_TIMEOUT_US));
    if (claimed instanceof Failure) service.host.log('warn', () => `Failed to get flow runs: ${claimed.message}`);
    else for (const id of claimed.runs) service.spawn(run(id));
    yield* service.until(woken, () => isWoken, claimed instanceof Failure ? POLL_AGAIN_US : claimed.nextInUs);
  }
}
