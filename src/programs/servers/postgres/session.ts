import { MS, type Us } from '../../../sim/time.ts';
import type { Closable, Site, StreamEnd } from '../../kernel/calls.ts';
import type { Access } from '../data.ts';
import { sendMessages } from '../mid-message.ts';
import type { ServerHost } from '../server.ts';
import { setProbing } from '../sockets.ts';
import { classOf, shortened } from '../sql/text.ts';
import type { Backend, Clock, Report } from './backend.ts';
import { FAULT, POINT } from './faults.ts';
import { leasesIn } from './leases.ts';
import { Narrator } from './narrator.ts';
import { asOnStandby, readOnlyStartup } from './standby.ts';
import { type Statement, Statements, textOf } from './statements.ts';
import { Steering } from './steering.ts';
import { errorFields, Framer, NO_BYTES, typeOf } from './wire.ts';

/** Round figures of our own: one step of a backend, and the wait for the disk in a commit. */
const STEP_US = [20, 320] as const;
const COMMIT_US = [100, 1_000] as const;
/** A backend that stops inside a statement does so for up to one of these times, as when it loses its processor. */
const PAUSE_US_MAX = [200, 1_000, 5_000] as const;
/** A statement that writes many rows also stops after so many of them. */
const DEEP_POINTS = [128, 2_048] as const;
/** These statements go through the executor, where a backend can be slowed from within. */
const EXECUTED = /^(SELECT|INSERT|UPDATE|DELETE|MERGE|WITH)\b/;

/** What a session needs of its server. */
export interface Postmaster {
  readonly host: ServerHost;
  /** PGlite does not stop before a commit, so there a commit is recognised by the end of a transaction that wrote. */
  readonly isEmbedded: boolean;
  /** Whether another session is open, which could get between two steps of a statement. */
  readonly hasSeveralSessions: boolean;
  clock(): Clock;
  /** Takes over what a turn did to others: signals, and a commit that is not on disk yet. */
  reported(report: Report): void;
  numberOf(pid: number): number;
  nextTransaction(): number;
  exited(session: Session): void;
  readonly data: { accessOf(shape: string): Access };
}

interface Arrived {
  readonly message: Buffer;
  readonly site: string;
  readonly atUs: Us;
}

/** One connection and its backend. The seed decides how long each of its steps takes, and so the order of all backends. */
export class Session {
  readonly end: StreamEnd;
  readonly narrator: Narrator;
  readonly statements: Statements;
  /** Where the backend stands. */
  reason: Report['reason'] = 'reads';
  /** The pid and the secret that a cancel request must repeat. */
  cancelKey = NO_BYTES;
  mayHoldAdvisoryLocks = false;
  readonly isOnStandby: boolean;
  private readonly postmaster: Postmaster;
  private readonly host: ServerHost;
  private readonly backend: Backend;
  private readonly steering: Steering | undefined;
  private readonly requests = new Framer();
  private readonly answers = new Framer();
  private inbox: Arrived[] = [];
  /** What the backend gets in its next turn. */
  private input: Buffer;
  private stallUs: Us = 0;
  private signals = 0;
  private flushLsn = 0;
  private probing = '';
  private isBusy = false;
  private hasLoggedIn = false;
  private hasClientEnded = false;
  private isReset = false;
  private isAbandoned = false;
  private timer: Closable | null = null;
  /** The class of the last statement that wrote, by which faults tell commits apart. */
  private lastWrite = '';

  constructor(postmaster: Postmaster, number: number, end: StreamEnd, backend: Backend, startup: Buffer) {
    this.postmaster = postmaster;
    this.host = postmaster.host;
    this.end = end;
    this.backend = backend;
    this.isOnStandby = this.host.inForce(FAULT.readOnly) !== undefined;
    this.input = this.isImitating ? readOnlyStartup(startup) : startup;
    this.statements = new Statements(this.host.isRecording);
    this.narrator = new Narrator(postmaster, number, end, this.statements);
    if (this.host.isSteered)
      this.steering = new Steering(this.host, this.host.peerOf(end).name, this.statements, (shape) =>
        postmaster.data.accessOf(shape),
      );
    this.wake();
  }

  get isAtRest(): boolean {
    return !this.isBusy && this.reason === 'reads' && this.statements.state === 'idle';
  }

  onData(bytes: Buffer, sites: readonly Site[]): void {
    let end = -this.requests.length;
    for (const message of this.requests.add(bytes)) {
      end += message.length;
      const site = sites.findLast(([offset]) => offset < end)?.[1] ?? '';
      this.inbox.push({ message, site, atUs: this.host.nowUs });
    }
    this.wakeForInput();
  }

  /** The backend still reads what has arrived. As a real one, it notices nothing while it waits for a lock. */
  onEnd(): void {
    this.hasClientEnded = true;
    this.wakeForInput();
  }

