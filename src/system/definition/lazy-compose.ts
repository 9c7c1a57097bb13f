import { createRequire } from 'node:module';
import { extname } from 'node:path';
import type * as Compose from './compose.ts';
import type { Entry } from './programs.ts';

/** The services and jobs of a Compose file, or of several that are merged, for `defineSystem` (docs/reference/images.md). */
export function compose(files: Entry | readonly Entry[], options: Compose.ComposeOptions = {}): Compose.Composed {
  // Other configs need not wait for the reader to load.
  const { composed, projectOf }: typeof Compose = createRequire(import.meta.url)(
    `./compose${extname(import.meta.url)}`,
  );
  return composed(projectOf(files, options), options);
}
