import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { cacheFolder } from '../../node/cache-folder.ts';
import { UserError } from '../../plan/user-error.ts';
import { findBinary, versionOf, type Wanted } from '../binaries.ts';
import { compileLibrary } from '../compile.ts';
import { Daemon } from '../daemon.ts';
import { serverFolder } from '../folder.ts';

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
const SOURCES = ['postmaster.c', 'backend.c', 'world.c', 'files.c', 'preload.h'];
const NOBODY = { uid: 65_534, gid: 65_534 };
const INITDB = ['--username=postgres', '--auth=trust', '--no-sync', '--encoding=UTF8', '--wal-segsize=1'];

/** Lock-step depends on these. They keep every other process from starting, and every backend from waiting for one. */
const FIXED: Readonly<Record<string, string>> = {
  listen_addresses: '',
  port: '5432',
  unix_socket_directories: '@firedrill',
  autovacuum: 'off',
  max_worker_processes: '0',
  max_parallel_workers_per_gather: '0',
  max_parallel_maintenance_workers: '0',
  max_logical_replication_workers: '0',
  max_wal_senders: '0',
  max_wal_size: '1TB',
  wal_recycle: 'off',
  archive_mode: 'off',
  synchronous_standby_names: '',
  logging_collector: 'off',
  log_startup_progress_interval: '0',
  dynamic_shared_memory_type: 'mmap',
  shared_memory_type: 'mmap',
  huge_pages: 'off',
  io_method: 'sync',
  ssl: 'off',
  // A crash kills processes and not the real machine, so nothing has to reach the real disk.
  fsync: 'off',
};

/** These only make it fast, small and the same on every machine. */
const DEFAULTS: Readonly<Record<string, string>> = {
  shared_buffers: '4MB',
  min_dynamic_shared_memory: '2MB',
  wal_level: 'minimal',
  wal_init_zero: 'off',
  full_page_writes: 'off',
  jit: 'off',
  timezone: 'UTC',
  log_timezone: 'UTC',
  log_min_messages: 'fatal',
  log_checkpoints: 'off',
  update_process_title: 'off',
};

/** A PostgreSQL of the real machine, with a temporary folder for its data. */
export interface Installed {
  readonly version: string;
  readonly daemon: Daemon;
  /** Replaces the data folder by an empty database. */
  wipe(): void;
}

export function connectionsMax(settings: Readonly<Record<string, unknown>>): number {
  return Number(settings['max_connections'] ?? 100);
}

export function install(
  bin: string | undefined,
  settings: Readonly<Record<string, string | number | boolean>>,
): Installed {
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
  const fixed = Object.keys(settings).find((name) => Object.hasOwn(FIXED, name.toLowerCase()));
  if (fixed !== undefined) throw new UserError(`postgres: settings: ${fixed} cannot be changed`, 'take it out');
  // One more connection is kept for firedrill's own statements. The simulated host enforces the user's limit.
  const slots = {
    max_connections: connectionsMax(settings) + 1,
    superuser_reserved_connections: Number(settings['superuser_reserved_connections'] ?? 3) + 1,
  };
  const options = Object.entries({ ...DEFAULTS, ...settings, ...slots, ...FIXED })
    .filter(([name]) => name !== 'io_method' || major >= 18)
    .flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  const folder = serverFolder();
  const library = (...names: string[]): string =>
    compileLibrary(
      names.map((name) => new URL(`./preload/${name}`, import.meta.url)),
      folder,
    );
  // PostgreSQL does not run as root.
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(folder, NOBODY.uid, NOBODY.gid);
  const user = isRoot && worksForNobody(binary, folder) ? NOBODY : undefined;
  const disguise = isRoot && user === undefined ? [library('not-root.c')] : [];
  // Without LD_BIND_NOW each backend would look up the same symbols again.
  const env = { LD_PRELOAD: [library(...SOURCES), ...disguise].join(':'), LD_BIND_NOW: '1' };
  const command = [binary, '-D', join(folder, 'data'), ...options];
  const daemon = new Daemon({ title: 'PostgreSQL', folder, command, env, user, readyFiles: ['control'] });
  const how = { ...user, cwd: folder, env: { LD_PRELOAD: disguise.join() } };
  return { version, daemon, wipe: () => wipe(binary, version, how, isRoot) };
}

function worksForNobody(binary: string, folder: string): boolean {
  return spawnSync('/bin/sh', ['-c', 'cd "$1" && exec "$0" --version', binary, folder], NOBODY).status === 0;
}

/** `initdb` takes a second, so its result is cached. */
function wipe(binary: string, version: string, how: SpawnSyncOptions & { cwd: string }, isRoot: boolean): void {
  const data = join(how.cwd, 'data');
  for (const name of ['data', 'saved', 'clients']) rmSync(join(how.cwd, name), { recursive: true, force: true });
  const key = hash('sha256', JSON.stringify([binary, statSync(binary).mtimeMs, INITDB])).slice(0, 16);
  const cached = join(cacheFolder() ?? how.cwd, `postgresql-${version}-${key}`);
  const isCached = existsSync(cached);
  mkdirSync(data, 0o700);
  if (isCached) cpSync(cached, data, { recursive: true });
  for (const name of isRoot ? ['', ...readdirSync(data, { recursive: true, encoding: 'utf8' })] : [])
    chownSync(join(data, name), NOBODY.uid, NOBODY.gid);
  if (isCached) return;
  const initdb = join(dirname(binary), 'initdb');
  const run = (locale: string) => spawnSync(initdb, ['-D', data, `--locale=${locale}`, ...INITDB], how);
  const first = run('C.UTF-8');
  const { status, error, stderr } = first.status === 0 ? first : run('C');
  if (status !== 0)
    throw new UserError(
      `${initdb} fails: ${error?.message ?? `${stderr}`.trim()}`,
      'check that the whole server package is installed, and that this user is listed in /etc/passwd',
    );
  const draft = `${cached}.${process.pid}`;
  try {
    cpSync(data, draft, { recursive: true });
    renameSync(draft, cached);
  } catch {
    // Another process was quicker, or the cache is full.
    rmSync(draft, { recursive: true, force: true });
  }
}
