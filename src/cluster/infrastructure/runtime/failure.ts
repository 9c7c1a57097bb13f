/**
 * What a service is expected to cope with: a call that timed out, a statement that was refused, a full disk. It is no
 * `Error`, since an outage throws thousands and their stacks would cost more than the rest of the run.
 */
export class Failure {
  /** `ECONNREFUSED`, `ECONNRESET`, `ETIMEDOUT`, `ENOSPC`, {@link NOT_MODELLED}, or a code of the service that answered. */
  readonly code: string;
  readonly message: string;

  constructor(code: string, message: string) {
    this.code = code;
    this.message = message;
  }

  /** No answer came: what was asked may have happened, or may still happen. */
  get isUncertain(): boolean {
    return this.code === 'ETIMEDOUT' || this.code === 'ECONNRESET';
  }

  get isOfNetwork(): boolean {
    return this.isUncertain || this.code === 'ECONNREFUSED';
  }
}

/** The real service does this and the model does not; the message names it. */
export const NOT_MODELLED = 'not-modelled';

export function unmodelled(what: string): never {
  throw new Failure(NOT_MODELLED, what);
}

/** For a `catch`: the failure that was thrown. Anything else is thrown on. */
export function failureOf(thrown: unknown): Failure {
  if (thrown instanceof Failure) return thrown;
  throw thrown;
}
