import { life, perLife } from '../runtime/life.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { Module } from './commonjs.ts';
import { type Loose, pathOf } from './files.ts';
import type { ModuleRecord } from './records.ts';
import { urlOf } from './sync-hooks.ts';

/**
 * Node runs the hooks of `module.register` in a thread of their own, which is not simulated. The two kinds that services
 * use are built in: compilers for TypeScript, and import-in-the-middle, through which tracers patch ES modules.
 */

const COMPILERS = /^(ts-node|tsx|@swc-node\/register)(\/|$)/;
const IN_THE_MIDDLE = /(^|\/)(import-in-the-middle|@opentelemetry\/instrumentation)\/hook\.mjs$/;

type Accessors = Record<string, (value?: unknown) => unknown>;
/** The function by which the package learns of a module. */
type Announce = (url: string, namespace: object, setters: Accessors, getters: Accessors, specifier: string) => void;

const announcers = perLife(() => new Set<Announce>());
/** Spares programs without a tracer a lookup for each import. */
let wasEverRegistered = false;

/** `module.register`. */
export function register(specifier: unknown, parent?: Loose, options: Loose = parent): void {
  if (COMPILERS.test(`${specifier}`)) return;
  if (!IN_THE_MIDDLE.test(`${specifier}`)) unsupported(`module.register of ${specifier}`);
  const base = [parent?.parentURL, parent?.href, parent].find((each) => /^file:/.test(each)) ?? `${life.folder}/`;
  const hook = Module.createRequire(base).resolve(pathOf(specifier));
  announcers().add(Module.createRequire(hook)('import-in-the-middle/lib/register.js').register);
  wasEverRegistered = true;
  // The package tells the hooks' thread which modules it wants, and waits for the answer.
  const port = options?.data?.addHookMessagePort;
  port?.on('message', () => port.postMessage('ack')).unref();
}

/** Offers a module to the registered tracers once it has run. */
export function instrument(record: ModuleRecord, specifier: string): void {
  if (!wasEverRegistered || announcers().size === 0 || !record.allowReplacing()) return;
  record.afterRun = () => {
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
    const [setters, getters]: [Accessors, Accessors] = [{}, {}];
    for (const name of record.names()) {
      getters[name] = () => record.exported(name)?.();
      setters[name] = (value) => {
        record.replace(name, value);
        return true;
      };
      namespace[name] = initialValue(getters[name]);
    }
    for (const announce of announcers()) announce(urlOf(record.id), namespace, setters, getters, specifier);
  };
}

/** In a cycle, a variable that another module exports through this one may not be initialised yet. */
function initialValue(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    return undefined;
  }
}
