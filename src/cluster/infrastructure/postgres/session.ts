import type { TransactionStmt, VariableSetStmt } from 'libpg-query';
import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure, failureOf, unmodelled } from '../runtime/failure.ts';
import { type Fiber, NEVER, sleep, type Task } from '../runtime/tasks.ts';
import { parse, type Statement } from '../sql/grammar.ts';
import type { Catalog, Result, Row } from '../sql/relation.ts';
import { inner, refuse, wordsOf } from '../sql/tree.ts';
import { type Instance, RECORD_BYTES } from './instance.ts';
import type { RowChange } from './options.ts';
import type { Login } from './protocol.ts';
import { assignmentOf, limitUs, type Setting, settingOf } from './settings.ts';
import { execute } from './tables/execute.ts';
import { Lock } from './tables/locks.ts';
import { done } from './tables/store.ts';
import { Transaction } from './tables/transaction.ts';

/** The default of deadlock_timeout. */
const DEADLOCK_US: Us = SECOND;

const TERMINATED = new Failure('57P01', 'FATAL:  terminating connection due to administrator command');
const IDLED = new Failure('25P03', 'FATAL:  terminating connection due to idle-in-transaction timeout');

export interface SharedBySessions {
  readonly instance: Instance;
  readonly catalog: Catalog;
  /** Those that have a slot, by pid. */
  readonly sessions: Map<number, Session>;
}

/** One backend: its transaction, its locks and what `pg_stat_activity` shows of it. Instants are µs since 1970. */
export class Session {
  readonly pid: number;
  readonly login: Login;
  readonly client: number;
  readonly startedUs: number;
  /** Advisory locks, which outlast transactions. */
  readonly kept: Lock[] = [];
  /** Waits that functions such as `pg_sleep` have asked for; they follow the statement. */
  readonly deferred: Task<unknown>[] = [];
  sql = '';
  queryStartedUs: number;
  stateChangedUs: number;
  waitsFor: readonly [type: string, event: string] | null = null;
  transaction: Transaction | null = null;
  isActive = false;
  private readonly around: SharedBySessions;
  private readonly instance: Instance;
  private readonly settings = new Map<Setting, string | null>();
  /** How much older it is made to look. */
  private readonly ageUs: Us;
  private block: 'none' | 'open' | 'failed' = 'none';
  private ending: Failure | null = null;
  private isCancelled = false;
  /** Of the monotonic clock. */
  private statementStartedUs: Us = 0;
  private idleWatch: Fiber | null = null;

  constructor(around: SharedBySessions, who: { pid: number; login: Login; client: number; ageUs: Us }) {
    this.around = around;
    this.instance = around.instance;
    this.pid = who.pid;
    this.login = who.login;
    this.client = who.client;
    this.ageUs = who.ageUs;
    this.startedUs = this.nowUs();
    this.queryStartedUs = this.startedUs;
    this.stateChangedUs = this.startedUs;
    around.sessions.set(this.pid, this);
  }

  get state(): string {
    if (this.isActive) return 'active';
    return this.block === 'none' ? 'idle' : `idle in transaction${this.block === 'failed' ? ' (aborted)' : ''}`;
  }

  setting(name: Setting): string {
    return this.settings.get(name) ?? this.instance.setting(name);
  }

  /** The result of the last statement, with those of the others. */
  *run(sql: string, params: Row): Task<Result> {
    if (this.ending !== null) throw this.ending;
    if (this.isActive) refuse('08P01', 'another command is already in progress');
    this.becomeActive(sql);
    try {
      const { queryUs = 0 } = this.instance.options;
      if (queryUs > 0) yield* this.wait(['IO', 'DataFileRead'], () => false, queryUs);
      const statements = parse(sql);
      const earlier: Result[] = [];
      for (const statement of statements) earlier.push(yield* this.step(statement, params, statements.length === 1));
      if (this.block === 'none') yield* this.commit();
      const last = earlier.pop() ?? done('');
      return earlier.length === 0 ? last : { ...last, earlier };
    } catch (thrown) {
      const failure = failureOf(thrown);
      this.instance.service.host.log('error', () => failure.message);
      this.endTransaction();
      if (this.block === 'open') this.block = 'failed';
      throw failure;
    } finally {
      this.becomeIdle();
    }
  }

