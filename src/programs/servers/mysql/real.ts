/** One real mysqld, of which one thread runs at a time. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Installation } from './install.ts';
import { type Clock, rowsOf, Thread } from './thread.ts';
import {
  CAN,
  COMMAND,
  Fields,
  int,
  type Login,
  loginPacket,
  NO_BYTES,
  NOT_OFFERED,
  packet,
  type Result,
  UTF8MB4,
} from './wire.ts';

/** Every reset happens at this time, in the year 2023, so that `information_schema` shows the same dates in all runs. */
const RESET_UNIX_US = 1_700_000_000_000_000;
const OWN_LOGIN = { flags: CAN.multiStatements | CAN.multiResults, charset: UTF8MB4, database: '' };
const DETECTOR_MS_MAX = 20_000;
const NEEDS_OWN_FILE = /^(CREATE|ALTER) TABLE\b.*\b(PARTITION BY|ROW_FORMAT ?= ?COMPRESSED|KEY_BLOCK_SIZE)\b/is;
const ROW_LOCK = 'BEGIN; SELECT 1 FROM mysql.time_zone FOR UPDATE';

export class RealMysql {
  /** The server's first packet to the session of firedrill, without its header. */
  private greeting = NO_BYTES;
  private readonly installation: Installation;
  private readonly admin = new Thread();
  private readonly detector = new Thread();
  /** Its old read view keeps the background purge from removing deleted rows, on which sessions take locks too. */
  private readonly keeper = new Thread();
  /** The threads of all other sessions. */
  private readonly threads = new Set<Thread>();

  constructor(installation: Installation) {
    this.installation = installation;
  }

  /** False too if a statement of firedrill's own is stuck. */
  get isRunning(): boolean {
    return this.installation.daemon.isRunning && !this.admin.isWaiting;
  }

  /** Starts an empty server, and tests that its waits and clocks are under control. */
  start(): void {
    const { installation } = this;
    const { daemon } = installation;
    this.threads.clear();
    installation.start();
    for (let ms = 0; !existsSync(join(daemon.options.folder, 'detector.sock')); ms++) {
      if (ms > DETECTOR_MS_MAX)
        throw installation.refusal('its deadlock detector is not a thread named ib_srv_lock_to');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    }
    this.detector.open(daemon, 'detector.sock');
    for (const thread of [this.keeper, this.admin]) this.connect(thread, { ...OWN_LOGIN, user: 'firedrill' });
    this.keeper.ask("SET transaction_isolation = 'REPEATABLE-READ'", RESET_UNIX_US);
    this.ask(
      "SET foreign_key_checks = 0, autocommit = 1, time_zone = '+00:00', max_execution_time = 0, sql_safe_updates = 0",
    );
    this.ask(
      "SET sql_select_limit = 18446744073709551615, transaction_isolation = 'READ-COMMITTED', sql_require_primary_key = 0",
    );
    this.testHooks();
  }

  stop(): void {
    this.installation.daemon.stop();
  }

  /** With all rights. */
  ask(sql: string): readonly Result[] {
    return this.admin.ask(sql, RESET_UNIX_US);
  }

  /** Lets the purge remove what has been deleted so far, and nothing that is deleted from now on. */
  holdPurge(): void {
    this.keeper.ask('START TRANSACTION WITH CONSISTENT SNAPSHOT', RESET_UNIX_US);
  }

  /** Some kinds of tables cannot be in the file that all others share. `action` runs the statement `sql`. */
  inFittingFile<Outcome>(sql: string, action: () => Outcome): Outcome {
    if (!NEEDS_OWN_FILE.test(sql)) return action();
    const set = (value: string): void => void this.ask(`SET GLOBAL innodb_file_per_table = ${value}`);
    set('ON');
    try {
      return action();
    } finally {
      set('OFF');
    }
  }

  /** What the real server says first, with a number of ours and without the features that firedrill does not offer. */
  greetingFor(session: number): Buffer {
    const fields = new Fields(this.greeting, 1);
    const [version, , low, middle, high] = [
      fields.text(),
      fields.bytes(13),
      fields.int(2),
      fields.bytes(3),
      fields.int(2),
    ];
    const flags = int(((low | (high << 16)) & ~NOT_OFFERED) | CAN.tls, 4);
    const head = [[10], `${version}\0`, int(session, 4), 'firedril\0', flags.subarray(0, 2), middle, flags.subarray(2)];
    return packet(0, ...head, [21], Buffer.alloc(10), 'l-simulation\0caching_sha2_password\0');
  }

