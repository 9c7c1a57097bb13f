import type { Socket } from 'node:net';
import type { Datasource } from '../../../../plan/prisma-datasource.ts';
import { builtin } from '../loader/files.ts';
import { asCalledFrom, type Call, inBackground } from './calls.ts';
import { closed, type ServerError, socketTimeout, unreachable } from './errors.ts';

/**
 * A connection of Prisma's engine to PostgreSQL. A Prisma project has no driver installed, and `pg` fails in other ways than
 * the native engine's driver does. This is small because the simulated server asks for neither a password nor TLS.
 */

export interface Result {
  columns: { readonly name: string; readonly oid: number }[];
  readonly rows: (string | null)[][];
  /** How many rows the statement has changed. */
  count: number;
}

export interface Statement {
  readonly sql: string;
  /** Without values it is sent as a simple query. */
  readonly values?: readonly (string | null)[];
  /** The types of the parameters. The server infers those that are 0 or missing. */
  readonly oids?: readonly number[];
}

interface Pending {
  readonly result: Result;
  error?: ServerError;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

const PROTOCOL_3 = 196_608;
/** Prisma's default for `connect_timeout`. */
const CONNECT_SECONDS = 5;

function int(bytes: 2 | 4, value: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntBE(value < 0 ? value >>> 0 : value, 0, bytes);
  return buffer;
}

function message(type: string, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(`${part}\0`) : part)));
  return Buffer.concat([Buffer.from(type), int(4, body.length + 4), body]);
}

function encode({ sql, values, oids = [] }: Statement): Buffer {
  if (values === undefined) return message('Q', sql);
  const sized = values.map((value) =>
    value === null ? int(4, -1) : Buffer.concat([int(4, Buffer.byteLength(value)), Buffer.from(value)]),
  );
  return Buffer.concat([
    message('P', '', sql, int(2, oids.length), ...oids.map((oid) => int(4, oid))),
    message('B', '', '', int(2, 0), int(2, values.length), Buffer.concat(sized), int(2, 0)),
    message('D', 'P'),
    message('E', '', int(4, 0)),
    message('S'),
  ]);
}

function columnsOf(body: Buffer): Result['columns'] {
  let at = 2;
  return Array.from({ length: body.readUInt16BE(0) }, () => {
    const end = body.indexOf(0, at);
    const column = { name: body.toString('utf8', at, end), oid: body.readUInt32BE(end + 7) };
    at = end + 19;
    return column;
  });
}

function rowOf(body: Buffer): (string | null)[] {
  let at = 2;
  return Array.from({ length: body.readUInt16BE(0) }, () => {
    const size = body.readInt32BE((at += 4) - 4);
    return size < 0 ? null : body.toString('utf8', at, (at += size));
  });
}

function errorOf(body: Buffer): ServerError {
  const fields = String(body).split('\0');
  const [code = '', severity = '', text = '', detail, column, hint] = [...'CSMDcH'].map((letter) =>
    fields.find((field) => field[0] === letter)?.slice(1),
  );
  return { code, severity, message: text, detail, column, hint };
}

export class Connection {
  /** False once a statement has found it closed. As in the native engine, the pool does not notice that earlier. */
  isHealthy = true;
  isInTransaction = false;
  private readonly source: Datasource;
  private readonly socket: Socket;
  private readonly pending: Pending[] = [];
  private unread: Buffer = Buffer.alloc(0);
  private isOpen = false;
  private isClosed = false;

  constructor(source: Datasource) {
    const { host, port, path } = source;
    this.source = source;
    this.socket = builtin('net').connect(path === undefined ? { host, port } : { path });
    // The native driver has TCP keep-alive with Linux's usual two hours, and its idle connections keep no program running.
    this.socket.setKeepAlive(true, 7_200_000).unref();
    this.socket.on('data', (bytes: Buffer) => this.receive(bytes));
    this.socket.on('end', () => this.fail(closed()));
    this.socket.on('error', () => this.fail(this.isOpen ? closed() : unreachable(source)));
  }

  async logIn(call: Call): Promise<void> {
    const { user, database, parameters } = this.source;
    const schema = parameters.get('schema');
    const fields = Object.entries({
      client_encoding: 'UTF8',
      user,
      database,
      options: parameters.get('options'),
      application_name: parameters.get('application_name'),
      search_path: schema && `"${schema}"`,
    }).filter((field): field is [string, string] => Boolean(field[1]));
    const seconds = Number(parameters.get('connect_timeout') ?? CONNECT_SECONDS);
    const cancel = inBackground(seconds, () => this.fail(unreachable(this.source)));
    try {
      await this.send(message('', int(4, PROTOCOL_3), ...fields.flat(), ''), call);
      this.isOpen = true;
    } finally {
      cancel();
    }
  }

  query(statement: Statement, call: Call): Promise<Result> {
    const seconds = Number(this.source.parameters.get('socket_timeout') ?? 0);
    return new Promise((resolve, reject) => {
      // The statement goes on in the server, and later ones on this connection wait behind it.
      const cancel = inBackground(seconds, () => reject(socketTimeout(seconds)));
      this.send(encode(statement), call).then(resolve, reject).then(cancel);
    });
  }

  close(): void {
    if (!this.isClosed) this.socket.end(message('X'));
    this.isClosed = true;
  }

  private send(bytes: Buffer, call: Call): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.pending.push({ result: { columns: [], rows: [], count: 0 }, resolve, reject });
      if (this.isClosed) this.fail(closed());
      else asCalledFrom(call, () => this.socket.write(bytes));
    });
  }

  private fail(error: unknown): void {
    this.isClosed = true;
    this.socket.destroy();
    for (const each of this.pending.splice(0)) {
      this.isHealthy = false;
      each.reject(each.error ?? error);
    }
  }

  private receive(bytes: Buffer): void {
    this.unread = this.unread.length === 0 ? bytes : Buffer.concat([this.unread, bytes]);
    while (this.unread.length >= 5 && this.unread.length > this.unread.readUInt32BE(1)) {
      const end = 1 + this.unread.readUInt32BE(1);
      const [type, body] = [String.fromCharCode(this.unread[0]!), this.unread.subarray(5, end)];
      this.unread = this.unread.subarray(end);
      const [head] = this.pending;
      if (head !== undefined) this.handle(type, body, head);
    }
  }

  private handle(type: string, body: Buffer, head: Pending): void {
    if (type === 'T') head.result.columns = columnsOf(body);
    if (type === 'D') head.result.rows.push(rowOf(body));
    if (type === 'C') head.result.count = Number(/ (\d+)\0$/.exec(String(body))?.[1] ?? 0);
    if (type === 'E') head.error = errorOf(body);
    if (type !== 'Z') return;
    this.isInTransaction = String(body) !== 'I';
    this.pending.shift();
    if (head.error === undefined) head.resolve(head.result);
    else head.reject(head.error);
  }
}
