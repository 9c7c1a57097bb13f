import { UserError } from '../../../plan/user-error.ts';
import type { Closable } from '../../kernel/calls.ts';
import type { ServerHost, ServerProcess, SessionState } from '../server.ts';
import type { Script } from '../sql/sql-files.ts';
import { MysqlData } from './data.ts';
import type { RunState } from './databases.ts';
import { FAULT } from './faults.ts';
import { Locks } from './locks.ts';
import { type Front, Session } from './session.ts';
import { rowsOf } from './thread.ts';
import { literal } from './values.ts';

/** MySQL on a simulated host, from one start to the next crash. */
export class MysqlProcess implements ServerProcess, Front {
  readonly host: ServerHost;
  readonly run: RunState;
  readonly open = new Map<number, Session>();
  readonly locks: Locks;
  readonly data: MysqlData;
  private listener: Closable | undefined;
  private isReadOnly = false;

  constructor(host: ServerHost, run: RunState) {
    const { real, tables, databases } = run;
    this.host = host;
    this.run = run;
    this.locks = new Locks(host, real, this.open);
    this.data = new MysqlData({
      tables,
      mainDatabase: () => databases.main,
      run: (text) => this.load({ name: 'a cure', text }, databases.main),
      isAtRest: () =>
        [...this.open.values()].every(({ isBusy, statements }) => !isBusy && statements.transaction === null),
      restore: (snapshot) => {
        tables.restore(snapshot);
        real.holdPurge();
      },
    });
    this.heal();
  }

  get isFull(): boolean {
    return this.open.size >= this.run.connectionsMax || this.host.inForce(FAULT.tooManyConnections) !== undefined;
  }

  inject(kind: string): boolean {
    if (kind === FAULT.kill && this.open.size === 0) return false;
    if (kind === FAULT.kill) this.endSessions('the session is killed', 'close');
    if (kind === FAULT.down) this.loseMemory('MySQL is killed', 'reset');
    this.heal();
    return true;
  }

  /** Makes the server fit the faults that are in force. */
  heal(): void {
    const { host, run } = this;
    const isReadOnly = host.inForce(FAULT.readOnly) !== undefined;
    if (isReadOnly !== this.isReadOnly) {
      this.loseMemory('MySQL is restarted', 'close');
      this.setReadOnly(isReadOnly);
    }
    if (host.inForce(FAULT.down) === undefined)
      this.listener ??= host.listen(run.port, (end) => new Session(this, end).events);
    else {
      this.listener?.close();
      this.listener = undefined;
    }
  }

  /** All that was committed stays, as with MySQL's default of flushing the log at each commit. */
  stop(cause: string): void {
    if (!this.run.real.isRunning || !this.run.isLatest()) return;
    if (cause === 'end-of-run') this.run.real.release();
    else this.loseMemory('MySQL stops');
    if (this.isReadOnly) this.setReadOnly(false);
  }

  load(script: Script, database?: string): void {
    this.run.databases.load(script, this.host.unixUs(), database);
  }

  query(text: unknown, params: unknown = [], database?: unknown): unknown[] {
    if (!this.run.isLatest())
      throw new UserError(
        'sql(): another run has begun on this database',
        'run one test of a system at a time, or call sql() before the first await',
      );
    return this.run.databases.query(text, params, database as string | undefined, this.host.unixUs());
  }

  sessions(): SessionState[] {
    return [...this.open.values()].map(
      ({ number, client, thread, isBusy, lockNames, statements: { last, transaction } }) => {
        const holds = (name: string): boolean =>
          rowsOf(this.run.real.ask(`SELECT IS_USED_LOCK(LEFT(${literal(name || '?')}, 64)) AS id`))[0]!['id'] ===
          thread.id;
        const idle = transaction === null ? 'idle' : 'idle in transaction';
        return {
          session: number,
          client,
          statement: last?.text() ?? '',
          site: last?.site ?? '',
          state: thread.isWaiting && !thread.isSleeping ? 'waiting' : isBusy ? 'active' : idle,
          transaction,
          locks: [...lockNames].filter(holds).map((name) => `named lock ${name}`),
        };
      },
    );
  }

  private loseMemory(why: string, how?: 'close' | 'reset'): void {
    this.endSessions(why, how);
    this.run.tables.emptyMemoryTables();
  }

  private endSessions(why: string, how?: 'close' | 'reset'): void {
    const sessions = [...this.open.values()];
    for (const session of sessions) session.leave(why, how);
    this.run.real.release(sessions.map(({ thread }) => thread));
  }

  private setReadOnly(isReadOnly: boolean): void {
    const { real } = this.run;
    this.isReadOnly = isReadOnly;
    real.ask(`SET GLOBAL read_only = ${isReadOnly}`);
  }
}
