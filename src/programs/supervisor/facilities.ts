import type { FileChanges } from '../kernel/file-changes.ts';
import type { Names } from '../kernel/names.ts';
import type { SendWatcher } from '../kernel/send-watcher.ts';
import { STATE_PATH, STATE_VARIABLE } from '../kernel/state-file.ts';
import { ASSERTION_VARIABLES } from '../linux/debugging/assertion-file.ts';
import type { LinuxConditions, Surroundings } from '../linux/surroundings.ts';
import type { Children } from './children.ts';
import type { RunContext, Unit } from './unit.ts';

/** What the run decides about a host's disk, name server and threads. */
export interface Conditions extends LinuxConditions {
  /** Whether unsynced changes reach the disk by themselves after about 30 s. */
  readonly writesBack: boolean;
  readonly sends?: SendWatcher | undefined;
}

/** What a run may know about names, beside those of its hosts. */
export interface Naming {
  readonly names?: Names;
  /** Where a platform calls a host otherwise than the definition does. */
  hostnameOf?(host: number): string | undefined;
}

/** What the programs of a host share. */
export interface Facilities extends Omit<Surroundings, 'around' | 'conditions'> {
  readonly units: readonly Unit[];
  readonly around: RunContext & Naming & { answer?(host: number, question: string): string };
  readonly conditions: Conditions;
  readonly changes: FileChanges;
  readonly ready: (() => void)[];
  readonly children: Children;
  unixMs(): number;
  kill(pid: number, signal: string): boolean;
  ended(unit: Unit, code: number): void;
}

/** Whether a program belongs to a node of a cluster, so that the ends of all its children are judged. */
export const isOfNode = ({ around }: Facilities, unit: Unit): boolean =>
  unit.isService === true && !unit.isProbe && around.crashes.hasWorkload;

/** The environment of a program's next life. The hook is added here, because a new release replaces all other variables. */
export function variablesOf({ around, conditions }: Facilities, { env, isService }: Unit): Unit['env'] {
  // A line that waits in a buffer until its process is killed would never be checked.
  const own = { ...(around.crashes.hasFatalLines && { PYTHONUNBUFFERED: '1' }), ...around.withSettings(env) };
  return isService && conditions.onStateLine !== undefined ? { ...own, [STATE_VARIABLE]: STATE_PATH } : own;
}

/** A child has only what its parent passes on. */
export const nodeVariablesOf = (host: Facilities, unit: Unit): Unit['env'] => ({
  ...(!unit.birth && ASSERTION_VARIABLES),
  ...variablesOf(host, unit),
});
