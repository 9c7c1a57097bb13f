import { outside } from '../outside.ts';
import { life, perLife } from './life.ts';

/** The further `vm` contexts in which a program has run code. Each has a queue of promise jobs of its own. */
export const furtherContexts = perLife(() => {
  life.hasContexts = true;
  return new Set<object>();
});

let nothing: { runInContext(context: object): void } | undefined;

/** Runs the promise jobs of the program. A job of one context can queue one in another. */
export function runPromiseJobs(): void {
  outside.drain();
  if (life?.hasContexts !== true) return;
  nothing ??= new (outside.require('vm').Script)('');
  let hasRun = true;
  // V8 does not say whether a queue is empty.
  const stop = outside.require('v8').promiseHooks.onBefore(() => (hasRun = true));
  try {
    while (hasRun) {
      hasRun = false;
      for (const context of furtherContexts()) nothing!.runInContext(context);
      outside.drain();
    }
  } finally {
    stop();
  }
}
