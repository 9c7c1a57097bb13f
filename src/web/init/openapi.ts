/** Reads an OpenAPI or Swagger document. openapi-sampler makes the values for its schemas. */
import { sample } from 'openapi-sampler';
import { attempt } from '../../plan/attempt.ts';
import { isRecord } from '../../plan/input/json.ts';

// biome-ignore lint/suspicious/noExplicitAny: the document is the user's, and every part of it may be missing
type Part = any;

/** One route of the service. */
export interface Operation {
  readonly method: string;
  /** With its parameters in braces, as in `/notes/{id}`. */
  readonly path: string;
  /** Bodies to try, in this order. Without one, the fields are learned from what the service reads and answers. */
  readonly bodies?: readonly unknown[];
  /** A body with the optional fields too, as a source of values. */
  readonly fullBody?: unknown;
  readonly isForm?: boolean;
  /** The service may not have it. */
  readonly isGuess?: boolean;
  /** Values for the parameters of the path, and for the required ones of the query. */
  readonly parameters?: Readonly<Record<string, unknown>>;
  readonly query?: Readonly<Record<string, unknown>>;
}

export const METHODS = ['POST', 'GET', 'PUT', 'PATCH', 'DELETE'];
/** Schemas that refer to each other have exponentially many paths, so the depth is small. */
const [REQUIRED_DEPTH, OPTIONAL_DEPTH] = [4, 2];
const BODY_LENGTH_MAX = 8_000;

export const isDocument = (value: Part): boolean =>
  isRecord(value?.paths) && (value.openapi ?? value.swagger) !== undefined;

function sampled(schema: Part, document: Part, skipNonRequired: boolean, maxSampleDepth: number): unknown {
  if (!isRecord(schema) || maxSampleDepth < 1) return undefined;
  const options = { skipReadOnly: true, quiet: true, skipNonRequired, maxSampleDepth };
  // The schema may be broken, or refer to another file.
  const text = attempt(() => JSON.stringify(sample(schema, options, document)), undefined);
  if (text === undefined) return undefined;
  return text.length > BODY_LENGTH_MAX
    ? sampled(schema, document, skipNonRequired, maxSampleDepth - 1)
    : JSON.parse(text);
}

const hasValues = (value: unknown): boolean =>
  typeof value === 'object' ? Object.values(value ?? {}).some(hasValues) : value !== undefined;

/** Optional objects are mostly references to other things, so they are left out where there are plain fields. */
function plainFields(value: unknown): unknown {
  if (!isRecord(value)) return value;
  const entries = Object.entries(value).filter(([name]) => !/^(id|(created|updated|deleted)_?at)$/i.test(name));
  const plain = entries.filter(([, each]) => typeof each !== 'object');
  return Object.fromEntries(plain.length > 0 ? plain : entries.map(([name, each]) => [name, plainFields(each)]));
}

export function bodiesOf(
  schema: Part,
  document: Part = schema,
  example?: unknown,
): Pick<Operation, 'bodies' | 'fullBody'> {
  const required = sampled(schema, document, true, REQUIRED_DEPTH);
  const fullBody = sampled(schema, document, false, OPTIONAL_DEPTH);
  const all = [example, required, plainFields(fullBody)].filter(hasValues);
  return { bodies: [...new Map(all.map((each) => [JSON.stringify(each), each])).values()], fullBody };
}

function follow(part: Part, document: Part): Part {
  if (typeof part?.$ref !== 'string') return part;
  const keys: string[] = part.$ref.split('/').slice(1);
  return keys.reduce((at, key) => at?.[key.replaceAll('~1', '/').replaceAll('~0', '~')], document);
}

/** The operations, with their paths as the document has them. */
export function operationsOf(document: Part): Operation[] {
  return Object.entries<Part>(Object(document.paths)).flatMap(([path, given]) =>
    METHODS.flatMap((method) => {
      const item = follow(given, document);
      const operation = item?.[method.toLowerCase()];
      if (!isRecord(operation)) return [];
      const listed = [item.parameters, operation['parameters']].flat().map((each) => follow(each, document));
      const valuesIn = (place: string): Record<string, unknown> =>
        Object.fromEntries(
          listed
            .filter((each) => each?.in === place && (each.required || place === 'path'))
            .map((each) => [each.name, each.example ?? sampled(each.schema ?? each, document, true, 1)]),
        );
      const contents = Object.entries<Part>(Object(follow(operation['requestBody'], document)?.content));
      const [type = '', content] = contents.find(([name]) => /json/.test(name)) ?? contents[0] ?? [];
      const schema = content?.schema ?? listed.find((each) => each?.in === 'body')?.schema;
      const example = content?.example ?? follow(Object.values(Object(content?.examples))[0], document)?.value;
      const bodies = bodiesOf(schema, document, example);
      return {
        method,
        path,
        ...bodies,
        isForm: /urlencoded/.test(type),
        parameters: valuesIn('path'),
        query: valuesIn('query'),
      };
    }),
  );
}

/** The path that the document puts before all of its paths. */
export function baseOf(document: Part): string {
  const [server] = [document.servers].flat();
  return String(server?.url ?? document.basePath ?? '')
    .replace(/\{(\w+)\}/g, (_, name) => server?.variables?.[name]?.default ?? '')
    .replace(/^\w*:?\/\/[^/]*|\/$/g, '');
}

/** The headers in which the document expects a key or a token, other than as a bearer token. */
export function keyHeadersOf(document: Part): string[] {
  return Object.values<Part>(Object(document.components?.securitySchemes ?? document.securityDefinitions))
    .filter((each) => each?.type === 'apiKey' && each.in === 'header' && /^[\w-]+$/.test(each.name))
    .map(({ name }) => String(name));
}
