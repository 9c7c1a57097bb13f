import { type Access, type Contents, EXPIRES, type Row, type SavedData, type ServerData, type Table } from '../data.ts';
import type { Command } from './commands.ts';
import { fromBytes, type Reply } from './resp.ts';

type Words = readonly (string | number)[];

/** What the data needs of its server. */
interface Running {
  ask(...commands: Words[]): Reply[];
  /** Starts the real server, and lets it catch up with the clock and with its clients. */
  wake(): void;
}

interface Key {
  readonly db: string;
  readonly name: string;
  /** As DUMP and PEXPIRETIME give them. */
  readonly dump: string;
  readonly expiresMs: number;
  rows: readonly Row[];
}

/** A part of a key that has a digit or is long is taken for an id. */
const VARIABLE = /[^:]*\d[^:]*|[^:]{16,}/g;

/** Keys of one pattern, such as `cart:*`, form a table. */
export const patternOf = (key: string): string => fromBytes(key).replace(VARIABLE, '*');

const READS: Readonly<Record<string, (key: string) => Words>> = {
  string: (key) => ['GET', key],
  hash: (key) => ['HGETALL', key],
  list: (key) => ['LRANGE', key, 0, -1],
  set: (key) => ['SMEMBERS', key],
  zset: (key) => ['ZRANGE', key, 0, -1, 'WITHSCORES'],
  stream: (key) => ['XRANGE', key, '-', '+'],
};

const listOf = (reply: Reply | undefined): Reply[] => (Array.isArray(reply) ? reply : []);
const textOf = (reply: Reply | undefined): string => fromBytes(String(reply));
const pairsOf = (reply: Reply | undefined): [string, string][] =>
  listOf(reply).flatMap((each, at, all) =>
    at % 2 === 0 ? [[textOf(each), textOf(all[at + 1])] as [string, string]] : [],
  );

/** Sets and streams have a row for each member, so that their order and their generated members do not matter. */
function rowsOf({ db, name, dump, expiresMs }: Key, type: string, value: Reply | undefined): Row[] {
  const row = (member: string, content: object): Row => {
    const cells = {
      key: fromBytes(name).match(VARIABLE) ?? [],
      ...content,
      ...(expiresMs >= 0 && { [EXPIRES]: true }),
    };
    const id = [db === '0' ? '' : `db=${db}`, `key=${fromBytes(name)}`, member].filter(Boolean).join(' ');
    return { id, text: JSON.stringify(cells), cells: () => cells, ...(expiresMs >= 0 && { expiresMs }) };
  };
  if (type === 'string') return [row('', { value: textOf(value) })];
  if (type === 'hash') return [row('', { field: Object.fromEntries(pairsOf(value)) })];
  if (type === 'list') return [row('', { value: listOf(value).map(textOf) })];
  if (type === 'set') return listOf(value).map((each) => row(textOf(each), { member: textOf(each) }));
  if (type === 'zset') return pairsOf(value).map(([member, score]) => row(member, { member, score: Number(score) }));
  if (type !== 'stream') return [row('', { dump })];
  return listOf(value).map((entry) =>
    row(textOf(listOf(entry)[0]), { field: Object.fromEntries(pairsOf(listOf(entry)[1])) }),
  );
}

/** All keys of all databases. Only keys that have changed are read again. */
export class RedisData implements ServerData {
  /** Redis runs each command at once, and a MULTI takes no locks. */
  readonly isAtRest = true;
  private readonly server: Running;
  private keys = new Map<string, Key>();
  private contents: Contents = new Map();

  constructor(server: Running) {
    this.server = server;
  }

  read(): Contents {
    this.server.wake();
    const before = this.keys;
    const databases = [...String(this.server.ask(['INFO', 'keyspace'])[0]).matchAll(/^db(\d+):/gm)];
    this.keys = new Map(
      databases.flatMap(([, db]) => this.keysOf(db!, before)).map((key) => [`${key.db} ${key.name}`, key]),
    );
    if (this.keys.size === before.size && [...this.keys].every(([id, key]) => before.get(id) === key))
      return this.contents;
    const tables = [...Map.groupBy(this.keys.values(), ({ name }) => patternOf(name))].map(
      ([name, keys]): Table => ({ name, rows: keys.flatMap(({ rows }) => rows), unique: [['key']], references: {} }),
    );
    this.contents = new Map(tables.map((table) => [table.name, table]));
    return this.contents;
  }

  save(): SavedData {
    const contents = this.read();
    const saved = this.keys;
    const restore = (): void => {
      this.read();
      const surplus = [...this.keys].filter(([id]) => !saved.has(id));
      const changed = [...saved].filter(([id, key]) => this.keys.get(id) !== key);
      if (surplus.length + changed.length === 0) return;
      this.server.ask(
        ...surplus.flatMap(([, { db, name }]) => [
          ['SELECT', db],
          ['DEL', name],
        ]),
        ...changed.flatMap(([, { db, name, dump, expiresMs }]) => [
          ['SELECT', db],
          ['RESTORE', name, Math.max(0, expiresMs), dump, 'REPLACE', 'ABSTTL'],
        ]),
      );
      [this.keys, this.contents] = [saved, contents];
      this.server.wake();
    };
    return { contents, restore };
  }

  /** The real server says which keys a command has, and whether it reads or changes them. */
  accessOf(commands: readonly Command[]): Access {
    const replies = this.server.ask(...commands.map(({ words }) => ['COMMAND', 'GETKEYSANDFLAGS', ...words]));
    const keys = replies
      .flatMap(listOf)
      .map((each) => ({ table: patternOf(String(listOf(each)[0])), flags: listOf(listOf(each)[1]) }));
    const having = (...wanted: string[]): string[] => [
      ...new Set(keys.filter(({ flags }) => wanted.some((flag) => flags.includes(flag))).map(({ table }) => table)),
    ];
    const reads = having('RO', 'RW');
    const prefixes = new Set(keys.map(({ table }) => table.split(':').slice(0, 2).join(':')));
    const isProgram =
      commands.some(({ name }) => /^(EVAL|FCALL)/.test(name)) && keys.length >= 3 && prefixes.size === 1;
    return {
      reads,
      writes: having('RW', 'OW', 'RM'),
      removes: [],
      refersTo: [],
      columns: reads.map((table) => `${table}.*`),
      filters: [],
      namespace: isProgram ? `${[...prefixes][0]}:` : '',
    };
  }

  private keysOf(db: string, before: ReadonlyMap<string, Key>): Key[] {
    const ask = (commands: Words[]): Reply[] =>
      commands.length === 0 ? [] : this.server.ask(['SELECT', db], ...commands).slice(1);
    const names = listOf(ask([['KEYS', '*']])[0])
      .map(String)
      .sort();
    const facts = ask(
      names.flatMap((name) => [
        ['DUMP', name],
        ['PEXPIRETIME', name],
        ['TYPE', name],
      ]),
    );
    const changed: [Key, string][] = [];
    const keys = names.map((name, at) => {
      const key = { db, name, dump: String(facts[3 * at]), expiresMs: Number(facts[3 * at + 1]), rows: [] };
      const old = before.get(`${db} ${name}`);
      if (old?.dump === key.dump && old.expiresMs === key.expiresMs) return old;
      changed.push([key, String(facts[3 * at + 2])]);
      return key;
    });
    const values = ask(changed.map(([{ name }, type]) => READS[type]?.(name) ?? ['TYPE', name]));
    for (const [at, [key, type]] of changed.entries()) key.rows = rowsOf(key, type, values[at]);
    return keys;
  }
}
