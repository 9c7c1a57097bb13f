/** Reads the statements that a process sends to PostgreSQL, whatever its driver, and saves the database with `pg_dump`. */
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { type Peer, UNCOMMITTED } from '../events.ts';
import { currentEnv } from './environment.ts';
import { log, logOnce, settings } from './log.ts';
import { currentRequest } from './requests.ts';
import { endScene, noteStore, type Store, use } from './scenes.ts';

const WRITE =
  /\b(INSERT(?=\s+INTO)|MERGE(?=\s+INTO)|(?<!(?:FOR|KEY|DO|ON)\s+)UPDATE|DELETE(?=\s+FROM))\s+(?:INTO\s+|FROM\s+)?(?:ONLY\s+)?([\w."]+)|^\s*(CALL)\s+([\w."]+)/i;
const CHANGE = /(^|;)\s*(TRUNCATE|DROP|CREATE|ALTER|ROLLBACK|COPY|DO)\b/i;
/** A function can write as well, but only a request that may write is suspected of it. */
const FUNCTION_CALL =
  /^\s*SELECT\s+(?:\*\s+FROM\s+)?(?!pg_|set_config|count|exists|now|version|current_|coalesce|max|min|sum|json|row_to|to_|array)([\w."]+)\(/i;
const LITERAL_OR_COMMENT = /'(?:[^']|'')*'|--.*|\/\*[\s\S]*?\*\//g;
const SETVAL = /^SELECT pg_catalog\.setval\(.*\)(?=;$)/gm;
const DUMP_MS_MAX = 60_000;

/** The way of calling `pg_dump` that has worked, or null if none has. */
const ways = new Map<string, readonly [program: string, password: string | undefined] | null>();

const words = new Set<string>();

function noteWord(word: string): void {
  if (!words.has(word)) log({ kind: 'word', word });
  words.add(word);
}

/** Takes note of a statement without its literals, and names the change that it makes. */
export function writeIn(code: string): string | undefined {
  const [, verb, table] = WRITE.exec(code)?.filter(Boolean) ?? [];
  const request = currentRequest(true);
  const called = /^(POST|PUT|PATCH|DELETE)$/.test(request?.method ?? '') ? FUNCTION_CALL.exec(code)?.[1] : undefined;
  const write = verb === undefined ? called && `CALL ${called}` : `${verb.toUpperCase()} ${table}`;
  if (request !== undefined) for (const word of code.toLowerCase().match(/[\p{L}_][\p{L}\w]*/gu) ?? []) noteWord(word);
  else if (CHANGE.test(code)) endScene();
  return write?.replaceAll('"', '');
}

export class PostgresConnection implements Store {
  readonly kind = 'sql';
  title = '';
  private readonly peer: Peer;
  private pending: Buffer = Buffer.alloc(0);
  private login: { readonly user: string; readonly database: string } | undefined;
  private readonly prepared = new Map<string, string>();
  /** The writes in a transaction that a test holds open, which no dump can see. */
  private uncommitted: string[] | undefined;
  /** The statements that set the sequences as they were before those writes, if a dump was made then. */
  private sequences: readonly string[] = [];

  constructor(peer: Peer) {
    this.peer = peer;
  }

  sent(chunk: Buffer): void {
    this.pending = this.pending.length === 0 ? chunk : Buffer.concat([this.pending, chunk]);
    while (this.pending.length >= 5) {
      const { pending } = this;
      const end = this.login ? 1 + pending.readUInt32BE(1) : pending.readUInt32BE(0);
      if (pending.length < end) return;
      this.pending = pending.subarray(end);
      if (this.login) this.onMessage(String.fromCharCode(pending[0]!), pending.subarray(5, end));
      else this.onLogin(pending.toString('utf8', 8, end).split('\0'));
    }
  }

  onLogin(fields: readonly string[]): void {
    const field = (name: string) => fields.find((_, at) => at % 2 === 1 && fields[at - 1] === name);
    const user = field('user') ?? 'postgres';
    this.login = { user, database: field('database') ?? user };
    this.title = `the PostgreSQL database ${this.login.database}`;
    noteStore(this);
  }

  private onMessage(type: string, body: Buffer): void {
    if (!'QPB'.includes(type)) return;
    const [first = '', second = ''] = body.toString('utf8').split('\0', 2);
    if (type === 'Q') this.onStatement(first, []);
    else if (type === 'P') this.prepared.set(first, second);
    else this.onStatement(this.prepared.get(second) ?? '', valuesOf(body, Buffer.byteLength(first + second) + 2));
  }

