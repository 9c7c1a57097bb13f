import { UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import { type Build, buildFor, INSTALL } from '../../programs/node/sqlite/wasm.ts';

export function requireBuild({ project }: Image): Build {
  const build = buildFor(project.mounts.real(HOME)!);
  if (build !== null) return build;
  throw new UserError('sqlite: the WebAssembly build of SQLite is not installed', `run ${INSTALL}`);
}

/** Undefined if the project in this folder has the build. */
export const commandToInstall = (root: string): string | undefined => (buildFor(root) === null ? INSTALL : undefined);
