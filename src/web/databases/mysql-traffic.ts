/** MySQL's protocol for `record`: what a real program sends, and the text of its statements. */
import { filled, shapeOf, stringsIn } from '../../programs/servers/mysql/sql-text.ts';
import { parametersIn } from '../../programs/servers/mysql/values.ts';
import { CAN, COMMAND, Fields, type Login, loginIn, messageAt, NO_BYTES } from '../../programs/servers/mysql/wire.ts';

const TLS_REQUEST_BYTES = 32;

/** A client's first packet answers the server's, and has 19 zeros that are reserved. */
export const startsAsMysql = (chunk: Buffer): boolean =>
  chunk.length >= 4 + TLS_REQUEST_BYTES && chunk[3] === 1 && chunk.subarray(13, 32).every((byte) => byte === 0);

export interface SeenStatement {
  /** In standard SQL, without its values. */
  readonly shape: string;
  readonly values: readonly string[];
}

/** Follows what one client sends. It does not see the answers. */
export class ClientMessages {
  login: Login | undefined;
  isTls = false;
  database = '';
  private unread = NO_BYTES;
  /** The server numbers them from 1. */
  private readonly prepared: string[] = [];

  get isCompressed(): boolean {
    return ((this.login?.flags ?? 0) & CAN.compress) !== 0;
  }

  add(chunk: Buffer): SeenStatement[] {
    const statements: SeenStatement[] = [];
    this.unread = this.isCompressed ? NO_BYTES : Buffer.concat([this.unread, chunk]);
    for (let message = messageAt(this.unread); message !== undefined; message = messageAt(this.unread)) {
      const [{ payload, end }, isCommand] = [message, this.unread[3] === 0];
      this.unread = this.unread.subarray(end);
      if (this.login !== undefined) statements.push(...(isCommand ? this.statementsIn(payload) : []));
      else if (payload.length === TLS_REQUEST_BYTES) this.isTls = true;
      else this.database = (this.login = loginIn(payload)).database;
    }
    return statements;
  }

  private statementsIn(payload: Buffer): SeenStatement[] {
    const [command] = payload;
    const hasAttributes = (this.login!.flags & CAN.queryAttributes) !== 0;
    if (command === COMMAND.prepare) this.prepared.push(payload.toString('utf8', 1));
    if (command === COMMAND.useDatabase) this.database = payload.toString('utf8', 1);
    if (command !== COMMAND.query && command !== COMMAND.execute) return [];
    const sql =
      command === COMMAND.query
        ? payload.toString('utf8', payload[1] === 0 && payload[2] === 1 ? 3 : 1)
        : (this.prepared[new Fields(payload, 1).int(4) - 1] ?? this.prepared.at(-1) ?? '');
    const count = filled(sql, Array(sql.length).fill('\0')).split('\0').length - 1;
    const given = command === COMMAND.execute && count > 0 ? parametersIn(payload, count, hasAttributes) : [];
    const shape = shapeOf(sql)
      .replace(/^(?:INSERT|REPLACE)(?: IGNORE)?(?: INTO)? /i, 'INSERT INTO ')
      .replace(/^SELECT (?:LAST_INSERT_ID|FOUND_ROWS|DATABASE|UUID|\w+_LOCK)\(/i, 'SELECT (');
    this.database = /^USE "?([^";]+)/i.exec(shape)?.[1] ?? this.database;
    const numbers = sql.slice(0, 10_000).match(/(?<=[=(,] ?)\d+\b/g) ?? [];
    return [
      { shape, values: [...given.flatMap(({ value }) => value?.toString() ?? []), ...stringsIn(sql), ...numbers] },
    ];
  }
}
