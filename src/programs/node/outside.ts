import type { Scripts, Sources } from './sources.ts';
import type { HttpKind } from './syscalls.ts';

/** Node's internals have no published types, and their shapes differ between versions. */
// biome-ignore lint/suspicious/noExplicitAny: see above
export type Internal = any;

/** The top-level variables of a file of Node's library, so that they can be put back between process lifetimes. */
export type ReportVariables = (names: string[], read: () => unknown[], write: (values: unknown[]) => void) => void;

/** A file of Node's own library, compiled within a context. */
export type NodeSource = (given: Readonly<Record<string, unknown>>, report: ReportVariables) => void;

/** What the code within a context is given of the real process, once, when the context is made. */
export interface Outside {
  readonly global: typeof globalThis;
  readonly http: HttpKind;
  /** The URL of the folder that holds firedrill's own code. */
  readonly root: string;
  /** The program's own modules. */
  readonly files: Sources;
  readonly scripts: Scripts;
  /** A native binding of the real Node. Only those that are functions of their arguments may be passed on. */
  binding(name: string): Internal;
  /** A module of the real Node's library, public or internal. */
  require(id: string): Internal;
  /** The same module as code for this context; undefined when this Node has none of that name. */
  source(id: string): NodeSource | undefined;
  /** Runs the promise jobs that the context has queued. */
  drain(): void;
}
