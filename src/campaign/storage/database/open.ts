import { accessSync, closeSync, constants, existsSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import Database from 'better-sqlite3';
import { succeeds } from '../../../plan/attempt.ts';
import { systemReason, UserError } from '../../../plan/user-error.ts';
import { withPublishedCells } from './published-cells.ts';
import { APPLICATION_ID, migrate, readAsNewest, SCHEMA_VERSION } from './schema.ts';
import { corruptError, notDatabaseError, readOnlyError, storeError } from './store-error.ts';

/** How long a statement waits for another process before it gives up. */
const BUSY_MS = 5_000;

/** First 16 bytes of every SQLite file (sqlite.org/fileformat2.html, "Magic Header String"). */
const MAGIC = 'SQLite format 3\0';

/**
 * Opens a campaign database, creates it where there is none and migrates an older one. Before anything is changed it
 * must be ours, whole and not newer than we are; otherwise a `UserError` says what is wrong and what to do.
 */
export function openDatabase(path: string, busyMs: number = BUSY_MS): Database.Database {
  checkPlace(path);
  let database: Database.Database | null = null;
  try {
    // Resolved, so that `:memory:` and `file:` are file names like any other.
    database = new Database(resolve(path), { timeout: busyMs });
    // One snapshot: another process may be making the same database.
    database.transaction(checkContent)(database, path);
    if (switchToWal(database, busyMs) !== 'wal') throw noWalError(path);
    database.pragma('synchronous = NORMAL');
    database.pragma('foreign_keys = ON');
    migrate(database);
    return withPublishedCells(database);
  } catch (error) {
    database?.close();
    throw storeError(path, error);
  }
}

/** SQLite does not wait here as it does elsewhere: of two processes that switch at once, it refuses one. */
function switchToWal(database: Database.Database, busyMs: number): unknown {
  const untilMs = performance.now() + busyMs;
  for (;;) {
    try {
      return database.pragma('journal_mode = WAL', { simple: true });
    } catch (error) {
      const isBusy = error instanceof Database.SqliteError && error.code.startsWith('SQLITE_BUSY');
      if (!isBusy || performance.now() >= untilMs) throw error;
    }
  }
}

/**
 * Opens a campaign database to read it, whatever its version: nothing in it is changed. Throws a `UserError` for a file
 * that is missing, damaged, newer than we are, or not ours.
 */
export function openToRead(path: string, busyMs: number = BUSY_MS): Database.Database {
  let database: Database.Database | null = null;
  try {
    if (!beginsAsDatabase(path)) throw notDatabaseError(path);
    database = canHaveCompanions(path)
      ? new Database(resolve(path), { timeout: busyMs, readonly: true })
      : new Database(withoutLog(readFileSync(path)), { readonly: true });
    checkContent(database, path);
    readAsNewest(database);
    return withPublishedCells(database);
  } catch (error) {
    database?.close();
    if (error instanceof Error && 'syscall' in error) {
      throw new UserError(`cannot read the database ${path}: ${systemReason(error)}`, 'name one that can be read');
    }
    throw storeError(path, error);
  }
}

/** SQLite reads a database with a write-ahead log only where `-shm` stands beside it, or can be made. */
function canHaveCompanions(path: string): boolean {
  return existsSync(`${path}-shm`) || succeeds(() => accessSync(dirname(resolve(path)), constants.W_OK));
}

/** A database in memory has no log: bytes 18 and 19 of the header say so (sqlite.org/fileformat2.html, 1.3.3). */
function withoutLog(bytes: Buffer): Buffer {
  return bytes.fill(1, 18, 20);
}

/** What the file system says of the place: SQLite's own words for these cases do not tell them apart. */
function checkPlace(path: string): void {
  const folder = dirname(resolve(path));
  try {
    if (!statSync(folder).isDirectory()) throw Object.assign(new Error(folder), { code: 'ENOTDIR' });
  } catch (error) {
    throw new UserError(
      `cannot open the database ${path}: the folder ${dirname(path)} cannot be used: ${systemReason(error)}`,
      `create it first (mkdir -p ${dirname(path)}), or name a database elsewhere with --db FILE`,
    );
  }
  const found = statSync(path, { throwIfNoEntry: false });
  if (found !== undefined && !found.isFile()) throw notDatabaseError(path);
  try {
    // The folder, too: -wal and -shm stand beside the file.
    accessSync(folder, constants.R_OK | constants.W_OK);
    if (found !== undefined) accessSync(path, constants.R_OK | constants.W_OK);
  } catch (error) {
    throw readOnlyError(path, systemReason(error));
  }
  if (found !== undefined && found.size > 0 && !beginsAsDatabase(path)) throw notDatabaseError(path);
}

export function beginsAsDatabase(path: string): boolean {
  const bytes = Buffer.alloc(MAGIC.length);
  const file = openSync(path, 'r');
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes)) === MAGIC;
  } finally {
    closeSync(file);
  }
}

function checkContent(database: Database.Database, path: string): void {
  const application = database.pragma('application_id', { simple: true });
  const version = database.pragma('user_version', { simple: true }) as number;
  const tables = database.prepare('SELECT count(*) FROM sqlite_schema').pluck().get() as number;
  const isNew = application === 0 && version === 0 && tables === 0;
  if (!isNew && application !== APPLICATION_ID) throw notDatabaseError(path);
  if (version > SCHEMA_VERSION) {
    throw new UserError(
      `the database ${path} has schema version ${version}, this firedrill knows versions up to ${SCHEMA_VERSION}`,
      'use the firedrill that wrote it, or a newer one; or start a new database with --db FILE',
    );
  }
  const verdict = database.pragma('quick_check(1)', { simple: true });
  if (verdict !== 'ok') throw corruptError(path, String(verdict).split('\n').join(' '));
}

function noWalError(path: string): UserError {
  return new UserError(
    `the database ${path} cannot have a write-ahead log: its file system has no shared memory`,
    'name a database on a local disk with --db FILE',
  );
}
