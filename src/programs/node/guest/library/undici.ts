import type { Internal } from '../../outside.ts';
import { perLife } from '../runtime/life.ts';
import { ShallowError } from '../runtime/sites.ts';
import { evaluate, required } from './library.ts';

/** undici is Node's `fetch`. It is loaded when a program first uses it, and then serves all lives of the realm. */

export const UNDICI = 'internal/deps/undici/undici';

const DISPATCHERS = ['undici.globalDispatcher.1', 'undici.globalDispatcher.2'].map(Symbol.for);
const assembly: Internal = Reflect.get(globalThis, 'WebAssembly');
const { Module, Instance } = assembly;

/** undici defines these for good, after which the realm could serve no other life. */
export function reserveGlobals(): void {
  for (const name of [...DISPATCHERS, Symbol.for('undici.globalOrigin.1')])
    Object.defineProperty(globalThis, name, { value: undefined, writable: true });
}

/** Each life starts undici's parser anew. The one instance of its WebAssembly serves them all. */
function parserAssembly(): object {
  let module: object | undefined;
  let instance: object | undefined;
  function compiled(bytes: unknown): object {
    return (module ??= new Module(bytes));
  }
  function started(from: unknown, imports: unknown): object {
    return (instance ??= new Instance(from, imports));
  }
  return {
    Module: compiled,
    Instance: started,
    compile: async (bytes: unknown) => compiled(bytes),
    instantiate: async (from: unknown, imports: unknown) => started(from, imports),
  };
}

let Agent: Internal;

/** To load undici installs a dispatcher, whose class is then known. The life that happens to load it must not keep that. */
export function loadUndici(): object {
  const module: Internal = { exports: {} };
  const present = DISPATCHERS.map((name) => Reflect.get(globalThis, name));
  for (const name of DISPATCHERS) Reflect.set(globalThis, name, undefined);
  evaluate(UNDICI, module, { WebAssembly: parserAssembly(), Error: ShallowError });
  Agent = module.exports.getGlobalDispatcher().constructor;
  for (const [at, name] of DISPATCHERS.entries()) Reflect.set(globalThis, name, present[at]);
  return module.exports;
}

/** undici with a dispatcher of this life, which has no connections yet. */
export const undiciAtWork = perLife((): Internal => {
  const exports = required(UNDICI);
  if (exports.getGlobalDispatcher() === undefined) exports.setGlobalDispatcher(new Agent());
  return exports;
});
