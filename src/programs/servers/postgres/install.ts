import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';
import { findBinary, versionOf, type Wanted } from '../../toolchain/binaries.ts';
import { keepCached, restoreCached } from '../../toolchain/cached.ts';
import { nativePart } from '../../toolchain/compile.ts';
import type { PartName } from '../../toolchain/native-parts.ts';
import { Daemon } from '../daemon.ts';
import { serverFolder } from '../folder.ts';
import { configText, fixedOptions, type Settings } from './settings.ts';

export const POSTGRES: Wanted = {
  title: 'PostgreSQL',
  names: ['postgres'],
  variable: 'FIREDRILL_POSTGRES',
  folders: [
    '/usr/lib/postgresql/1[5-8]/bin',
    '/usr/pgsql-1[5-8]/bin',
    '/home/linuxbrew/.linuxbrew/opt/postgresql@*/bin',
  ],
  packages: { apt: 'postgresql', dnf: 'postgresql-server', brew: 'postgresql@18', conda: 'postgresql' },
};

const MAJORS = [15, 16, 17, 18];
const NOBODY = { uid: 65_534, gid: 65_534 };
const INITDB = ['--username=postgres', '--auth=trust', '--no-sync', '--encoding=UTF8', '--wal-segsize=1'];

/** A PostgreSQL of the real machine, with a temporary folder for its data. */
export interface Installed {
  readonly version: string;
  readonly daemon: Daemon;
  /** Replaces the data folder by an empty database. */
  wipe(): void;
  /** Of the data folder. Each run of `initdb` gives another, and their files must not be mixed. */
  identifier(): string;
}

export function install(bin: string | undefined, settings: Settings): Installed {
  if (process.platform !== 'linux')
    throw new UserError(
      `postgres() needs Linux to run a real PostgreSQL, and this is ${process.platform}`,
      "run the tests in a Linux container, or choose postgres({ engine: 'pglite' }), which tests no races between transactions",
    );
  const binary = realpathSync(findBinary(POSTGRES, bin));
  const version = versionOf(binary);
  const major = Number.parseInt(version, 10);
  if (!MAJORS.includes(major))
    throw new UserError(
      `${binary} is PostgreSQL ${version}, and firedrill supports 15 to 18`,
      `install one of these, and set ${POSTGRES.variable} to its folder`,
    );
  const options = fixedOptions(settings, major);
  const folder = serverFolder();
  const library = (name: PartName): string => nativePart(name, folder);
  // PostgreSQL does not run as root.
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(folder, NOBODY.uid, NOBODY.gid);
  const user = isRoot && worksForNobody(binary, folder) ? NOBODY : undefined;
  const disguise = isRoot && user === undefined ? [library('notRoot')] : [];
  // Without LD_BIND_NOW each backend would look up the same symbols again.
  const env = { LD_PRELOAD: [library('postgres'), ...disguise].join(':'), LD_BIND_NOW: '1' };
  const command = [binary, '-D', '/proc/self/cwd', ...options];
  const daemon = new Daemon({ title: 'PostgreSQL', folder, command, env, user, readyFiles: ['control'] });
  const forInitdb = () => ({
    ...user,
    cwd: folder,
    env: { LD_PRELOAD: [library('initdb'), ...disguise].join(':') },
  });
  const wipeAndConfigure = (): void => {
    wipe(binary, version, folder, forInitdb, isRoot);
    appendFileSync(join(folder, 'data/postgresql.conf'), configText(settings));
    appendFileSync(join(folder, 'data/pg_hba.conf'), 'host all all all trust\n');
  };
  const identifier = () => readFileSync(join(folder, 'data/global/pg_control')).toString('hex', 0, 8);
  return { version, daemon, wipe: wipeAndConfigure, identifier };
}

function worksForNobody(binary: string, folder: string): boolean {
  return spawnSync('/bin/sh', ['-c', 'cd "$1" && exec "$0" --version', binary, folder], NOBODY).status === 0;
}

/** `initdb` takes a second, so its result is cached. */
function wipe(
  binary: string,
  version: string,
  folder: string,
  forInitdb: () => SpawnSyncOptions,
  isRoot: boolean,
): void {
  const data = join(folder, 'data');
  for (const name of ['data', 'saved', 'clients']) rmSync(join(folder, name), { recursive: true, force: true });
  const key = hash('sha256', JSON.stringify([binary, statSync(binary).mtimeMs, INITDB])).slice(0, 16);
  const cached = `database-${version}-${key}`;
  const isCached = restoreCached(cached, data);
  if (isCached) chmodSync(data, 0o700);
  else mkdirSync(data, 0o700);
  for (const name of isRoot ? ['', ...readdirSync(data, { recursive: true, encoding: 'utf8' })] : [])
    chownSync(join(data, name), NOBODY.uid, NOBODY.gid);
  if (isCached) return;
  const initdb = join(dirname(binary), 'initdb');
  const how = forInitdb();
  const run = (locale: string) => spawnSync(initdb, ['-D', data, `--locale=${locale}`, ...INITDB], how);
  const first = run('C.UTF-8');
  const { status, error, stderr } = first.status === 0 ? first : run('C');
  if (status !== 0)
    throw new UserError(
      `${initdb} fails: ${error?.message ?? `${stderr}`.trim()}`,
      'check that the whole server package is installed, and that this user is listed in /etc/passwd',
    );
  keepCached(cached, data);
}
