/** Takes out of a command what the real server would decide by chance, and names what cannot be simulated. */
import { type Doc, doc, docOf, integerOf, isTrue, listOf, nameOf, Raw, TYPE, type Value } from './bson.ts';
import { dropValidConcerns } from './concerns.ts';
import { commandName, isEnding, isSchemaChange, isWrite, walk } from './statement.ts';
import { textOf } from './values.ts';

/** Values from the seed. */
export interface Chance {
  objectId(): Raw;
  random(): number;
  /** Whether the command's only upsert will find a document. Undefined if that cannot be known before it runs. */
  finds?(filter: Value | undefined, collation: Value | undefined): boolean | undefined;
}

/** The replies of all other commands describe the real machine, or they change the server for later runs. */
const READS =
  /^(find|getMore|killCursors|aggregate|count|distinct|list(Collections|Indexes|Databases)|ping|build[Ii]nfo)$/;
const OPERATORS =
  /^\$(rand|sampleRate|function|accumulator|where|currentOp|indexStats|planCacheStats|list\w+|queryStats|createUUID|createObjectId)$/;
const MAY_DROP_ID = /_id: (0|false)|\$unset: [^}]*'_id'|\$(replaceRoot|replaceWith|count|facet):/;

/** The name of what is not simulated in a command, or ''. */
export function unsupportedIn(command: Doc): string {
  const name = commandName(command);
  const isVersion = name === 'getParameter' && command.has('featureCompatibilityVersion');
  if (!(isWrite(name) || isEnding(name) || isSchemaChange(name) || READS.test(name) || isVersion))
    return `command ${name}`;
  const database = String(command.get('$db'));
  const isOnCollection = typeof command.get(nameOf(command)) === 'string' && name !== 'renameCollection';
  if (isOnCollection && /^(config|local)$/.test(database)) return `database ${database}`;
  if (isOnCollection && String(command.get(nameOf(command))).startsWith('system.')) return 'system collections';
  const option = ['timeseries', 'clusteredIndex', 'encryptedFields'].find((each) => command.has(each));
  if (option !== undefined) return `option ${option}`;
  if (docOf(command.get('readConcern')).get('level') === 'snapshot' && !command.has('txnNumber'))
    return 'snapshot sessions';
  if (name === 'insert') return '';
  const pipeline = listOf(command.get('pipeline')).map(docOf);
  let found = '';
  walk(command, (key, value) => {
    if (OPERATORS.test(key)) found = key;
    else if (value === '$$CLUSTER_TIME') found = value;
    else if (key === '$currentDate' && textOf(value).includes("'timestamp'")) found = '$currentDate with a timestamp';
    // Some drivers estimate the number of documents so.
    else if (key === '$collStats' && !(textOf(value) === '{count: {}}' && pipeline[1]?.has('$group'))) found = key;
    else if ((key === '$out' || key === '$merge') && MAY_DROP_ID.test(textOf(pipeline)))
      found = `${key} of documents that may have no _id`;
  });
  return found;
}

/** A copy of the command for the real server. The command itself stays as the client sent it. */
export function rewritten(given: Doc, chance: Chance): Doc {
  const command = new Map(given);
  const name = commandName(command);
  for (const field of ['$clusterTime', '$readPreference']) command.delete(field);
  dropValidConcerns(command);
  const change = (field: string, how: (each: Doc) => Value | Value[]): void => {
    const list = command.get(field);
    if (Array.isArray(list))
      command.set(
        field,
        list.flatMap((each) => (each instanceof Map ? how(each) : [each])),
      );
  };
  if (name === 'insert')
    change('documents', (each) => (each.has('_id') ? each : new Map([['_id', chance.objectId()], ...each])));
  if (name === 'update') change('updates', (each) => withId(each, 'q', 'u', chance));
  if (name === 'findAndModify') return withId(command, 'query', 'update', chance);
  if (command.has('pipeline') && !listOf(command.get('pipeline')).some((each) => docOf(each).has('$changeStream')))
    change('pipeline', (stage) => stagesFor(stage, chance));
  if (name === 'find' && searchesText(command.get('filter')) && !docOf(command.get('sort')).has('_id'))
    command.set('sort', new Map([...docOf(command.get('sort')), ['_id', 1]]));
  return command;
}

