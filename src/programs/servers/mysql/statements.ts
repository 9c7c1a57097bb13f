/** Follows the statements and transactions of one session, and writes them into the trace. */

import type { Us } from '../../../sim/time.ts';
import type { StatementData } from '../../../sim/trace.ts';
import type { SteeredStatement } from '../data.ts';
import type { ServerHost } from '../server.ts';
import { classOf, shortened } from '../sql/text.ts';
import type { Request } from './connection.ts';
import { filled, shapeOf } from './sql-text.ts';
import { parametersIn, shown } from './values.ts';
import { type Answer, COMMAND, Fields } from './wire.ts';

/** So that the outcome still fits on the line. The record's `data` has the whole text. */
const LINE_SQL_MAX = 100;
const TEXT_MAX = 1_000;

export interface Statement {
  readonly sql: string;
  readonly shape: string;
  /** Its class, as in `UPDATE orders`. */
  readonly what: string;
  readonly site: string;
  readonly sentUs: Us;
  readonly isBinary: boolean;
  /** On one line, with its parameters in their places. */
  text(lengthMax?: number): string;
  steered?: SteeredStatement;
}

interface Prepared extends Pick<Statement, 'sql' | 'shape' | 'what'> {
  readonly parameters: number;
  /** Drivers execute a new statement only when its description has come, far from the line that asked for it. */
  site: string | undefined;
}

export class Statements {
  transaction: { readonly number: number; readonly sinceUs: Us; readonly site: string } | null = null;
  last: Statement | undefined;
  private readonly host: ServerHost;
  private readonly session: number;
  private readonly client: { readonly id: number; readonly name: string };
  private readonly prepared = new Map<number, Prepared>();
  /** The class of the latest statement that has changed a row and is not committed yet. */
  private lastWrite = '';

  constructor(host: ServerHost, session: number, client: Statements['client']) {
    this.host = host;
    this.session = session;
    this.client = client;
  }

  /** Undefined for a command without SQL. */
  in({ payload, site, sentUs }: Request): Statement | undefined {
    if (payload[0] === COMMAND.query || payload[0] === COMMAND.prepare) {
      const sql = payload.toString('utf8', 1);
      const shape = shapeOf(sql);
      const text = (lengthMax = TEXT_MAX): string => shortened(filled(sql, []), lengthMax);
      return { sql, shape, what: classOf(shape), site, sentUs, isBinary: false, text };
    }
    const id = new Fields(payload, 1).int(4);
    if (payload[0] === COMMAND.closeStatement) this.prepared.delete(id);
    const prepared = payload[0] === COMMAND.execute ? this.prepared.get(id) : undefined;
    if (prepared === undefined) return undefined;
    const text = (lengthMax = TEXT_MAX): string =>
      shortened(filled(prepared.sql, parametersIn(payload, prepared.parameters).map(shown)), lengthMax);
    const statement = { ...prepared, site: prepared.site ?? site, sentUs, isBinary: true, text };
    prepared.site = undefined;
    return statement;
  }

  wasPrepared({ sql, shape, what, site }: Statement, reply: Buffer): void {
    this.prepared.set(reply.readUInt32LE(5), { sql, shape, what, site, parameters: reply.readUInt16LE(11) });
  }

  /** Returns the class of the last write that the statement has committed, or ''. `numbered` counts a new transaction. */
  ran(statement: Statement, { results, error }: Answer, isInTransaction: boolean, numbered: () => number): string {
    const { shape, what, site, sentUs } = statement;
    const isUndone =
      /(^|;) ?ROLLBACK( WORK| AND \w+)? ?;?$/i.test(shape) || (error !== undefined && this.transaction !== null);
    const startsAnew = error === undefined && /^(BEGIN|START TRANSACTION|\w+ AND CHAIN)\b/i.test(shape);
    if (results.some(({ affected }) => affected > 0)) this.lastWrite = what;
    const hasEnded = !isInTransaction || (startsAnew && this.transaction !== null);
    const committed = hasEnded && !isUndone ? this.lastWrite : '';
    if (hasEnded) this.lastWrite = '';
    if (isInTransaction && (hasEnded || this.transaction === null))
      this.transaction = { number: numbered(), sinceUs: sentUs, site };
    return committed;
  }

  /** The session has ended or was reset. */
  forget(why: string): void {
    if (this.transaction !== null)
      this.tell(undefined, `${why}: the transaction is rolled back`, false, { mishap: 'rollback' });
    this.transaction = null;
    this.lastWrite = '';
    this.prepared.clear();
  }

  tell(
    statement: Statement | undefined,
    outcome: string,
    isInTransaction = this.transaction !== null,
    more?: Pick<StatementData, 'waitsFor' | 'mishap'>,
  ): void {
    const { host, session, client, transaction } = this;
    if (!host.isRecording) return;
    const [text, site] = [statement?.text() ?? '', statement?.site ?? ''];
    const line = text === '' ? outcome : `${shortened(text, LINE_SQL_MAX)} -> ${outcome}`;
    host.note(`session ${session} of ${client.name}: ${line}`, site, {
      type: 'statement',
      server: 'mysql',
      session,
      client: client.id,
      site,
      text,
      outcome,
      state: isInTransaction ? 'transaction' : 'idle',
      sentUs: statement?.sentUs ?? host.nowUs,
      ...(transaction !== null && { transaction: transaction.number }),
      ...more,
    });
  }
}
