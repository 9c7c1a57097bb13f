/**
 * The native query engine of Prisma 5 and 6 opens its sockets without Node, so its statements cannot be read there. This
 * observes the requests that the client gives to the engine instead.
 */
import { lookup } from 'node:dns/promises';
import { datasourceOf, type EngineOptions } from '../../../plan/prisma-datasource.ts';
import type { Peer } from '../events.ts';
import { guarded, logOnce, settings } from './log.ts';
import { PostgresConnection } from './postgres.ts';
import { currentRequest } from './requests.ts';
import { isOfThisMachine } from './sockets.ts';

type Method = (...args: unknown[]) => Promise<unknown>;

interface Request {
  readonly modelName?: string;
  readonly action: string;
  readonly query: { readonly arguments?: Readonly<Record<string, unknown>> };
}

interface Model {
  readonly table: string;
  /** The type of each field. That of a relation is another model. */
  readonly types: ReadonlyMap<string, string>;
}

const VERBS: readonly (readonly [action: RegExp, verb: string])[] = [
  [/^(create|upsert)/, 'INSERT INTO'],
  [/^update/, 'UPDATE'],
  [/^delete/, 'DELETE FROM'],
];

function modelsOf(datamodel: string): Map<string, Model> {
  const blocks = [...datamodel.matchAll(/^\s*(?:model|view)\s+(\w+)\s*\{([\s\S]*?)^\s*\}/gm)];
  return new Map(
    blocks.map(([, name, body]) => {
      const table = /@@map\((?:name:\s*)?"([^"]+)"/.exec(body!)?.[1] ?? name!;
      const types = new Map([...body!.matchAll(/^[ \t]*(\w+)[ \t]+(\w+)/gm)].map(([, field, type]) => [field!, type!]));
      return [name!, { table, types }];
    }),
  );
}

/** The strings and numbers in a request, which stand for the parameters of its statements. */
function valuesIn(value: unknown): string[] {
  if (typeof value === 'string' || typeof value === 'number') return [String(value)];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(valuesIn) : [];
}

/** A statement that has the verb of a request, and names the tables that it can reach through the relations in it. */
function statementOf(
  { modelName = '', action, query }: Request,
  models: ReadonlyMap<string, Model>,
): [string, string[]] {
  const given = query.arguments ?? {};
  if (/Raw$/.test(action)) return [String(given['query']), valuesIn(JSON.parse(String(given['parameters'])))];
  const [text, reached] = [JSON.stringify(query), new Set([modelName])];
  for (const name of reached) {
    for (const [field, type] of models.get(name)?.types ?? [])
      if (models.has(type) && text.includes(`"${field}":`)) reached.add(type).add(`_${[name, type].sort().join('To')}`);
  }
  const verb = VERBS.find(([pattern]) => pattern.test(action))?.[1] ?? 'SELECT FROM';
  return [`${verb} ${[...reached].map((name) => `"${models.get(name)?.table ?? name}"`).join(', ')}`, valuesIn(given)];
}

async function isRemote({ host, path }: Peer): Promise<boolean> {
  if (settings.allowsRemote || path !== undefined) return false;
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.length === 0 || found.some(({ address }) => !isOfThisMachine(address));
}

const watchEngine = guarded((engine: Record<string, Method>, options: EngineOptions) => {
  const source = datasourceOf(options);
  if (typeof source === 'string') return;
  const { host, port, path, user, database } = source;
  const peer = { host, port, ...(path !== undefined && { path }) };
  const [connection, models] = [new PostgresConnection(peer), modelsOf(options.datamodel)];
  const { connect, query } = engine;
  const onQuery = guarded((body: unknown) => {
    const request = JSON.parse(String(body));
    for (const each of request.batch ?? [request]) connection.onStatement(...statementOf(each, models));
  });
  const watched: Record<string, Method> = {
    async connect(...args) {
      const isInRequest = currentRequest() !== undefined;
      if (await isRemote(peer)) {
        logOnce({ kind: 'remote', ...peer });
        throw new Error(`firedrill record refuses ${host}:${port}, which is not on this machine`);
      }
      logOnce({ kind: 'server', protocol: 'postgres', isInRequest, ...peer });
      connection.onLogin(['user', user, 'database', database]);
      return connect!.apply(engine, args);
    },
    query(...args) {
      onQuery(args[0]);
      return query!.apply(engine, args);
    },
  };
  for (const [name, value] of Object.entries(watched)) Object.defineProperty(engine, name, { value });
});

export function watchPrisma(): void {
  const { dlopen } = process;
  process.dlopen = (module, ...rest) => {
    dlopen.call(process, module, ...rest);
    const library = Object(Reflect.get(module, 'exports'));
    if (typeof library.QueryEngine !== 'function' || typeof library.version !== 'function') return;
    const QueryEngine = new Proxy(library.QueryEngine, {
      construct(Native, args) {
        const engine: Record<string, Method> = Reflect.construct(Native, args);
        // With a driver adapter, the statements pass through Node's sockets.
        if (!args[2]) watchEngine(engine, args[0]);
        return engine;
      },
    });
    Reflect.set(module, 'exports', Object.create(library, { QueryEngine: { value: QueryEngine } }));
  };
}
