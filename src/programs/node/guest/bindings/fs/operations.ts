import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { stackless } from '../../runtime/errors.ts';
import { life } from '../../runtime/life.ts';
import { traced } from '../../trace/files.ts';
import { errno } from '../constants.ts';
import { Resource, requestClass } from '../resources.ts';
import { errorOf, Failure, type Path, runLater, runNow, type Steps } from './calls.ts';

/** Each operation of the binding has three forms: synchronous, with a request that is called back, and with a promise. */

export const FSReqCallback = requestClass('FSREQCALLBACK');
export const kUsePromises = Symbol('fs_use_promises_symbol');

export type Operation = (...args: Internal[]) => Steps<unknown>;

/** The paths that an error names. */
function pathsOf(syscall: string, args: readonly unknown[]): Path[] {
  const [first, second] = args as Path[];
  if (typeof first !== 'string' && !ArrayBuffer.isView(first)) return [];
  if (/^mk[ds]temp$/.test(syscall)) return [`${first}XXXXXX`];
  return /^(rename|link|symlink|copyfile)$/.test(syscall) ? [first, second as Path] : [first];
}

function later(
  steps: Steps<unknown>,
  syscall: string,
  args: unknown[],
  done: (error: unknown, result?: unknown) => void,
) {
  runLater(steps, (failure, result) => {
    if (failure === null) done(null, result);
    else done(stackless(() => errorOf(failure, syscall, pathsOf(syscall, args))));
  });
}

export function formsOf(syscall: string, operation: Operation): Internal {
  return (...args: unknown[]): unknown => {
    const request = args.find((each) => each === kUsePromises || each instanceof FSReqCallback);
    const steps = life.host.isRecording ? traced(syscall, args, operation(...args)) : operation(...args);
    if (request instanceof FSReqCallback) {
      later(steps, syscall, args, (error, result) => {
        if (result === undefined) Resource.call(request, 'oncomplete', error);
        else Resource.call(request, 'oncomplete', error, result);
        required('internal/async_hooks').emitDestroy(request.getAsyncId());
      });
      return undefined;
    }
    if (request !== undefined) {
      const { promise, resolve, reject } = Promise.withResolvers();
      later(steps, syscall, args, (error, result) => (error === null ? resolve(result) : reject(error)));
      return promise;
    }
    try {
      return runNow(steps);
    } catch (error) {
      // Synchronous writes report into an object that comes last.
      const report = args.length > 5 && syscall === 'write' ? args.at(-1) : undefined;
      if (!(error instanceof Failure && report)) throw errorOf(error, syscall, pathsOf(syscall, args));
      return void Object.assign(report, { errno: errno(error.code), code: error.code, syscall });
    }
  };
}
