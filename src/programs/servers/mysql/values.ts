/** MySQL's values as JavaScript, as SQL, and as words in a trace. */
import { isUtf8 } from 'node:buffer';
import { shortened, sqlString } from '../sql/text.ts';
import { type Answer, BINARY, type Column, Fields, type Result, valuesIn } from './wire.ts';

const TYPE = { float: 4, double: 5, null: 6, time: 11, bit: 16, json: 245, decimal: 246 } as const;
/** By type: TINYINT, SMALLINT, INT, BIGINT, MEDIUMINT and YEAR. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
/** TIMESTAMP, DATE and DATETIME. */
const DATES = [7, 10, 12];
const [VALUE_LENGTH_MAX, COLUMNS_SHOWN] = [40, 6];

interface Parameter {
  readonly value: Buffer | null;
  readonly type: number;
}

type Typed = Pick<Column, 'type' | 'isUnsigned'>;

const isNumber = (type: number): boolean => type in INTEGER_BYTES || type === TYPE.float || type === TYPE.double;
/** Numbers, times and JSON have the binary character set too. */
const isBytes = ({ type, charset }: Column): boolean =>
  charset === BINARY && (type === TYPE.bit || type === 15 || type === 242 || type > 248);

export const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

const ESCAPES: Readonly<Record<string, string>> = { '\0': '\\0', '\n': '\\n', '\r': '\\r', "'": "''", '\\': '\\\\' };

export function literal(value: unknown): string {
  if (value === null || value === undefined) return 'NULL';
  if (value instanceof Uint8Array) return `x'${Buffer.from(value).toString('hex')}'`;
  if (value instanceof Date) return literal(value.toISOString().slice(0, -1).replace('T', ' '));
  if (typeof value === 'object') return literal(JSON.stringify(value));
  return typeof value === 'string' ? `'${value.replace(/[\0\n\r'\\]/g, (each) => ESCAPES[each]!)}'` : String(value);
}

/** A value of the text protocol, as SQL that gives exactly the same. */
export function literalOf(value: Buffer | null, column: Column): string {
  if (value === null || isBytes(column)) return literal(value);
  return isNumber(column.type) ? value.toString() : literal(value.toString());
}

/** A decimal is a number if that loses no digit. An integer that a double cannot hold is a bigint. */
export function plainOf(value: Buffer | null, column: Column): unknown {
  if (value === null || isBytes(column)) return value && Buffer.from(value);
  const text = value.toString();
  if (column.type === TYPE.json) return JSON.parse(text);
  if (column.type === TYPE.decimal) return text.replace(/\D/g, '').length <= 15 ? Number(text) : text;
  if (column.type in INTEGER_BYTES && !Number.isSafeInteger(Number(text))) return BigInt(text);
  return isNumber(column.type) ? Number(text) : text;
}

export const objectsOf = ({ columns, rows }: Result): Record<string, unknown>[] =>
  rows.map((row) =>
    Object.fromEntries(valuesIn(row, columns).map((value, at) => [columns[at]!.name, plainOf(value, columns[at]!)])),
  );

export function shown({ value, type }: Parameter): string {
  if (value === null) return 'NULL';
  if (!isUtf8(value) || value.includes(0)) return `(${value.length} bytes)`;
  const text = shortened(value.toString('utf8', 0, 4 * VALUE_LENGTH_MAX), VALUE_LENGTH_MAX);
  return isNumber(type) || type === TYPE.decimal ? text : sqlString(text.replaceAll('\\', '\\\\'));
}

/** A value of the binary protocol, as the text protocol would have it. */
function binaryValue(fields: Fields, { type, isUnsigned }: Typed): Buffer | null {
  const size = INTEGER_BYTES[type];
  const two = (value: number): string => String(value).padStart(2, '0');
  if (size !== undefined) {
    const bits = fields.bytes(size).reduceRight((sum, byte) => (sum << 8n) + BigInt(byte), 0n);
    return Buffer.from(String(isUnsigned ? bits : BigInt.asIntN(8 * size, bits)));
  }
  if (type === TYPE.float)
    return Buffer.from(
      String(
        Number(
          Buffer.concat([fields.bytes(4)], 4)
            .readFloatLE()
            .toPrecision(6),
        ),
      ),
    );
  if (type === TYPE.double) return Buffer.from(String(Buffer.concat([fields.bytes(8)], 8).readDoubleLE()));
  const value = type === TYPE.null ? null : fields.value();
  if (value === null || (type !== TYPE.time && !DATES.includes(type))) return value;
  const parts = new Fields(value);
  const head =
    type === TYPE.time
      ? `${parts.int(1) ? '-' : ''}${two(24 * parts.int(4) + parts.int(1))}`
      : `${parts.int(2)}-${two(parts.int(1))}-${two(parts.int(1))} ${two(parts.int(1))}`;
  return Buffer.from(`${head}:${two(parts.int(1))}:${two(parts.int(1))}`);
}

function binaryValues(fields: Fields, types: readonly Typed[], nulls: Buffer, firstBit: number): (Buffer | null)[] {
  const isNull = (bit: number): boolean => ((nulls[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0;
  return types.map((each, at) => (isNull(at + firstBit) ? null : binaryValue(fields, each)));
}

/** The parameters of an execution. None if the client relies on the types of an earlier execution. */
export function parametersIn(execution: Buffer, count: number, hasAttributes = false): Parameter[] {
  const fields = new Fields(execution, 10);
  const all = hasAttributes ? fields.count() : count;
  const nulls = fields.bytes((all + 7) >> 3);
  if (fields.int(1) !== 1) return [];
  const types = Array.from({ length: all }, () => {
    const typed = { type: fields.int(1), isUnsigned: fields.int(1) !== 0 };
    if (hasAttributes) fields.value();
    return typed;
  });
  return binaryValues(fields, types, nulls, 0).map((value, at) => ({ value, type: types[at]!.type }));
}

/** Such as `1 row: balance=100`, `OK, 1 row affected` or `ERROR 1213 Deadlock found ...`. */
export function outcomeOf({ results, error }: Answer, isBinary: boolean): string {
  const counted = (count: number): string => `${count} row${count === 1 ? '' : 's'}`;
  const words = results.map(({ columns, rows, affected, insertId }) => {
    if (columns.length === 0)
      return affected === 0 ? 'OK' : `OK, ${counted(affected)} affected${insertId > 0 ? `, id ${insertId}` : ''}`;
    if (rows.length === 0) return 'no row';
    const fields = new Fields(rows[0]!, 1);
    const values = isBinary
      ? binaryValues(fields, columns, fields.bytes((columns.length + 9) >> 3), 2)
      : valuesIn(rows[0]!, columns);
    const cells = columns
      .slice(0, COLUMNS_SHOWN)
      .map(({ name, type }, at) => `${name}=${shown({ value: values[at]!, type })}`);
    return `${counted(rows.length)}: ${cells.join(', ')}${columns.length > COLUMNS_SHOWN ? ', ...' : ''}`;
  });
  return [...words, ...(error === undefined ? [] : [`ERROR ${error.code} ${error.message}`])].join('; ');
}
