import { STAND_IN } from '../../sources.ts';
import { perLife } from '../runtime/life.ts';
import { betterSqlite3Addon } from './better-sqlite3.ts';
import { libsqlAddon } from './libsql.ts';
import { sqlite3Addon } from './sqlite3.ts';

const betterSqlite3 = perLife(betterSqlite3Addon);
const GLIBC = 'glibc';

/** The addons of SQLite's drivers, and the modules that would look for them. src/node/sqlite/requests.ts names the requests. */
export const SQLITE_STAND_INS: Readonly<Record<string, () => unknown>> = {
  'better-sqlite3': betterSqlite3,
  'find-better-sqlite3': () => Object.assign(() => betterSqlite3(), { getBinding: () => betterSqlite3() }),
  sqlite3: perLife(sqlite3Addon),
  'find-sqlite3': () => ({ find: () => `${STAND_IN}sqlite3` }),
  libsql: libsqlAddon,
  'find-libsql': () => ({ currentTarget: () => 'linux-x64-gnu', familySync: () => GLIBC, GLIBC }),
};
