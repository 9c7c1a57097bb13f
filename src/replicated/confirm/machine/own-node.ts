/** The Node that runs this process also runs the Node programs of the hosts, wherever it is installed. */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';
import type { Schedule } from '../schedule.ts';
import { isShown, type Mount } from './file-tree.ts';

/** As on a host, it gets none of our variables. */
const startNode = (env: Record<string, string>): SpawnSyncReturns<string> =>
  spawnSync(process.execPath, ['--version'], { env, encoding: 'utf8' });

export function requireOwnNode({ hosts }: Schedule): void {
  if (hosts.every(({ programs }) => programs.every(({ entry }) => entry === undefined))) return;
  const { status, stderr, error } = startNode({});
  if (status === 0) return;
  throw new UserError(
    `real runs need a Node that starts without variables such as LD_LIBRARY_PATH: ${error?.message ?? stderr.trim()}`,
    'run the command with another Node, such as that of nodejs.org',
  );
}

/** The executable and its libraries, each where the loader looks for it. The rest of their folders stays out of sight. */
export function ownNodeMounts(): Mount[] {
  // With this variable the loader only lists the libraries, as it does for ldd.
  const listed = startNode({ LD_TRACE_LOADED_OBJECTS: '1' }).stdout.matchAll(/^\t(?:.* => )?(\/.*) \(0x\w+\)$/gm);
  return [process.execPath, ...[...listed].map(([, path]) => path!)].map((path): Mount => {
    const real = realpathSync.native(path);
    return [real, isShown(resolve(path)) ? real : resolve(path)];
  });
}
