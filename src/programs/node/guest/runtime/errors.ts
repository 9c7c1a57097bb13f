import type { Diagnosis } from '../../../../plan/diagnosis.ts';
import { life } from './life.ts';
import { here } from './sites.ts';

export function coded(code: string, message: string, Kind: new (message: string) => Error = Error): Error {
  return Object.assign(new Kind(message), { code });
}

/** For errors that the network or a timer causes: no line of the program is on the stack, and to take it is dear. */
export function stackless(make: () => Error): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = make();
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

/** Ends the run, whether the program catches this or not: what followed would prove nothing. */
export function refuse(what: string, remedy?: string, diagnosis?: Diagnosis): never {
  life.host.refuse(what, here(), remedy, diagnosis);
  life.isOver = true;
  throw new Error(`${what} is not simulated`);
}

/** Stands for a function or class that may be imported and extended, but not called. */
export function refusing(what: string, remedy?: string): () => never {
  return function refused() {
    refuse(what, remedy);
  };
}