  /** Every program is root. Returns the server's reply. */
  logIn(thread: Thread, login: Partial<Login>): Buffer {
    this.threads.add(thread);
    return this.connect(thread, { ...OWN_LOGIN, ...login, user: 'root' });
  }

  turn(thread: Thread, input: Buffer, clock: Clock, doing: () => string): Buffer {
    return thread.turn(input, clock, doing);
  }

  /** InnoDB looks once for deadlocks, and for timeouts if it has not done so in the last second. */
  detect(clock: Clock): void {
    this.turn(this.detector, NO_BYTES, clock, () => 'the search for deadlocks');
  }

  /** The statement of a waiting thread fails at its next turn. */
  interrupt(thread: Thread): void {
    this.ask(`KILL QUERY ${thread.id}`);
  }

  /** Rolls back and releases all that the threads hold. A closed socket would do so too, at a moment that nobody chooses. */
  release(threads: readonly Thread[] = [...this.threads]): void {
    const clock = { unixUs: RESET_UNIX_US };
    const doing = (): string => 'the end of a session';
    // No statement may get the lock that another one gives up, so all are interrupted before any goes on.
    const waiting = (): Thread[] => threads.filter(({ isWaiting }) => isWaiting);
    for (let some = waiting(); some.length > 0; some = waiting()) {
      for (const thread of some) this.interrupt(thread);
      for (const thread of some) thread.turn(NO_BYTES, clock, doing);
    }
    for (const thread of threads) {
      if (thread.state === 'idle') thread.turn(packet(0, [COMMAND.resetConnection]), clock, doing);
      thread.close();
      this.threads.delete(thread);
    }
  }

  /** The threads that hold the row locks for which this one waits. Only a lock on a table surely names its owner's thread. */
  blockersOf({ id }: Thread): number[] {
    const sql = `SELECT DISTINCT holder.processlist_id AS id FROM performance_schema.data_lock_waits
      JOIN performance_schema.threads waiter ON waiter.thread_id = requesting_thread_id
      JOIN performance_schema.data_locks held ON held.engine_transaction_id = blocking_engine_transaction_id AND lock_type = 'TABLE'
      JOIN performance_schema.threads holder ON holder.thread_id = held.thread_id WHERE waiter.processlist_id = ${id}`;
    return rowsOf<{ id: number }>(this.ask(sql)).map((row) => row.id);
  }

  private connect(thread: Thread, login: Login): Buffer {
    const greeting = thread.open(this.installation.daemon, 'mysql.sock').subarray(4);
    if (thread === this.admin) this.greeting = greeting;
    thread.id = greeting.readUInt32LE(greeting.indexOf(0) + 1);
    return thread.turn(loginPacket(login), { unixUs: RESET_UNIX_US }, () => 'a login');
  }

  private testHooks(): void {
    const { admin, keeper, installation } = this;
    const [{ now, id } = {}] = rowsOf(this.ask('SELECT UNIX_TIMESTAMP(SYSDATE()) AS now, UUID() AS id'));
    if (now !== RESET_UNIX_US / 1e6 || !String(id).endsWith('-8000-000000000001'))
      throw installation.refusal('its clock or its UUID() cannot be replaced');
    for (const [what, held, wanted] of [
      ['SLEEP()', 'DO 0', 'DO SLEEP(1)'],
      ['GET_LOCK()', "DO GET_LOCK('test', 0)", "DO GET_LOCK('test', 1)"],
      ['a row lock', ROW_LOCK, `SET innodb_lock_wait_timeout = 1; ${ROW_LOCK}`],
    ] as const) {
      const doing = (): string => `the test of ${what}`;
      const later = { unixUs: RESET_UNIX_US + 3e6, elapsedUs: 3e6 };
      this.ask(held);
      keeper.turn(packet(0, [COMMAND.query], wanted), { unixUs: RESET_UNIX_US }, doing);
      if (!keeper.isWaiting) throw installation.refusal(`it does not announce that it waits in ${what}`);
      this.detect(later);
      keeper.turn(NO_BYTES, later, doing);
      if (keeper.isWaiting) throw installation.refusal(`its wait in ${what} does not time out on the simulated clock`);
    }
    for (const thread of [admin, keeper]) thread.ask('ROLLBACK; DO RELEASE_ALL_LOCKS()', RESET_UNIX_US);
  }
}