  onReset(): void {
    this.isReset = true;
    this.inbox = [];
    this.onEnd();
  }

  onDrain(): void {
    this.wakeForInput();
  }

  signal(number: number): void {
    this.signals |= 1 << number;
    this.wake();
  }

  flush(lsn: number): void {
    this.flushLsn = lsn;
    this.wake();
  }

  /** Ends an idle backend at once, without a word to its client. False when it is in the middle of a statement. */
  dismiss(): boolean {
    const order = { ...this.postmaster.clock(), isClientGone: true };
    if (this.reason === 'reads') this.reason = this.backend.turn(order, () => 'the end of a session').reason;
    return this.reason === 'exits';
  }

  /** The backend has been killed, and its socket closes. */
  abandon(): void {
    this.isAbandoned = true;
    this.end.close();
  }

  /** PGlite cannot be put into recovery, so there a standby is imitated. */
  private get isImitating(): boolean {
    return this.isOnStandby && this.postmaster.isEmbedded;
  }

  private wakeForInput(): void {
    if (this.reason === 'writes' && (this.isReset || !this.end.isFull)) this.wake();
    const hasNews = this.inbox.length > 0 || this.hasClientEnded;
    if (this.reason === 'reads' && hasNews && (this.isReset || !this.end.isFull)) this.wake();
  }

  private wake(): void {
    if (this.isBusy || this.reason === 'exits') return;
    this.isBusy = true;
    this.timer?.close();
    this.later(this.reason === 'commits' ? COMMIT_US : STEP_US, () => this.step());
  }

  private later([minUs, maxUs]: readonly [Us, Us], action: () => void): void {
    this.after(minUs + (this.host.random() % (maxUs - minUs)), action);
  }

  private after(delayUs: Us, action: () => void): Closable {
    return this.host.after(delayUs, () => this.isAbandoned || action());
  }

  private step(): void {
    const statement = this.reason === 'reads' && this.input.length === 0 ? this.takeRequest() : null;
    const what = statement === null ? '' : classOf(statement.sql);
    const fault = statement === null ? undefined : this.host.pass(POINT.before, what, this.end);
    if (statement !== null && this.host.watchesExpiries)
      for (const inUs of leasesIn(textOf(statement), this.host.unixUs())) this.host.expires(inUs);
    if (fault?.kind === FAULT.resetBefore) this.resetBefore(statement!);
    const slowUs = fault?.kind === FAULT.slow ? Number(fault.params['ms']) * MS : 0;
    if (/^ROLLBACK/.test(what)) this.lastWrite = '';
    if (/^(INSERT|UPDATE|DELETE|MERGE|WITH)/.test(what)) this.lastWrite = what;
    this.mayHoldAdvisoryLocks ||= statement !== null && /advisory_lock/i.test(statement.sql);
    if (statement !== null && this.steering !== undefined) {
      const cut = (): void => {
        this.resetBefore(statement);
        this.run();
      };
      this.steering.before(statement, () => this.run(), cut);
    } else if (slowUs > 0 && !EXECUTED.test(what)) this.after(slowUs, () => this.run());
    else {
      this.stallUs = slowUs;
      this.run();
    }
  }

  private resetBefore(statement: Statement): void {
    this.narrator.tell(statement, 'never runs: the connection is reset');
    this.input = NO_BYTES;
    this.reset();
  }

  private loseAnswer(): void {
    this.narrator.tell(this.statements.last, 'its answer is lost: the connection is reset', { mishap: 'lost' });
    this.reset();
  }

  /** Takes the messages up to the end of one statement, so that other backends can run between those of a pipeline. */
  private takeRequest(): Statement | null {
    const messages: Buffer[] = [];
    let statement: Statement | null = null;
    for (const { message, site, atUs } of this.inbox) {
      if (statement !== null && (statement.bind === null || !'SH'.includes(typeOf(message)))) break;
      statement = this.statements.sent(message, site, atUs) ?? statement;
      messages.push(this.isImitating ? asOnStandby(message) : message);
    }
    this.inbox.splice(0, messages.length);
    this.input = messages.length === 1 ? messages[0]! : Buffer.concat(messages);
    return statement;
  }

