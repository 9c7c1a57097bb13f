/** What users ask of the server directly: starting data, and the query of `atEnd`. */
import { UserError } from '../../../plan/user-error.ts';
import { BsonError, type Doc, doc, listOf } from './bson.ts';
import type { RunState } from './engine.ts';
import { errorIn, MongoError } from './real.ts';
import { type Chance, rewritten, unsupportedIn } from './rewrite.ts';
import { namespacesOf } from './statement.ts';
import { fromPlain, toPlain } from './values.ts';

const FORM = `write { "shop.products": [{ "name": "mug" }] }, or a list of commands such as { "create": "products", "$db": "shop" }`;

/** Starting data, as the text of a JSON file or as a value. */
export type Script = { readonly name: string } & ({ readonly text: string } | { readonly value: unknown });

export interface SetupCommand {
  /** Where it is written, for errors. */
  readonly place: string;
  readonly command: Doc;
}

/** `database` is for commands and collections that name none. */
export function commandsIn(script: Script, database?: string): SetupCommand[] {
  try {
    const given = fromPlain('text' in script ? JSON.parse(script.text) : script.value);
    return (Array.isArray(given) ? given : [given]).flatMap((entry, at) => {
      const place = Array.isArray(given) ? `${script.name}, entry ${at + 1}` : script.name;
      if (!(entry instanceof Map)) throw new UserError(`mongodb: ${place} is not an object`, FORM);
      const isDocuments = [...entry.values()].every(Array.isArray);
      const commands = isDocuments
        ? [...entry].map(([name, list]) => insertion(name, listOf(list), database))
        : [entry];
      return commands.map((command) => {
        if (!command.has('$db') && database === undefined)
          throw new UserError(`mongodb: ${place} names no database`, FORM);
        return { place, command: command.set('$db', command.get('$db') ?? database!) };
      });
    });
  } catch (error) {
    if (!(error instanceof BsonError || error instanceof SyntaxError)) throw error;
    throw new UserError(`mongodb: ${script.name}: ${error.message}`, `${FORM}, in Extended JSON`);
  }
}

function insertion(name: string, documents: readonly unknown[], database: string | undefined): Doc {
  const dot = database === undefined ? name.indexOf('.') : -1;
  const [collection, $db] = [name.slice(dot + 1), dot < 0 ? database : name.slice(0, dot)];
  return doc(documents.length === 0 ? { create: collection, $db } : { insert: collection, documents, $db });
}

export function runSetup(
  { real, collections }: Pick<RunState, 'real' | 'collections'>,
  commands: readonly SetupCommand[],
  chance: Chance,
): void {
  collections.changedSchema(true);
  for (const { place, command } of commands) {
    const unsupported = command.has('txnNumber') ? 'transactions' : unsupportedIn(command);
    if (unsupported !== '')
      throw new UserError(
        `mongodb: ${place}: MongoDB's ${unsupported} cannot be used here`,
        'take it out; logins belong under `users`',
      );
    const error = errorIn(real.send(rewritten(command, chance)));
    if (error !== undefined)
      throw new UserError(`mongodb: ${place}: ${error.get('errmsg')}`, 'correct the data or the command');
  }
}

/** `filter` may also be a pipeline. */
export function documentsOf(
  { real, collections }: RunState,
  database: string | undefined,
  collection: unknown,
  filter: unknown = {},
): unknown[] {
  const all = [...collections.catalog().values()];
  const fitting = all.filter((each) => each.name === collection && (database ?? each.database) === each.database);
  if (fitting.length > 1)
    throw new UserError(
      `documents(): several databases have the collection ${collection}`,
      `name one after the host, as in db/${fitting[0]!.database}`,
    );
  // A collection comes into being with its first document, which a run may never write.
  if (fitting.length === 0) return [];
  try {
    const pipeline = fromPlain(Array.isArray(filter) ? filter : [{ $match: filter }]);
    const command = doc({ aggregate: collection, pipeline, cursor: {} });
    const unsupported = namespacesOf(command).writes.length > 0 ? 'writing stages' : unsupportedIn(command);
    if (unsupported !== '') throw new MongoError(`MongoDB's ${unsupported} cannot be used here`);
    const chance = { objectId: () => null as never, random: () => 0 };
    return real.all(fitting[0]!.database, rewritten(command, chance)).map(toPlain);
  } catch (error) {
    if (!(error instanceof BsonError || error instanceof MongoError)) throw error;
    throw new UserError(`documents(): ${error.message}`, 'correct the filter or the pipeline');
  }
}
