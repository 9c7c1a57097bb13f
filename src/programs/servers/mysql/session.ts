import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Closable, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import type { ServerHost } from '../server.ts';
import { kindOf } from '../sql/access.ts';
import { Connection, type Request } from './connection.ts';
import type { MysqlData } from './data.ts';
import type { RunState } from './databases.ts';
import { FAULT, POINT } from './faults.ts';
import type { Locks } from './locks.ts';
import { databaseIn, unsupportedIn } from './sql-text.ts';
import { type Statement, Statements } from './statements.ts';
import { rowsOf, Thread } from './thread.ts';
import { outcomeOf, quoted } from './values.ts';
import {
  type Answer,
  answerIn,
  COMMAND,
  errorPacket,
  type Failure,
  Fields,
  failureIn,
  loginIn,
  NO_BYTES,
  packet,
  STATUS,
} from './wire.ts';

/** Round figures of our own for the time that a statement takes. */
const [STEP_US_MIN, STEP_US_SPAN] = [50, 600];
const REMEDY = 'docs/guides/mysql.md lists what is not simulated';
const COMMANDS: readonly number[] = Object.values(COMMAND);
/** The default of `wait_timeout`. So long a time gets no timer. */
const IDLE_S_MAX = 28_800;
const INTERRUPTED = 1_317;
const TIMED_OUT = [
  3_024,
  'HY000',
  'Query execution was interrupted, maximum statement execution time exceeded',
] as const;
const IDLE =
  'The client was disconnected by the server because of inactivity. See wait_timeout and interactive_timeout for configuring this behavior.';
/** The errors for a missing right, and for a time zone that only the tables of a full installation have. */
const [NO_RIGHT, UNKNOWN_ZONE] = [[1_044, 1_142, 1_227, 1_410], 1_298];

/** What a session needs of its server. */
export interface Front {
  readonly host: ServerHost;
  readonly run: RunState;
  readonly locks: Locks;
  readonly data: MysqlData;
  readonly open: Map<number, Session>;
  /** Whether `max_connections` is reached. */
  readonly isFull: boolean;
}

/** One connection and its thread in the real server. It serves one command at a time. */
export class Session {
  readonly number: number;
  readonly client: string;
  readonly thread = new Thread();
  readonly statements: Statements;
  /** The names that it has given to `GET_LOCK`. */
  readonly lockNames = new Set<string>();
  private readonly front: Front;
  private readonly host: ServerHost;
  private readonly connection: Connection;
  /** The command that is being served, and what the real server has answered so far. */
  private current:
    | { request: Request; statement: Statement | undefined; output: Buffer[]; hasTimedOut?: true }
    | undefined;
  private database: string | undefined;
  private isAutocommit = true;
  /** The tables that its transaction may have written. */
  private readonly written = new Set<string>();
  private idleSeconds: number;
  private timer: Closable | undefined;

  constructor(front: Front, end: StreamEnd) {
    const peer = front.host.peerOf(end);
    this.front = front;
    this.host = front.host;
    this.number = ++front.run.counts.sessions;
    this.client = peer.name;
    this.connection = new Connection(front.host, end);
    this.statements = new Statements(front.host, this.number, peer);
    this.idleSeconds = front.run.idleSeconds;
  }

  get events(): StreamEvents {
    return this.connection.events(
      () => this.greet(),
      () => this.serve(),
    );
  }

  get isBusy(): boolean {
    return this.current !== undefined;
  }

  /** Ends it alone, and lets others have its locks. */
  close(how: 'close' | 'reset' = 'close'): void {
    if (!this.isOpen) return;
    this.leave('the session ends', how);
    this.front.run.real.release([this.thread]);
    this.front.locks.wake();
  }

  /** The caller releases its thread. Without `how`, its socket is gone already. */
  leave(why: string, how?: 'close' | 'reset'): void {
    this.front.open.delete(this.number);
    this.current = undefined;
    this.timer?.close();
    this.statements.forget(why);
    this.front.run.tables.wrote(this.written);
    if (how !== undefined) this.connection.end[how]();
  }

