/** SQL functions that a program defines. */
import type { Value } from './codes.ts';
import type { Connection } from './connection.ts';
import type { Engine } from './engine.ts';

const UTF8 = 1;
const [DETERMINISTIC, DIRECT_ONLY] = [0x800, 0x8_0000];

/** None of these may throw. They return `{ error }` to fail the statement with a message. */
export type Returned = Value | { readonly error: string };

/** One group's state of an aggregate. */
export interface Accumulator {
  step(values: Value[]): Returned;
  inverse(values: Value[]): Returned;
  result(): Returned;
}

export interface Definition {
  readonly name: string;
  /** -1 for any number. */
  readonly parameterCount: number;
  readonly isDeterministic: boolean;
  readonly isDirectOnly: boolean;
  readonly body: { call(values: Value[]): Returned } | { start(): Accumulator; readonly isWindow: boolean };
}

export class Functions {
  private readonly engine: Engine;
  private readonly bodies: Definition['body'][] = [];
  /** By the address that SQLite gives to each group. */
  private readonly groups = new Map<number, { readonly accumulator: Accumulator; hasGivenValue: boolean }>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  define(connection: Connection, { name, parameterCount, isDeterministic, isDirectOnly, body }: Definition): number {
    const { instance } = this.engine;
    const { c } = instance;
    const flags = UTF8 | (isDeterministic ? DETERMINISTIC : 0) | (isDirectOnly ? DIRECT_ONLY : 0);
    const common = [parameterCount, flags, this.bodies.push(body) - 1];
    const withValues = (what: 'call' | 'step' | 'inverse'): number =>
      instance.pointer(what, ['iiiv', (context, count, values) => this.call(what, context, count, values)]);
    const result = (isFinal: boolean): number =>
      instance.pointer(`result ${isFinal}`, ['iv', (context) => this.result(context, isFinal)]);
    const code = instance.holding(name, (at) => {
      if ('call' in body) return c.sqlite3_create_function(connection.handle, at, ...common, withValues('call'), 0, 0);
      const window = body.isWindow ? [result(false), withValues('inverse')] : [0, 0];
      const parts = [withValues('step'), result(true), ...window, 0];
      return c.sqlite3_create_window_function(connection.handle, at, ...common, ...parts);
    });
    return connection.checked(code);
  }

  private call(what: 'call' | 'step' | 'inverse', context: number, count: number, at: number): void {
    const { engine } = this;
    const body = this.bodies[engine.instance.c.sqlite3_user_data(context)]!;
    const accumulator = what === 'call' ? undefined : this.groupOf(context).accumulator;
    const values = Array.from({ length: count }, (_, index) =>
      engine.valueAt(engine.instance.heap.readInt32LE(at + 4 * index)),
    );
    if ('call' in body) this.give(context, body.call(values));
    else this.give(context, accumulator![what === 'step' ? 'step' : 'inverse'](values) ?? undefined);
  }

  /** A window has had all its results when SQLite ends it. */
  private result(context: number, isFinal: boolean): void {
    const group = this.groupOf(context);
    if (!isFinal || !group.hasGivenValue) this.give(context, group.accumulator.result());
    group.hasGivenValue = true;
    if (isFinal) this.groups.delete(this.engine.instance.c.sqlite3_aggregate_context(context, 1));
  }

  private groupOf(context: number) {
    const { c } = this.engine.instance;
    const at = c.sqlite3_aggregate_context(context, 1);
    const body = this.bodies[c.sqlite3_user_data(context)]!;
    if (!this.groups.has(at) && 'start' in body)
      this.groups.set(at, { accumulator: body.start(), hasGivenValue: false });
    return this.groups.get(at)!;
  }

  private give(context: number, returned: Returned | undefined): void {
    const { instance } = this.engine;
    if (returned === undefined) return;
    if (returned === null || typeof returned !== 'object' || !('error' in returned))
      this.engine.returns(context, returned);
    else instance.holding(returned.error, (at) => instance.c.sqlite3_result_error(context, at, -1));
  }
}
