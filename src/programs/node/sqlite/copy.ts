/** A database in files that exist only here. Looking at a copy takes no lock of the original, and leaves no mark in a run. */

import { DOMAIN, mix1 } from '../../../sim/mix.ts';
import { type FileCall, OPEN } from '../../kernel/calls.ts';
import { CODE, FLAG, isError, type Value } from './codes.ts';
import { Connection, type Statement, UNOBSERVED } from './connection.ts';
import { Engine } from './engine.ts';
import type { Build } from './wasm.ts';

const PATH = '/database';
/** SQL has no way to load rows without their triggers. SQLite itself ignores a pragma that it does not know. */
const TRIGGERS = /^PRAGMA firedrill_triggers *= *(ON|OFF)\b/im;
/** The endings of the files that make up a database. */
export const PARTS = ['', '-wal', '-journal'] as const;

/** An error of SQLite in a copy. `offset` is where the statement begins in its text. */
export class SqlError extends Error {
  readonly code: number;
  readonly offset: number;

  constructor({ code, message }: Connection['failure'], offset: number) {
    super(message);
    this.code = code;
    this.offset = offset;
  }
}

interface File {
  bytes: Uint8Array;
  size: number;
}

export class Copy {
  private readonly files = new Map<string, File>();
  private readonly opened: File[] = [];
  private readonly engine: Engine;
  private readonly connection: Connection;

  /** `read` gives a new array with the bytes of each part, or null. SQLite recovers the copy as it would after a crash. */
  private constructor(build: Build, read: (part: string) => Uint8Array | null, unixMs: number, seed: number) {
    let draws = 0;
    for (const part of PARTS) {
      const bytes = read(part);
      if (bytes !== null) this.files.set(PATH + part, { bytes, size: bytes.length });
    }
    this.engine = new Engine(build, {
      indexes: new Map(),
      file: (call) => this.answer(call),
      folder: () => '/',
      random: () => mix1(seed, DOMAIN.program, draws++),
      unixMs: () => unixMs,
      sleep() {},
    });
    const opening = { flags: FLAG.READWRITE | FLAG.CREATE, timeoutMs: 0 };
    const quoted = { quotedStringsInDml: true, quotedStringsInDdl: true };
    this.connection = new Connection(this.engine, UNOBSERVED, PATH, { ...opening, ...quoted });
  }

  static with<Result>(
    build: Build,
    read: (part: string) => Uint8Array | null,
    { unixMs, seed = 0 }: { readonly unixMs: number; readonly seed?: number },
    action: (copy: Copy) => Result,
  ): Result {
    const copy = new Copy(build, read, unixMs, seed);
    try {
      return action(copy);
    } finally {
      copy.engine.end();
    }
  }

  get isInTransaction(): boolean {
    return this.connection.isInTransaction;
  }

  /** The rows of the last statement. `values` fill `?` in order, and `$1` or `?1` by number. */
  query(text: string, values: readonly Value[] = []): Record<string, Value>[] {
    let rows: Record<string, Value>[] = [];
    for (let rest = text; rest !== '';) {
      const { code, statement, tail } = this.connection.prepare(rest);
      const [, triggers] = TRIGGERS.exec(statement?.sql ?? '') ?? [];
      if (triggers !== undefined) this.connection.configure('triggers', /on/i.test(triggers));
      const found = statement === null ? rows : this.rowsOf(statement, values);
      if (isError(code) || found === null) throw new SqlError(this.connection.failure, text.length - rest.length);
      [rows, rest] = [found, statement === null ? '' : tail];
    }
    return rows;
  }

  /** Closes the database, which moves the log into it, and returns its one file. */
  finish(): Uint8Array {
    this.query('PRAGMA schema_version');
    this.connection.close();
    const { bytes, size } = this.files.get(PATH)!;
    return bytes.subarray(0, size);
  }

  private rowsOf(statement: Statement, values: readonly Value[]): Record<string, Value>[] | null {
    for (const [index, name] of statement.parameters.entries())
      statement.bind(index + 1, values[/^\$\d+$/.test(name ?? '') ? Number(name!.slice(1)) - 1 : index] ?? null);
    const [rows, names] = [[] as Record<string, Value>[], statement.names()];
    let code = statement.step();
    for (; code === CODE.ROW; code = statement.step())
      rows.push(Object.fromEntries(statement.row().map((value, index) => [names[index], value])));
    statement.finalize();
    return isError(code) ? null : rows;
  }

  private answer(call: FileCall): unknown {
    const { files, opened } = this;
    if (call[0] === 'open' && call[2] & OPEN.O_CREAT && !files.has(call[1]))
      files.set(call[1], { bytes: new Uint8Array(0), size: 0 });
    const file = typeof call[1] === 'number' ? opened[call[1]] : files.get(call[1]);
    if (file === undefined) return 'ENOENT';
    if (call[0] === 'open') return opened.push(file) - 1;
    if (call[0] === 'stat') return { size: file.size, ino: opened.indexOf(file) };
    if (call[0] === 'read') return file.bytes.subarray(call[3], Math.min(file.size, call[3] + call[2]));
    if (call[0] === 'unlink') files.delete(call[1]);
    if (call[0] === 'ftruncate') resize(file, call[2]);
    if (call[0] !== 'write') return {};
    resize(file, Math.max(file.size, call[3] + call[2].length));
    file.bytes.set(call[2], call[3]);
    return call[2].length;
  }
}

function resize(file: File, size: number): void {
  if (size > file.bytes.length) {
    const larger = new Uint8Array(2 * size);
    larger.set(file.bytes);
    file.bytes = larger;
  }
  file.bytes.fill(0, size, file.size);
  file.size = size;
}
