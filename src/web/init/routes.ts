/** Asks the running service for its routes: from its router, and from the OpenAPI document that it serves. */
import { parseYaml } from '../../plan/input/yaml.ts';
import { isUserError } from '../../plan/user-error.ts';
import type { Package } from '../../system/project/package.ts';
import type { Line } from './line.ts';
import type { Route } from './observed.ts';
import { baseOf, bodiesOf, isDocument, keyHeadersOf, METHODS, type Operation, operationsOf } from './openapi.ts';

export interface Routes {
  /** Where they come from, in words. */
  readonly source: string;
  readonly operations: readonly Operation[];
  readonly keyHeaders: readonly string[];
}

/** What the project's files say, for a service that shows nothing itself. */
export interface RouteHints {
  readonly document?: { readonly file: string; readonly value: object; readonly isChosen: boolean } | undefined;
  readonly usesDocuments: boolean;
  readonly comparedPaths: readonly string[];
}

const ABOUT_DOCUMENTS =
  /swagger|openapi|(^|[/-])(api-?)?(docs?|documentation|specs?|oas|reference)([/.-]|$)|-(json|yaml)$/i;
const USUAL_DOCUMENTS = ['', '/api', '/docs', '/api-docs'].flatMap((base) => [
  `${base}/openapi.json`,
  `${base}/swagger.json`,
]);
const DOCUMENTS_MAX = 40;

/** A plain `node:http` server has no router to ask. These are the paths with which its sources compare the URL. */
export function comparedPaths(own: Package): string[] {
  const comparison = /\b(?:url|pathname|path) ===? ['"](\/[\w/.-]*)['"]/g;
  return [
    ...new Set([...own.sources().values()].flatMap((text) => [...text.matchAll(comparison)].map(([, path]) => path!))),
  ];
}

export function routesOf(line: Line, hints: RouteHints): Routes {
  const routes = line.routes();
  const routed = routes.flatMap(operationOf);
  const { document: file } = hints;
  const served = hints.usesDocuments && !file?.isChosen ? servedDocument(line, routes) : undefined;
  const document = served?.value ?? file?.value;
  const documented = document === undefined ? [] : underBase(operationsOf(document), baseOf(document), routed, line);
  const sources = [
    ...(documented.length > 0 ? [served === undefined ? file!.file : `the OpenAPI document at ${served.path}`] : []),
    ...(routed.length > 0 ? ["the service's router"] : []),
  ];
  const compared = hints.comparedPaths.flatMap((path) =>
    ['POST', 'GET'].map((method) => ({ method, path, isGuess: true })),
  );
  const all = sources.length > 0 ? [...documented, ...routed] : compared;
  const distinct = [...Map.groupBy(all, ({ method, path }) => `${method} ${shapeOf(path)}`).values()];
  return {
    source: sources.join(' and ') || 'the paths in the sources, because the service has no known router',
    operations: distinct.map(([first]) => first!).filter(({ method, path }) => method !== 'GET' || !isAboutApi(path)),
    keyHeaders: document === undefined ? [] : keyHeadersOf(document),
  };
}

const isAboutApi = (path: string): boolean =>
  /swagger|openapi|api-?docs|\/documentation\b|^\/docs?(-\w+|\/(json|yaml|static).*|\/?)$|\/LICENSE$|\/NOTICE$|\.(js|css|ico|png|html|map|txt|md)$/i.test(
    path,
  );
const shapeOf = (path: string): string => path.replace(/\{[^}]*\}/g, '{}').replace(/(.)\/$/, '$1');

/** Rewrites the syntaxes of Express, Fastify, Koa, Hono and hapi for a parameter as OpenAPI's. */
function tidied(path: string): string {
  return `/${path}`
    .replace(/\{([/.][^{}]*)\}/g, '$1')
    .replace(/:(\w+)(\((?:[^()]|\([^()]*\))*\)|\{(?:[^{}]|\{[^{}]*\})*\})?\??/g, '{$1}')
    .replace(/\{(\w+)\?\}/g, '{$1}')
    .replace(/\/+/g, '/')
    .replace(/(.)\/$/, '$1');
}

function operationOf({ method, path, body }: Route): Operation[] {
  const operation = { method: method.toUpperCase(), path: tidied(path), ...(body && bodiesOf(body)) };
  // A route with a wildcard is a fallback or a middleware.
  return METHODS.includes(operation.method) && !/[*(]/.test(operation.path) ? [operation] : [];
}

function servedDocument(line: Line, routes: readonly Route[]): { path: string; value: object } | undefined {
  const named = routes
    .filter(({ method }) => /^(get|use|all)$/i.test(method))
    .map(({ method, path }) => ({ method, path: tidied(path).replace(/\/\*.*/, '') }))
    .filter(({ path }) => ABOUT_DOCUMENTS.test(path) && !/[{*]/.test(path))
    .flatMap(({ method, path }) => (method === 'USE' ? [`${path}/swagger-ui-init.js`, path] : [path]));
  const likely = named.filter((path) => /json|init\.js$/.test(path));
  for (const path of [...new Set([...likely, ...named, ...USUAL_DOCUMENTS])].slice(0, DOCUMENTS_MAX)) {
    const { status, body } = line.send({ method: 'GET', target: path, headers: [] }).response;
    const value = status === 200 ? documentIn(body) : undefined;
    if (isDocument(value) && Object.keys(Object(value).paths).length > 0) return { path, value: value as object };
  }
  return undefined;
}

/** JSON, YAML, or the script in which Swagger UI carries the document. */
function documentIn(text: string): unknown {
  const options = /^\s*(?:var|let|const) options = (\{$.*?^\});$/ms.exec(text)?.[1];
  try {
    if (options !== undefined) return JSON.parse(options).swaggerDoc;
    return /^(openapi|swagger):/m.test(text) ? parseYaml(text, 'the served document').value : JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError || isUserError(error)) return undefined;
    throw error;
  }
}

/** Documents often leave out the prefix, or name that of a proxy. The router decides, or else the service's answers. */
function underBase(
  operations: readonly Operation[],
  stated: string,
  routed: readonly Operation[],
  line: Line,
): Operation[] {
  const shapes = new Set(routed.map(({ path }) => shapeOf(path)));
  const own = [...new Set(operations.map(({ path }) => shapeOf(path)))];
  const prefixes = own
    .slice(0, 20)
    .flatMap((end) => [...shapes].filter((each) => each.endsWith(end)).map((each) => each.slice(0, -end.length)));
  const reads = operations.filter(({ method, path }) => method === 'GET' && !path.includes('{')).slice(0, 3);
  const scoreOf = (base: string): number =>
    shapes.size > 0
      ? own.filter((path) => shapes.has(shapeOf(base + path))).length
      : reads.filter(
          ({ path }) => line.send({ method: 'GET', target: tidied(base + path), headers: [] }).response.status !== 404,
        ).length;
  const scored = [...new Set([stated, '', ...prefixes])].map((base) => ({ base, score: scoreOf(base) }));
  const { base } = scored.sort((one, other) => other.score - one.score)[0]!;
  return operations.map((each) => ({ ...each, path: `/${base}/${each.path}`.replace(/\/+/g, '/') }));
}
