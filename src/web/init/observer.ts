// `init` preloads this file into the simulated service while it tries the service out. It prints what the service does:
// where it listens, which routes its router has, which connections fail, and which variables and body fields it misses.
// It imports only types from firedrill's own files, and no system that `init` writes contains it.
import { subscribe } from 'node:diagnostics_channel';
import dns from 'node:dns';
import { errorMonitor } from 'node:events';
import fs, { writeSync } from 'node:fs';
import Module, { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import type { Observed, Route } from './observed.ts';

// biome-ignore lint/suspicious/noExplicitAny: these are the insides of other people's frameworks
type Loose = any;

const { parse, stringify } = JSON;

function report(observed: Observed): void {
  writeSync(1, `firedrill-observer ${stringify(observed)}\n`);
}

/** Calls `after` with the receiver, the arguments and the result of each call of a method. */
function watch(owner: Loose, name: string, after: (self: Loose, args: Loose[], result: Loose) => void): void {
  const original = owner?.[name];
  if (typeof original !== 'function') return;
  owner[name] = new Proxy(original, {
    apply(target, self, args) {
      const result = Reflect.apply(target, self, args);
      try {
        after(self, args, result);
      } catch {
        // A release with other internals is not observed, and the service must not notice that.
      }
      return result;
    },
  });
}

// Routes

/** Each lists the routes of one framework. They are asked when the service has answered its first request. */
const sources: (() => Route[])[] = [];
const texts = (paths: unknown): string[] => [paths].flat(9).filter((each) => typeof each === 'string');

/** Express keeps only a compiled pattern of the path at which something is mounted, so the calls of `use` are noted. */
const mounts = new Map<Loose, { paths: string[]; child: Loose }[]>();
const routerOf = (part: Loose): Loose =>
  typeof part?.set === 'function' && part.handle ? (part.lazyrouter ? part._router : part.router) : part;

function noteMounts(parent: Loose, args: Loose[]): void {
  const paths = typeof [args[0]].flat(9)[0] === 'function' ? ['/'] : texts(args[0]);
  const children = args.flat(9).filter((each) => typeof each === 'function');
  mounts.set(parent, [...(mounts.get(parent) ?? []), ...children.map((child) => ({ paths, child }))]);
}

/** A router that is mounted twice, as under `/api` and `/api/v2`, is listed once. `seen` has the parameters of each place. */
function expressRoutes(router: Loose, prefix: string, seen: Map<Loose, number[]>): Route[] {
  const [places, parameters] = [seen.get(router) ?? [], prefix.split(':').length];
  if (!Array.isArray(router?.stack) || places.includes(parameters) || places.length > 3) return [];
  seen.set(router, [...places, parameters]);
  const own = router.stack.flatMap(({ route }: Loose) =>
    texts(route?.path).flatMap((path) =>
      Object.keys(route.methods).map((method) => ({ method, path: `${prefix}/${path}` })),
    ),
  );
  const below = (mounts.get(router) ?? []).flatMap(({ paths, child }) =>
    paths.flatMap((path) => [
      { method: 'USE', path: `${prefix}/${path}` },
      ...expressRoutes(routerOf(child), `${prefix}/${path}`, seen),
    ]),
  );
  return [...own, ...below];
}

function watchExpress(express: Loose): void {
  const prototype = express.Router.use ? express.Router : express.Router.prototype;
  watch(prototype, 'use', noteMounts);
  watch(prototype, 'route', (router) => noteMounts(router, []));
  // An application wraps another one in a function of its own before it hands it to its router.
  watch(express.application, 'use', (app, args) => {
    const apps = args.flat(9).filter((each) => typeof each?.set === 'function' && each.handle);
    if (apps.length > 0) noteMounts(routerOf(app), typeof args[0] === 'function' ? apps : [args[0], ...apps]);
  });
}

sources.push(() => {
  const mounted = new Set([...mounts.values()].flat().map(({ child }) => routerOf(child)));
  return [...mounts.keys()]
    .filter((router) => !mounted.has(router))
    .flatMap((router) => expressRoutes(router, '', new Map()));
});

let olderFastify: Route[] = [];
sources.push(() => olderFastify);

subscribe('fastify.initialization', ({ fastify }: Loose) => {
  olderFastify = [];
  const routes: Loose[] = [];
  fastify.addHook('onRoute', ({ method, url, schema }: Loose) => void routes.push({ method, url, schema }));
  sources.push(() =>
    routes.flatMap(({ method, url, schema }) =>
      texts(method).map((each) => ({ method: each, path: url, body: schemaOf(schema?.body) })),
    ),
  );
});

/** Fastify announces itself only from version 3.21 on. This is the router of all versions. */
function watchFindMyWay({ prototype }: Loose): void {
  const routes: Route[] = [];
  watch(prototype, 'on', (_, [methods, path]) => routes.push(...texts(methods).map((method) => ({ method, path }))));
  olderFastify = routes;
}

/** JSON Schema, also of zod 4 and of fluent-json-schema. For other validators the fields are learned from requests. */
function schemaOf(given: Loose): object | undefined {
  try {
    const schema = given?.toJSONSchema?.({ io: 'input', unrepresentable: 'any' }) ?? given?.valueOf();
    return schema?.properties ? parse(stringify(schema)) : undefined;
  } catch {
    return undefined;
  }
}

const koaRouters = new Set<Loose>();
const nestedKoaRouters = new Set<Loose>();

function watchKoaRouter(exported: Loose): void {
  const { prototype } = exported.default ?? exported;
  for (const name of ['routes', 'middleware']) watch(prototype, name, (router) => koaRouters.add(router));
  // A router copies the routes of one that it uses, with its prefix.
  watch(prototype, 'use', (_, args) => {
    for (const each of args) nestedKoaRouters.add(each?.router);
  });
}

sources.push(() =>
  [...koaRouters]
    .filter((router) => !nestedKoaRouters.has(router))
    .flatMap(({ stack }) => stack)
    .flatMap(({ path, methods }) =>
      texts(path).flatMap((each) => methods.map((method: string) => ({ method, path: each }))),
    ),
);

/** Every Hono application has a router, but only the one that is served gets to match a request. */
function watchHono({ SmartRouter }: Loose): void {
  const added = new Map<Loose, Route[]>();
  const served = new Set<Loose>();
  watch(SmartRouter.prototype, 'add', (router, [method, path]) =>
    added.set(router, [...(added.get(router) ?? []), { method, path }]),
  );
  watch(SmartRouter.prototype, 'match', (router) => served.add(router));
  sources.push(() => [...served].flatMap((router) => added.get(router) ?? []));
}

function watchHapi(hapi: Loose): void {
  const servers: Loose[] = [];
  for (const name of ['server', 'Server'])
    hapi[name] = new Proxy(hapi[name], {
      apply: (make, _, args) => servers[servers.push(make(...args)) - 1],
      construct: (make, args) => servers[servers.push(make(...args)) - 1],
    });
  sources.push(() => servers.flatMap((server) => server.table().map(({ method, path }: Loose) => ({ method, path }))));
}

/** Many services answer 500 and do not say what PostgreSQL has told them. */
function watchPg({ prototype }: Loose): void {
  watch(prototype, '_handleErrorMessage', (_, [{ message, detail = '' }]) =>
    report({ sqlError: `${message} ${detail}`.trim() }),
  );
}

/** These two validators copy a body before they read it, and a service may keep their complaints to itself. */
function watchJoi(errors: Loose): void {
  watch(errors, 'process', (_, __, error) => {
    for (const { path: given, message } of error?.details ?? []) {
      // Up to Joi 10, a path is one text.
      const path = typeof given === 'string' ? given.split('.') : given.map(String);
      if (!/^(query|params|headers)$/.test(path[0])) report({ invalid: { path, message } });
    }
  });
}

function watchClassValidator({ Validator }: Loose): void {
  const note = (errors: Loose[], around: string[]): void => {
    for (const { property, constraints = {}, children = [] } of errors.filter((each) => each.property)) {
      const path = [...around, property];
      for (const [rule, text] of Object.entries(constraints))
        report({ invalid: { path, message: `${text}; it must be ${rule.replace(/^is/, '')}` } });
      note(children, path);
    }
  };
  watch(Validator.prototype, 'coreValidate', (_, __, result) =>
    result.then(
      (errors: Loose) => note(errors, []),
      () => {},
    ),
  );
}

const PACKAGES: readonly (readonly [file: RegExp, watch: (exported: Loose) => void])[] = [
  [/\/express\/lib\/express\.js$/, watchExpress],
  [/\/(@koa\/router|koa-router)\/(lib\/router|dist\/index)\.c?js$/, watchKoaRouter],
  [/\/hono\/dist\/cjs\/router\/smart-router\/router\.js$/, watchHono],
  [/\/@hapi\/hapi\/lib\/index\.js$/, watchHapi],
  [/\/find-my-way\/index\.js$/, watchFindMyWay],
  [/\/pg\/lib\/client\.js$/, watchPg],
  [/\/joi\/lib\/errors\.js$/, watchJoi],
  [/\/class-validator\/(cjs\/)?validation\/Validator\.js$/, watchClassValidator],
];

watch(Object(Module)._extensions, '.js', (_, [module, file]) =>
  PACKAGES.find(([name]) => name.test(file))?.[1](module.exports),
);

/** ES modules pass no hook, so these are imported before the service does. */
async function watchEsModule(name: string, use: (exported: Loose) => void): Promise<void> {
  try {
    use(await import(name));
  } catch {
    // The project does not have this framework.
  }
}

// Requests

/** `init` sends one request at a time. These are the JSON texts of its body and its parts, and the fields that were missed. */
let latest = { texts: new Map<string, readonly string[]>(), missed: new Set<string>() };
/** The objects of bodies, with their paths. */
const watched = new WeakMap<object, readonly string[]>();
/** The path of a body's object, which copies take along. */
const PATH = Symbol('path');
let [followsCopies, getters] = [false, [] as string[]];
const NOT_FIELDS =
  /^(then|catch|toJSON|toPostgres|toSQL|length|size|nodeType|inspect|pipe|prototype|tagName|href|is[A-Z]\w*(Model|Instance|Object|Response|Schema)|isBoom|isJoi|[_$@].*|\d+)$/;

function watchedBody(value: Loose, path: readonly string[]): unknown {
  if (typeof value !== 'object' || value === null || watched.has(value) || ArrayBuffer.isView(value)) return value;
  for (const key of Object.keys(value)) value[key] = watchedBody(value[key], [...path, key]);
  return Array.isArray(value) ? value : watchedObject(value, path);
}

function watchedObject(value: object, path: readonly string[]): object {
  const { missed } = latest;
  const noting = (read: Loose) => (target: object, key: string | symbol) => {
    const name = typeof key === 'string' && !(key in target) && !(key in {}) && !NOT_FIELDS.test(key) ? key : '';
    if (name !== '' && !missed.has([...path, name].join())) report({ field: [...path, name] });
    missed.add([...path, name].join());
    return read(target, key);
  };
  const proxy = new Proxy(value, {
    get: noting(Reflect.get),
    has: noting(Reflect.has),
    getOwnPropertyDescriptor: noting(Reflect.getOwnPropertyDescriptor),
    ownKeys(target) {
      if (followsCopies && getters.length === 0) getters = watchCopies();
      report({ copied: true });
      return Reflect.ownKeys(followsCopies ? Object.assign(target, { [PATH]: path }) : target);
    },
    // Without this trap, to set a field would count as looking for it.
    set: (target, key, field) => Reflect.set(target, key, field),
  });
  watched.set(proxy, path);
  return proxy;
}

// A proxy cannot be cloned, and the service must not notice that its body is one.
globalThis.structuredClone = new Proxy(structuredClone, {
  apply(clone, self, args) {
    const path = watched.get(args[0]);
    if (path !== undefined) return watchedBody(parse(stringify(args[0])), path);
    try {
      return Reflect.apply(clone, self, args);
    } catch (error) {
      if (!/#<Object> could not be cloned/.test(String(error))) throw error;
      return parse(stringify(args[0]));
    }
  },
});

// A handler often reads from a copy of the body.
watch(JSON, 'stringify', (_, [value], text) => watched.has(value) && latest.texts.set(text, watched.get(value)!));

/**
 * No proxy sees the reads from a copy such as `{ ...body }`, but a missing field is then looked up on Object.prototype.
 * Getters there also change what `in` says, so they last for one extra request, whose answer `init` does not use.
 */
function watchCopies(): string[] {
  const isFree = (name: string): boolean => !(name in {}) && !NOT_FIELDS.test(name);
  const names: string[] = parse(fs.readFileSync('/app/firedrill-observer.js', 'utf8')).filter(isFree);
  for (const name of names)
    Object.defineProperty(Object.prototype, name, {
      configurable: true,
      get() {
        if (this[PATH] !== undefined) report({ field: [...this[PATH], name] });
      },
      set(value) {
        Reflect.defineProperty(Object(this), name, { value, writable: true, enumerable: true, configurable: true });
      },
    });
  return names;
}

JSON.parse = (text, reviver) => {
  const value = parse(text, reviver);
  const path = latest.texts.get(text);
  if (path === undefined) return value;
  latest.texts.delete(text);
  report({ parsed: true });
  return watchedBody(value, path);
};

subscribe('http.server.request.start', ({ request, response }: Loose) => {
  for (const name of getters.splice(0)) Reflect.deleteProperty(Object.prototype, name);
  followsCopies = request.headers['x-firedrill-copies'] !== undefined;
  if (request.headers['x-firedrill-routes'] !== undefined)
    response.once('finish', () => report({ routes: sources.flatMap((list) => list()) }));
  request.headers = new Proxy(request.headers, {
    get(target, name) {
      if (typeof name === 'string' && /(key|token|secret|[-_]id)$/.test(name) && !(name in target))
        report({ header: name });
      return target[name];
    },
  });
  if (request.headers['x-firedrill-body'] === undefined) return;
  latest = { texts: new Map([[decodeURIComponent(request.headers['x-firedrill-body']), []]]), missed: new Set() };
  if (!/urlencoded/.test(request.headers['content-type'])) return;
  let body: unknown;
  const set = (value: unknown): void => void (body = watchedBody(value, []));
  Object.defineProperty(request, 'body', { configurable: true, enumerable: true, get: () => body, set });
});

// The network and the environment

watch(net.Server.prototype, 'listen', (server) =>
  server.once('listening', () => {
    const { port, address } = Object(server.address());
    if (port !== undefined) report({ listens: { port, address, isHttp: 'requestTimeout' in server } });
  }),
);

watch(net.Socket.prototype, 'connect', (socket, args) => {
  const [first, second] = args.flat();
  const { port, host } =
    typeof first === 'object' ? first : { port: first, host: typeof second === 'string' && second };
  const callers = new Error().stack?.match(/(?<=node_modules\/)(@[^/]+\/)?[^/]+(?=\/)/g) ?? [];
  socket.once(errorMonitor, ({ code }: Loose) => {
    if (/^(ENOTFOUND|ECONNREFUSED)$/.test(code) && Number(port) > 0)
      report({
        fails: {
          host: host || 'localhost',
          port: Number(port),
          isUnknown: code === 'ENOTFOUND',
          callers: [...new Set(callers)],
        },
      });
  });
});

// A connection to an unknown host ends a run. Without the hints of `net.connect` it only fails, so one boot shows all hosts.
dns.lookup = new Proxy(dns.lookup, {
  apply(lookup, self, [host, ...rest]) {
    const done = rest.pop();
    const options = rest.map((each) => (typeof each === 'object' ? { ...each, hints: 0 } : each));
    const noted = (error: Loose, ...answer: unknown[]): void => {
      if (error?.code === 'ENOTFOUND') report({ fails: { host, port: 0, callers: [] } });
      done(error, ...answer);
    };
    return Reflect.apply(lookup, self, [host, ...options, noted]);
  },
});

for (const name of ['existsSync', 'readFileSync'] as const)
  fs[name] = new Proxy<Loose>(fs[name], {
    apply(read, self, args) {
      if (/^\/run\/secrets\/[\w.-]+$/.test(typeof args[0] === 'string' ? args[0] : '')) report({ secret: args[0] });
      return Reflect.apply(read, self, args);
    },
  });
syncBuiltinESMExports();

process.on('uncaughtExceptionMonitor', (error) => report({ crash: String(error?.stack ?? error) }));
process.on('exit', (code) => report({ exits: code }));

const unset = new Set<string>();
process.env = new Proxy(process.env, {
  get(target, name) {
    if (typeof name === 'string' && /^[A-Za-z]\w+$/.test(name) && !target[name] && !unset.has(name)) {
      unset.add(name);
      const caller = new Error().stack
        ?.split('\n')
        .find((line) => /\/app\//.test(line) && !/firedrill-observer/.test(line));
      report({ variable: name, isOwn: /\/app\/(?!node_modules\/(?!@nestjs\/config))/.test(caller ?? '') });
    }
    return Reflect.get(target, name);
  },
  set: (target, name, value) => Reflect.set(target, name, value),
});

await watchEsModule('hono/router/smart-router', watchHono);
await watchEsModule('@koa/router', watchKoaRouter);
