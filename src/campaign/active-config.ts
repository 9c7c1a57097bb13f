import type { ConfigFiles } from './config-files.ts';

/** The config that the running command uses. */
export interface ActiveConfig {
  readonly file: string;
  /** It was found in the project, and not given with `--config`. */
  readonly isFound: boolean;
  /** As they were just before it was loaded. */
  readonly files?: ConfigFiles;
  /** Why it cannot be used. A command that turns out to need it throws this. */
  readonly problem?: Error;
}

let active: ActiveConfig | undefined;

export function activeConfig(): ActiveConfig | undefined {
  return active;
}

/** Workers find the file in the environment that they inherit. They must not load a config that the command has not. */
export function setActiveConfig(config: ActiveConfig | undefined): void {
  active = config;
  if (config === undefined || config.problem !== undefined) delete process.env['FIREDRILL_CONFIG'];
  else process.env['FIREDRILL_CONFIG'] = config.file;
}
