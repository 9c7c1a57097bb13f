/** The collections of the real server. It is told of every write, so only collections that may have changed are read again. */
import { type Contents, EXPIRES, type Row, type Table } from '../data.ts';
import { type Doc, decode, doc, docOf, encode, listOf, opened, Raw, TYPE, type Value } from './bson.ts';
import { AT_ONCE, MongoError, type RealMongo } from './real.ts';
import { toJson } from './values.ts';

/** Well below the server's limits for one command. */
const [BATCH_BYTES_MAX, BATCH_LENGTH_MAX] = [8_000_000, 50_000];

export interface Collection {
  readonly database: string;
  readonly name: string;
  readonly options: Doc;
  readonly indexes: readonly Doc[];
  /** Equal for equal options and indexes. */
  readonly schema: string;
}

/** Both by namespace. The documents are in their natural order, and a view has none. */
export interface Snapshot {
  readonly collections: ReadonlyMap<string, Collection>;
  readonly documents: ReadonlyMap<string, readonly Raw[]>;
}

export const NOTHING: Snapshot = { collections: new Map(), documents: new Map() };

/** A snapshot as plain data. A view has no documents. */
export type Packed = readonly { database: string; name: string; schema: string; documents: Buffer[] | undefined }[];

export const packed = ({ collections, documents }: Snapshot): Packed =>
  [...collections].map(([namespace, { database, name, schema }]) => {
    return { database, name, schema, documents: documents.get(namespace)?.map(({ bytes }) => bytes) };
  });

export function unpacked(all: Packed): Snapshot {
  const [collections, documents] = [new Map<string, Collection>(), new Map<string, Raw[]>()];
  for (const { documents: own, ...collection } of all) {
    const namespace = `${collection.database}.${collection.name}`;
    const parts = decode(Buffer.from(collection.schema, 'latin1'));
    const [options, indexes] = [docOf(parts.get('options')), listOf(parts.get('indexes')).map(docOf)];
    const rawOf = (bytes: Buffer): Raw => new Raw(TYPE.document, bytes);
    collections.set(namespace, { ...collection, options, indexes });
    if (own !== undefined) documents.set(namespace, own.map(rawOf));
  }
  return { collections, documents };
}

const isView = ({ options }: Collection): boolean => options.has('viewOn');
const areEqual = (one: readonly Raw[], other: readonly Raw[]): boolean =>
  one.length === other.length && one.every(({ bytes }, at) => bytes.equals(other[at]!.bytes));

export class Collections {
  private readonly real: RealMongo;
  private known = new Map<string, Collection>();
  private readonly documents = new Map<string, readonly Raw[]>();
  private readonly written = new Set<string>();
  private isCatalogStale = false;
  private readonly tables = new WeakMap<readonly Raw[], Table>();
  /** The collections of this database are called by their bare names. */
  private mainDatabase: string | undefined;

  constructor(real: RealMongo) {
    this.real = real;
  }

  /** A write may also create its collection. */
  wrote(namespace: string): void {
    this.written.add(namespace);
    this.isCatalogStale ||= !this.known.has(namespace);
  }

  /** With `movesDocuments`, any collection may also have other documents now. */
  changedSchema(movesDocuments: boolean): void {
    this.isCatalogStale = true;
    if (movesDocuments) for (const namespace of this.known.keys()) this.written.add(namespace);
  }

  /** Call it when the server is a new one. */
  forget(): void {
    this.isCatalogStale = true;
    this.documents.clear();
  }

  catalog(): ReadonlyMap<string, Collection> {
    if (!this.isCatalogStale) return this.known;
    const { real } = this;
    const open = (list: readonly Value[]): Doc[] => list.map((each) => docOf(opened(each)));
    const databases = open(real.ask('admin', { listDatabases: 1, nameOnly: true }).get('databases') as Value[]);
    const all = databases
      .map((each) => String(each.get('name')))
      .filter((database) => database !== 'config' && database !== 'local')
      .flatMap((database) =>
        open(real.all(database, { listCollections: 1, filter: { name: { $not: { $regex: '^system\\.' } } } })).map(
          (each) => {
            const [name, options] = [String(each.get('name')), docOf(each.get('options'))];
            const indexes = options.has('viewOn') ? [] : open(real.all(database, { listIndexes: name }));
            const schema = encode({ options, indexes }).toString('latin1');
            return [`${database}.${name}`, { database, name, options, indexes, schema }] as const;
          },
        ),
      );
    this.known = new Map(all.sort(([one], [other]) => (one < other ? -1 : 1)));
    for (const namespace of this.documents.keys()) if (!this.known.has(namespace)) this.documents.delete(namespace);
    this.isCatalogStale = false;
    return this.known;
  }

  /** What is committed. */
  snapshot(): Snapshot {
    const collections = this.catalog();
    for (const [namespace, collection] of collections) {
      const old = this.documents.get(namespace);
      if (isView(collection) || (old !== undefined && !this.written.has(namespace))) continue;
      const found = this.real.all(collection.database, { find: collection.name, batchSize: BATCH_LENGTH_MAX }) as Raw[];
      if (old === undefined || !areEqual(old, found)) this.documents.set(namespace, found);
    }
    this.written.clear();
    return { collections, documents: new Map(this.documents) };
  }

