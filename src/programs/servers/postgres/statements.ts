import type { Us } from '../../../sim/time.ts';
import { shortened, sqlString, withoutLineComments } from '../sql/text.ts';
import { type Column, errorFields, Fields, typeOf } from './wire.ts';

/** A statement that a client has sent. */
export interface Statement {
  readonly sql: string;
  /** The message with its parameters; null for a simple query. */
  readonly bind: Buffer | null;
  readonly site: string;
  readonly sentUs: Us;
}

export interface Answer {
  readonly statement: Statement;
  /** In words; '' unless the run is recorded. */
  readonly outcome: string;
  readonly isError: boolean;
  readonly isDeadlock: boolean;
}

interface Prepared {
  readonly sql: string;
  /** Clients that prepare a statement ask for its columns only once. */
  columns: Column[];
}

const VALUE_LENGTH_MAX = 40;
const COLUMNS_SHOWN = 6;

/** The SQL on one line, with its parameters in their places. */
export function textOf({ sql, bind }: Statement, lengthMax = 1_000): string {
  const line = shortened(withoutLineComments(sql), lengthMax);
  if (bind === null) return line;
  const fields = new Fields(bind);
  fields.text();
  fields.text();
  const formats = fields.list(() => fields.int(2));
  const values = fields.values().map((value, at) => valueText(value, (formats[at] ?? formats[0]) === 1));
  return line.replace(/'[^']*'|"[^"]*"|\$(\d+)/g, (place, index) => values[Number(index) - 1] ?? place);
}

function valueText(value: Buffer | null, isBinary: boolean): string {
  if (value === null) return 'NULL';
  if (isBinary) return `(${value.length} bytes)`;
  const text = shortened(value.toString('utf8', 0, 4 * VALUE_LENGTH_MAX), VALUE_LENGTH_MAX);
  return /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text) ? text : sqlString(text);
}

/** Follows both directions of one session, and pairs each statement with its answer. */
export class Statements {
  state: 'idle' | 'transaction' | 'failed' = 'idle';
  /** The last statement that the backend was given. */
  last: Statement | null = null;
  private readonly isRecording: boolean;
  private readonly prepared = new Map<string, Prepared>();
  private readonly unexecuted = new WeakMap<Prepared, string>();
  private readonly portals = new Map<string, { prepared: Prepared; bind: Buffer }>();
  /** What awaits an answer. Null stands for a Sync. */
  private readonly pending: ({ statement: Statement; prepared: Prepared } | null)[] = [];
  private parsed: { statement: Statement; prepared: Prepared } | null = null;
  private firstRow: Buffer | null = null;
  private outcomes: string[] = [];

  constructor(isRecording: boolean) {
    this.isRecording = isRecording;
  }

  /** A message goes to the backend. Returns the statement that it starts, if any. */
  sent(message: Buffer, site: string, sentUs: Us): Statement | null {
    const type = typeOf(message);
    if (type === 'S') this.pending.push(null);
    if (!'QPBE'.includes(type)) return null;
    const fields = new Fields(message);
    const first = fields.text();
    if (type === 'P') {
      const prepared = { sql: fields.text(), columns: [] };
      this.prepared.set(first, prepared);
      this.unexecuted.set(prepared, site);
      this.parsed = { prepared, statement: { sql: prepared.sql, bind: null, site, sentUs } };
      return null;
    }
    if (type === 'B') {
      const name = fields.text();
      this.portals.set(first, {
        prepared: this.prepared.get(name) ?? { sql: `EXECUTE ${name}`, columns: [] },
        bind: message,
      });
      return null;
    }
    const { prepared, bind = null } = (type === 'E' ? this.portals.get(first) : undefined) ?? {
      prepared: { sql: type === 'Q' ? first : `FETCH ${first}`, columns: [] },
    };
    // Some clients execute a new statement only when its description has come, far from the line that asked for it.
    const asked = this.unexecuted.get(prepared) ?? site;
    this.unexecuted.delete(prepared);
    this.last = { sql: prepared.sql, bind, site: asked, sentUs };
    this.pending.push({ statement: this.last, prepared });
    if (type === 'Q') this.pending.push(null);
    return this.last;
  }

  /** The backend has sent messages. Returns the statements that they answer. */
  received(messages: readonly Buffer[]): Answer[] {
    const answers: Answer[] = [];
    const finish = (statement: Statement | undefined, error?: Buffer): void => {
      const isError = error !== undefined;
      const isDeadlock = isError && errorFields(error).get('C') === '40P01';
      if (statement !== undefined) answers.push({ statement, outcome: this.outcomes.join('; '), isError, isDeadlock });
      this.outcomes = [];
    };
    for (const message of messages) {
      const type = typeOf(message);
      const [head] = this.pending;
      if (this.isRecording) this.observe(type, message, (head ?? this.parsed)?.prepared);
      if (type === 'Z') {
        this.state = ({ T: 'transaction', E: 'failed' } as const)[String.fromCharCode(message[5]!)] ?? 'idle';
        // After an error the backend skips everything up to the Sync.
        this.pending.splice(0, this.pending.indexOf(null) + 1);
        this.parsed = null;
        finish(head?.statement);
      } else if (type === 'E') {
        // An error without a statement comes from preparing one, from the commit at a Sync, or ends the session.
        finish(
          (head ? this.pending.shift() : this.parsed)?.statement ??
            (head === null ? (this.last ?? undefined) : undefined),
          message,
        );
        if (this.pending.includes(null)) this.pending.splice(0, this.pending.indexOf(null));
      } else if ('CIs'.includes(type) && head && head.statement.bind !== null) finish(this.pending.shift()?.statement);
    }
    return answers;
  }

  private observe(type: string, message: Buffer, prepared: Prepared | undefined): void {
    if (type === 'T' && prepared !== undefined) prepared.columns = new Fields(message).columns();
    if (type === 'D') this.firstRow ??= message;
    if (type === 'E') this.outcomes.push(errorText(message));
    if (type === 'C' || type === 's') {
      const tag = type === 's' ? 'more rows follow' : new Fields(message).text().replace(/^INSERT 0 /, 'INSERT ');
      this.outcomes.push(tag + rowText(this.firstRow, prepared?.columns ?? []));
    }
    if ('CsE'.includes(type)) this.firstRow = null;
  }
}

export function errorText(error: Buffer): string {
  const fields = errorFields(error);
  return `${fields.get('V')} ${fields.get('C')} ${fields.get('M')}`;
}

function rowText(row: Buffer | null, columns: readonly Column[]): string {
  const values = row === null ? [] : new Fields(row).values();
  const shown = values
    .slice(0, COLUMNS_SHOWN)
    .map((value, at) => `${columns[at]?.name ?? '?'}=${valueText(value, columns[at]?.isBinary === true)}`);
  return shown.length === 0 ? '' : `: ${shown.join(', ')}${values.length > COLUMNS_SHOWN ? ', ...' : ''}`;
}
