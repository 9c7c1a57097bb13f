/**
 * Tells a crash of firedrill from an exception of a modelled process. Both end a handler in the same way, because a
 * handler calls into the world and into checkers. Each class that a handler may call marks the errors that leave it.
 */
import { SimulatorBug } from './api.ts';

const OWN = Symbol('thrown by firedrill itself');

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Marks whatever these methods of a class throw. */
export function markErrorsOf<Instance extends object>(
  { prototype }: { readonly prototype: Instance },
  names: readonly (keyof Instance & string)[],
): void {
  const methods = prototype as Record<string, Method>;
  for (const name of names) methods[name] = marking(methods[name]!);
}

function marking(method: Method): Method {
  return function (...args) {
    try {
      return method.apply(this, args);
    } catch (error) {
      throw Object.defineProperty(Object(error), OWN, { value: true });
    }
  };
}

export const isOwnError = (error: unknown): boolean => error instanceof SimulatorBug || OWN in Object(error);
