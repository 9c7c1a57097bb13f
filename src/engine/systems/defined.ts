import type { System } from '../system.ts';

/** The key under which a user's definition keeps what makes a system of it. */
const PREPARE = Symbol.for('firedrill.prepare');
const CONFIG = Symbol.for('firedrill.config');
const COPY = Symbol.for('firedrill.copy');
/** The folder of this copy of firedrill. */
const ownCopy = (): string => new URL('../../..', import.meta.url).href;

export interface Defined {
  readonly name: string;
}

export function isDefined(value: unknown): value is Defined {
  return PREPARE in Object(value);
}

/** Whether the run without faults is made anew, may be one that an earlier process has kept, or is not needed. */
export type BaselineUse = 'fresh' | 'kept' | 'none';

/** Defining costs nothing: programs are read and bundled when they are first needed, and once. */
export function defined(name: string, prepare: (use: BaselineUse) => Promise<System>): Defined {
  const systems: Partial<Record<BaselineUse, Promise<System>>> = {};
  const once = (use: BaselineUse = 'kept'): Promise<System> => systems.fresh ?? (systems[use] ??= prepare(use));
  const config = fileInStack(/firedrill\.config\.[cm]?[jt]s/);
  return Object.assign({ name }, { [PREPARE]: once, [CONFIG]: config, [COPY]: ownCopy() });
}

export const isOfOtherCopy = (system: Defined): boolean => Reflect.get(system, COPY) !== ownCopy();

/** The config that a system comes from, if it does: commands can then load the system, too. */
export function configOf(system: Defined): string | undefined {
  return Reflect.get(system, CONFIG);
}

export function setConfigOf(system: Defined, file: string): void {
  Reflect.set(system, CONFIG, file);
}

/** The nearest file among the callers whose name ends in `ending`. */
export function fileInStack(ending: RegExp): string | undefined {
  const place = new RegExp(`(?:\\(|at (?:async )?)(file://)?(/.*?${ending.source})\\b`);
  const [, scheme, path] = place.exec(new Error().stack ?? '') ?? [];
  return scheme === undefined ? path : decodeURIComponent(path!);
}

/** Undefined for anything that {@link defined} has not made. */
export function prepared(value: unknown, use?: BaselineUse): Promise<System> | undefined {
  return Object(value)[PREPARE]?.(use);
}
