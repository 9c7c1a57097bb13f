import type { Internal } from '../../outside.ts';
import { random } from '../bindings/crypto/seeded.ts';
import { formatInUtc, virtualDate } from './clocks.ts';
import { refuse, refusing } from './errors.ts';
import { installStacks } from './sites.ts';
import { watchDefinitions } from './snapshot.ts';

/** Takes from the language what would read the real clock or wait for a real thread. */

/** When the collector runs differs from run to run, so for programs it never does. */
class StrongRef {
  readonly #target: unknown;

  constructor(target: unknown) {
    this.#target = target;
  }

  deref(): unknown {
    return this.#target;
  }
}

class IdleRegistry {
  register(): void {}

  unregister(): boolean {
    return true;
  }
}

function compileAtOnce(assembly: Internal): void {
  assembly.compile = async (bytes: unknown) => new assembly.Module(bytes);
  assembly.instantiate = async (source: unknown, imports: unknown) => {
    if (source instanceof assembly.Module) return new assembly.Instance(source, imports);
    const module = new assembly.Module(source);
    return { module, instance: new assembly.Instance(module, imports) };
  };
  assembly.compileStreaming = async (source: Internal) => assembly.compile(await (await source).arrayBuffer());
  assembly.instantiateStreaming = async (source: Internal, imports: unknown) =>
    assembly.instantiate(await (await source).arrayBuffer(), imports);
}

/** What is done to each global. One that returns something is replaced by that. */
const TAMERS: Readonly<Record<string, (native: Internal) => unknown>> = {
  WeakRef: () => StrongRef,
  FinalizationRegistry: () => IdleRegistry,
  Date: virtualDate,
  Intl: formatInUtc,
  Math: (native) => void (native.random = random),
  Atomics: (native) =>
    void Object.assign(native, { wait: refusing('Atomics.wait'), waitAsync: refusing('Atomics.waitAsync') }),
  Temporal: (native) => void Object.defineProperty(native, 'Now', { get: () => refuse('Temporal.Now') }),
  WebAssembly: compileAtOnce,
};

function tame(global: Internal, isGiven: (name: string) => boolean): void {
  for (const [name, tamer] of Object.entries(TAMERS)) {
    const replacement = isGiven(name) || global[name] === undefined ? undefined : tamer(global[name]);
    if (replacement !== undefined) global[name] = replacement;
  }
}

/** For the realm itself. Node's library is loaded afterwards. */
export function tameLanguage(): void {
  tame(globalThis, () => false);
  installStacks();
  watchDefinitions();
}

/** For a further context. `isGiven` says whether the program has put a global of its own there. */
export function tameContext(global: Internal, isGiven: (name: string) => boolean): void {
  tame(global, isGiven);
  // Node's own function would show the real paths of firedrill.
  if (!isGiven('Error')) global.Error.prepareStackTrace = Error.prepareStackTrace;
}
