/** Finds mysqld, and gives it a folder with an empty data directory. */
import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdirSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';
import { findBinary, versionOf, type Wanted } from '../../toolchain/binaries.ts';
import { keepCached, restoreCached } from '../../toolchain/cached.ts';
import { nativePart } from '../../toolchain/compile.ts';
import { requireSpace } from '../../toolchain/space.ts';
import { Daemon } from '../daemon.ts';
import { serverFolder } from '../folder.ts';

export const MYSQL: Wanted = {
  title: 'MySQL',
  names: ['mysqld'],
  variable: 'FIREDRILL_MYSQL',
  folders: ['/usr/sbin', '/usr/libexec', '/usr/local/mysql/bin'],
  packages: { conda: 'mysql-server' },
};

export type Settings = Readonly<Record<string, string | number | boolean>>;

/** The settings that only change what statements do. Others could start threads, or reach files and the network. */
const SETTING =
  /^(sql_\w+|transaction_isolation|autocommit|(innodb_)?lock_wait_timeout|innodb_(deadlock_detect|rollback_on_timeout|autoinc_lock_mode|strict_mode)|wait_timeout|max_(connections|execution_time|allowed_packet|prepared_stmt_count|sp_recursion_depth)|(character_set|collation)_server|default_time_zone|lower_case_table_names|auto_increment_(increment|offset)|explicit_defaults_for_timestamp|group_concat_max_len|cte_max_recursion_depth|sort_buffer_size|div_precision_increment|restrict_fk_on_non_standard_key)$/;

/**
 * Statistics are computed only at a reset, and from all pages, so that plans do not depend on a background thread or on
 * chance. Threads get their names from the performance schema, which otherwise records nothing. All tables share one
 * file, because that halves the cost of emptying one.
 */
const OPTIONS =
  `--skip-networking --loose-mysqlx=OFF --skip-log-bin --tls-version= --secure-file-priv=NULL --partial-revokes=ON
  --event-scheduler=DISABLED --thread-cache-size=0 --default-time-zone=+00:00 --information-schema-stats-expiry=0
  --performance-schema-instrument=%=OFF --performance-schema-instrument=thread/%=ON --performance-schema-digests-size=0
  --performance-schema-error-size=0 --performance-schema-events-statements-history-long-size=0
  --performance-schema-accounts-size=0 --performance-schema-hosts-size=0 --performance-schema-users-size=0
  --innodb-stats-auto-recalc=OFF --innodb-stats-persistent-sample-pages=100000 --innodb-file-per-table=OFF
  --loose-innodb-redo-log-capacity=32M --innodb-doublewrite=OFF --innodb-flush-log-at-trx-commit=0
  --loose-innodb-log-writer-threads=OFF --innodb-use-native-aio=OFF --innodb-flush-method=fsync --innodb-purge-threads=1
  --innodb-adaptive-hash-index=OFF --innodb-buffer-pool-load-at-startup=OFF --innodb-read-io-threads=1
  --innodb-write-io-threads=1 --table-open-cache-instances=1`.split(/\s+/);

/**
 * Programs are root, with the rights that a hosted MySQL gives: all over their own databases, and none over the server. So
 * the server itself rejects what a reset could not undo.
 */
const ACCOUNTS = `CREATE USER firedrill@localhost;
GRANT ALL ON *.* TO firedrill@localhost WITH GRANT OPTION;
REVOKE ALL PRIVILEGES, GRANT OPTION FROM root@localhost;
GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, SHOW DATABASES, CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, TRIGGER, SESSION_VARIABLES_ADMIN ON *.* TO root@localhost;
REVOKE SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, INDEX, ALTER, CREATE VIEW, CREATE ROUTINE, ALTER ROUTINE, TRIGGER ON mysql.* FROM root@localhost;
REVOKE INSERT, UPDATE, DELETE, CREATE, DROP, INDEX, ALTER, CREATE VIEW, CREATE ROUTINE, ALTER ROUTINE, TRIGGER ON sys.* FROM root@localhost;
INSERT INTO mysql.time_zone VALUES (1, 'N');
INSERT INTO mysql.time_zone_name VALUES ('UTC', 1), ('Etc/UTC', 1), ('GMT', 1);
INSERT INTO mysql.time_zone_transition_type VALUES (1, 0, 0, 0, 'UTC');
`;

