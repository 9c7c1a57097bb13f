/**
 * The tables of a Prisma schema, as SQL for PostgreSQL. Prisma's own tool for that is a native program which firedrill must
 * not run, and its parsers need that program or differ between releases.
 */

/** A word, a number, a string with its quotes, a list, or a call such as `now()`. An attribute is a call too. */
interface Term {
  readonly text: string;
  /** The `name` of `name: term`. */
  readonly label?: string;
  readonly parts?: readonly Term[];
}

/** A field, or a value of an enum. */
interface Member {
  readonly name: string;
  readonly type: Term | undefined;
  readonly isList: boolean;
  readonly isOptional: boolean;
  readonly attributes: readonly Term[];
}

interface Block {
  readonly kind: string;
  readonly name: string;
  readonly members: readonly Member[];
  readonly attributes: readonly Term[];
}

const TOKEN = /"(?:[^"\\\n]|\\.)*"|\/\/.*|\/\*[\s\S]*?\*\/|@*[\w.-]+|\S|\n/g;
const ESCAPE = /\\(["\\/bfnrt]|u[\da-fA-F]{4})/g;
const TYPES: Readonly<Record<string, string>> = {
  String: 'TEXT',
  Boolean: 'BOOLEAN',
  Int: 'INTEGER',
  BigInt: 'BIGINT',
  Float: 'DOUBLE PRECISION',
  Decimal: 'DECIMAL(65,30)',
  DateTime: 'TIMESTAMP(3)',
  Json: 'JSONB',
  Bytes: 'BYTEA',
};
const SERIALS: Readonly<Record<string, string>> = { INTEGER: 'SERIAL', BIGINT: 'BIGSERIAL', SMALLINT: 'SMALLSERIAL' };

/** Reads the terms up to the token `end`, and takes them out of `tokens`, which has the last token first. */
function termsUntil(end: string, tokens: string[]): Term[] {
  const terms: Term[] = [];
  for (let text = tokens.pop(); text !== undefined && text !== end; text = tokens.pop()) {
    if (text === ',' || text === '\n') continue;
    const label = tokens.at(-1) === ':' && tokens.pop() ? text : undefined;
    if (label !== undefined) text = tokens.pop() ?? '';
    const closing = text === '[' ? ']' : tokens.at(-1) === '(' && tokens.pop() ? ')' : undefined;
    terms.push({ text, ...(label && { label }), ...(closing && { parts: termsUntil(closing, tokens) }) });
  }
  return terms;
}

function blocksOf(schema: string): Block[] {
  const tokens = (schema.match(TOKEN) ?? []).filter((each) => !/^\/[/*]/.test(each)).reverse();
  const blocks: { kind: string; name: string; members: Member[]; attributes: Term[] }[] = [];
  while (tokens.length > 0) {
    const line = termsUntil('\n', tokens);
    const [first, second] = line;
    const has = (text: string): boolean => line.some((each) => each.text === text);
    const attributes = line.filter(({ text }) => text.startsWith('@'));
    if (has('{')) blocks.push({ kind: first!.text, name: second?.text ?? '', members: [], attributes: [] });
    else if (first?.text.startsWith('@@')) blocks.at(-1)?.attributes.push(...attributes);
    else if (first !== undefined && first.text !== '}')
      blocks
        .at(-1)
        ?.members.push({ name: first.text, type: second, isList: has('['), isOptional: has('?'), attributes });
  }
  return blocks;
}

const attribute = ({ attributes }: Member | Block, name: string): Term | undefined =>
  attributes.find(({ text }) => text.replace(/^@+/, '') === name);
/** With `isFirst`, the argument may also come first without its label. */
const argument = (of: Term | undefined, label: string, isFirst = false): Term | undefined =>
  of?.parts?.find((each) => each.label === label || (isFirst && each.label === undefined));
const stringOf = (term: Term | undefined): string | undefined =>
  term?.text[0] === '"' ? term.text.slice(1, -1).replace(ESCAPE, (each) => JSON.parse(`"${each}"`)) : undefined;
const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const storedName = (of: Member | Block): string => stringOf(argument(attribute(of, 'map'), 'name', true)) ?? of.name;
const schemaName = (of: Block): string | undefined => stringOf(attribute(of, 'schema')?.parts?.[0]);
const placed = (of: Block, name = storedName(of)): string => [schemaName(of) ?? [], name].flat().map(quoted).join('.');
const relationName = (of: Member): string | undefined => stringOf(argument(attribute(of, 'relation'), 'name', true));
const listed = (names: readonly string[]): string => `(${names.map(quoted).join(', ')})`;
const columnsOf = (model: Block, list: Term | undefined): string[] =>
  (list?.parts ?? []).flatMap(({ text }) => model.members.filter(({ name }) => name === text).map(storedName));

class Schema {
  private readonly blocks: readonly Block[];
  private readonly hasForeignKeys: boolean;

  constructor(text: string) {
    this.blocks = blocksOf(text);
    this.hasForeignKeys = !/^\s*relationMode\s*=\s*"prisma"/m.test(text);
  }

  statements(): string[] {
    const [enums, models] = ['enum', 'model'].map((kind) => this.blocks.filter((each) => each.kind === kind));
    const tables = models!.map((each) => this.table(each));
    const values = (of: Block): string => of.members.map((each) => literal(storedName(each))).join(', ');
    return [
      ...new Set(
        this.blocks
          .flatMap((each) => schemaName(each) ?? [])
          .map((name) => `CREATE SCHEMA IF NOT EXISTS ${quoted(name)}`),
      ),
      ...(tables.some((each) => /" CITEXT\b/.test(each)) ? ['CREATE EXTENSION IF NOT EXISTS citext'] : []),
      ...enums!.map((each) => `CREATE TYPE ${placed(each)} AS ENUM (${values(each)})`),
      ...tables,
      ...models!.flatMap((model) => model.members.flatMap((each) => this.relation(model, each))),
    ];
  }

  private named(kind: string, { type }: Member): Block | undefined {
    return this.blocks.find((each) => each.kind === kind && each.name === type?.text);
  }

  /** Undefined for a relation. */
  private typeOf(field: Member): string | undefined {
    const native = field.attributes.find(({ text }) => text.includes('.'));
    const [values, { text = '', parts = [] } = {}] = [this.named('enum', field), field.type];
    if (native === undefined) return values ? placed(values) : (stringOf(parts[0]) ?? TYPES[text]);
    const name = native.text.split('.')[1]!.replace('DoublePrecision', 'Double Precision').toUpperCase();
    return native.parts?.length ? `${name}(${native.parts.map((each) => each.text)})` : name;
  }

  /** Undefined for a value that the client generates, such as `uuid()`. */
  private valueOf(field: Member, given: Term | undefined): string | undefined {
    if (given?.text === '[')
      return `ARRAY[${given.parts!.map((each) => this.valueOf(field, each)).join(', ')}]::${this.typeOf(field)}[]`;
    if (given?.text === 'now') return 'CURRENT_TIMESTAMP';
    if (given?.parts !== undefined) return given.text === 'dbgenerated' ? stringOf(given.parts[0]) : undefined;
    const value = this.named('enum', field)?.members.find(({ name }) => name === given?.text);
    const text = value === undefined ? stringOf(given) : storedName(value);
    if (text === undefined) return given?.text;
    return literal(field.type?.text === 'Bytes' ? `\\x${Buffer.from(text, 'base64').toString('hex')}` : text);
  }

  private column(field: Member): string[] {
    const [type, given] = [this.typeOf(field), argument(attribute(field, 'default'), 'value', true)];
    if (type === undefined) return [];
    const value = this.valueOf(field, given);
    const words = [
      quoted(storedName(field)),
      field.isList ? `${type}[]` : given?.text === 'autoincrement' ? (SERIALS[type] ?? type) : type,
      ...(field.isList || field.isOptional ? [] : ['NOT NULL']),
      ...(value ? [`DEFAULT ${value}`] : []),
    ];
    return [words.join(' ')];
  }

  /** Indexes that are not unique change no result, and are left out. */
  private table(model: Block): string {
    const keys = [
      ...model.members.flatMap((field) => field.attributes.map((key) => ({ key, columns: [storedName(field)] }))),
      ...model.attributes.map((key) => ({ key, columns: columnsOf(model, argument(key, 'fields', true)) })),
    ].flatMap(({ key, columns }) => {
      const name = stringOf(argument(key, 'map'));
      const kind = /^@+id$/.test(key.text) ? 'PRIMARY KEY' : /^@+unique$/.test(key.text) ? 'UNIQUE' : undefined;
      return kind === undefined ? [] : `${name ? `CONSTRAINT ${quoted(name)} ` : ''}${kind} ${listed(columns)}`;
    });
    const lines = [...model.members.flatMap((each) => this.column(each)), ...keys];
    return `CREATE TABLE ${placed(model)} (\n  ${lines.join(',\n  ')}\n)`;
  }

  private relation(model: Block, field: Member): string[] {
    const [other, relation] = [this.named('model', field), attribute(field, 'relation')];
    if (other === undefined) return [];
    if (field.isList) return this.joinTable(model, field, other);
    const [own, theirs] = [
      columnsOf(model, argument(relation, 'fields')),
      columnsOf(other, argument(relation, 'references')),
    ];
    if (own.length === 0 || !this.hasForeignKeys) return [];
    const isRequired = model.members.some((each) => own.includes(storedName(each)) && !each.isOptional);
    const action = (label: string, usual: string): string =>
      (argument(relation, label)?.text ?? usual).replace(/\B[A-Z]/, ' $&').toUpperCase();
    const actions = `ON DELETE ${action('onDelete', isRequired ? 'Restrict' : 'SetNull')} ON UPDATE ${action('onUpdate', 'Cascade')}`;
    return [
      `ALTER TABLE ${placed(model)} ADD FOREIGN KEY ${listed(own)} REFERENCES ${placed(other)} ${listed(theirs)} ${actions}`,
    ];
  }

  /** Lists on both sides stand for a table that the schema does not show. Its side A makes it. */
  private joinTable(model: Block, field: Member, other: Block): string[] {
    const name = relationName(field);
    const back = other.members.find(
      (each) => each !== field && each.type?.text === model.name && relationName(each) === name,
    );
    if (!back?.isList || (model === other ? field.name > back.name : model.name > other.name)) return [];
    const sides = [model, other].map((side, at) => {
      const isKey = (each: Member) =>
        attribute(each, 'id') ??
        columnsOf(side, argument(attribute(side, 'id'), 'fields', true)).includes(storedName(each));
      const key = side.members.find(isKey) ?? side.members[0]!;
      const reference = ` REFERENCES ${placed(side)} ON DELETE CASCADE ON UPDATE CASCADE`;
      return `"${'AB'[at]}" ${this.typeOf(key)} NOT NULL${this.hasForeignKeys ? reference : ''}`;
    });
    const table = placed(model, `_${name ?? `${model.name}To${other.name}`}`);
    return [`CREATE TABLE ${table} (\n  ${[...sides, 'PRIMARY KEY ("A", "B")'].join(',\n  ')}\n)`];
  }
}

export const prismaStatements = (schema: string): string[] => new Schema(schema).statements();