  /**
   * With `keepsSchema`, newer collections and indexes stay, because a program remembers that it has created them. No
   * transaction may be open.
   */
  restore({ collections, documents }: Snapshot, keepsSchema: boolean): void {
    const present = new Map(this.catalog());
    for (const [namespace, each] of present) {
      if (keepsSchema || collections.get(namespace)?.schema === each.schema) continue;
      this.write(each, { drop: each.name });
      present.delete(namespace);
      this.documents.delete(namespace);
    }
    for (const [namespace, each] of collections) {
      if (present.has(namespace)) continue;
      this.write(each, { create: each.name, ...Object.fromEntries(each.options) });
      if (each.indexes.length > 1) this.write(each, { createIndexes: each.name, indexes: each.indexes });
      present.set(namespace, each);
    }
    this.known = new Map([...present].sort(([one], [other]) => (one < other ? -1 : 1)));
    for (const [namespace, each] of present) {
      const [wanted = [], old] = [documents.get(namespace), this.documents.get(namespace)];
      if (isView(each)) continue;
      if (this.written.has(namespace) || old === undefined || (old !== wanted && old.length + wanted.length > 0))
        this.fill(each, wanted);
      this.documents.set(namespace, wanted);
    }
    this.written.clear();
  }

  addUniqueIndex(table: string, fields: readonly string[]): boolean {
    const collection = [...this.catalog()].find(([namespace]) => this.tableOf(namespace) === table)?.[1];
    if (collection === undefined) return false;
    const index = { name: `${fields.join('_')}_unique`, key: new Map(fields.map((field) => [field, 1])), unique: true };
    try {
      this.changedSchema(false);
      this.write(collection, { createIndexes: collection.name, indexes: [index] });
      return true;
    } catch (error) {
      if (error instanceof MongoError) return false;
      throw error;
    }
  }

  /** Forgets which database came first in the last run. */
  beginRun(): void {
    this.mainDatabase = undefined;
  }

  tableOf(namespace: string): string {
    const dot = namespace.indexOf('.');
    this.mainDatabase ??= namespace.slice(0, dot);
    return namespace.slice(0, dot) === this.mainDatabase ? namespace.slice(dot + 1) : namespace;
  }

  contentsOf({ collections, documents }: Snapshot): Contents {
    const tables = [...collections].flatMap(([namespace, { indexes }]): [string, Table][] => {
      const [name, found] = [this.tableOf(namespace), documents.get(namespace)];
      if (found === undefined) return [];
      if (this.tables.get(found)?.name !== name) {
        const keysOf = (index: Doc): string[] => [...docOf(index.get('key')).keys()];
        const unique = [['_id'], ...indexes.filter((each) => each.get('unique')).map(keysOf)];
        const expiring = indexes.filter((each) => each.has('expireAfterSeconds')).flatMap(keysOf);
        this.tables.set(found, { name, rows: found.map((each) => rowOf(each, expiring)), unique, references: {} });
      }
      return [[name, this.tables.get(found)!]];
    });
    return new Map(tables);
  }

  /** All documents are written again, because that also restores their natural order. */
  private fill(collection: Collection, documents: readonly Raw[]): void {
    const { name } = collection;
    this.write(collection, { delete: name, deletes: [{ q: {}, limit: 0 }] });
    for (let from = 0, until = 0; from < documents.length; from = until) {
      let bytes = documents[until++]!.bytes.length;
      while (
        until < documents.length &&
        until - from < BATCH_LENGTH_MAX &&
        (bytes += documents[until]!.bytes.length) < BATCH_BYTES_MAX
      )
        until++;
      this.write(collection, { insert: name, documents: documents.slice(from, until), bypassDocumentValidation: true });
    }
  }

  private write({ database }: Collection, command: object): void {
    this.real.ask(database, { ...command, writeConcern: AT_ONCE });
  }
}

/** mongoose's version key only counts changes of arrays, so it differs between orders that end alike. */
function rowOf(raw: Raw, expiring: readonly string[]): Row {
  const { __v, ...fields } = toJson(raw) as Record<string, unknown>;
  const cells = { ...fields, ...(expiring.some((field) => field in fields) && { [EXPIRES]: true }) };
  const id = fields['_id'];
  return {
    id: `_id=${typeof id === 'string' ? id : JSON.stringify(id)}`,
    text: JSON.stringify(cells),
    cells: () => cells,
  };
}

/** The deletions that the server's TTL monitor would make now. */
export function expiriesOf({ indexes }: Collection, unixMs: number): Doc[] {
  return indexes.flatMap((index) => {
    const seconds = toJson(index.get('expireAfterSeconds') ?? null);
    const [field, ...others] = docOf(index.get('key')).keys();
    if (typeof seconds !== 'number' || others.length > 0) return [];
    const isOld = { [field!]: { $lte: new Date(unixMs - seconds * 1_000) } };
    return doc({ q: { $and: [isOld, index.get('partialFilterExpression') ?? {}] }, limit: 0 });
  });
}