/** A text search collects its results in a hash table. */
const searchesText = (filter: Value | undefined): boolean =>
  docOf(filter).has('$text') ||
  [...listOf(docOf(filter).get('$and')), ...listOf(docOf(filter).get('$or'))].some(searchesText);

/** Whether an upsert takes its `_id` from this filter. */
function fixesId(filter: Value | undefined): boolean {
  return [...docOf(filter)].some(([name, value]) => {
    if (name === '$and' || (name === '$or' && listOf(value).length === 1)) return listOf(value).some(fixesId);
    if (name !== '_id' && !name.startsWith('_id.')) return false;
    if (value instanceof Raw) return value.type !== TYPE.regex;
    const operators = docOf(value);
    return !nameOf(operators).startsWith('$') || operators.has('$eq') || listOf(operators.get('$in')).length === 1;
  });
}

const setsId = (fields: Value | undefined): boolean =>
  [...docOf(fields).keys()].some((name) => /^_id(\.|$)/.test(name));

/** The server would generate the `_id` of an upserted document from its own random numbers. */
function withId(operation: Doc, filterField: string, field: string, chance: Chance): Doc {
  const update = operation.get(field);
  if (!isTrue(operation.get('upsert')) || fixesId(operation.get(filterField))) return operation;
  const keptId = (): object => ({ _id: { $ifNull: ['$_id', chance.objectId()] } });
  const changed = (to: Value): Doc => new Map(operation).set(field, to);
  const finds = (): boolean | undefined => chance.finds?.(operation.get(filterField), operation.get('collation'));
  // A last stage would give another `_id` to an existing document whose pipeline has dropped its own.
  if (Array.isArray(update))
    return changed(update.toSpliced(finds() === false ? update.length : 0, 0, doc({ $set: keptId() })));
  if (!(update instanceof Map) || [update, update.get('$set'), update.get('$setOnInsert')].some(setsId))
    return operation;
  if (!nameOf(update).startsWith('$')) {
    const isFound = finds();
    if (isFound !== undefined) return isFound ? operation : changed(new Map([['_id', chance.objectId()], ...update]));
    return changed([doc({ $replaceWith: { $mergeObjects: [keptId(), { $literal: update }] } })]);
  }
  return changed(
    new Map(update).set('$setOnInsert', new Map(docOf(update.get('$setOnInsert'))).set('_id', chance.objectId())),
  );
}

const sorting = (field: string, sortBy: Value): Doc =>
  doc({ $set: { [field]: { $sortArray: { input: `$${field}`, sortBy } } } });

/** Groups and sets come out in the order of a hash table, which differs from one mongod process to the next. */
function stagesFor(stage: Doc, chance: Chance): Value[] {
  const name = nameOf(stage);
  const given = stage.get(name) ?? null;
  const spec = docOf(given);
  const inner = (pipeline: Value | undefined): Value[] =>
    listOf(pipeline).flatMap((each) => stagesFor(docOf(each), chance));
  const sets = (fields: Doc): Doc[] =>
    [...fields].flatMap(([field, how]) =>
      (docOf(how).has('$addToSet') || docOf(how).has('$setUnion')) && field !== '_id' ? sorting(field, 1) : [],
    );
  const byId = doc({ $sort: { _id: 1 } });
  if (name === '$sample' && integerOf(spec.get('size')) > 0) {
    const rank = { $toHashedIndexKey: { document: '$$ROOT', salt: chance.random() } };
    const stages = [
      { $set: { __rank: rank } },
      { $sort: { __rank: 1 } },
      { $limit: spec.get('size') },
      { $unset: '__rank' },
    ];
    return stages.map(doc);
  }
  if (name === '$group') return [stage, byId, ...sets(spec)];
  if (/^\$(bucket|bucketAuto|setWindowFields)$/.test(name)) return [stage, ...sets(docOf(spec.get('output')))];
  if (name === '$sortByCount') return [stage, doc({ $sort: { count: -1, _id: 1 } })];
  if (name === '$graphLookup') return [stage, sorting(String(spec.get('as')), doc({ _id: 1 }))];
  if (name === '$match' && searchesText(spec)) return [stage, byId];
  if (name === '$facet') return [new Map([[name, new Map([...spec].map(([field, each]) => [field, inner(each)]))]])];
  if (spec.has('pipeline') && /^\$(lookup|unionWith)$/.test(name))
    return [new Map([[name, new Map(spec).set('pipeline', inner(spec.get('pipeline')))]])];
  return [stage];
}
