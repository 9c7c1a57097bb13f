import { HOME } from '../../kernel/calls.ts';
import type { Image } from '../../node/realm/image.ts';
import { type Build, buildFor, INSTALL } from '../../node/sqlite/wasm.ts';
import { UserError } from '../../plan/user-error.ts';

export function requireBuild({ project }: Image): Build {
  const build = buildFor(project.mounts.real(HOME)!);
  if (build !== null) return build;
  throw new UserError('sqlite: the WebAssembly build of SQLite is not installed', `run ${INSTALL}`);
}

/** Undefined if the project in this folder has the build. */
export const commandToInstall = (root: string): string | undefined => (buildFor(root) === null ? INSTALL : undefined);
