/** Reads the statements that a process sends to MySQL, whatever its driver, and saves the database. */
import { readFileSync } from 'node:fs';
import Module from 'node:module';
import { ClientMessages } from '../../databases/mysql-traffic.ts';
import type { Peer } from '../events.ts';
import { dumpedBy } from './dump.ts';
import { currentEnv } from './environment.ts';
import { logOnce, settings } from './log.ts';
import { passwordsInCode, passwordsInUrls } from './mysql-passwords.ts';
import { writeIn } from './postgres.ts';
import { noteStore, type Store, use } from './scenes.ts';

/** A server may lock an account after many wrong passwords. */
const PASSWORDS_MAX = 5;

export interface DumpOptions {
  readonly peer: Peer;
  readonly user: string;
  readonly database: string;
  readonly passwords: readonly string[];
}

export class MysqlConnection implements Store {
  readonly kind = 'sql';
  private readonly peer: Peer;
  private readonly isLocal: boolean;
  private readonly messages = new ClientMessages();

  constructor(peer: Peer, isLocal: boolean) {
    this.peer = peer;
    this.isLocal = isLocal;
  }

  get title(): string {
    return `the MySQL database ${this.messages.database}`;
  }

  sent(chunk: Buffer): void {
    const { messages } = this;
    const statements = messages.add(chunk);
    if (messages.isCompressed)
      logOnce({
        kind: 'problem',
        text: 'Statements to MySQL could not be read. Turn `compress` off while you record.',
      });
    if (messages.database !== '') noteStore(this);
    for (const { shape, values } of statements) {
      const write = writeIn(shape);
      if (messages.database !== '') use(this, write, values);
    }
  }

  save(): Buffer | 'huge' | null {
    const { login, database, isTls } = this.messages;
    if (isTls && !this.isLocal) {
      logOnce({
        kind: 'problem',
        text: `${this.title} is not saved, because firedrill would have to read it without TLS.`,
      });
      return null;
    }
    const options: DumpOptions = {
      peer: this.peer,
      user: login!.user,
      database,
      passwords: login!.hasPassword ? passwords() : [''],
    };
    return dumpedBy(settings.mysqlDump, options, this.title);
  }
}

/** The password does not cross the wire. It is taken from the variables, or else from the project's loaded files about MySQL. */
function passwords(): string[] {
  const inEnv = Object.entries(currentEnv()).flatMap(([name, value]) =>
    /(MYSQL|MARIA|DB|DATABASE|TYPEORM|SQL)\w*(PASS|PWD)|^PASSWORD$/i.test(name) ? [value] : passwordsInUrls(value),
  );
  const texts = Object.keys(Reflect.get(Module, '_cache'))
    .filter((file) => !/node_modules|\.node$/.test(file))
    .map(textOf)
    .filter((text) => /mysql|mariadb/i.test(text));
  const found = [...new Set([...inEnv, ...texts.flatMap(passwordsInCode)])].filter(Boolean).slice(0, PASSWORDS_MAX);
  return found.length > 0 ? found : [''];
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