  cancel(): void {
    this.isCancelled = this.isActive;
    this.instance.progressed.notify();
  }

  terminate(why = TERMINATED): void {
    this.ending ??= why;
    this.cancel();
    if (!this.isActive) this.leave();
  }

  /** The client has gone. A backend notices that only when its statement is through, and may still commit it. */
  abandon(): void {
    this.ending ??= TERMINATED;
    if (!this.isActive) this.leave();
  }

  /** Whether the condition came to hold in time. Throws when the statement is cancelled. */
  *wait(event: Session['waitsFor'], holds: () => boolean, timeoutUs: Us): Task<boolean> {
    const { service, progressed } = this.instance;
    const leftUs = this.statementStartedUs + limitUs(this.setting('statement_timeout')) - service.host.monotonicUs();
    this.waitsFor = event;
    const came = yield* service.until(progressed, () => this.isCancelled || holds(), Math.min(leftUs, timeoutUs));
    this.waitsFor = null;
    if (this.isCancelled) throw this.ending ?? refuse('57014', 'canceling statement due to user request');
    if (!came && leftUs <= timeoutUs) refuse('57014', 'canceling statement due to statement timeout');
    return came;
  }

  private nowUs(): number {
    return this.instance.nowUs() - this.ageUs;
  }

  private becomeActive(sql: string): void {
    this.idleWatch?.kill();
    this.idleWatch = null;
    this.isActive = true;
    this.isCancelled = false;
    this.sql = sql;
    this.queryStartedUs = this.nowUs();
    this.stateChangedUs = this.queryStartedUs;
    this.statementStartedUs = this.instance.service.host.monotonicUs();
  }

  private becomeIdle(): void {
    this.isActive = false;
    this.stateChangedUs = this.nowUs();
    if (this.ending !== null) this.leave();
    else if (this.block !== 'none') {
      const patienceUs = limitUs(this.setting('idle_in_transaction_session_timeout'));
      if (patienceUs !== NEVER) this.idleWatch = this.instance.service.spawn(this.endAfter(patienceUs));
    }
  }

  private *endAfter(us: Us): Task {
    yield* sleep(us);
    this.terminate(IDLED);
  }

  private leave(): void {
    this.kept.length = 0;
    this.around.sessions.delete(this.pid);
    this.endTransaction();
  }

  private begin(): Transaction {
    const { store, isPrimary } = this.instance;
    const isReadOnly = !isPrimary || this.setting('default_transaction_read_only') === 'on';
    this.transaction ??= new Transaction(store.tables, this.pid, this.queryStartedUs, isReadOnly);
    return this.transaction;
  }

  private endTransaction(): void {
    this.transaction = null;
    this.instance.store.locks.release(this.pid, this.kept);
    this.instance.progressed.notify();
  }

  private *step(statement: Statement, params: Row, isAlone: boolean): Task<Result> {
    const { tree } = statement;
    if ('TransactionStmt' in tree) return yield* this.control(tree.TransactionStmt);
    this.refuseWhenFailed();
    if ('VariableSetStmt' in tree) return this.set(tree.VariableSetStmt);
    if ('VariableShowStmt' in tree) {
      const name = settingOf(tree.VariableShowStmt.name);
      return { command: 'SHOW', count: 1, columns: [{ name, type: 'text' }], rows: [[this.setting(name)]] };
    }
    // The model has no dead rows and no statistics, and syncs at each commit.
    if ('VacuumStmt' in tree) {
      for (const each of tree.VacuumStmt.rels ?? [])
        this.instance.store.table(inner(each, 'VacuumRelation').relation?.relname ?? '');
      return done(tree.VacuumStmt.is_vacuumcmd ? 'VACUUM' : 'ANALYZE');
    }
    if ('CheckPointStmt' in tree) return done('CHECKPOINT');
    if ('AlterSystemStmt' in tree) {
      if (!isAlone || this.block !== 'none') refuse('25001', 'ALTER SYSTEM cannot run inside a transaction block');
      const [setting, value] = assignmentOf(tree.AlterSystemStmt.setstmt);
      yield* this.instance.write([{ setting, value }]);
      return done('ALTER SYSTEM');
    }
    let outcome = this.attempt(statement, params);
    for (; outcome instanceof Lock; outcome = this.attempt(statement, params)) yield* this.acquire(outcome);
    for (const task of this.deferred) yield* task;
    if (this.isCancelled) yield* this.wait(null, () => true, 0);
    return outcome;
  }