  private run(): void {
    const { host, statements, input, stallUs, flushLsn } = this;
    // During its login a backend would die of a signal without a report.
    const signals = this.hasLoggedIn ? this.signals : 0;
    const { wallUs, monotonicUs } = this.postmaster.clock();
    const isClientGone = this.hasClientEnded && this.inbox.length === 0;
    const order = {
      wallUs,
      monotonicUs,
      input,
      signals,
      stallUs,
      flushLsn,
      isClientGone,
      hasHungUp: this.hasClientEnded,
      isReset: this.isReset,
      isFull: this.end.isFull,
      pauseAt: this.choosePause(),
      namesBlockers: host.isRecording,
    };
    const doing = (): string => (statements.last === null ? 'a login' : `the statement ${textOf(statements.last)}`);
    const report = this.backend.turn(order, doing);
    const wasCommitting = this.reason === 'commits';
    this.input = NO_BYTES;
    this.signals &= ~signals;
    this.flushLsn = 0;
    this.hasLoggedIn = true;
    this.reason = report.reason;
    if (report.reason === 'unsupported') {
      host.unsupported(`${report.output} (in ${doing()})`, statements.last?.site ?? '', 'do without it under test');
      return;
    }
    this.postmaster.reported(report);
    const messages = this.answers.add(report.output);
    if (this.follow(report, messages, wasCommitting)) this.loseAnswer();
    const elapsedUs = report.elapsedUs ?? 0;
    this.later([Math.max(STEP_US[0], elapsedUs), STEP_US[1] + elapsedUs], () => this.endTurn(report, messages));
  }

  private endTurn(report: Report, messages: readonly Buffer[]): void {
    const go = (): void => this.finish(report, messages);
    const cut = (): void => {
      this.loseAnswer();
      go();
    };
    if (this.steering === undefined) go();
    else this.steering.after(report, go, cut);
  }

  /** Half of the turns stop at an early point of a statement, because most have few. The others stop only deep in a long one. */
  private choosePause(): number {
    if (this.steering !== undefined) return this.steering.pauseAt;
    if (!this.postmaster.hasSeveralSessions || this.postmaster.isEmbedded || this.statements.last === null) return 0;
    const draw = this.host.random();
    if (draw & 1) return DEEP_POINTS[0] + ((draw >>> 4) % (DEEP_POINTS[1] - DEEP_POINTS[0]));
    return 1 + ((draw >>> 4) % [2, 4, 4, 4, 8, 8, 16, 64][(draw >>> 1) & 7]!);
  }

  /** Reads the backend's answers. True when a fault loses them. */
  private follow(report: Report, messages: readonly Buffer[], wasCommitting: boolean): boolean {
    const { host, end } = this;
    if (this.cancelKey.length === 0)
      this.cancelKey = messages.find((each) => typeOf(each) === 'K')?.subarray(5) ?? NO_BYTES;
    const answers = this.statements.received(messages);
    for (const each of messages) if (typeOf(each) === 'E') this.log(errorFields(each));
    this.narrator.follow(report, messages, answers);
    this.steering?.answered(answers);
    if (this.isReset) return false;
    const isCommit =
      wasCommitting ||
      (this.postmaster.isEmbedded && this.lastWrite !== '' && this.statements.state === 'idle' && answers.length > 0);
    const hasCommitted = isCommit && !messages.some((each) => typeOf(each) === 'E');
    const { lastWrite } = this;
    if (this.statements.state === 'idle' && answers.length > 0 && report.reason === 'reads') this.lastWrite = '';
    if (hasCommitted && host.pass(POINT.committed, lastWrite, end) !== undefined) return true;
    return answers.some(({ statement }) => host.pass(POINT.after, classOf(statement.sql), end) !== undefined);
  }

  /** As the server logs an error. */
  private log(fields: ReadonlyMap<string, string>): void {
    const { last } = this.statements;
    this.host.rejected(`${fields.get('C')} ${fields.get('M')}`);
    this.host.log(`${fields.get('S')}:  ${fields.get('M')}`);
    if (fields.get('S') === 'ERROR' && last !== null) this.host.log(`STATEMENT:  ${shortened(last.sql)}`);
  }

  private finish({ reason, dueUs, probing }: Report, messages: readonly Buffer[]): void {
    this.isBusy = false;
    if (probing !== undefined && this.probing !== (this.probing = Object.values(probing).join()))
      setProbing(this.end, probing);
    if (!this.isReset && !sendMessages(this.host, 'postgres', this.end, messages)) this.reset();
    if (reason === 'exits') {
      this.postmaster.exited(this);
      this.end.close();
    }
    if (reason === 'commits' || this.signals !== 0 || this.flushLsn !== 0) this.wake();
    else this.wakeForInput();
    if (!this.isBusy && reason === 'pauses') {
      const pauseUsMax = PAUSE_US_MAX[this.host.random() % PAUSE_US_MAX.length]!;
      this.timer = this.after(this.host.random() % pauseUsMax, () => this.wake());
    } else if (!this.isBusy && dueUs < Infinity)
      this.timer = this.after(Math.max(0, dueUs - this.host.monotonicUs()), () => this.wake());
  }

  private reset(): void {
    this.end.reset();
    this.onReset();
  }
}
