import type { Diagnosis } from '../../../../plan/diagnosis.ts';
import { NOT_SIMULATED } from '../../sources.ts';
import { coded } from './errors.ts';
import { type Callback, life } from './life.ts';
import { here } from './sites.ts';

/** Records a use of something that is not simulated, and returns the error to give to the program. */
export function unsupportedError(what: string, site: string = here(), diagnosis?: Diagnosis): Error {
  life.host.unsupported(what, site, diagnosis);
  return coded(NOT_SIMULATED, `${what} is not simulated`);
}

/**
 * Throws an error that the program may catch, because libraries probe for child processes, workers and addons.
 * The result lists the use. If the program dies of the error, the run ends as unsupported.
 */
export function unsupported(what: string, site?: string, diagnosis?: Diagnosis): never {
  throw unsupportedError(what, site, diagnosis);
}

/** Unsupported functions of a module. Those that are given a callback report the error to it. */
export function unsupportedAll(name: string, members: string, takesCallbacks = true): object {
  const standIn = (member: string) =>
    function denied(...args: unknown[]) {
      const error = unsupportedError(`${name}.${member}`);
      const callback = args.at(-1);
      if (!takesCallbacks || typeof callback !== 'function') throw error;
      globalThis.process.nextTick(callback as Callback, error, '', '');
    };
  return Object.fromEntries(members.split(' ').map((member) => [member, standIn(member)]));
}
