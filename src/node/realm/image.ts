import type { Script } from 'node:vm';
import type { HttpKind } from '../syscalls.ts';

/** A program with all its packages, compiled once for any number of lives. */
export interface Image {
  /** The entry file's own name. */
  readonly name: string;
  /** Where it stands on the real machine. */
  readonly folder: string;
  readonly digest: string;
  /** Evaluates to a `Main`. */
  readonly script: Script;
  /** What a realm needs before it. */
  readonly guest: Script;
  readonly http: HttpKind;
  /** Optional packages that it asks for and that are not installed. */
  readonly missing: readonly string[];
  locate(script: string, line: number, column: number): string | null;
}
