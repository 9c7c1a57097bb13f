import { STAND_IN } from '../../sources.ts';
import { isFatalHere } from '../loader/addons.ts';
import { life, perLife } from '../runtime/life.ts';
import { betterSqlite3Addon } from './better-sqlite3.ts';
import { libsqlAddon } from './libsql.ts';
import { sqlite } from './shared.ts';
import { sqlite3Addon } from './sqlite3.ts';

/** Where SQLite cannot run, code that can catch the error gets it from loading the addon, because it may have a fallback. */
const loaded = (addon: () => unknown) => (): unknown => {
  if (!life.host.isOffered() || (!life.host.hasSqlite() && !isFatalHere())) sqlite();
  return addon();
};

const betterSqlite3 = loaded(perLife(betterSqlite3Addon));
const GLIBC = 'glibc';

/** The addons of SQLite's drivers, and the modules that would look for them. src/programs/node/sqlite/requests.ts names the requests. */
export const SQLITE_STAND_INS: Readonly<Record<string, () => unknown>> = {
  'better-sqlite3': betterSqlite3,
  'find-better-sqlite3': () => Object.assign(() => betterSqlite3(), { getBinding: () => betterSqlite3() }),
  sqlite3: loaded(perLife(sqlite3Addon)),
  'find-sqlite3': () => ({ find: () => `${STAND_IN}sqlite3` }),
  libsql: loaded(libsqlAddon),
  'find-libsql': () => ({ currentTarget: () => 'linux-x64-gnu', familySync: () => GLIBC, GLIBC }),
};
