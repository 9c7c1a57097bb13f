import type { Image } from '../../programs/node/realm/image.ts';
import type { AnyProgram } from '../definition/programs.ts';
import type { GivenFile } from './files.ts';

/** For a program from a container image, `command` is the whole command line, with the entrypoint. */
export interface Compiled extends Omit<AnyProgram, 'image'> {
  /** The program as the definition has it. */
  readonly defined: AnyProgram;
  readonly image: Image;
  readonly upgrade: Image | null;
  readonly given: readonly GivenFile[];
  /** What `sqlite` and a journey's `@setup` put on its disk. */
  readonly databases: readonly GivenFile[];
}
