import type { InspectOptions } from './inspect.ts';
import type { PartOptions } from './part.ts';

export interface ReplayOptions extends InspectOptions, PartOptions {
  readonly bundle: string;
  /** Runs the plan and explains it anew, whether or not the bundle has a recording. */
  readonly rerun?: boolean;
  /** True runs only the programs of the pack, and false only those of this machine. */
  readonly pack?: boolean;
  /** Shows records around the failure in place of the explanation. */
  readonly raw?: boolean;
  /** Shows the system calls of Linux programs in place of the explanation. */
  readonly strace?: boolean;
  /** The most runs in which another build is searched for the failure. */
  readonly runs?: number | undefined;
  readonly forMs?: number | undefined;
  readonly jobs?: number | undefined;
  readonly resume?: boolean;
  readonly json: boolean;
  /** Writes what the clients called and were answered to this file. */
  readonly history?: string;
  /** Only makes the bundle's recording. */
  readonly record?: boolean;
}

/** The options once `--node` has been looked up among the hosts. */
export type HostOptions = ReplayOptions & { readonly node: number | null };
