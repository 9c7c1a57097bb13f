/** Requests for the client that `init` writes: from an OpenAPI document, or guessed from the routes in the sources. */
import type { Package } from './project.ts';

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
}

const METHODS = ['post', 'get', 'put', 'patch', 'delete'];
const DEPTH_MAX = 6;
const GUESSES_MAX = 200;
const BODIES_MAX = 6;
/** The first run asks for it, to learn how the service answers a route that it does not have. */
export const UNKNOWN_ROUTE = '/no-such-route';
const ACCOUNT_FIELDS = [
  ['email', 'password'],
  ['name', 'email', 'password'],
  ['username', 'email', 'password'],
];
const FIELD_VALUES: readonly (readonly [RegExp, unknown])[] = [
  [/mail/i, 'user@example.com'],
  [/password/i, 'Example-password-1'],
  [/url|link/i, 'https://example.com/'],
  [/(^id|Id|_id|price|amount|count|quantity|age)$/, 1],
  [/./, 'example'],
];
const FORMATS: Readonly<Record<string, string>> = {
  email: 'user@example.com',
  uuid: '00000000-0000-4000-8000-000000000001',
  date: '2030-01-01',
  'date-time': '2030-01-01T00:00:00Z',
  uri: 'https://example.com/',
};

// biome-ignore lint/suspicious/noExplicitAny: the document is the user's, and every part of it may be missing
type Part = any;

export function openApiFile(own: Package): string | undefined {
  return own.find('**/{openapi,swagger,*.openapi,*.swagger,openapi-*,api-spec}.{json,yaml,yml}')[0];
}

/** One request for each operation, those that create first, with the document's examples as values. */
export function documentedRequests(document: Part): Request[] {
  const follow = (part: Part): Part =>
    typeof part?.$ref === 'string'
      ? part.$ref
          .split('/')
          .slice(1)
          .reduce((at: Part, key: string) => at?.[key.replaceAll('~1', '/')], document)
      : part;
  const base = String(document.servers?.[0]?.url ?? document.basePath ?? '').replace(/^\w+:\/\/[^/]*|\/$/g, '');
  return METHODS.flatMap((method) =>
    Object.entries<Part>(document.paths ?? {}).flatMap(([template, item]) => {
      const operation = follow(item)?.[method];
      if (!operation) return [];
      const parameters = [item.parameters ?? [], operation.parameters ?? []].flat().map(follow).filter(Boolean);
      const textOf = (parameter: Part): string =>
        encodeURIComponent(String(parameter?.example ?? exampleOf(parameter?.schema ?? parameter, follow, 0) ?? 1));
      const query = parameters.filter((each) => each.in === 'query' && each.required);
      const path =
        base +
        template.replace(/\{(.*?)\}/g, (_, name) => textOf(parameters.find((each) => each.name === name))) +
        query.map((each, at) => `${at === 0 ? '?' : '&'}${encodeURIComponent(each.name)}=${textOf(each)}`).join('');
      const content = follow(operation.requestBody)?.content?.['application/json'];
      const schema = content?.schema ?? parameters.find((each) => each.in === 'body')?.schema;
      const body = content?.example ?? exampleOf(schema, follow, 0);
      return { method: method.toUpperCase(), path, ...(body !== undefined && { body }) };
    }),
  );
}

function exampleOf(given: Part, follow: (part: Part) => Part, depth: number): unknown {
  const schema = follow(given);
  if (!schema || depth > DEPTH_MAX) return undefined;
  const inner = (part: Part): unknown => exampleOf(part, follow, depth + 1);
  const stated = schema.example ?? schema.examples?.[0] ?? schema.default ?? schema.const ?? schema.enum?.[0];
  if (stated !== undefined) return stated;
  if (Array.isArray(schema.allOf)) return Object.assign({}, ...schema.allOf.map(inner));
  if (schema.oneOf ?? schema.anyOf) return inner((schema.oneOf ?? schema.anyOf)[0]);
  switch ([schema.type ?? (schema.properties && 'object')].flat()[0]) {
    case 'object': {
      const wanted = Object.entries<Part>(schema.properties ?? {}).filter(
        ([name, each]) => !each?.readOnly && (schema.required?.includes?.(name) ?? true),
      );
      return Object.fromEntries(wanted.map(([name, each]) => [name, inner(each)]));
    }
    case 'array':
      return [inner(schema.items)].filter((each) => each !== undefined);
    case 'string':
      return (
        FORMATS[schema.format] ??
        'example-text'.padEnd(Math.min(schema.minLength ?? 0, 200), 'x').slice(0, schema.maxLength)
      );
    case 'boolean':
      return true;
    default:
      return schema.type === undefined ? undefined : (schema.minimum ?? 1);
  }
}