  /** Gives the thread a turn. Returns whether it has got any further. */
  advance(input = NO_BYTES): boolean {
    const { thread, front, current } = this;
    current!.output.push(front.locks.turn(thread, input, () => current!.statement?.text() ?? 'a command'));
    if (thread.state === 'waits still') return false;
    if (thread.isWaiting) this.waits();
    else this.finish();
    return true;
  }

  private get isOpen(): boolean {
    return this.front.open.has(this.number);
  }

  private greet(): void {
    const { isFull, open, run } = this.front;
    open.set(this.number, this);
    if (!isFull) return void this.send(run.real.greetingFor(this.number));
    this.statements.tell(undefined, 'is rejected: ERROR 1040 Too many connections');
    this.send(errorPacket(0, 1_040, '', 'Too many connections'));
    this.close();
  }

  private send(bytes: Buffer): void {
    if (this.isOpen && !this.connection.send(bytes)) this.close('reset');
  }

  private serve(): void {
    const { connection, host, front } = this;
    while (this.isOpen && this.current === undefined) {
      const request = connection.requests.shift();
      if (request === undefined) return void (connection.isGone ? this.close() : this.watchIdling());
      const [command = 0] = request.payload;
      this.timer?.close();
      if (this.database === undefined) this.logIn(request);
      else if (command === COMMAND.quit) this.close();
      else if (!COMMANDS.includes(command)) host.unsupported(`MySQL's command ${command}`, request.site, REMEDY);
      else {
        const statement = this.statements.in(request);
        const current = (this.current = { request, statement, output: [] });
        const inTurn = (action: () => void) => (): void => void (this.current === current && action());
        if (statement === undefined || command === COMMAND.prepare)
          host.after(
            0,
            inTurn(() => this.run()),
          );
        else if (!host.isSteered) this.admit(statement);
        else {
          const { shape, site, text } = statement;
          const isInTransaction = this.statements.transaction !== null || !this.isAutocommit;
          const kind = /^USE\b/i.test(shape) ? 'setup' : kindOf(shape);
          const fixed = {
            session: this,
            client: this.client,
            shape,
            kind,
            isInTransaction,
            site,
            text,
          };
          statement.steered = {
            ...fixed,
            access: () => front.data.accessOf(shape),
            hasWaited: false,
            leavesIdle: false,
            outcome: '',
          };
          host.stop({
            when: 'before',
            statement: statement.steered,
            go: inTurn(() => this.admit(statement)),
            cut: () => this.close('reset'),
          });
        }
      }
    }
  }

  /** Any user and password will do. */
  private logIn({ bytes, payload }: Request): void {
    const { real, databases } = this.front.run;
    const login = loginIn(payload);
    databases.use(login.database, this.host.unixUs());
    const reply = Buffer.from(real.logIn(this.thread, login));
    reply[3] = bytes[3]! + 1;
    this.database = login.database;
    if (reply[4] === 0) this.seed();
    this.send(reply);
    if (reply[4] !== 0) this.close();
  }

  private seed(): void {
    const [one, other] = [this.host.random() >>> 3, this.host.random() >>> 3];
    const { status = 0 } = this.aside(
      `SET pseudo_thread_id = ${this.number}, rand_seed1 = ${one}, rand_seed2 = ${other}`,
    );
    this.isAutocommit = (status & STATUS.autocommit) !== 0;
  }

  /** A command of firedrill's own in this session, which cannot wait. Without SQL it is a ping. */
  private aside(sql?: string, command: number = sql === undefined ? COMMAND.ping : COMMAND.query): Answer {
    return answerIn(this.front.locks.turn(this.thread, packet(0, [command], sql ?? ''), () => sql ?? 'a ping'));
  }

  private watchIdling(): void {
    this.timer?.close();
    if (this.idleSeconds >= IDLE_S_MAX) return;
    this.timer = this.host.after(this.idleSeconds * SECOND, () => {
      this.statements.tell(undefined, 'is closed after wait_timeout');
      this.send(errorPacket(0, 4_031, 'HY000', IDLE));
      this.close();
    });
  }

