/** The flags of `init`, and the defaults that every kind of project shares. */
import { existsSync } from 'node:fs';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Header } from '../http/messages.ts';
import type { Tooling } from './package.ts';

export type TestRunner = 'vitest' | 'jest' | 'node';
export type Ci = 'github' | 'gitlab' | 'none';

export interface CiSetting {
  readonly ci: Ci;
  readonly tooling: Tooling;
}

export interface InitOptions {
  readonly name: string | undefined;
  readonly language?: 'go' | 'rust' | 'java' | 'cpp' | 'python' | 'javascript' | undefined;
  readonly workload?: 'log' | 'key-value' | 'register' | 'set' | 'lock' | 'transactions' | 'queue' | 'own' | undefined;
  readonly package: string | undefined;
  /** The path of a Compose file, or `none`. */
  readonly compose?: string | undefined;
  /** The paths of manifests, of a chart or of a kustomization, or `none`, and the files with a chart's values. */
  readonly kubernetes?: readonly string[] | undefined;
  readonly values?: readonly string[] | undefined;
  readonly entry: string | undefined;
  readonly port: number | undefined;
  readonly postgres: boolean | undefined;
  readonly redis: boolean | undefined;
  readonly mongodb?: boolean | undefined;
  readonly mysql?: boolean | undefined;
  /** A path, or `none`; so is `openapi`. */
  readonly migrations: string | undefined;
  readonly openapi: string | undefined;
  /** Variables of the service, and headers of every request, that the project's files do not show. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly headers?: readonly Header[] | undefined;
  readonly runner: TestRunner | undefined;
  readonly ci: Ci | undefined;
  readonly manager: Tooling['manager'] | undefined;
  readonly yes: boolean;
  readonly json: boolean;
}

/** Resolves with what was typed; with '' where nobody can be asked. */
export type Ask = (question: string) => Promise<string>;

export function nameOf(given: string | undefined, project: string): string {
  const own = project.toLowerCase().replace(/^@.*\//, '');
  const name = given ?? own.replace(/[^a-z0-9]+/g, '-').replace(/^[^a-z]+|-$/g, '');
  if (/^[a-z][a-z0-9-]*$/.test(name) && !isBuiltIn(name)) return name;
  if (given === undefined) return 'app';
  throw new UserError(
    `--name ${given} cannot be used`,
    'use lower-case letters, digits and dashes, and no name of a built-in system',
  );
}

export const ciOf = ({ ci }: InitOptions, { root }: Tooling): Ci =>
  ci ?? (existsSync(`${root}/.gitlab-ci.yml`) ? 'gitlab' : 'github');
