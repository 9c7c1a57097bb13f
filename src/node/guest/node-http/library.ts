import type { NodeSource } from '../../syscalls.ts';
import { refuse } from '../runtime/errors.ts';
import { perLife } from '../runtime/life.ts';
import { currentProcess } from '../runtime/process.ts';
import { note } from '../runtime/sites.ts';
import { internals, type Load } from './internals.ts';

export type Sources = (name: string) => NodeSource | undefined;

const UNDICI = 'internal/deps/undici/undici';
/** These remember nothing, so all lives share them. */
const STATELESS = /^internal\/(errors|validators|assert|constants|freelist)$/;
const OTHER_NODE = "leave http: 'node' out, or take a version of Node that docs/node-runtime.md names";

type Modules = Map<string, { exports: object }>;

/** Node's own `node:http` and `fetch`, evaluated within the realm, where `node:net` and timers are the simulated ones. */
export class NodeLibrary {
  private readonly sources: Sources;
  private readonly own: Load;
  private readonly internals: ReturnType<typeof internals>;
  private readonly primordials = {};
  private readonly shared: Modules = new Map();
  private readonly ofLife = perLife((): Modules => new Map());

  constructor(sources: Sources, real: Load, own: Load) {
    this.sources = sources;
    this.own = own;
    this.internals = internals(real, own);
    sources('internal/per_context/primordials')?.({}, null, {}, {}, null, this.primordials);
    // Node 22 adds these two later in its start.
    this.primordials = Object.create(this.primordials, {
      SymbolDispose: { value: Symbol.dispose },
      SymbolAsyncDispose: { value: Symbol.asyncDispose },
    });
  }

  /** As in Node, undici is loaded by the first use of one of them. */
  installGlobals(): void {
    const ofUndici = (name: string) => Reflect.get(this.require(UNDICI), name);
    globalThis.fetch = (input, init) => {
      // undici sends later, when the caller's line is no longer on the stack.
      note(() => `fetches ${Object(input).url ?? input}`);
      return ofUndici('fetch')(input, init);
    };
    for (const name of ['Headers', 'Request', 'Response', 'FormData', 'WebSocket', 'MessageEvent', 'CloseEvent']) {
      Object.defineProperty(globalThis, name, {
        configurable: true,
        get: () => ofUndici(name),
        set: (value) => Object.defineProperty(globalThis, name, { value, writable: true }),
      });
    }
  }

  require(specifier: string): object {
    const name = specifier.replace(/^node:/, '');
    const source = this.sources(name);
    if (source === undefined) return this.standIn(name);
    const modules = STATELESS.test(name) ? this.shared : this.ofLife();
    let module = modules.get(name);
    if (module === undefined) {
      modules.set(name, (module = { exports: {} }));
      const require = (other: string) => this.require(other);
      const binding = (other: string) => this.standIn(`internal/binding/${other}`);
      try {
        source(module.exports, require, module, currentProcess(), binding, this.primordials);
      } catch (error) {
        modules.delete(name);
        refuse(`${name} of this Node (${error})`, OTHER_NODE);
      }
    }
    return module.exports;
  }

  private standIn(name: string): object {
    if (!name.startsWith('internal/') && name !== 'net') return this.own(name);
    return (
      this.internals[name.replace('internal/', '')]?.() ?? refuse(`${name}, which this Node's HTTP needs,`, OTHER_NODE)
    );
  }
}
