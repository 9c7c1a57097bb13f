/**
 * Observes Hono's `app.request()`, which passes a Request to a function and touches no built-in module on the way.
 * So a few lines are added to Hono's base class as it is loaded. They announce each app on a diagnostics channel,
 * which also reaches out of Jest's sandbox.
 */
import { subscribe } from 'node:diagnostics_channel';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { resolve } from 'node:path';
import type { Header } from '../events.ts';
import { guarded } from './log.ts';
import { begin, logRequest, release } from './requests.ts';

type Fetch = (request: Request, ...rest: unknown[]) => Response | Promise<Response>;

const CHANNEL = 'firedrill.record.hono';
const BASE_CLASS = /\/hono\/dist\/(cjs\/)?hono-base\.js$/;
const ANNOUNCEMENT = `
;try { Hono = class extends Hono { constructor(...args) {
  super(...args);
  process.getBuiltinModule?.('node:diagnostics_channel').channel('${CHANNEL}').publish(this);
} } } catch {}
`;

export const withAnnouncement = (path: string, text: string): string =>
  BASE_CLASS.test(path) && !text.includes(CHANNEL) ? text + ANNOUNCEMENT : text;

const watched = new WeakSet<Request>();

function watching(fetch: Fetch): Fetch {
  return (request, ...rest) => {
    // A request of @hono/node-server has come over a socket, where it was seen already.
    if (Object(rest[0]).incoming !== undefined || watched.has(request) || request.bodyUsed)
      return fetch(request, ...rest);
    watched.add(request);
    return answer(request, () => fetch(request, ...rest));
  };
}

async function answer(request: Request, handle: () => ReturnType<Fetch>): Promise<Response> {
  const { pathname, search } = new URL(request.url);
  const body = Buffer.from(await request.clone().arrayBuffer()).toString('base64');
  const open = begin({ port: 0, method: request.method, url: pathname + search, headers: [...request.headers] });
  try {
    const response = await handle();
    const answerHeaders: Header[] = [...response.headers];
    if (!response.headers.get('content-type')?.startsWith('text/event-stream'))
      logRequest(open, { body, status: response.status, answerHeaders, answer: await response.clone().text() });
    return response;
  } finally {
    release(open);
  }
}

export function watchHono(): void {
  subscribe(
    CHANNEL,
    guarded((message) => {
      const app = message as { fetch: Fetch };
      app.fetch = watching(app.fetch);
    }),
  );
  // A hook in the module loader can disturb other loaders, so only projects with Hono get one.
  const places = [`${process.cwd()}/`, resolve(process.argv[1] ?? 'main')];
  const folders = places.flatMap((place) => module.createRequire(place).resolve.paths('hono') ?? []);
  if (!folders.some((folder) => existsSync(`${folder}/hono`))) return;
  module.registerHooks?.({
    load(url, context, next) {
      const loaded = next(url, context);
      if (!BASE_CLASS.test(url) || !loaded.source) return loaded;
      return { ...loaded, source: withAnnouncement(url, Buffer.from(loaded.source as string).toString()) };
    },
  });
}
