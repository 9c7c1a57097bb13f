import type { Internal } from '../../outside.ts';
import { required } from '../library/library.ts';
import { onReset } from '../library/variables.ts';
import { outside } from '../outside.ts';
import { runPromiseJobs } from '../runtime/contexts.ts';
import { type Callback, life, perLife } from '../runtime/life.ts';
import { guarded, loop } from '../runtime/loop.ts';

/** The bindings below ticks, promise jobs and `node:async_hooks`. */

/** What Node's library wants to hear from V8 while the program has its turn. */
export const listeners = {
  onRejection: (() => {}) as Callback,
  /** As `v8.promiseHooks.createHook` takes them; null unless the program has enabled a hook. */
  promiseHooks: null as object | null,
  stopPromiseHooks: null as (() => void) | null,
};

/** Hooks on promises are the real process's, and slow all of its promises, so they last for one turn. */
export function watchPromises(isOn: boolean): void {
  listeners.stopPromiseHooks?.();
  const { promiseHooks } = listeners;
  listeners.stopPromiseHooks =
    isOn && promiseHooks ? outside.require('v8').promiseHooks.createHook(promiseHooks) : null;
}

export function taskQueueBinding(): object {
  const { promiseRejectEvents } = outside.binding('task_queue');
  const tickInfo = new Uint8Array(2);
  const [done, { then }] = [Promise.resolve(), Promise.prototype];
  // A promise without a constructor is not asked for its species, which a program could have replaced.
  Object.defineProperty(done, 'constructor', { value: undefined });
  onReset(() => tickInfo.fill(0));
  return {
    tickInfo,
    promiseRejectEvents,
    runMicrotasks: runPromiseJobs,
    enqueueMicrotask: (action: Callback) => void then.call(done, () => void guarded(action)),
    setTickCallback(): void {},
    setPromiseRejectCallback: (callback: Callback) => (listeners.onRejection = callback),
  };
}

const destroyed = perLife((): number[] => []);

function reportDestroyed(): void {
  for (const id of destroyed().splice(0)) required('internal/async_hooks').nativeHooks.destroy(id);
}

export function asyncWrapBinding(): object {
  const { constants, Providers, async_hook_fields: realFields } = outside.binding('async_wrap');
  const { kStackLength, kExecutionAsyncId, kTriggerAsyncId, kAsyncIdCounter, kDefaultTriggerAsyncId } = constants;
  const fields = new Uint32Array(realFields.length);
  const ids = new Float64Array(4);
  const resources: unknown[] = [];
  const clearAsyncIdStack = (): void => {
    resources.length = fields[kStackLength] = ids[kExecutionAsyncId] = ids[kTriggerAsyncId] = 0;
  };
  const reset = (): void => {
    fields.fill(0);
    clearAsyncIdStack();
    ids[kAsyncIdCounter] = 1;
    ids[kDefaultTriggerAsyncId] = -1;
    listeners.promiseHooks = null;
  };
  reset();
  onReset(reset);
  const binding = {
    constants,
    Providers,
    async_hook_fields: fields,
    async_id_fields: ids,
    async_ids_stack: new Float64Array(32),
    execution_async_resources: resources,
    clearAsyncIdStack,
    /** Called when the stack is full. */
    pushAsyncContext(id: number, trigger: number): void {
      const larger = new Float64Array(2 * binding.async_ids_stack.length);
      larger.set(binding.async_ids_stack);
      binding.async_ids_stack = larger;
      required('internal/async_hooks').pushAsyncContext(id, trigger, resources[fields[kStackLength]!]);
    },
    /** Called when the stack is not as expected, which follows an error that a program has caught. */
    popAsyncContext: (): boolean => required('internal/async_hooks').popAsyncContext(ids[kExecutionAsyncId]),
    executionAsyncResource(): void {},
    setCallbackTrampoline(): void {},
    registerDestroyHook(): void {},
    queueDestroyAsyncId(id: number): void {
      if (!life.isOver && destroyed().push(id) === 1) loop.finished.push(reportDestroyed);
    },
    setPromiseHooks(init: Internal, before: Internal, after: Internal, settled: Internal): void {
      listeners.promiseHooks = init || before || after || settled ? { init, before, after, settled } : null;
      watchPromises(true);
    },
  };
  return binding;
}
