import { describe, expect, it } from 'vitest';
import { type Connection, Pool } from '../../../src/cluster/infrastructure/postgres/client.ts';
import { postgresMetrics } from '../../../src/cluster/infrastructure/postgres/metrics.ts';
import type { PostgresEvent } from '../../../src/cluster/infrastructure/postgres/options.ts';
import type { Occupants, Postgres } from '../../../src/cluster/infrastructure/postgres/server.ts';
import { Failure } from '../../../src/cluster/infrastructure/runtime/failure.ts';
import { HOUR, MINUTE, SECOND } from '../../../src/sim/time.ts';
import { postgres, postgresPair, Rig } from './rig.ts';

class Database extends Rig {
  /** Rows, or the code of the failure. */
  ask(sql: string, connection: Connection = this.connect()): unknown {
    const outcome = this.run(connection.query(sql));
    return outcome instanceof Failure ? outcome.code : outcome.rows;
  }

  /** Begins a statement, and gives it two seconds. */
  send(sql: string, connection: Connection = this.connect()): unknown[] {
    const outcomes = this.begin(connection.query(sql));
    this.pass(2 * SECOND);
    return outcomes;
  }

  psql(sql: string, host = 's0'): string {
    return this.sh(`psql -tAc "${sql}"`, host).trim();
  }

  occupy(occupants: Occupants): void {
    this.host(0).act(() => (this.host(0).process as Postgres).occupy(occupants));
  }
}

function twoSessions() {
  const db = new Database([postgres()]);
  db.ask('INSERT INTO t VALUES (1), (2)');
  return { db, a: db.connect(), b: db.connect() };
}

describe('transactions', () => {
  it('show nothing before their commit, and a writer that waited sees the new row', () => {
    const { db, a } = twoSessions();
    db.ask('BEGIN; UPDATE t SET n = 5 WHERE id = 1', a);
    expect(db.ask('SELECT sum(n) FROM t')).toEqual([[0]]);
    const waiting = db.send('UPDATE t SET n = n + 1 RETURNING n');
    expect(db.ask('SELECT locktype FROM pg_locks WHERE NOT granted')).toEqual([['tuple']]);
    db.send('COMMIT', a);
    expect(waiting).toMatchObject([{ rows: [[6], [1]] }]);
  });

  it.each([
    ['COMMIT', { code: '23505' }],
    ['ROLLBACK', { count: 2 }],
  ])('make a second insert of a key wait for the %s', (end, outcome) => {
    const { db, a } = twoSessions();
    db.ask('BEGIN; INSERT INTO t VALUES (3)', a);
    const waiting = db.send('INSERT INTO t VALUES (4), (3)');
    expect(waiting).toEqual([]);
    db.send(end, a);
    expect(waiting).toMatchObject([outcome]);
  });

  it('skip locked rows, or fail on them, and break a deadlock', () => {
    const { db, a, b } = twoSessions();
    const claim = 'BEGIN; SELECT id FROM t ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED';
    expect([db.ask(claim, a), db.ask(claim, b)]).toEqual([[[1]], [[2]]]);
    expect(db.ask('SELECT * FROM t FOR UPDATE NOWAIT')).toBe('55P03');
    expect(db.ask("SET lock_timeout = '5s'; DELETE FROM t")).toBe('55P03');
    expect(db.ask('SET statement_timeout = 100; DELETE FROM t')).toBe('57014');
    const first = db.send('DELETE FROM t', a);
    expect(db.send('DELETE FROM t', b)).toMatchObject([{ code: '40P01' }]);
    expect(first).toMatchObject([{ count: 2 }]);
    expect(db.ask('SELECT 1', b)).toBe('25P02');
  });

  it('let readers queue behind a migration that waits', () => {
    const { db, a } = twoSessions();
    db.ask('BEGIN; SELECT * FROM t', a);
    db.send('ALTER TABLE t ADD more int DEFAULT 7');
    const reader = db.send('SELECT * FROM t WHERE id = 1');
    expect(reader).toEqual([]);
    db.send('COMMIT', a);
    expect(reader).toMatchObject([{ rows: [[1, 0, 7]] }]);
  });

  it('are told to properties, and use no serial number twice across a crash', () => {
    const events: PostgresEvent[] = [];
    const db = new Database([postgres({ schema: 'CREATE TABLE s (id serial)', observe: (each) => events.push(each) })]);
    db.ask('INSERT INTO s DEFAULT VALUES');
    db.restart(0);
    db.ask('INSERT INTO s DEFAULT VALUES');
    expect(events.at(-1)).toMatchObject({ changes: [{ table: 's', before: null, after: [2] }] });
  });
});

