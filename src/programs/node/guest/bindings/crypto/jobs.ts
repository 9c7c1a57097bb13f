import type { Internal } from '../../../outside.ts';
import { binding } from '../../library/library.ts';
import { outside } from '../../outside.ts';
import { inPool, Resource } from '../resources.ts';

/** What a job gives: an error or a result. */
export type CryptoResult = [error: unknown, result: unknown];

/** Round figures of our own for the time that a thread needs, from the arguments of a job. */
const COSTS_US: Readonly<Record<string, (...args: Internal[]) => number>> = {
  PBKDF2Job: (_, __, iterations) => iterations / 4,
  ScryptJob: (_, __, cost, blockSize, parallelism) => (cost * blockSize * parallelism) / 3,
  Argon2Job: (_, __, ___, ____, kibibytes, passes) => kibibytes * passes,
};
const USUAL_US = 30;

/**
 * The class of one of Node's jobs for the thread pool. `prepare` checks the arguments and returns the work, which is
 * done at once. Only its result waits for the simulated pool.
 */
export function jobClass(name: string, prepare: (args: Internal[]) => () => CryptoResult): object {
  const { kCryptoJobSync, kCryptoJobAsync } = outside.binding('crypto');
  return class Job {
    readonly #mode: number;
    readonly #work: () => CryptoResult;
    readonly #costUs: number;
    ondone: Internal;

    constructor(mode: number, ...args: unknown[]) {
      this.#mode = mode;
      this.#work = prepare(args);
      this.#costUs = USUAL_US + (COSTS_US[name]?.(...args) ?? 0);
    }

    run(): unknown {
      const [error, result] = this.#work();
      if (this.#mode === kCryptoJobSync) return [error, result];
      if (this.#mode === kCryptoJobAsync) {
        const request = new Resource('CRYPTOJOB');
        return inPool(this.#costUs, () => Resource.call(request, () => this.ondone(error, result)));
      }
      const { DOMException } = binding('messaging');
      const failure = () =>
        new DOMException('The operation failed for an operation-specific reason', {
          name: 'OperationError',
          cause: error,
        });
      return new Promise((resolve, reject) =>
        inPool(this.#costUs, () => (error ? reject(failure()) : resolve(result))),
      );
    }
  };
}
