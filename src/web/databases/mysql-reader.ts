/** Reads a user's real MySQL for `record`. The project's own driver may be of any age, and may be bundled out of reach. */
import { constants, createHash, publicEncrypt } from 'node:crypto';
import { readSync, writeSync } from 'node:fs';
import { type Entity, rowsQueryOf, schemaOf, storedIn } from '../../programs/servers/mysql/catalog.ts';
import { plainOf, quoted } from '../../programs/servers/mysql/values.ts';
import {
  answerIn,
  CAN,
  COMMAND,
  Fields,
  failureIn,
  loginPacket,
  messageAt,
  NO_BYTES,
  packet,
  type Result,
  STATUS,
  UTF8MB4,
  valuesIn,
} from '../../programs/servers/mysql/wire.ts';

const [SWITCH, MORE] = [0xfe, 1];
const [NEEDS_PASSWORD, ASK_FOR_KEY] = [4, 2];
const SALT_BYTES = 20;

export interface SavedTable extends Pick<Entity, 'name' | 'keys' | 'references'> {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | Buffer | null)[])[];
}

const xor = (bytes: Buffer, mask: Buffer): Buffer =>
  Buffer.from(bytes.map((byte, at) => byte ^ mask[at % mask.length]!));

function proofOf(plugin: string, password: string, salt: Buffer): Buffer {
  const isNative = plugin === 'mysql_native_password';
  const digest = (...parts: (Buffer | string)[]): Buffer =>
    parts.reduce((sum, part) => sum.update(part), createHash(isNative ? 'sha1' : 'sha256')).digest();
  const twice = digest(digest(password));
  return password === '' ? NO_BYTES : xor(digest(password), isNative ? digest(salt, twice) : digest(twice, salt));
}

/** A client on a blocking socket. It only reads. */
export class Reader {
  private readonly fd: number;
  private unread = NO_BYTES;
  private sequence = 0;

  constructor(fd: number) {
    this.fd = fd;
  }

  /** Returns the server's error, or ''. Over a Unix socket the server wants the password as it is. */
  logIn(user: string, password: string, database: string, isUnixSocket: boolean): string {
    const greeting = this.next();
    if (greeting[0] === 0xff) return failureIn(greeting)!.message;
    const fields = new Fields(greeting, 1);
    const [, , first, , second] = [fields.text(), fields.int(4), fields.bytes(8), fields.bytes(19), fields.bytes(13)];
    let [salt, plugin] = [Buffer.concat([first, second], SALT_BYTES), fields.text()];
    const login = { flags: CAN.multiStatements | CAN.multiResults, charset: UTF8MB4, user, database };
    this.write(loginPacket(login, proofOf(plugin, password, salt), plugin));
    for (let reply = this.next(); reply[0] !== 0; reply = this.next()) {
      const send = (bytes: Buffer): void => this.write(packet(this.sequence + 1, bytes));
      const plain = Buffer.from(`${password}\0`);
      if (reply[0] === SWITCH) {
        const given = new Fields(reply, 1);
        [plugin, salt] = [given.text(), Buffer.from(given.bytes(SALT_BYTES))];
        send(proofOf(plugin, password, salt));
      } else if (reply[0] !== MORE) return failureIn(reply)?.message ?? 'the login is not understood';
      else if (reply[1] === NEEDS_PASSWORD) send(isUnixSocket ? plain : Buffer.of(ASK_FOR_KEY));
      else if (reply.length > 2)
        send(publicEncrypt({ key: reply.subarray(1), padding: constants.RSA_PKCS1_OAEP_PADDING }, xor(plain, salt)));
    }
    return '';
  }

  /** The statements that make the database's schema, and its rows. Rows that a test has not committed are among them. */
  read(database: string): { definitions: string[]; tables: SavedTable[] } {
    this.ask("SET NAMES utf8mb4, time_zone = '+00:00', lock_wait_timeout = 2");
    this.ask('SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED, READ ONLY');
    const { options, entities } = schemaOf((sql) => this.ask(sql), database);
    const all = [...entities.values()];
    const views = all.filter(({ kind }) => kind === 'VIEW');
    const inOrder = (view: Entity, above: readonly Entity[] = []): Entity[] => [
      ...views
        .filter(
          (each) =>
            ![view, ...above].includes(each) &&
            ['from ', 'join ', '('].some((word) => view.sql.includes(word + quoted(each.name))),
        )
        .flatMap((each) => inOrder(each, [view, ...above])),
      view,
    ];
    const definitions = [
      ...new Set([...all.filter(({ kind }) => kind !== 'VIEW'), ...views.flatMap((each) => inOrder(each))]),
      ...all.flatMap(({ triggers }) => triggers),
    ];
    const tables = all
      .filter(({ kind }) => kind === 'TABLE')
      .map((table) => {
        const [{ rows, columns }] = this.ask(rowsQueryOf(table)) as [Result];
        const cellOf = (value: Buffer | null, at: number): string | Buffer | null =>
          value === null || plainOf(value, columns[at]!) instanceof Buffer ? value : value.toString();
        return {
          ...table,
          columns: storedIn(table, table.columns).map(({ name }) => name),
          rows: rows.map((row) => storedIn(table, valuesIn(row, columns).map(cellOf))),
        };
      });
    return { definitions: [`ALTER DATABASE ${options}`, ...definitions.map(({ sql }) => sql)], tables };
  }

  private ask(sql: string): readonly Result[] {
    this.write(packet(0, [COMMAND.query], sql));
    const packets: Buffer[] = [];
    // The columns and the rows of a result each end with an EOF packet.
    for (let eofs = 0, isInResult = false; ;) {
      const payload = this.next();
      packets.push(packet(0, payload));
      if (payload[0] === 0xff) throw new Error(failureIn(payload)!.message);
      isInResult ||= payload[0] !== 0;
      if (isInResult && !(payload[0] === 0xfe && payload.length < 9 && ++eofs % 2 === 0)) continue;
      const { results, status = 0 } = answerIn(Buffer.concat(packets));
      if ((status & STATUS.moreResults) === 0) return results;
      isInResult = false;
    }
  }

  private write(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) at += writeSync(this.fd, bytes, at);
  }

  private next(): Buffer {
    for (;;) {
      const message = messageAt(this.unread);
      if (message !== undefined) {
        [this.sequence, this.unread] = [this.unread[3]!, this.unread.subarray(message.end)];
        return message.payload;
      }
      const chunk = Buffer.allocUnsafe(1 << 16);
      const size = readSync(this.fd, chunk);
      if (size === 0) throw new Error('the server has closed the connection');
      this.unread = Buffer.concat([this.unread, chunk.subarray(0, size)]);
    }
  }
}
