import type { Guards } from '../../../engine/guards.ts';
import type { Host } from '../../../sim/api.ts';
import { MINUTE, MS, type Us } from '../../../sim/time.ts';
import type { ClientOptions } from '../../infrastructure/postgres/client.ts';
import type { PipelineEvent } from '../events.ts';
import type { Table } from '../layout.ts';
import type { Rule } from '../rules.ts';
import type { Settings } from '../settings.ts';

/** The files of the installation, where a run has operators who can change them. */
export interface Files {
  /** Unpacks what gzip has packed. */
  read(host: number, path: string): string | null;
  isWritable(host: number, path: string): boolean;
  /** Paths of the files in a folder and below it. */
  below(host: number, folder: string): string[];
  /** Returns what appends to the file, also once it has another name. */
  open(host: number, path: string): (text: string) => void;
}

/** What the pipeline's own programs know beside their host: configuration, names, files and ports. */
export interface Site {
  readonly guards: Guards<Rule>;
  readonly settings: Settings;
  readonly profile: string;
  readonly startWallMs: number;
  readonly tables: readonly Table[];
  readonly files: Files | null;
  /** A container by its name or alias; -1 when there is none. */
  resolve(name: string, from: Host): number;
  /** Takes what only one process of the Docker host can have, until it ends. False when another has it. */
  claim(what: 'port' | 'lock', by: Host): boolean;
  tell(event: PipelineEvent): void;
}

/** The host's wall clock since 1970. */
export function unixUs({ startWallMs }: Pick<Site, 'startWallMs'>, host: Host): Us {
  return startWallMs * MS + host.wallUs();
}

export function loginOf(site: Site, host: Host, user: string, application = user): ClientOptions {
  return { user, application, timeoutUs: MINUTE, server: () => site.resolve('prefect-db', host) };
}
