import type { Script } from 'node:vm';
import type { Commands } from '../../linux/surroundings.ts';
import type { Code } from '../loading/code.ts';
import type { Project } from '../loading/project.ts';
import type { HttpKind } from '../syscalls.ts';

/** A program with all its packages. Each file is compiled when it is first loaded, once for any number of lives. */
export interface Image {
  /** The entry file's own name. */
  readonly name: string;
  /** The entry file's path as the program sees it. */
  readonly path: string;
  /** The working folder. */
  readonly folder: string;
  readonly project: Project;
  /** The Linux programs that it runs in the place of an entry file, or may start. */
  readonly commands?: Commands;
  readonly code: Code;
  /** The packages that stay loaded from one life to the next. */
  readonly keep: readonly string[];
  /** Of the files that it has loaded so far. */
  readonly digest: string;
  /** What a realm needs before it. */
  readonly guest: Script;
  readonly http: HttpKind;
  locate(script: string, line: number, column: number): string | null;
}
