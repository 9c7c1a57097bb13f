import type { Value } from './codes.ts';
import { type Platform, Vfs } from './vfs.ts';
import type { Build, Instance } from './wasm.ts';

const [INTEGER, FLOAT, TEXT, BLOB] = [1, 2, 3, 4];
/** Tells SQLite to make its own copy of a text or a blob. */
export const TRANSIENT = -1;

/** SQLite in one process. */
export class Engine {
  readonly build: Build;
  readonly instance: Instance;
  readonly vfs: Vfs;
  /** Room for two results of a C function. */
  readonly out: number;

  constructor(build: Build, platform: Platform) {
    this.build = build;
    this.instance = build.take();
    this.vfs = new Vfs(this.instance, platform);
    this.out = this.instance.c.malloc(8);
  }

  /** Nothing of it may be used afterwards. */
  end(): void {
    this.vfs.end();
    this.build.giveBack(this.instance);
  }

  codeName(code: number): string {
    return this.build.codeNames.get(code) ?? `UNKNOWN_SQLITE_ERROR_${code}`;
  }

  /** SQLite's general words for a code. */
  codeText(code: number): string {
    return this.instance.text(this.instance.c.sqlite3_errstr(code))!;
  }

  /** The content of an `sqlite3_value`. */
  valueAt(value: number): Value {
    const { instance } = this;
    const { c } = instance;
    const type = c.sqlite3_value_type(value);
    if (type === INTEGER) return c.sqlite3_value_int64(value);
    if (type === FLOAT) return c.sqlite3_value_double(value);
    if (type !== TEXT && type !== BLOB) return null;
    const from = type === TEXT ? c.sqlite3_value_text(value) : c.sqlite3_value_blob(value);
    const until = from + c.sqlite3_value_bytes(value);
    const { heap } = instance;
    return type === TEXT ? heap.toString('utf8', from, until) : new Uint8Array(heap.subarray(from, until));
  }

  /** Makes a value the result of a user's function. */
  returns(context: number, value: Value): void {
    const { instance } = this;
    const { c } = instance;
    if (value === null) c.sqlite3_result_null(context);
    else if (typeof value === 'number') c.sqlite3_result_double(context, value);
    else if (typeof value === 'bigint') c.sqlite3_result_int64(context, value);
    else {
      const give = typeof value === 'string' ? c.sqlite3_result_text : c.sqlite3_result_blob;
      instance.holding(value, (at, length) => give(context, at, length, TRANSIENT));
    }
  }
}
