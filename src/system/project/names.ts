/** How the files that `init` writes name each other, and the command. */
import { isOnPath } from '../../campaign/started-as.ts';
import { isFile, Package, type Tooling } from './package.ts';

export const CONFIG = 'firedrill.config.ts';
export const JOURNEY = 'firedrill.http';
export const POLICY = 'firedrill.gate.yaml';

export const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;

const EXEC = { npm: 'npx', pnpm: 'pnpm exec', yarn: 'yarn run' } as const;

export const packagedCommand = ({ manager }: Tooling): string => `${EXEC[manager]} firedrill`;

/** For messages. */
export const commandOf = ({ tooling }: { readonly tooling: Tooling }): string =>
  isOnPath() ? 'firedrill' : packagedCommand(tooling);

/** Whether the project's tests and jobs get firedrill as a package. Its package.json may be only for something else. */
export function usesPackage({ installIn }: Tooling): boolean {
  const folders = ['.', installIn].filter((folder) => isFile(`${folder}/package.json`));
  return folders.some((folder) => !isOnPath() || new Package(folder).uses('firedrill') !== undefined);
}
