/** What a command is: its words in traces, its shape, and the collections and fields that it touches. */
import type { Access } from '../data.ts';
import { type Doc, docOf, integerOf, isTrue, listOf, nameOf, opened, type Value } from './bson.ts';
import { errorIn } from './real.ts';
import { patternOf, textOf } from './values.ts';

const TEXT_LENGTH_MAX = 400;
const OUTCOME_LENGTH_MAX = 200;

export const isWrite = (name: string): boolean => /^(insert|update|delete|findAndModify)$/.test(name);
export const isEnding = (name: string): boolean => name === 'commitTransaction' || name === 'abortTransaction';
export const isSchemaChange = (name: string): boolean =>
  /^(create|createIndexes|dropIndexes|drop|dropDatabase|collMod|renameCollection)$/.test(name);

/** The server also takes some names in lower case. */
export function commandName(command: Doc): string {
  const name = nameOf(command);
  return name === 'findandmodify' ? 'findAndModify' : name;
}

/** '' for a command on a whole database. */
export function collectionOf(command: Doc): string {
  const name = command.get(nameOf(command) === 'getMore' ? 'collection' : nameOf(command));
  return typeof name === 'string' ? name : '';
}

/** The class by which faults tell commands apart, as in `update orders`. */
export const classOf = (command: Doc): string => `${commandName(command)} ${collectionOf(command)}`.trim();

/** Calls `visit` for each field at any depth. */
export function walk(value: Value | undefined, visit: (name: string, value: Value, parent: Doc) => void): void {
  if (Array.isArray(value)) for (const each of value) walk(each, visit);
  else if (value instanceof Map)
    for (const [name, each] of value) {
      visit(name, each, value);
      if (name !== '$literal') walk(each, visit);
    }
}

const isOperators = (update: Value | undefined): boolean =>
  Array.isArray(update) || nameOf(docOf(update)).startsWith('$');

/** The call of the shell that sends a command. */
function callOf(command: Doc): [method: string, ...args: (Value | undefined)[]] {
  const name = commandName(command);
  const options = (from: Doc, ...names: string[]): Doc | undefined => {
    const given = [...from].filter(([key, value]) => names.includes(key) && value !== false && textOf(value) !== '{}');
    return given.length === 0 ? undefined : new Map(given);
  };
  const [first, ...more] = listOf(command.get('updates') ?? command.get('deletes') ?? command.get('documents'));
  const one = docOf(first);
  const filter = command.get('filter') ?? command.get('query') ?? new Map();
  if (name === 'insert') return more.length > 0 ? ['insertMany', [first!, ...more]] : ['insertOne', first];
  if (more.length > 0) return [`${name}Each`, [first!, ...more]];
  if (name === 'delete') return [integerOf(one.get('limit')) === 1 ? 'deleteOne' : 'deleteMany', one.get('q')];
  if (name === 'update') {
    const method = isOperators(one.get('u')) ? (isTrue(one.get('multi')) ? 'updateMany' : 'updateOne') : 'replaceOne';
    return [method, one.get('q'), one.get('u'), options(one, 'upsert')];
  }
  if (name === 'findAndModify') {
    const update = command.get('update');
    const verb = update === undefined ? 'Delete' : isOperators(update) ? 'Update' : 'Replace';
    return [`findOneAnd${verb}`, filter, update, options(command, 'upsert', 'sort')];
  }
  if (name === 'find' && integerOf(command.get('limit')) === 1) return ['findOne', filter, options(command, 'sort')];
  if (name === 'find') return [name, filter, options(command, 'sort', 'skip', 'limit')];
  if (name === 'count' || name === 'distinct') return [name, command.get('key'), filter];
  if (name === 'createIndexes')
    return [name, listOf(command.get('indexes')).map((each) => docOf(each).get('key') ?? null)];
  return [name, command.get('pipeline')];
}