/** MySQL's defaults. Some builds have others. */
const CHARSET = { character_set_server: 'utf8mb4', collation_server: 'utf8mb4_0900_ai_ci' };
/** The limit of `max_connections` is kept by firedrill, because the real server frees a slot a little late. */
const CONNECTIONS_MAX = 2_000;

export class Installation {
  readonly version: string;
  readonly daemon: Daemon;
  private readonly binary: string;
  private readonly options: readonly string[];
  private readonly library: string;

  constructor(bin: string | undefined, settings: Settings) {
    if (process.platform !== 'linux')
      throw new UserError(
        `mysql() needs Linux, and this is ${process.platform}: the library that puts MySQL on the simulated clock is written for Linux`,
        'run the tests in a Linux container or in WSL',
      );
    const unknown = Object.keys(settings).find((name) => !SETTING.test(name));
    if (unknown !== undefined)
      throw new UserError(
        `mysql: the setting ${unknown} is not supported`,
        'docs/guides/mysql.md lists those that are',
      );
    this.binary = realpathSync(findBinary(MYSQL, bin));
    this.version = versionOf(this.binary);
    if (/mariadb/i.test(execFileSync(this.binary, ['--version'], { encoding: 'utf8' })))
      throw this.refusal('it is MariaDB, which announces its lock waits in another way');
    if (Number.parseInt(this.version, 10) < 8) throw this.refusal('it is older than MySQL 8');
    const folder = serverFolder();
    const paths = [
      `--datadir=${folder}/data`,
      `--tmpdir=${folder}`,
      `--socket=${folder}/mysql.sock`,
      `--pid-file=${folder}/pid`,
    ];
    const hasCharset = 'character_set_server' in settings || 'collation_server' in settings;
    const own = Object.entries({ ...(!hasCharset && CHARSET), ...settings }).map(
      ([name, value]) => `--${name}=${value}`,
    );
    const user = process.getuid?.() === 0 ? ['--user=root'] : [];
    this.options = ['--no-defaults', ...user, ...OPTIONS, ...paths];
    this.library = nativePart('mysql', folder);
    this.daemon = new Daemon({
      title: 'MySQL',
      folder,
      command: [this.binary, ...this.options, ...own, `--max-connections=${CONNECTIONS_MAX}`],
      env: { LD_PRELOAD: this.library, TZ: 'UTC' },
      readyFiles: ['mysql.sock', 'pid'],
    });
  }

  refusal(reason: string): UserError {
    return new UserError(
      `${this.binary} (version ${this.version}) cannot be simulated: ${reason}`,
      `run \`conda install -c conda-forge mysql-server\`, and set ${MYSQL.variable} to its folder`,
    );
  }

  /** Starts the server without any database of the user's. */
  start(): void {
    const { folder, command } = this.daemon.options;
    const data = join(folder, 'data');
    // This setting is fixed when the data directory is made.
    const fixed = command.filter((each) => each.startsWith('--lower_case_table_names'));
    const key = hash('sha256', JSON.stringify([statSync(this.binary).size, OPTIONS, ACCOUNTS, fixed])).slice(0, 16);
    const name = `database-mysql-${this.version}-${key}`;
    this.daemon.stop();
    for (const each of ['data', 'detector.sock', 'mysql.sock.lock', 'log'])
      rmSync(join(folder, each), { recursive: true, force: true });
    if (!restoreCached(name, data)) {
      this.initialize(data, fixed);
      keepCached(name, data);
    }
    this.daemon.start();
  }

  private initialize(data: string, fixed: readonly string[]): void {
    const script = join(this.daemon.options.folder, 'accounts.sql');
    writeFileSync(script, ACCOUNTS);
    mkdirSync(data);
    const { status, stderr } = spawnSync(
      this.binary,
      [...this.options, ...fixed, '--initialize-insecure', `--init-file=${script}`],
      { encoding: 'utf8', env: { LD_PRELOAD: this.library, FIREDRILL_INITIALIZES: '1', TZ: 'UTC' } },
    );
    const missing = /firedrill misses (the symbol \S+)/.exec(stderr)?.[1];
    if (missing !== undefined) throw this.refusal(`this build does not export ${missing}`);
    if (status === 0) return;
    requireSpace({ message: stderr });
    throw this.refusal(`it cannot make a data directory: ${stderr.trim().split('\n').slice(-5).join('\n')}`);
  }
}
