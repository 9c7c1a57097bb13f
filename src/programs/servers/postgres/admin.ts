import { UserError } from '../../../plan/user-error.ts';
import { shortened } from '../sql/text.ts';
import type { Backend, Clock, Order } from './backend.ts';
import type { Engine } from './engine.ts';
import { type Column, errorFields, Fields, Framer, int16, int32, message, startupMessage, typeOf } from './wire.ts';

/** Below the pids of the programs' sessions. */
const ADMIN_PID = 99;
/** A statement that has slept so often is waiting for something that will not happen. */
const SLEEPS_MAX = 1_000;

export type Row = Record<string, unknown>;

/** PostgreSQL has rejected a statement. */
export class SqlError extends Error {
  readonly sqlState: string;
  /** In the statement, from 1; 0 when the error has none. */
  readonly position: number;

  constructor(fields: ReadonlyMap<string, string>) {
    super([fields.get('M'), fields.get('D')].filter(Boolean).join(': '));
    this.sqlState = fields.get('C') ?? '';
    this.position = Number(fields.get('P') ?? 0);
  }
}

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Opens a session of firedrill's own, outside the simulated network and without letting virtual time pass. */
export function asAdmin<Result>(
  engine: Engine,
  database: string,
  clock: Clock,
  action: (admin: Admin) => Result,
  seed = 0,
): Result {
  const admin = new Admin(engine.connect({ pid: ADMIN_PID, seed, startedWallUs: clock.wallUs }), clock);
  admin.ask(startupMessage('postgres', database), 'connecting');
  try {
    return action(admin);
  } finally {
    admin.close();
  }
}

export class Admin {
  private readonly backend: Backend;
  /** It moves while the session works and sleeps. */
  clock: Clock;
  /** Whether the last statement has left a transaction open. */
  isInTransaction = false;
  /** Whether the backend waits for the next statement. */
  private isReady = false;

  constructor(backend: Backend, clock: Clock) {
    this.backend = backend;
    this.clock = clock;
  }

  /** The rows of the last statement. `copyData` is for `COPY ... FROM stdin`. */
  query(text: string, params: readonly unknown[] = [], copyData = ''): Row[] {
    const copy = [message('d', Buffer.from(copyData)), message('c')];
    const values = [int16(params.length), ...params.flatMap(encodeParam)];
    const messages =
      params.length === 0
        ? [message('Q', text), ...(/\bSTDIN\b/i.test(text) ? copy : [])]
        : [
            message('P', '', text, int16(0)),
            message('B', '', '', int16(0), ...values, int16(0)),
            message('D', 'P'),
            message('E', '', int32(0)),
            message('S'),
          ];
    return rowsOf(this.ask(Buffer.concat(messages), text));
  }

  /** Does the work of the WAL writer. */
  flush(flushLsn: number): void {
    this.run({ flushLsn }, 'writing the log');
  }

  close(): void {
    if (this.isReady) this.run({ isClientGone: true }, 'disconnecting');
  }

  ask(input: Buffer, text: string): Buffer[] {
    const answers = this.run({ input }, text);
    this.isInTransaction = answers.at(-1)?.toString('latin1', 5) !== 'I';
    const error = answers.find((answer) => typeOf(answer) === 'E');
    if (error !== undefined) throw new SqlError(errorFields(error));
    return answers;
  }

  private run(first: Partial<Order>, text: string): Buffer[] {
    const doing = (): string => `the statement ${shortened(text)}`;
    const outputs: Buffer[] = [];
    this.isReady = false;
    for (let [order, sleeps] = [first, 0]; ; order = { isClientGone: first.isClientGone === true }) {
      const { reason, dueUs, output, elapsedUs = 0 } = this.backend.turn({ ...this.clock, ...order }, doing);
      outputs.push(output);
      this.pass(elapsedUs);
      if (reason === 'unsupported') throw new UserError(`${doing()}: ${output} is not simulated`, 'do without it');
      this.isReady = reason === 'reads';
      if (reason === 'reads' || reason === 'exits') return new Framer().add(Buffer.concat(outputs));
      if (reason !== 'waits') continue;
      if (dueUs === Infinity || sleeps++ > SLEEPS_MAX)
        throw new UserError(
          `${doing()} waits for a lock that another session holds`,
          'only read here, without FOR UPDATE; what has to wait goes under `auditors`',
        );
      this.pass(Math.max(0, dueUs - this.clock.monotonicUs));
    }
  }

  private pass(us: number): void {
    this.clock = { wallUs: this.clock.wallUs + us, monotonicUs: this.clock.monotonicUs + us };
  }
}

function encodeParam(value: unknown): Buffer[] {
  if (value === null || value === undefined) return [int32(-1)];
  const bytes = Buffer.from(paramText(value));
  return [int32(bytes.length), bytes];
}

function paramText(value: unknown): string {
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString('hex')}`;
  if (!Array.isArray(value)) return typeof value === 'object' ? JSON.stringify(value) : String(value);
  const element = (each: unknown): string => {
    if (each === null || each === undefined) return 'NULL';
    return Array.isArray(each) ? paramText(each) : `"${paramText(each).replace(/["\\]/g, '\\$&')}"`;
  };
  return `{${value.map(element).join(',')}}`;
}

function rowsOf(answers: readonly Buffer[]): Row[] {
  let columns: Column[] = [];
  let rows: Row[] = [];
  let complete: Row[] = [];
  for (const answer of answers) {
    const fields = new Fields(answer);
    if (typeOf(answer) === 'T') columns = fields.columns();
    if (typeOf(answer) === 'C') [complete, rows] = [rows, []];
    if (typeOf(answer) !== 'D') continue;
    const values = fields.values();
    rows.push(Object.fromEntries(columns.map(({ name, type }, at) => [name, decodeValue(type, values[at] ?? null)])));
  }
  return complete;
}

/** The OIDs of built-in types, from `pg_type`. */
const TYPE = { bool: 16, int8: 20, numbers: [21, 23, 26, 700, 701], json: [114, 3_802] };

function decodeValue(type: number, bytes: Buffer | null): unknown {
  if (bytes === null) return null;
  const text = bytes.toString();
  if (type === TYPE.bool) return text === 't';
  if (TYPE.json.includes(type)) return JSON.parse(text);
  return TYPE.numbers.includes(type) || (type === TYPE.int8 && Number.isSafeInteger(Number(text)))
    ? Number(text)
    : text;
}
