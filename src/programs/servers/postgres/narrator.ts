import type { Us } from '../../../sim/time.ts';
import type { StatementData } from '../../../sim/trace.ts';
import type { StreamEnd } from '../../kernel/calls.ts';
import type { ServerHost } from '../server.ts';
import { shortened } from '../sql/text.ts';
import type { Report } from './backend.ts';
import { type Answer, errorText, type Statement, type Statements, textOf } from './statements.ts';
import { Fields, typeOf } from './wire.ts';

/** So that the outcome still fits on the line. The record's `data` has the whole text. */
const LINE_SQL_MAX = 100;

interface Numbering {
  readonly host: ServerHost;
  numberOf(pid: number): number;
  nextTransaction(): number;
}

/** Follows one session's transactions, and writes its statements into the trace. */
export class Narrator {
  readonly number: number;
  transaction: { readonly number: number; readonly sinceUs: Us; readonly site: string } | null = null;
  private readonly server: Numbering;
  private readonly end: StreamEnd;
  private readonly statements: Statements;
  private blockers = '';

  constructor(server: Numbering, number: number, end: StreamEnd, statements: Statements) {
    this.server = server;
    this.number = number;
    this.end = end;
    this.statements = statements;
  }

  /** One turn of the backend is over. */
  follow(report: Report, messages: readonly Buffer[], answers: readonly Answer[]): void {
    const { state, last } = this.statements;
    if (state !== 'idle' && last !== null)
      this.transaction ??= { number: this.server.nextTransaction(), sinceUs: last.sentUs, site: last.site };
    if (this.server.host.isRecording) this.narrate(report, messages, answers);
    if (state === 'idle') this.transaction = null;
  }

  /** The session is gone, and with it an open transaction. */
  ended(why: string): void {
    if (this.transaction === null) return;
    this.statements.state = 'idle';
    this.tell(null, `${why}: the transaction is rolled back`, { mishap: 'rollback' });
    this.transaction = null;
  }

  tell(statement: Statement | null, outcome: string, more?: Pick<StatementData, 'waitsFor' | 'mishap'>): void {
    const { host } = this.server;
    if (!host.isRecording) return;
    const text = statement === null ? '' : textOf(statement);
    const site = statement?.site ?? '';
    const peer = host.peerOf(this.end);
    const isEcho = text.replace(/;$/, '').toUpperCase() === outcome;
    const line = text === '' || isEcho ? outcome : `${shortened(text, LINE_SQL_MAX)} -> ${outcome}`;
    host.note(`session ${this.number} of ${peer.name}: ${line}`, site, {
      type: 'statement',
      server: 'postgres',
      session: this.number,
      client: peer.id,
      site,
      text,
      outcome,
      state: this.statements.state,
      sentUs: statement?.sentUs ?? host.nowUs,
      ...(this.transaction !== null && { transaction: this.transaction.number }),
      ...more,
    });
  }

  private narrate(report: Report, messages: readonly Buffer[], answers: readonly Answer[]): void {
    for (const { statement, outcome } of answers) this.tell(statement, outcome);
    for (const message of messages) {
      if (typeOf(message) === 'E' && answers.length === 0) this.tell(null, errorText(message));
      if (typeOf(message) !== 'A') continue;
      const fields = new Fields(message);
      const from = this.server.numberOf(fields.int(4));
      this.tell(null, `is notified by session ${from} on ${fields.text()}: ${shortened(fields.text(), LINE_SQL_MAX)}`);
    }
    const waitsFor = report.blockers.map((pid) => this.server.numberOf(pid));
    const blockers = waitsFor.join(' and ');
    if (blockers !== '' && blockers !== this.blockers)
      this.tell(this.statements.last, `waits for a lock of session ${blockers}`, { waitsFor });
    this.blockers = blockers;
  }
}