  private admit(statement: Statement): void {
    const { host, current } = this;
    this.statements.last = statement;
    const fault = host.pass(POINT.before, statement.what, this.connection.end);
    if (fault?.kind === FAULT.resetBefore) {
      this.statements.tell(statement, 'does not run, because the connection is lost', undefined, { mishap: 'lost' });
      return void this.close('reset');
    }
    const slowUs: Us = fault?.kind === FAULT.slow ? Number(fault.params['ms']) * MS : 0;
    host.after(slowUs + STEP_US_MIN + (host.random() % STEP_US_SPAN), () => this.current === current && this.run());
  }

  private run(): void {
    const { front, host } = this;
    const { real, tables } = front.run;
    const { request, statement } = this.current!;
    const { sql = '', shape = '', site = '' } = statement ?? {};
    const isPreparation = request.payload[0] === COMMAND.prepare;
    if (request.payload[0] === COMMAND.useDatabase)
      front.run.databases.use(request.payload.toString('utf8', 1), host.unixUs());
    const input = this.replaced(request) ?? request.bytes;
    const unsupported = input === request.bytes ? unsupportedIn(sql, shape) : '';
    if (unsupported !== '') return void host.unsupported(`MySQL's ${unsupported}`, site, REMEDY);
    if (!this.isOpen) return;
    if (statement !== undefined && !isPreparation) {
      const database = this.database!;
      front.run.databases.use(databaseIn(sql) ?? '', host.unixUs());
      for (const name of tables.saw(sql, shape, database)) this.written.add(name);
      const named = /\bGET_LOCK ?\(/i.test(shape)
        ? statement.text().matchAll(/\bGET_LOCK ?\( ?['"]([^'"]*)['"] ?,/gi)
        : [];
      for (const [, name] of named) this.lockNames.add(name!);
    }
    real.inFittingFile(shape, () => this.advance(input));
    front.locks.wake();
  }

  /** Carries out the commands that name a user or a session, and returns one with the same answer for the real server. */
  private replaced({ payload }: Request): Buffer | undefined {
    const { open, run } = this.front;
    if (payload[0] === COMMAND.changeUser) {
      const fields = new Fields(payload, 1);
      const [, , database] = [fields.text(), fields.bytes(fields.int(1)), fields.text()];
      run.databases.use(database, this.host.unixUs());
      if (database !== '' && this.aside(`USE ${quoted(database)}`).error === undefined) this.database = database;
      return packet(0, [COMMAND.resetConnection]);
    }
    const { sql = '' } = (payload[0] === COMMAND.query && this.current!.statement) || {};
    const [, kind = '', number] = /^\s*KILL\s+(QUERY\s|CONNECTION\s)?\s*'?(\d+)'?[\s;]*$/i.exec(sql) ?? [];
    if (number === undefined) return undefined;
    const target = open.get(Number(number));
    if (!/^QUERY/i.test(kind)) target?.close();
    else if (target?.thread.isWaiting) run.real.interrupt(target.thread);
    const unknown = `SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1094, MESSAGE_TEXT = 'Unknown thread id: ${number}'`;
    return packet(0, [COMMAND.query], target === undefined ? unknown : 'DO 0');
  }

  private waits(): void {
    const { thread, host, front, statements } = this;
    const current = this.current!;
    const { statement, output } = current;
    if (statement?.steered !== undefined) statement.steered.hasWaited = true;
    if (output.length === 1 && thread.limitUs > 0)
      this.timer = host.after(thread.limitUs, () => {
        current.hasTimedOut = true;
        front.run.real.interrupt(thread);
        front.locks.wake();
      });
    if (!host.isRecording || thread.isSleeping) return;
    const ids = front.run.real.blockersOf(thread);
    const holders = [...front.open.values()].filter((each) => ids.includes(each.thread.id)).map(({ number }) => number);
    // A wait for a metadata lock or for GET_LOCK begins anew every second.
    if (holders.length > 0)
      statements.tell(statement, `waits for a lock of session ${holders.join(' and ')}`, undefined, {
        waitsFor: holders,
      });
    else if (output.length === 1) statements.tell(statement, 'waits for a lock');
  }

  private finish(): void {
    const { statements, current } = this;
    const { request, statement, output, hasTimedOut } = current!;
    const [command] = request.payload;
    let reply = output.length === 1 ? output[0]! : Buffer.concat(output);
    this.timer?.close();
    if (command === COMMAND.prepare && reply[4] === 0) statements.wasPrepared(statement!, reply);
    else if (statement !== undefined) {
      const { error } = hasTimedOut ? answerIn(reply) : {};
      if (error?.code === INTERRUPTED) {
        const at = reply.length - errorPacket(0, error.code, error.state, error.message).length;
        reply = Buffer.concat([reply.subarray(0, at), errorPacket(reply[at + 3]!, ...TIMED_OUT)]);
      }
      return void this.answer(statement, reply, answerIn(reply));
    } else if (command === COMMAND.useDatabase && reply[4] === 0) this.database = request.payload.toString('utf8', 1);
    else if (command === COMMAND.resetConnection || command === COMMAND.changeUser) {
      statements.forget('the session is reset');
      this.idleSeconds = this.front.run.idleSeconds;
      this.seed();
    } else if (failureIn(reply.subarray(4))) statements.tell(undefined, outcomeOf(answerIn(reply), false));
    this.reply(reply);
  }

  private answer(statement: Statement, reply: Buffer, answer: Answer): void {
    const { host, statements, current, front } = this;
    const { error } = answer;
    const { end } = this.connection;
    const { shape, steered } = statement;
    if (error !== undefined && this.refuses(statement, error)) return;
    // An error does not say whether it has ended the transaction.
    const mayBeOpen = statements.transaction !== null || !this.isAutocommit || answer.results.length > 0;
    const isAsked = error !== undefined && mayBeOpen && this.thread.state === 'idle';
    const { status = STATUS.autocommit } = isAsked ? this.aside() : error === undefined ? answer : {};
    const isInTransaction = (status & STATUS.inTransaction) !== 0;
    this.isAutocommit = (status & STATUS.autocommit) !== 0;
    if (error === undefined && /(^|;) ?USE\b|^SET\b.*\bwait_timeout\b/i.test(shape)) this.readSettings();
    front.run.tables.wrote(this.written);
    if (!isInTransaction) this.written.clear();
    const committed = statements.ran(statement, answer, isInTransaction, () => ++front.run.counts.transactions);
    if (error !== undefined) host.rejected(`${error.state} ${error.message}`);
    const faults = [
      committed === '' ? undefined : host.pass(POINT.committed, committed, end),
      host.pass(POINT.after, statement.what, end),
    ];
    const isLost = faults.some(Boolean);
    const outcome = host.isRecording ? outcomeOf(answer, statement.isBinary) : '';
    if (isLost) statements.tell(statement, `${outcome}, but the reply is lost`, isInTransaction, { mishap: 'lost' });
    else statements.tell(statement, outcome, isInTransaction);
    if (!isInTransaction) statements.transaction = null;
    if (isLost) return void this.close('reset');
    if (steered === undefined) return void this.reply(reply);
    Object.assign(steered, { outcome, leavesIdle: !isInTransaction, isDeadlocked: error?.state === '40001' });
    host.stop({
      when: 'after',
      statement: steered,
      go: () => this.current === current && this.reply(reply),
      cut: () => this.close('reset'),
    });
  }

  private readSettings(): void {
    const [row] = rowsOf(this.aside('SELECT DATABASE() AS name, @@wait_timeout AS seconds').results);
    this.database = String(row?.['name'] ?? '');
    this.idleSeconds = Number(row?.['seconds'] ?? IDLE_S_MAX);
  }

  private refuses({ shape, site }: Statement, { code, message }: Failure): boolean {
    const lacksRight =
      NO_RIGHT.includes(code) && /^(Access denied|\w+ command denied|You are not allowed)/.test(message);
    if (lacksRight)
      this.host.unsupported(
        `MySQL's ${shape.split(' ', 3).join(' ')}, which needs rights over the server`,
        site,
        REMEDY,
      );
    else if (code === UNKNOWN_ZONE && /'[A-Z]\w+\/\w/.test(message))
      this.host.unsupported("MySQL's named time zones", site, REMEDY);
    else return false;
    return true;
  }

  private reply(bytes: Buffer): void {
    this.current = undefined;
    this.send(bytes);
    if (this.thread.state === 'ended') this.close();
    this.serve();
  }
}