  private attempt(statement: Statement, params: Row): Result | Lock {
    const { store } = this.instance;
    const transaction = this.begin();
    const before = transaction.changes.length;
    store.current = transaction;
    this.deferred.length = 0;
    try {
      return execute(statement, params, store, this.around.catalog);
    } catch (thrown) {
      if (!(thrown instanceof Lock)) throw thrown;
      transaction.keepOnly(before);
      return thrown;
    }
  }

  private *acquire(lock: Lock): Task {
    const { store, service } = this.instance;
    const { locks } = store;
    const patienceUs = limitUs(this.setting('lock_timeout'));
    const takeWithin = (us: Us) => this.wait(['Lock', lock.type], () => locks.take(lock), us);
    service.host.reached('postgres-lock-waited');
    locks.wanted.set(this.pid, lock);
    try {
      if (yield* takeWithin(Math.min(DEADLOCK_US, patienceUs))) return;
      if (locks.isDeadlocked(lock)) refuse('40P01', 'deadlock detected');
      if (!(yield* takeWithin(patienceUs - DEADLOCK_US))) refuse('55P03', 'canceling statement due to lock timeout');
    } finally {
      locks.wanted.delete(this.pid);
    }
  }

  private refuseWhenFailed(): void {
    if (this.block !== 'failed') return;
    refuse('25P02', 'current transaction is aborted, commands ignored until end of transaction block');
  }

  private set(statement: VariableSetStmt): Result {
    const [name, value] = assignmentOf(statement);
    if (name === 'max_connections' || name === 'synchronous_standby_names') {
      refuse('55P02', `parameter "${name}" cannot be changed now`);
    }
    this.settings.set(name, value);
    return done(statement.kind === 'VAR_RESET' ? 'RESET' : 'SET');
  }

  private *control({ kind, options = [], chain }: TransactionStmt): Task<Result> {
    const command = wordsOf(kind ?? '');
    if (command === 'BEGIN' || command === 'START') {
      this.refuseWhenFailed();
      for (const option of options) {
        const level = inner(inner(option, 'DefElem').arg, 'A_Const').sval?.sval;
        if (level !== 'read committed') unmodelled(`a transaction that is ${level ?? 'given an access mode'}`);
      }
      this.begin();
      this.block = 'open';
      return done('BEGIN');
    }
    if (chain === true) unmodelled('AND CHAIN');
    if (command !== 'COMMIT' && command !== 'ROLLBACK') unmodelled(command);
    const commits = command === 'COMMIT' && this.block !== 'failed';
    this.block = 'none';
    if (commits) yield* this.commit();
    else this.endTransaction();
    return done(commits ? 'COMMIT' : 'ROLLBACK');
  }

  /** Durable here, then on a standby if that is asked for, and only then visible and unlocked. */
  private *commit(): Task {
    const { instance } = this;
    const changes = this.transaction?.changes ?? [];
    if (changes.length === 0) return this.endTransaction();
    const level = this.setting('synchronous_commit');
    const flush = instance.write([instance.recordOf(changes)]);
    if (level === 'off') instance.service.spawn(flush);
    else yield* flush;
    const { host, timeline, lsn } = instance.position;
    const isSafe = () =>
      instance.confirmed * RECORD_BYTES >= lsn || instance.setting('synchronous_standby_names') === '';
    if (level === 'on' && !isSafe() && instance.keeps('waitsForStandby')) {
      // No timeout ends this wait, and a cancellation leaves the transaction committed on this server alone.
      this.waitsFor = ['IPC', 'SyncRep'];
      yield* instance.service.until(instance.progressed, () => this.isCancelled || isSafe());
      this.waitsFor = null;
    }
    const told: RowChange[] = [];
    instance.store.apply(changes, told);
    this.endTransaction();
    const { application = '' } = this.login;
    instance.options.observe?.({ kind: 'postgres-committed', host, timeline, lsn, application, changes: told });
    if (this.ending !== null) throw this.ending;
  }
}