/**
 * Each route in the sources under each prefix that it may be mounted at. Most are wrong: the first run shows which ones
 * the service knows.
 */
export function guessedRequests(own: Package): Request[] {
  const all = (text: string, pattern: RegExp): string[][] => [...text.matchAll(pattern)].map((each) => each.slice(1));
  const mounts = /(?:\.(?:use|route|setGlobalPrefix|basePath)\(\s*|\b(?:prefix|path):\s*)['"`](\/?[\w/-]+)['"`]/g;
  const prefixes = [...new Set([...own.sources().values()].flatMap((text) => all(text, mounts).flat()))];
  const tops = ['', ...prefixes.filter((each) => /^\/?(api|v\d)(\/v\d)?\/?$/.test(each))];
  const guesses = [...own.sources()].flatMap(([file, text]) => {
    const controller = /@Controller\(\s*(?:\{[^}]*path:\s*)?['"]([^'"]*)/.exec(text)?.[1];
    const routes = [
      ...all(text, /\.(get|post)(?:<[^(]*>)?\(\s*['"`](\/[\w/:.-]*)['"`]\s*,/g),
      ...all(text, /@(Get|Post)\(\s*(?:['"]([^'"]*)['"])?\s*\)/g),
      ...all(text, /\.route\(\s*['"](\/[\w/:.-]*)['"]\s*\)\s*\.(get|post)/g).map((each) => each.reverse()),
      ...all(text, /\b(?:url|pathname) ===? ['"](\/[\w/.-]*)['"]/g).flatMap(([path]) => [
        ['post', path],
        ['get', path],
      ]),
    ];
    const isNamed = (prefix: string): boolean =>
      file.toLowerCase().includes(/([a-z]{3,}?)s?\/?$/.exec(prefix)?.[1] ?? '\0');
    const folder = /routes\/(.+)\/[^/]+$/.exec(file)?.[1];
    const mounted =
      controller === undefined ? ['', ...prefixes.filter(isNamed), ...(folder ? [folder] : [])] : [controller];
    return routes.flatMap(([method = '', path = '']) =>
      [...tops, ...(tops.length > 2 ? [tops.join('/')] : [])].flatMap((top) =>
        mounted.map(
          (mount) =>
            `${method.toUpperCase()} ${`/${top}/${mount}/${path}`
              .replace(/:\w+/g, '1')
              .replace(/\/+/g, '/')
              .replace(/(.)\/$/, '$1')}`,
        ),
      ),
    );
  });
  const routes = [...new Set([...guesses, 'GET /health', 'GET /'])].slice(-GUESSES_MAX);
  // A login can succeed only after a registration.
  const isLogin = (route: string): number => Number(/log-?in|sign-?in/.test(route));
  return [
    ...routes.sort((left, right) => isLogin(left) - isLogin(right)),
    `GET ${UNKNOWN_ROUTE}`,
    `POST ${UNKNOWN_ROUTE}`,
  ].flatMap((route): Request[] => {
    const [method = '', path = ''] = route.split(' ');
    if (method === 'GET') return [{ method, path }];
    // The fragment tells the attempts apart in the client's output, and is not sent.
    return bodiesFor(own, path).map((body, at) => ({ method, path: at === 0 ? path : `${path}#${at}`, body }));
  });
}

function bodiesFor(own: Package, path: string): object[] {
  const name = /([a-z]{3,}?)s?$/.exec(path)?.[1] ?? '\0';
  const read = [...own.sources()]
    .filter(([file, text]) => file.toLowerCase().includes(name) || text.includes(`'${path}'`))
    .flatMap(([, text]) => [...text.matchAll(/\{([\w\s,]+)\}\s*=\s*\w+\.body\b/g)])
    .map(([, names]) => names!.match(/\w+/g) ?? []);
  const usual = /register|sign-?(up|in)|log-?in|users?$/.test(path) ? ACCOUNT_FIELDS : [];
  const lists = [...new Set([...read, ...usual, []].map(String))].slice(0, BODIES_MAX);
  const textFor = (field: string): unknown => FIELD_VALUES.find(([pattern]) => pattern.test(field))![1];
  return lists.map((list) =>
    Object.fromEntries(
      list
        .split(',')
        .filter(Boolean)
        .map((field) => [field, textFor(field)]),
    ),
  );
}
