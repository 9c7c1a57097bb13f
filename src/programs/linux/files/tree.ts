import type { Project } from '../../kernel/overlay.ts';
import type { Entry } from './open-file.ts';

/** The files below a host's disk, as Linux programs see them: those of the machine, or those of an image. */
export interface Tree extends Project {
  /** The real paths of the executables and libraries that have been loaded, by the paths that programs use. */
  readonly loaded: Map<string, string>;
  /** The same for all real files that have been opened, such as scripts and JAR files. */
  readonly opened: Map<string, string>;
  /** `path` has no symbolic link before its last name. */
  entry(path: string): Entry | null;
}
