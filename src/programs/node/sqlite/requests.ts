const BETTER_SQLITE3 = /\/node_modules\/better-sqlite3\/lib\/[^/]+$/;
const SQLITE3 = /\/node_modules\/sqlite3\/lib\/[^/]+$/;
const LIBSQL = /\/node_modules\/libsql\/[^/]+$/;

/** The requests by which SQLite's drivers load their addons, as rows of the resolver's table of stand-ins. */
export const SQLITE_REQUESTS = [
  [/^(bindings|\.\/binding)$/, BETTER_SQLITE3, 'find-better-sqlite3'],
  [/\.node$/, BETTER_SQLITE3, 'better-sqlite3'],
  [/^\.\/sqlite3-binding(\.js)?$|^firedrill:sqlite3$/, SQLITE3, 'sqlite3'],
  [/^(@mapbox\/)?node-pre-gyp$/, SQLITE3, 'find-sqlite3'],
  [/^(@neon-rs\/load|detect-libc)$/, LIBSQL, 'find-libsql'],
  [/^@libsql\/(linux|darwin|win32)-/, LIBSQL, 'libsql'],
] as const;
