import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Failure, How } from '../../sources.ts';
import { coded } from '../runtime/errors.ts';
import { perLife } from '../runtime/life.ts';

/** `module.registerHooks`. Hooks speak of URLs, and the loader of ids. */

interface Result {
  readonly url: string;
  readonly format?: string | undefined;
  readonly source?: string | Uint8Array | ArrayBuffer | null;
}
type Next = (subject: string, context?: object) => Result;
type Hook = (subject: string, context: object, next: Next) => Result;
type Hooks = { readonly resolve?: Hook; readonly load?: Hook };

/** The folder in which modules seem to be whose URL is not that of a file. */
const MADE_UP = '/[hooks]/';

const registered = perLife((): Hooks[] => []);
/** Spares programs without hooks a lookup for each module. */
let wasEverRegistered = false;

export const hasHooks = (): boolean => wasEverRegistered && registered().length > 0;

export function registerHooks(given: Hooks): object {
  const hooks = { ...given };
  wasEverRegistered = true;
  registered().push(hooks);
  return {
    ...hooks,
    deregister: () => void (registered().includes(hooks) && registered().splice(registered().indexOf(hooks), 1)),
  };
}

export function urlOf(id: string): string {
  if (id.startsWith(MADE_UP)) return decodeURIComponent(id.slice(MADE_UP.length));
  return id[0] === '/' ? pathToFileURL(id).href : id;
}

function idOf(url: string): string {
  if (/^file:[^?#]*$/.test(url)) return fileURLToPath(url);
  return /^(node|firedrill)[:/][^?]*$/.test(url) ? url : MADE_UP + encodeURIComponent(url);
}

/** The hook that was registered last runs first. */
function callChain(
  kind: keyof Hooks,
  subject: string,
  context: object,
  last: (subject: string, context: object) => Result,
): Result {
  const chain = registered().reduce<Next>(
    (next, { [kind]: hook }) => (hook === undefined ? next : (each, more) => hook(each, { ...context, ...more }, next)),
    (each, more) => last(each, { ...context, ...more }),
  );
  return chain(subject);
}

/** `find` takes a request and the path of its parent. */
export function hookedResolve(
  request: string,
  parent: string,
  how: How,
  find: (request: string, parent: string) => string | Failure,
): string | Failure {
  const context = {
    conditions: ['node', how, 'module-sync', 'node-addons'],
    importAttributes: {},
    parentURL: urlOf(parent),
  };
  let failure: Failure | undefined;
  try {
    const { url } = callChain('resolve', request, context, (specifier, asked) => {
      const { parentURL } = asked as typeof context;
      const found = find(
        specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier,
        /^file:/.test(parentURL) ? fileURLToPath(parentURL) : parent,
      );
      if (typeof found === 'string')
        return { url: /^\/|^node:|^firedrill/.test(found) ? urlOf(found) : `node:${found}` };
      failure = found;
      throw coded(found.code, found.message);
    });
    const id = idOf(url);
    return id === `node:${request}` ? request : id;
  } catch (error) {
    if (failure === undefined || Object(error).message !== failure.message) throw error;
    return failure;
  }
}

/** `read` gives the text of a file and its format. */
export function hookedLoad(id: string, read: (path: string) => Omit<Result, 'url'>): string {
  const context = { conditions: ['node'], importAttributes: {}, format: undefined };
  const { source } = callChain('load', urlOf(id), context, (url) => {
    if (url.startsWith('node:')) return { url, format: 'builtin', source: null };
    if (url.startsWith('file:')) return { url, ...read(fileURLToPath(url)) };
    throw coded('ERR_UNSUPPORTED_ESM_URL_SCHEME', `The default loader cannot load ${url}`);
  });
  if (source == null) return String(read(id).source);
  return typeof source === 'string' ? source : new TextDecoder().decode(source);
}
