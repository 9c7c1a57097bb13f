import type { Internal } from '../../outside.ts';
import { outside } from '../outside.ts';
import { refuse } from '../runtime/errors.ts';
import { life } from '../runtime/life.ts';
import { whilePristine } from '../runtime/snapshot.ts';
import { closePool, reporterFor, writeDown } from './variables.ts';

/** Node's own library, evaluated within the realm. Below it, simulated bindings stand where libuv and the system would. */

type Table = Readonly<Record<string, () => object>>;

export interface Parts {
  /** What `internalBinding` gives. */
  readonly bindings: Table;
  /** Modules that are taken in the place of Node's. */
  readonly replaced: Table;
  /** What is done to a module of Node's once it has been evaluated. */
  readonly amended: Readonly<Record<string, (exports: Internal) => void>>;
}

const OTHER_NODE = 'take a version of Node that docs/reference/node-runtime.md names';

export const primordials: Internal = {};
/** One object serves all lives, because every file of the library holds on to it. */
export const process: Internal = Object.create({ process: class {} }.process.prototype);

const modules = new Map<string, { exports: Internal }>();
const bindings = new Map<string, object>();
let parts: Parts;
let isInLoading = false;

export function assemble(given: Parts): void {
  parts = given;
}

function missing(what: string): never {
  if (life === undefined) throw new Error(`firedrill lacks ${what}, which this version of Node needs`);
  return refuse(`${what}, which this version of Node needs,`, OTHER_NODE);
}

export function binding(name: string): Internal {
  if (!bindings.has(name)) bindings.set(name, parts.bindings[name]?.() ?? missing(`the binding ${name}`));
  return bindings.get(name);
}

/** Runs the text of a file of the library. */
export function evaluate(
  id: string,
  module: { exports: object },
  more = {},
  report = reporterFor(id, isLoading),
): void {
  const source = outside.source(id) ?? missing(`the module ${id}`);
  const { exports } = module;
  const given = { exports, require: required, module, process, internalBinding: binding, primordials, ...more };
  source(given, report);
}

export const isLoading = (): boolean => isInLoading;

/** Runs `action` as one step of loading: what it leaves in the library's variables is what every life begins with. */
export function loading(action: () => undefined): undefined {
  if (isLoading()) return action();
  const reopenPool = closePool();
  isInLoading = true;
  try {
    whilePristine(action);
  } finally {
    isInLoading = false;
    closePool();
    writeDown();
    reopenPool();
  }
}

/** The `require` of Node's library. */
export function required(name: string): Internal {
  const found = modules.get(name);
  if (found !== undefined) return found.exports;
  if (name.startsWith('node:')) return required(name.slice(5));
  const module = { exports: {} };
  modules.set(name, module);
  try {
    loading(() => {
      const replacement = parts.replaced[name];
      if (replacement === undefined) evaluate(name, module);
      else module.exports = replacement();
      parts.amended[name]?.(module.exports);
    });
  } catch (error) {
    modules.delete(name);
    throw error;
  }
  return module.exports;
}
