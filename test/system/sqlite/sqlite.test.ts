// @module-tag rare

import { execFileSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import Module from 'node:module';
import { dirname, join } from 'node:path';
import Database from 'better-sqlite3';
import { describe, expect, it, vi } from 'vitest';
import { defineSystem, type Program, replay, type SystemDefinition } from '../../../src/library/node.ts';
import { folder, runAlone } from '../../programs/node/programs.ts';

const ROOT = join(import.meta.dirname, '../../..');
const OPEN = "const Database = require('better-sqlite3'); const db = new Database('app.db');";
const STAY = 'setInterval(() => {}, 1e6);';

/** A project with these files, and the path of each. */
function project<Name extends string>(files: Record<Name, string>): Record<Name, string> {
  const root = folder();
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'));
  writeFileSync(join(root, 'package.json'), '{}');
  for (const [name, text] of Object.entries<string>(files)) writeFileSync(join(root, name), text);
  return Object.fromEntries(Object.keys(files).map((name) => [name, join(root, name)])) as Record<Name, string>;
}

const code = (source: string): string => project({ 'main.cjs': source })['main.cjs'];
const run = (app: SystemDefinition['services'][string], more: Partial<SystemDefinition> = {}) =>
  replay(defineSystem({ services: { app }, faults: [], durationMs: 3_000, ...more }), 1);

async function rowsOf(app: Program, text: string, more: Partial<SystemDefinition> = {}, place = 'app') {
  let rows: unknown;
  await run(app, { ...more, atEnd: ({ sql }) => void (rows = sql(place, text, [2])) });
  return rows;
}

describe('the option sqlite', () => {
  const setup = 'CREATE TABLE t (a); INSERT INTO t VALUES (1)';

  it("runs setup, then each migration with the service's environment, then the data of a journey", async () => {
    const files = project({
      'main.cjs': `${OPEN} require('node:http').createServer((_, out) => out.end(db.prepare('SELECT 1').get() && '')).listen(80)`,
      'migrate.cjs': `${OPEN} db.pragma('journal_mode = WAL'); db.prepare('INSERT INTO t VALUES (?)').run(+process.env.A); process.exit()`,
      'app.db': 'left by a real run',
      'data.sql': 'INSERT INTO t VALUES (4);',
      'visit.http': '# @setup app ./data.sql\n\n###\nGET http://app/\n',
    });
    const migrate = [files['migrate.cjs'], { entry: files['migrate.cjs'], env: { A: '3' } }];
    const app = { entry: files['main.cjs'], env: { A: '2' }, sqlite: { file: 'app.db', setup, migrate } };
    const rows = await rowsOf(app, 'SELECT a FROM t WHERE $1 = 2', { journeys: [files['visit.http']] });
    expect(rows).toEqual([{ a: 1 }, { a: 2 }, { a: 3 }, { a: 4 }]);
  });

  it.each([
    [{ setup }, /`setup` needs `file`/],
    [
      { file: 'app.db', setup: 'CREATE TABLE t (a);\n-- next\nINSERT INTO u VALUES (1)' },
      /sqlite: setup:3: no such table: u/,
    ],
    [{ file: 'app.db', setup: 'BEGIN; CREATE TABLE t (a)' }, /leaves a transaction open/],
    [{ file: 'app.db', setup: '/nowhere/schema.sql' }, /sqlite: setup: cannot read/],
  ])('rejects %j', async (sqlite, message) => {
    await expect(run({ entry: code(''), sqlite })).rejects.toThrow(message);
  });

  it('shows the output of a migration that fails', async () => {
    const migrate = code("console.log('no schema'); process.exit(2)");
    await expect(run({ entry: code(''), sqlite: { migrate } })).rejects.toThrow(
      /migration fails: .*exits with 2.*\n +no schema/,
    );
  });
});

describe('sql()', () => {
  const two = `${OPEN} db.exec("CREATE TABLE IF NOT EXISTS t AS SELECT x'01' AS a, 9007199254740993 AS b; ATTACH 'other.db' AS o; BEGIN; DELETE FROM t"); ${STAY}`;

  it('sees only what is committed', async () => {
    const rows = await rowsOf({ entry: code(two) }, 'SELECT *, ? AS c FROM t', {}, 'app/app.db');
    expect(rows).toEqual([{ a: Buffer.from([1]), b: 9007199254740993n, c: 2 }]);
  });

  it('names the databases when there are several', async () => {
    await expect(rowsOf({ entry: code(two) }, 'SELECT 1')).rejects.toThrow(/name one of app\/app.db, app\/other.db/);
  });
});

describe('locks', () => {
  const holder = `${OPEN} db.exec('BEGIN IMMEDIATE'); setTimeout(() => db.exec('COMMIT'), 500); ${STAY}`;
  const timed = "const from = Date.now(); const say = (error) => console.log(error?.code ?? 'ok', Date.now() - from);";

  it('hold up a synchronous call for its whole timeout when its own process has them', async () => {
    const waiter = `${timed} try { new Database('app.db', { timeout: 300 }).exec('BEGIN IMMEDIATE') } catch (error) { say(error) }`;
    expect((await run(code(holder + waiter))).logs('app')[0]).toBe('SQLITE_BUSY 300');
  });

  it('of another process are refused by name in a synchronous call', async () => {
    await expect(run([code(holder), code(`${OPEN} db.exec('BEGIN IMMEDIATE')`)])).rejects.toThrow(
      /main.cjs:1.*a synchronous wait for a lock that another process holds in SQLite is not simulated/,
    );
  });

  it.each([
    [1_000, /^ok 5\d\d$/],
    [200, /^SQLITE_BUSY 20\d$/],
  ])('let a thread of sqlite3 wait for %i ms', async (ms, line) => {
    const waiter = `${timed} new (require('sqlite3').Database)('app.db').configure('busyTimeout', ${ms}).run('CREATE TABLE t (a)', say)`;
    expect((await run([code(holder), code(waiter)])).logs('app')[0]).toMatch(line);
  });

  it('end with the process that holds them, and two processes see the same log', async () => {
    const dying = `${OPEN} db.exec('PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS t (a)');
      setTimeout(() => { db.exec('INSERT INTO t VALUES (2); BEGIN; INSERT INTO t VALUES (3)'); process.exit() }, 100)`;
    const other = `${OPEN} db.exec('INSERT INTO t VALUES (1)');
      setTimeout(() => console.log(db.exec('INSERT INTO t VALUES (4)').prepare('SELECT a FROM t').pluck().all().join()), 200)`;
    expect((await run([code(dying), code(other)])).logs('app')[0]).toBe('1,2,4');
  });
});

describe('faults', () => {
  const writer = `${OPEN} db.exec('CREATE TABLE IF NOT EXISTS t (a)'); setInterval(() => {
    try { db.exec('INSERT INTO t VALUES (randomblob(9000))') } catch (error) { console.log(error.code) } }, 100)`;

  it.each([
    ['disk.full', 'SQLITE_FULL'],
    ['disk.fsync-error', 'SQLITE_IOERR_FSYNC'],
    ['disk.write-error', 'SQLITE_IOERR_WRITE'],
  ] as const)('%s reaches the program as %s, and leaves the database intact', async (fault, line) => {
    const result = await run(code(writer), { strikes: [{ fault, host: 'app', atMs: 500 }], checks: true });
    expect([result.verdict, result.logs('app')[0]]).toEqual(['passed', line]);
  });

  it('may end a program that is restarted', async () => {
    const careless = writer.replace('console.log(error.code)', 'throw error');
    const result = await run(code(careless), { strikes: [{ fault: 'disk.full', host: 'app', atMs: 500, forMs: 200 }] });
    expect(result.verdict).toBe('passed');
    expect(result.story).toMatch(/crashes: SqliteError: database or disk is full/);
  });
});

describe('the built-in checks', () => {
  it('find a transaction that stays open', async () => {
    const { reason } = await run(code(`${OPEN} db.exec('BEGIN'); ${STAY}`), { checks: true });
    expect(reason).toMatch(/transactionsEnd: a transaction of app stays open at app.db/);
  });

  it('find a damaged database', async () => {
    const entry = code(`${OPEN} if (process.pid < 200) { db.exec('CREATE TABLE t (a)'); db.close();
      const fs = require('node:fs'); fs.writeSync(fs.openSync('app.db', 'r+'), 'garbage', 4096) } ${STAY}`);
    expect((await run(entry, { checks: true })).reason).toMatch(/databasesIntact: app.db of app is corrupt/);
    expect((await run(entry, { checks: { databasesIntact: false } })).verdict).toBe('passed');
  });
});

describe('a run', () => {
  it('traces statements with their values and lines, also through knex', async () => {
    const { story } = await run(
      code(`const knex = require('knex')({ client: 'sqlite3', connection: { filename: 'app.db' }, useNullAsDefault: true });
      (async () => { await knex.raw('CREATE TABLE IF NOT EXISTS t (a)');
        await knex('t').insert({ a: 'x' });
      })()`),
    );
    expect(story).toMatch(/main.cjs:3 .*insert into `t` \(`a`\) values \('x'\) -> INSERT 1/);
  });

  it("gives SQLite the simulation's time and randomness", async () => {
    const entry = code(
      `${OPEN} console.log(db.prepare("SELECT datetime('now', 'localtime') || ' ' || random()").pluck().get())`,
    );
    const [one, other] = [(await run(entry)).logs('app'), (await run(entry)).logs('app')];
    expect(one[0]).toMatch(/^2026-02-06 10:00:00 -?\d+$/);
    expect(one).toEqual(other);
    expect(one[0]!.slice(20)).not.toBe(one[1]!.slice(20));
  });

  it.each([
    ["db.exec('CREATE VIRTUAL TABLE t USING fts4 (a)')", 'FTS3 or FTS4 in SQLite'],
    [
      "db.exec('CREATE TABLE IF NOT EXISTS t (a); DELETE FROM t LIMIT 1')",
      'LIMIT or ORDER BY in an UPDATE or DELETE of SQLite',
    ],
    ["db.loadExtension('vec0')", 'an extension of SQLite'],
    ["new (require('libsql'))('libsql://example.com')", 'a remote database of libsql'],
    ["new (require('sqlite3').Database)('file::memory:?cache=shared', 70)", 'the shared cache of SQLite'],
    [`db.pragma("encoding = 'UTF-16le'")`, 'a database of SQLite in UTF-16'],
  ])('lists what is not simulated: %s', async (line, what) => {
    const { unsupported } = await run(code(`${OPEN} try { ${line} } catch {}`));
    expect(unsupported).toMatchObject([{ what }]);
    await expect(run(code(`${OPEN} ${line}`), { unsupported: 'error' })).rejects.toThrow(`${what} is not simulated`);
  });

  it('does not take a file in UTF-16 for a damaged one', async () => {
    const files = project({ 'main.cjs': `${OPEN} db.prepare('SELECT a FROM t').all()`, 'app.db': '' });
    new Database(files['app.db']).exec("PRAGMA encoding = 'UTF-16'; CREATE TABLE t (a)").close();
    await expect(run(files['main.cjs'])).rejects.toThrow('a database of SQLite in UTF-16 is not simulated');
  });

  it("writes to the project's database until that is renamed, as the real one does", async () => {
    const source = `${OPEN} console.log(db.pragma('encoding', { simple: true }));
      const write = () => { try { db.exec('INSERT INTO t VALUES (1)'); console.log('written') } catch ({ code }) { console.log(code) } };
      write(); require('node:fs').renameSync('app.db', 'old.db'); write();`;
    const files = project({ 'main.cjs': source, 'app.db': '' });
    new Database(files['app.db']).exec('CREATE TABLE t (a)').close();
    const { logs } = await runAlone(files['main.cjs']);
    const real = execFileSync(process.execPath, [files['main.cjs']], {
      cwd: dirname(files['app.db']),
      encoding: 'utf8',
    });
    expect(logs('c')).toEqual(['UTF-8', 'written', 'SQLITE_READONLY_DBMOVED']);
    expect(real.trim().split('\n')).toEqual(logs('c'));
  });

  it('says how to install the WebAssembly build', async ({ onTestFinished }) => {
    const resolve = Reflect.get(Module, '_resolveFilename').bind(Module);
    const missing = vi.spyOn(Module, '_resolveFilename' as never);
    missing.mockImplementation(((request: string, ...rest: unknown[]) =>
      resolve(request.replace('@sqlite.org', '@nobody'), ...rest)) as never);
    onTestFinished(() => missing.mockRestore());
    const command = /npm install --save-dev @sqlite.org\/sqlite-wasm@/;
    await expect(run(code(OPEN))).rejects.toThrow(command);
    await expect(run({ entry: code(''), sqlite: { file: 'a.db', setup: 'SELECT 1' } })).rejects.toThrow(command);
    expect((await run(code("require('better-sqlite3'); require('node:sqlite')"))).verdict).toBe('passed');
  });
});
