/** The library has no start of its own, so it makes the check of src/cli/main.ts before its first run. */
import { UserError } from '../../plan/user-error.ts';

/**
 * The oldest Node of `engines` in package.json. A test keeps the two equal. Earlier releases of Node 26 have other internals,
 * and their `node:sqlite` rejects `undefined`, which the simulated one binds as NULL.
 */
export const NODE_MIN = '26.10.0';

export function requireCurrentNode(version: string = process.versions.node): void {
  const [[major, minor], [majorMin, minorMin]] = [numbersOf(version), numbersOf(NODE_MIN)];
  if ((major! - majorMin! || minor! - minorMin!) >= 0) return;
  throw new UserError(
    `Node ${version} is too old, at least ${NODE_MIN} is needed`,
    '`npm install --save-dev node` installs a current one in your project; npx and npm scripts then use it',
  );
}

const numbersOf = (version: string): number[] => version.split('.').map(Number);