const cut = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length)}...` : text);

function written(command: Doc, show: (value: Value) => string): string {
  const [method, ...args] = callOf(command);
  const list = args.flatMap((each) => (each === undefined ? [] : show(each))).join(', ');
  return `${[collectionOf(command), method].filter(Boolean).join('.')}(${list})`;
}

export const commandText = (command: Doc): string => cut(written(command, textOf), TEXT_LENGTH_MAX);

/** The search for races knows the ends of transactions by SQL's words. */
export function shapeOf(command: Doc): string {
  const name = commandName(command);
  if (isEnding(name)) return name === 'commitTransaction' ? 'COMMIT' : 'ROLLBACK';
  return name === 'insert' ? `${collectionOf(command)}.insert(?)` : written(command, patternOf);
}

/** The batch of a reply that has a cursor. */
export function batchOf(reply: Doc): Value[] | undefined {
  const cursor = docOf(reply.get('cursor'));
  const batch = cursor.get('firstBatch') ?? cursor.get('nextBatch');
  return batch === undefined ? undefined : listOf(batch);
}

export function outcomeOf(command: Doc, reply: Doc): string {
  const name = commandName(command);
  const [error, batch, n] = [errorIn(reply), batchOf(reply), integerOf(reply.get('n'))];
  const short = (text: string): string => cut(text, OUTCOME_LENGTH_MAX);
  if (error !== undefined) return short(`ERROR ${textOf(error.get('code'))} ${error.get('errmsg')}`);
  if (isEnding(name)) return shapeOf(command);
  if (batch?.length === 0) return 'no document';
  if (batch !== undefined)
    return short(`${batch.length === 1 ? '' : `${batch.length} documents: `}${textOf(batch[0])}`);
  const note = reply.has('retriedStmtIds') || reply.has('retriedStmtId') ? 'was done already: ' : '';
  if (name === 'insert' || name === 'delete') return `${note}${name === 'insert' ? 'inserted' : 'deleted'} ${n}`;
  if (reply.has('upserted')) return `${note}upserted ${listOf(reply.get('upserted')).length}`;
  if (name === 'update') return `${note}matched ${n}, modified ${integerOf(reply.get('nModified'))}`;
  const result = ['value', 'values', 'n'].find((each) => reply.has(each));
  return result === undefined ? 'ok' : short(note + textOf(reply.get(result)));
}

/** Whether a write has changed a document just now. */
export function hasChanged(name: string, reply: Doc): boolean {
  if (!isWrite(name) || reply.has('retriedStmtIds') || reply.has('retriedStmtId')) return false;
  if (name === 'update') return integerOf(reply.get('nModified')) > 0 || reply.has('upserted');
  return (
    integerOf((name === 'findAndModify' ? docOf(opened(reply.get('lastErrorObject') ?? null)) : reply).get('n')) > 0
  );
}

/** The collections that a command reads and writes, as `database.collection`. */
export function namespacesOf(command: Doc): { reads: string[]; writes: string[] } {
  const name = commandName(command);
  const qualified = (collection: Value | undefined, database = command.get('$db')): string =>
    `${database}.${collection}`;
  const own = collectionOf(command) === '' ? [] : [qualified(collectionOf(command))];
  const reads = name === 'insert' || isSchemaChange(name) || name === 'listIndexes' ? [] : [...own];
  const writes = isWrite(name) ? own : [];
  walk(command.get('pipeline'), (stage, value) => {
    if (!/^\$(lookup|graphLookup|unionWith|out|merge)$/.test(stage)) return;
    const named = value instanceof Map ? (value.get('from') ?? value.get('into') ?? value) : value;
    const [collection, database] = named instanceof Map ? [named.get('coll'), named.get('db')] : [named];
    if (typeof collection === 'string')
      (/out|merge/.test(stage) ? writes : reads).push(qualified(collection, database));
  });
  return { reads, writes };
}

function fieldsIn(filter: Value | undefined): string[] {
  return [...docOf(filter)].flatMap(([name, value]) =>
    name.startsWith('$') ? listOf(value).flatMap(fieldsIn) : name.split('.')[0]!,
  );
}

/** `tableOf` names a namespace as the data does. */
export function accessOf(command: Doc, tableOf: (namespace: string) => string): Access {
  const name = commandName(command);
  const namespaces = namespacesOf(command);
  const [reads, writes] = [namespaces.reads.map(tableOf), namespaces.writes.map(tableOf)];
  const conditions = [
    command.get('filter') ?? command.get('query'),
    command.get('sort'),
    ...listOf(command.get('updates') ?? command.get('deletes')).map((each) => docOf(each).get('q')),
    ...listOf(command.get('pipeline')).map((each) => docOf(each).get('$match')),
  ];
  const column = (field: string): string => `${reads[0]}.${field}`;
  const filters = [...new Set(conditions.flatMap(fieldsIn))].map(column);
  const projected = [...docOf(command.get('projection'))].filter(([, value]) => value !== false && value !== 0);
  const returned = projected.length > 0 ? fieldsIn(new Map(projected)).map(column) : reads.map((table) => `${table}.*`);
  const returnsNothing = name === 'update' || name === 'delete' || name === 'count';
  return {
    reads,
    writes,
    removes: name === 'delete' || isTrue(command.get('remove')) ? writes : [],
    refersTo: [],
    columns: [...filters, ...(returnsNothing ? [] : returned)],
    filters,
    namespace: '',
  };
}