  onStatement(text: string, values: readonly (string | null)[]): void {
    const code = text.replace(LITERAL_OR_COMMENT, ' ');
    const write = writeIn(code);
    if (currentRequest(true) === undefined && /^\s*(BEGIN|START TRANSACTION)/i.test(code))
      [this.uncommitted, this.sequences] = [[], []];
    if (/\b(COMMIT|ROLLBACK(?!\s+TO))\s*;?\s*$/i.test(code)) this.uncommitted = undefined;
    const literals = (text.match(LITERAL_OR_COMMENT) ?? []).map((each) => each.slice(1, -1));
    use(this, write, [...values, ...literals]);
    if (write !== undefined) this.uncommitted?.push(text.replace(/\$(\d+)/g, (_, at) => literal(values[at - 1])));
  }

  save(): Buffer | 'huge' | null {
    const { user, database } = this.login!;
    const key = JSON.stringify([this.peer, user]);
    const known = ways.get(key);
    if (known === null) return null;
    const passwords = passwordsOf(user);
    let reason = 'pg_dump is not installed';
    for (const program of known ? [known[0]] : settings.pgDumps) {
      for (const password of known ? [known[1]] : passwords) {
        const { status, stdout, stderr, error } = dump(program, this.peer, user, database, password);
        if (/ENOBUFS|ETIMEDOUT/.test(String(error))) return 'huge';
        if (status === 0) {
          ways.set(key, [program, password]);
          return Buffer.concat([stdout, Buffer.from(this.uncommittedAfter(stdout))]);
        }
        reason = String(error ?? stderr).trim();
        if (!/password/.test(reason)) break;
      }
    }
    // A lock that a test holds may be gone in the next scene.
    if (known === undefined && !/timeout/.test(reason)) ways.set(key, null);
    const remedy = /password/.test(reason) ? ' Set PGPASSWORD.' : /version/.test(reason) ? ' Install a newer one.' : '';
    logOnce({ kind: 'problem', text: `pg_dump could not read ${this.title}: ${reason.split('\n')[0]}${remedy}` });
    return null;
  }

  /** A dump does see the ids that an open transaction has taken. Its rows get the same ones again only if the sequences go back. */
  private uncommittedAfter(dumped: Buffer): string {
    if (this.uncommitted === undefined) return '';
    const now = String(dumped).match(SETVAL) ?? [];
    if (this.uncommitted.length === 0) {
      this.sequences = now;
      return '';
    }
    const moved = this.sequences.filter((each) => !now.some((other) => other === each));
    return `\n${UNCOMMITTED}\n${[...moved, ...this.uncommitted].join(';\n')};\n`;
  }
}

function dump(program: string, { host, port, path }: Peer, user: string, database: string, password?: string) {
  const { PATH, HOME, PGPASSFILE, PGSSLMODE } = process.env;
  return spawnSync(
    program,
    ['--no-password', '--no-owner', '--no-privileges', '--no-comments', '--lock-wait-timeout=2000', '--encoding=UTF8'],
    {
      env: {
        ...{ PATH, HOME, PGPASSFILE, PGSSLMODE, PGPORT: String(port), PGUSER: user, PGDATABASE: database },
        PGHOST: path === undefined ? host : dirname(path),
        PGPASSWORD: password,
        PGOPTIONS: '-c default_transaction_read_only=on',
      },
      maxBuffer: settings.dataBytesMax,
      timeout: DUMP_MS_MAX,
    },
  );
}

/** The password does not cross the wire, so it is taken from the variables that configure this user's connection. */
function passwordsOf(user: string): (string | undefined)[] {
  const found = Object.entries(currentEnv()).flatMap(([name, value]) => {
    const [, login, password] = /^postgres(?:ql)?:\/\/([^:/]*):(.*)@/.exec(value) ?? [];
    if (password !== undefined) return decoded(login!) === user ? [decoded(password)] : [];
    return /(PG|POSTGRES|DB|DATABASE|TYPEORM|SQL)\w*(PASS|PWD)/i.test(name) ? [value] : [];
  });
  return [...new Set([...found, undefined])];
}

const decoded = (text: string): string =>
  new URLSearchParams(`a=${text.replace(/[+&]/g, encodeURIComponent)}`).get('a')!;

/** The parameters of a Bind message, which follow its list of formats at `at`. A binary one is given as bytea. */
function valuesOf(body: Buffer, at: number): (string | null)[] {
  const [formats, formatsAt] = [body.readInt16BE(at), at + 2];
  at += 4 + 2 * formats;
  return Array.from({ length: body.readUInt16BE(at - 2) }, (_, index) => {
    const size = body.readInt32BE((at += 4) - 4);
    if (size < 0) return null;
    const isBinary = formats > 0 && body.readInt16BE(formatsAt + (formats === 1 ? 0 : 2 * index)) === 1;
    return isBinary ? `\\x${body.toString('hex', at, (at += size))}` : body.toString('utf8', at, (at += size));
  });
}

const literal = (value: string | null | undefined): string =>
  typeof value === 'string' ? `'${value.replaceAll("'", "''")}'` : 'NULL';
