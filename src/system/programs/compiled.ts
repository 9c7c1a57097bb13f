import type { Image } from '../../node/realm/image.ts';
import type { AnyProgram } from '../definition/programs.ts';
import type { GivenFile } from './files.ts';

export interface Compiled extends AnyProgram {
  readonly image: Image;
  readonly upgrade: Image | null;
  readonly given: readonly GivenFile[];
  /** What `sqlite` and a journey's `@setup` put on its disk. */
  readonly databases: readonly GivenFile[];
}