describe('sessions', () => {
  it('fill the slots but those of superusers, unseen by pg_isready', () => {
    const db = new Database([postgres()]);
    db.occupy({ count: 2, application: 'leak', ageUs: 2 * HOUR });
    db.occupy({ count: 200, application: 'leak', sql: 'BEGIN', ageUs: 2 * HOUR });
    expect(db.sh('pg_isready; psql -U app -c "SELECT 1"')).toMatch(
      /accepting connections\n.*slots are reserved.*\nexit 2/,
    );
    expect(postgresMetrics(db.host(0))).toContainEqual(expect.objectContaining({ value: 95 }));
    const old = "state = 'idle' AND query_start < now() - interval '1 hour'";
    expect(db.psql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE ${old}`)).toBe('t\nt');
    expect(db.ask('SELECT count(*) FROM pg_stat_activity')).toEqual([[96]]);
  });

  it('show a long query, and free its lock when it is cancelled', () => {
    const db = new Database([postgres()]);
    db.occupy({ count: 1, application: 'report', sql: 'LOCK TABLE t; SELECT pg_sleep(900)', ageUs: 6 * MINUTE });
    const reader = db.send('SELECT * FROM t');
    expect(reader).toEqual([]);
    const age = 'now() - pg_stat_activity.query_start';
    const listing = `SELECT ${age}, pg_cancel_backend(pid) FROM pg_stat_activity WHERE ${age} > interval '5 minutes'`;
    expect(db.psql(listing)).toMatch(/^00:06:02\.\d+\|t$/);
    db.pass(SECOND);
    expect(reader).toMatchObject([{ count: 0 }]);
  });

  it('end with a client that crashes, but outlive one that loses power', () => {
    const db = new Database([postgres()]);
    const lock = 'SELECT pg_try_advisory_lock(1)';
    db.ask(lock);
    expect(db.psql(lock)).toBe('f');
    db.restart(1);
    expect(db.psql(lock)).toBe('t');
    expect(db.ask(lock)).toEqual([[true]]);
    db.clientHost.powerLoss('off', 'mix');
    db.pass(MINUTE);
    expect(db.psql(lock)).toBe('f');
  });

  it('end when they idle in a transaction for too long', () => {
    const db = new Database([postgres({ idleInTransactionUs: SECOND })]);
    const connection = db.connect();
    db.send('BEGIN; INSERT INTO t VALUES (1)', connection);
    expect([db.ask('COMMIT', connection), db.ask('SELECT * FROM t')]).toEqual(['25P03', []]);
  });

  it('cost a pool one error after a restart', () => {
    const db = new Database([postgres()]);
    const pool = new Pool(db.client, { user: 'app', server: () => 0, timeoutUs: SECOND }, 2);
    db.run(pool.query('SELECT 1'));
    db.restart(0);
    expect([1, 2].map(() => db.run(pool.query('SELECT 1')))).toMatchObject([{ code: 'ECONNRESET' }, { count: 1 }]);
  });
});

describe('a server', () => {
  it.each([
    ['SELECT max() FROM t', '42883'],
    ['INSERT INTO t (id, id) VALUES (1, 2)', '42701'],
    ['ALTER TABLE IF EXISTS u ADD n int', []],
  ])('answers %s', (sql, answer) => {
    expect(new Database([postgres()]).ask(sql)).toEqual(answer);
  });

  it('stops on a full volume and does not start until there is room', () => {
    const { db } = twoSessions();
    const { disk } = db.host(0);
    disk.fillBytes = disk.freeBytes();
    expect(db.ask('DELETE FROM t')).toBe('ECONNRESET');
    expect(db.sh('pg_ctl start || pg_isready')).toMatch(/no response\n.*could not start server\nexit 2/);
    disk.fillBytes = 0;
    expect(db.sh('pg_ctl start >/dev/null && psql -tAc "SELECT count(*) FROM t"')).toBe('2\n');
  });

  it('keeps what ALTER SYSTEM sets, and heeds it from the next reload', () => {
    const { db } = twoSessions();
    db.ask('ALTER SYSTEM SET default_transaction_read_only = on');
    expect(db.ask('DELETE FROM t')).toEqual([]);
    db.restart(0);
    expect(db.ask('DELETE FROM t')).toBe('25006');
  });

  it('loses the lag at a promotion, has two primaries then, and one again after pg_rewind', () => {
    const db = new Database(postgresPair({ sendDelayUs: 10 * SECOND }));
    const ids = () => ['s0', 's1'].map((host) => db.psql("SELECT string_agg(id::text, ',') FROM t", host));
    db.ask('INSERT INTO t VALUES (1)');
    db.pass(11 * SECOND);
    db.ask('INSERT INTO t VALUES (2)');
    expect(db.psql('SELECT pg_current_wal_lsn() - replay_lsn FROM pg_stat_replication')).toBe('256');
    expect(db.psql('DELETE FROM t', 's1')).toContain('read-only transaction');
    expect(db.sh('pg_ctl promote -D /data', 's1')).toContain('server promoted');
    db.restart(0);
    db.restart(1);
    db.psql('INSERT INTO t VALUES (3)', 's1');
    db.psql('INSERT INTO t VALUES (4)');
    expect(ids()).toEqual(['1,2,4', '1,3']);
    const rewind = 'pg_rewind -R -D /data --source-server host=s1';
    expect(db.sh(rewind)).toContain('must be shut down');
    db.sh(`pg_ctl stop; ${rewind}; pg_ctl start`);
    db.restart(0);
    expect(ids()).toEqual(['1,3', '1,3']);
    expect(db.psql('SELECT pg_is_in_recovery(), received_tli FROM pg_stat_wal_receiver')).toBe('t|2');
  });

  it('holds a synchronous commit until no standby is asked for', () => {
    const db = new Database(postgresPair({ synchronous: true }));
    db.host(1).stop('stop');
    const insert = db.send('INSERT INTO t VALUES (1)');
    expect([insert, db.ask('SELECT * FROM t')]).toEqual([[], []]);
    db.ask("ALTER SYSTEM SET synchronous_standby_names = ''");
    db.send('SELECT pg_reload_conf()');
    expect(insert).toMatchObject([{ count: 1 }]);
  });

  it.each([true, false])('feeds no standby of another history, unless the check (%s) is planted away', (checks) => {
    const db = new Database(postgresPair({ rules: { checksTimeline: () => checks } }));
    db.host(0).removeFile('pg_wal/wal');
    db.restart(0);
    db.ask('INSERT INTO t VALUES (1)');
    db.pass(MINUTE);
    expect(db.psql('SELECT count(*) FROM t', 's1')).toBe(checks ? '0' : '1');
  });

  it.each([
    ['UPDATE t SET n[1] = 1', 'SET of a part of a column'],
    ['REINDEX TABLE t', 'REINDEX'],
    ['CREATE VIEW v AS SELECT 1', 'CREATE VIEW'],
    ['SELECT random()', 'the function random()'],
    ['CREATE TABLE u (id int REFERENCES t)', 'a FOREIGN constraint'],
    ['BEGIN ISOLATION LEVEL SERIALIZABLE', 'a transaction that is serializable'],
    ['SELECT * FROM pg_class', 'the view pg_class'],
    [`SELECT 1${'+1'.repeat(200)}`, 'a statement that is nested so deeply'],
  ])('refuses by name what is outside the subset (%#)', (sql, name) => {
    expect(new Database([postgres()]).psql(sql)).toBe(`psql: ${name} is not modelled\nexit 127`);
  });
});
