import type { Diagnosis } from './diagnosis.ts';

/** Stands between the problem and the remedy in the message of an error. */
export const BEFORE_REMEDY = '\n  remedy: ';

/**
 * A mistake of the user: bad arguments, a bad file, an environment that does not let us write. Printed as it stands,
 * exit code 64. `code` tells it from our own bugs without a class test.
 */
export class UserError extends Error {
  readonly code: 'bad-input';
  readonly problem: string;
  readonly remedy: string;
  declare readonly diagnosis?: Diagnosis;
  /** The kind of store whose set-up scripts or migration have failed with this error. */
  declare readonly schemaOf?: string;

  constructor(problem: string, remedy: string, diagnosis?: Diagnosis) {
    super(problem + BEFORE_REMEDY + remedy);
    this.name = 'UserError';
    this.code = 'bad-input';
    this.problem = problem;
    this.remedy = remedy;
    if (diagnosis !== undefined) this.diagnosis = diagnosis;
  }
}

/** Throws an error again, with the note that it came from making the schema of a store. */
export function failSchemaOf(store: string, error: unknown): never {
  throw isUserError(error) ? Object.assign(error, { schemaOf: store }) : error;
}

/**
 * Whether an error is the user's: it says what to do in a `remedy`, as `UserError` and the errors of our
 * file readers do. Errors of Node have a `code` too, so a code alone says nothing.
 */
export function isUserError(error: unknown): error is Error & { readonly remedy: string } {
  if (!(error instanceof Error)) return false;
  return 'remedy' in error && typeof error.remedy === 'string';
}

/** Why the file system refused, in words; the code itself where we have none. */
export function systemReason(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : String(error);
  switch (code) {
    case 'ENOENT':
      return 'there is no such file or folder';
    case 'EISDIR':
      return 'it is a folder';
    case 'ENOTDIR':
      return 'a part of the path is a file, not a folder';
    case 'EACCES':
    case 'EPERM':
      return 'it may not be accessed (permission denied)';
    case 'EROFS':
      return 'the file system is mounted read-only';
    case 'ENOSPC':
      return 'no space is left on the device';
    case 'EFBIG':
      return 'the file would be larger than the system allows (ulimit -f)';
    case 'EDQUOT':
      return 'the disk quota is used up';
    default:
      return `the system says ${code}`;
  }
}

/** Whether a real disk is full. Real servers and compilers say so only in words. */
export function isNoSpace(error: unknown): boolean {
  const { code, message } = Object(error);
  return (
    code === 'ENOSPC' || code === 'EDQUOT' || /no space (is )?left on (the )?device|quota exceeded/i.test(message ?? '')
  );
}

export function noSpaceError(place: string): UserError {
  return new UserError(
    `no space is left for ${place}; this says nothing about the system under test`,
    'free some space there, or set TMPDIR to a folder that has a few hundred megabytes for each worker',
  );
}

/** A further run that meets something unsupported shows nothing, and must not cost the user an explanation. */
export function ignoreUserError(error: unknown): undefined {
  if (!isUserError(error)) throw error;
}

/** Hands an error of the user to `handle`, whose result then takes the place of the work's. Our own errors still pass. */
export function onUserError<Value, Other>(work: () => Value, handle: (error: Error) => Other): Value | Other {
  try {
    return work();
  } catch (error) {
    if (!isUserError(error)) throw error;
    return handle(error);
  }
}

/** For work that must not cost a verdict if its files are damaged or cannot be written. */
export const unlessUserError = <Value, Other>(work: () => Value, otherwise: Other): Value | Other =>
  onUserError(work, () => otherwise);
