import type { FolderNode } from '../kernel/file-nodes.ts';
import type { FunctionCommand } from '../syntax/tree.ts';

/** What a process hands on to the programs that it starts, beside variables and open files. */
export interface Inherited {
  readonly user: string;
  readonly umask: number;
  /** What `cd` found at a path: a process stays in that folder, whatever becomes of its name. */
  readonly entered?: { readonly path: string; readonly folder: FolderNode } | undefined;
  /** Signals that were ignored when the shell began, and that it therefore cannot trap. */
  readonly ignored?: readonly (number | string)[];
  /** Soft and hard limits that `ulimit` has changed. */
  readonly limits: ReadonlyMap<string, readonly [string, string]>;
}

/** How the lines of the text that runs become $LINENO. */
export interface Numbering {
  /** `eval`, traps and substitutions count on from the line of their command. */
  readonly shift: number;
  /** Within a substitution that bash lays out anew before it counts. */
  readonly isRough?: boolean;
}

export interface ShellFunction {
  readonly numbering: Numbering;
  readonly command: FunctionCommand;
  /** The file that defined it. */
  readonly source: string;
  /** `export -f` */
  readonly exported: boolean;
  readonly readonly?: boolean;
}

/** A record that was read, and how the reading ended. */
export interface ReadRecord {
  readonly text: string;
  readonly end: 'delimiter' | 'end' | 'time' | 'full';
}

/** A function that runs, or a file that is sourced. */
export interface Frame {
  readonly name: string;
  readonly source: string;
  /** Where it was called. */
  readonly line: number;
  /** `local -`: the options of `set` that hold again after it. */
  readonly options?: ReadonlySet<string>;
}

/** What `hash` and `complete` keep, by the name of a command. A change makes a new one, so subshells can share it. */
export interface Tables {
  readonly hashed: ReadonlyMap<string, { readonly path: string; readonly hits: number }>;
  readonly completions: ReadonlyMap<string, readonly (readonly [option: string, value: string])[]>;
}
