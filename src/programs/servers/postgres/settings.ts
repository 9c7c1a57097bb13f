import { UserError } from '../../../plan/user-error.ts';

/** The user's lines of `postgresql.conf`. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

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

/** These would make the server read or write files of the real machine, so it never gets them. */
const OF_THE_MACHINE =
  /^(data_directory|(hba|ident|config|external_pid)_file|include(_dir|_if_exists)?|log_destination|syslog_\w+|ssl_\w+|krb_\w+|unix_socket_\w+|bonjour\w*)$/;

/** These steer background processes, replication, the writes to a real disk or the server's own log, none of which a simulation has. */
const WITHOUT_EFFECT =
  /^(autovacuum_\w+|bgwriter_\w+|checkpoint_\w+|archive_\w+|restore_command|recovery_\w+|primary_\w+|hot_standby\w*|max_standby_\w+|wal_(sender|receiver|retrieve|summary)_\w+|summarize_wal|idle_replication_slot_timeout|max_parallel_\w+|io_workers|commit_(delay|siblings)|wal_sync_method|wal_writer_flush_after|backend_flush_after|full_page_writes|data_sync_retry|min_wal_size|restart_after_crash|log_(?!timezone)\w+|reserved_connections|(synchronized_standby|sync_replication)_slots|promote_trigger_file|max_sync_workers_per_subscription)$/;

const SLOTS = /^(max|superuser_reserved)_connections$/;

/** The libraries of PostgreSQL itself that need no background worker. */
const WORKS_IN_BACKENDS = /^(pg_stat_statements|auto_explain|passwordcheck|auth_delay|plpgsql|)$/;

/** PostgreSQL ignores the case of names. */
const entriesOf = (settings: Settings): [string, string][] =>
  Object.entries(settings).map(([name, value]) => [name.toLowerCase(), String(value)]);

const valueIn = (settings: Settings, name: string): string | undefined => new Map(entriesOf(settings)).get(name);

export function connectionsMax(settings: Settings): number {
  return Number(valueIn(settings, 'max_connections') ?? 100);
}

/** The settings that nothing may override, not even ALTER SYSTEM, as arguments of the server. */
export function fixedOptions(settings: Settings, major: number): string[] {
  const fixed = Object.keys(settings).find((name) => Object.hasOwn(FIXED, name.toLowerCase()));
  if (fixed !== undefined) throw new UserError(`postgres: settings: ${fixed} cannot be changed`, 'take it out');
  // One more connection is kept for firedrill's own statements. The simulated host enforces the user's limit.
  const slots = {
    max_connections: connectionsMax(settings) + 1,
    superuser_reserved_connections: Number(valueIn(settings, 'superuser_reserved_connections') ?? 3) + 1,
  };
  return Object.entries({ ...slots, ...FIXED })
    .filter(([name]) => name !== 'io_method' || major >= 18)
    .flatMap(([name, value]) => ['-c', `${name}=${value}`]);
}

/** The other settings, as lines of `postgresql.conf`. */
export function configText(settings: Settings): string {
  const escaped = (value: string): string => value.replace(/[\\']/g, '\\$&').replaceAll('\n', '\\n');
  return [...entriesOf(DEFAULTS), ...entriesOf(settings)]
    .filter(([name]) => !OF_THE_MACHINE.test(name))
    .map(([name, value]) => `${name} = '${escaped(value)}'\n`)
    .join('');
}

/** The names of the settings that change nothing in a simulation. `altered` are those of ALTER SYSTEM, ROLE and DATABASE. */
export function notSimulated(settings: Settings, altered: Settings): string[] {
  const overridden = Object.keys(altered).filter((name) => Object.hasOwn(FIXED, name) || SLOTS.test(name));
  const idle = [...entriesOf(settings), ...entriesOf(altered)].flatMap(([name, value]) => {
    if (name !== 'shared_preload_libraries') return OF_THE_MACHINE.test(name) || WITHOUT_EFFECT.test(name) ? name : [];
    const others = value.split(/[\s,"]+/).filter((library) => !WORKS_IN_BACKENDS.test(library));
    return others.map((library) => `the background workers of ${library}`);
  });
  return [...new Set([...overridden, ...idle])];
}
