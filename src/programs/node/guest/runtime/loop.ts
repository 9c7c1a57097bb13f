import type { Closable } from '../../../kernel/calls.ts';
import type { Internal } from '../../outside.ts';
import { process, required } from '../library/library.ts';
import { outside } from '../outside.ts';
import { noteWaits } from '../trace/waits.ts';
import { endWith, onUncaught } from './ending.ts';
import { life, NOWHERE, perLife, perRealm } from './life.ts';

/** libuv's event loop: timers, then I/O, then finished writes, immediates and `close` callbacks. */

/** Node's exit code when nothing is left to do while a top-level `await` still waits. */
const UNSETTLED = 13;
/** Places in the arrays that Node's timers share with their binding. */
const [COUNT, REFERENCED, OUTSTANDING] = [0, 1, 2];

const immediateInfo = new Uint32Array(3);
const timeoutInfo = new Int32Array(1);
const { setContinuationPreservedEmbedderData: setContextFrame } = outside.binding('async_context_frame');

/** Node's own function that runs ticks, promise jobs and the reports of unhandled rejections. */
export const queues = { runNextTicks(): void {} };

const asyncHooks = perRealm(() => required('internal/async_hooks'));
const callbacks = perLife((): Internal => required('internal/timers').getTimerCallbacks(queues.runNextTicks));

class Loop {
  timer: Closable | null = null;
  timerDueMs = Infinity;
  finished: (() => void)[] = [];
  closing: (() => void)[] = [];
  isCheckDue = false;
  /** A top-level `await` of the entry file has not ended. */
  isEvaluating = false;
}

export let loop: Loop;

export function resetLoop(): void {
  loop = new Loop();
  immediateInfo.fill(0);
  timeoutInfo.fill(0);
}

/** False when `action` threw. */
export function guarded(action: () => void): boolean {
  try {
    action();
    return true;
  } catch (error) {
    onUncaught(error);
    asyncHooks().clearDefaultTriggerAsyncId();
    asyncHooks().clearAsyncIdStack();
    setContextFrame(undefined);
    return false;
  }
}

/** One callback from the loop, with the ticks and promise jobs that follow from it. */
export function step(action: () => void): void {
  if (life.isOver) return;
  life.origin = NOWHERE;
  guarded(action);
  while (!life.isOver && !guarded(queues.runNextTicks));
}

/** Milliseconds since the start. They change together with those of the host's clock. */
const nowMs = (): number => Math.floor(life.host.loopUs() / 1_000) - Math.floor(life.startedUs / 1_000);

function scheduleTimer(delayMs: number): void {
  loop.timer?.close();
  loop.timerDueMs = nowMs() + delayMs;
  loop.timer = life.host.after(delayMs * 1_000, runTimers);
}

function runTimers(): void {
  loop.timer?.close();
  loop.timer = null;
  loop.timerDueMs = Infinity;
  let nextMs = 0;
  // The timers behind one that has thrown are still due.
  while (!life.isOver && !guarded(() => (nextMs = callbacks().processTimers(nowMs()))));
  if (nextMs !== 0) scheduleTimer(Math.max(1, Math.abs(nextMs) - nowMs()));
}

export const timersBinding = {
  immediateInfo,
  timeoutInfo,
  getLibuvNow: nowMs,
  scheduleTimer,
  toggleTimerRef(): void {},
  toggleImmediateRef(): void {},
};

function runAll(name: 'finished' | 'closing'): void {
  const actions = loop[name];
  if (actions.length === 0) return;
  loop[name] = [];
  for (const action of actions) step(action);
}

function check(): void {
  runAll('finished');
  if (immediateInfo[COUNT]! > 0) {
    const { processImmediate } = callbacks();
    // The immediates behind one that has thrown run before its ticks.
    step(() => {
      while (!life.isOver && !guarded(processImmediate) && immediateInfo[OUTSTANDING] === 1);
    });
  }
  runAll('closing');
  if (loop.timerDueMs <= nowMs()) step(runTimers);
  loop.isCheckDue = false;
  // An immediate without a reference does not wake the loop by itself.
  if (!hasWork()) isResting = true;
}

let isResting = false;

const hasWork = (): boolean => immediateInfo[REFERENCED]! > 0 || loop.finished.length + loop.closing.length > 0;
const isAlive = (): boolean => life.holds > 0 || timeoutInfo[0]! > 0 || hasWork();

function leave(): void {
  if (!process._exiting) {
    process._exiting = true;
    process.emit('exit', process.exitCode ?? 0);
  }
}

/** Ends a turn: plans the rest of the loop's round, or ends a program that has nothing left to wait for. */
export function endTurn(): void {
  const wasResting = isResting;
  isResting = false;
  if (!isAlive()) step(() => process.emit('beforeExit', process.exitCode ?? 0));
  if (life.isOver) return;
  if (!isAlive()) {
    if (loop.isEvaluating) {
      noteWaits(0);
      process.exitCode ??= UNSETTLED;
    }
    step(leave);
    if (!life.isOver) endWith(process.exitCode ?? 0);
  } else if (!loop.isCheckDue && (hasWork() || (immediateInfo[COUNT]! > 0 && !wasResting))) {
    loop.isCheckDue = true;
    life.host.soon(check);
  }
}
