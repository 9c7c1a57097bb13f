/** How the files that `init` writes name each other, and the command. */
import type { Tooling } from './package.ts';

export const CONFIG = 'firedrill.config.ts';
export const JOURNEY = 'firedrill.http';
export const POLICY = 'firedrill.gate.yaml';

export const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;

const EXEC = { npm: 'npx', pnpm: 'pnpm exec', yarn: 'yarn run' } as const;

export const commandOf = ({ tooling }: { readonly tooling: Tooling }): string => `${EXEC[tooling.manager]} firedrill`;
