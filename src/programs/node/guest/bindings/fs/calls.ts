import { posix } from 'node:path';
import { type FileCall, type FileCalls, KILLED } from '../../../../kernel/calls.ts';
import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { endIfKilled } from '../../runtime/ending.ts';
import { life } from '../../runtime/life.ts';
import { errno } from '../constants.ts';
import { inPool } from '../resources.ts';

/** An operation of `node:fs`, written once as the calls that it makes: it can be run at once, or a call a turn. */
export type Steps<Result = void> = Generator<FileCall, Result, unknown>;

export type Path = string | Uint8Array;

/** A call has failed. It becomes one of Node's errors where the operation's name and paths are known. */
export class Failure {
  readonly code: string;
  readonly syscall: string | undefined;

  constructor(code: string, syscall?: string) {
    this.code = code;
    this.syscall = syscall;
  }
}

export const textOf = (path: Path): string =>
  typeof path === 'string' ? path : required('buffer').Buffer.from(path).toString();

export function absolute(path: Path): string {
  const text = textOf(path);
  if (text === '') throw new Failure('ENOENT');
  return posix.resolve(life.folder, text);
}

export function* call<Name extends keyof FileCalls>(
  name: Name,
  ...args: Parameters<FileCalls[Name]>
): Steps<Exclude<ReturnType<FileCalls[Name]>, string>> {
  const result = yield [name, ...args] as unknown as FileCall;
  if (typeof result === 'string') throw new Failure(result);
  return result as Exclude<ReturnType<FileCalls[Name]>, string>;
}

/** The result of `steps`, or undefined if they fail with one of `codes`. */
export function* unless<Result>(codes: string, steps: Steps<Result>): Steps<Result | undefined> {
  try {
    return yield* steps;
  } catch (error) {
    if (error instanceof Failure && codes.split(' ').includes(error.code)) return undefined;
    throw error;
  }
}

export function errorOf(error: unknown, syscall: string, paths: readonly Path[]): Internal {
  if (!(error instanceof Failure)) return error;
  const [path, dest] = paths.map(textOf);
  const { UVException } = required('internal/errors');
  const made = new UVException({
    errno: errno(error.code),
    code: error.code,
    syscall: error.syscall ?? syscall,
    path,
    dest,
  });
  // The binding's own errors have these keys only, and are plain errors.
  for (const key of ['path', 'dest']) if (made[key] === undefined) delete made[key];
  return Object.setPrototypeOf(made, Error.prototype);
}

export function runNow<Result>(steps: Steps<Result>): Result {
  let step = steps.next();
  while (!step.done) {
    const result = life.host.fileNow(step.value);
    endIfKilled(result === KILLED);
    step = steps.next(result);
  }
  return step.value;
}

/** Wrong arguments throw at once; all else goes to `done`, in a later turn. */
export function runLater(steps: Steps<unknown>, done: (error: unknown, result?: unknown) => void): void {
  const go = (result: unknown, isFirst: boolean): void => {
    let step: IteratorResult<FileCall, unknown>;
    try {
      step = steps.next(result);
    } catch (error) {
      if (isFirst && !(error instanceof Failure)) throw error;
      if (isFirst) inPool(1, () => done(error));
      else done(error);
      return;
    }
    if (step.done && isFirst) inPool(1, () => done(null, step.value));
    else if (step.done) done(null, step.value);
    else {
      life.holds++;
      life.host.fileLater(step.value, (answer) => {
        life.holds--;
        go(answer, false);
      });
    }
  };
  go(undefined, true);
}
