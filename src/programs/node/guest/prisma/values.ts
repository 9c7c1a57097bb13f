import type { Loose } from '../loader/files.ts';

/** Converts between PostgreSQL's text format and the values that Prisma's engine exchanges with a driver adapter. */

/** The engine's number for the type of a column, and how a value of it is read. */
export type Reader = readonly [type: number, read: (text: string) => unknown];

const same = (text: string): string => text;
const ARRAY_OFFSET = 64;
const [TEXT, JSON_TYPE, UUID] = [7, 11, 15];

/** The OID of a type and of its array, from pg_type.dat. These are the types that the native engine reads. */
// biome-ignore format: a table
const TYPES: readonly (readonly [oids: readonly (readonly [number, number])[], ...Reader])[] = [
  [[[21, 1_005], [23, 1_007]], 0, Number], // smallint, integer
  [[[20, 1_016], [26, 1_028]], 1, same], // bigint, oid
  [[[700, 1_021]], 2, Number], // real
  [[[701, 1_022]], 3, Number], // double precision
  [[[1_700, 1_231]], 4, same], // numeric
  [[[790, 791]], 4, (text) => text.replace(/[^\d.-]/g, '')], // money
  [[[16, 1_000]], 5, (text) => text === 't'], // boolean
  [[[18, 1_002], [19, 1_003], [25, 1_009], [1_042, 1_014], [1_043, 1_015], [142, 143]], TEXT, same], // texts, xml
  [[[869, 1_041], [650, 651], [1_560, 1_561], [1_562, 1_563]], TEXT, same], // inet, cidr, bits
  [[[1_082, 1_182]], 8, same], // date
  [[[1_083, 1_183], [1_266, 1_270]], 9, (text) => text.replace(/[+-].*/, '')], // time, timetz
  [[[1_114, 1_115]], 10, (text) => `${text.replace(' ', 'T')}+00:00`], // timestamp
  [[[1_184, 1_185]], 10, (text) => text.replace(' ', 'T').replace(/[+-]\d\d$/, '$&:00')], // timestamptz
  [[[114, 199], [3_802, 3_807]], JSON_TYPE, same], // json, jsonb
  [[[17, 1_001]], 13, (text) => [...Buffer.from(text.slice(2), 'hex')]], // bytea
  [[[2_950, 2_951]], UUID, same],
];

function arrayOf([type, read]: Reader): Reader {
  const element = ([whole, quoted]: RegExpExecArray): unknown =>
    whole === 'NULL' ? null : read(quoted?.replace(/\\(.)/gs, '$1') ?? whole);
  return [
    // The numbers of arrays leave out that of MySQL's sets.
    ARRAY_OFFSET + (type === UUID ? type - 1 : type),
    (text) => [...text.slice(text.indexOf('{')).matchAll(/"((?:[^"\\]|\\.)*)"|[^{},]+/gs)].map(element),
  ];
}

/** Before Prisma 5.15, the engine takes JSON as a value, and JSON's null as this text. */
const PARSED_JSON: Reader = [JSON_TYPE, (text) => JSON.parse(text) ?? '$__prisma_null'];

export function builtInReaders(takesJsonText: boolean): Map<number, Reader | string> {
  return new Map(
    TYPES.flatMap(([oids, ...usual]) => {
      const reader = usual[0] === JSON_TYPE && !takesJsonText ? PARSED_JSON : usual;
      return oids.flatMap(([one, array]) => [[one, reader] as const, [array, arrayOf(reader)] as const]);
    }),
  );
}

/** Asks for the name of a type, and for the name and the kind of the type or of its elements. */
export const TYPE_QUERY = `SELECT t.typname, e.typname, e.typtype, t.typcategory FROM pg_catalog.pg_type t
JOIN pg_catalog.pg_type e ON e.oid = CASE t.typcategory WHEN 'A' THEN t.typelem ELSE t.oid END WHERE t.oid = $1`;

/** For a row of {@link TYPE_QUERY}. A string is the name of a type that the native engine cannot read either. */
export function readerOf([name, element, kind, category]: readonly (string | null)[]): Reader | string {
  if (kind !== 'e' && !/^(citext|ltree|lquery|ltxtquery)$/.test(element ?? '')) return name ?? 'unknown';
  return category === 'A' ? arrayOf([TEXT, same]) : [TEXT, same];
}

/** Early releases do not say which parameters are times. A text that only looks like one is in the request as it is. */
export function guessType(value: unknown, request = ''): string {
  const [first] = [value].flat();
  const isTime = typeof first === 'string' && /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)?$/.test(first);
  return isTime && !request.replaceAll('\\', '').includes(`"${first}"`) ? 'DateTime' : '';
}

/** `type` is what the engine says of the parameter: a name, or in later releases an object. */
export function textOf(value: Loose, type: Loose): string | null {
  if (value === null || value === undefined) return null;
  const scalar = String(type?.scalarType ?? type).toLowerCase();
  const isBytes =
    scalar === 'bytes' && (typeof value === 'string' || typeof value[0] === 'number' || type.arity === 'scalar');
  if (isBytes || ArrayBuffer.isView(value)) return `\\x${Buffer.from(value as string, 'base64').toString('hex')}`;
  if (Array.isArray(value)) {
    const quoted = (text: string | null): string => (text === null ? 'NULL' : `"${text.replace(/["\\]/g, '\\$&')}"`);
    const element = (each: unknown): string => {
      const text = textOf(each, type);
      return Array.isArray(each) && text![0] === '{' ? text! : quoted(text);
    };
    return `{${value.map(element).join(',')}}`;
  }
  // The engine's times are in UTC, whatever the time zone of the session is.
  if (scalar === 'datetime') return `${value}`.replace(/(?<=\d)T/, ' ').replace(/(?<= [\d:.]+)$/, '+00');
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** The OIDs of a type and of its array, for a parameter as the client sends it to the engine. */
function rawOids(value: Loose): readonly [number, number] {
  if (value === null) return [0, 0];
  if (typeof value === 'string') return [25, 1_009];
  if (typeof value === 'boolean') return [16, 1_000];
  if (Number.isInteger(value) || value.prisma__type === 'bigint') return [20, 1_016];
  if (typeof value === 'number' || value.prisma__type === 'decimal') return [1_700, 1_231];
  if (value.prisma__type === 'date') return [1_184, 1_185];
  if (value.prisma__type === 'bytes') return [17, 1_001];
  if (!Array.isArray(value)) return [3_802, 3_807];
  const kinds = new Set(value.map((each) => rawOids(each)[1]));
  return [kinds.size === 1 ? [...kinds][0]! : 0, 0];
}

/** The native engine declares the parameter types of raw queries, so that `uuid = $1` fails for a string, as in production. */
export function rawTypesOf(queries: readonly Loose[]): Map<string, number[]> {
  const raw = queries.filter(({ action }) => action === 'queryRaw' || action === 'executeRaw');
  return new Map(
    raw.map(({ query: { arguments: given } }) => [
      given.query,
      JSON.parse(given.parameters).map((value: unknown) => rawOids(value)[0]),
    ]),
  );
}
