import type { Loose } from './files.ts';

/** What compiled TypeScript calls at run time. It behaves as the helpers that `tsc` writes into its output. */

type Decorator = (target: object, key?: PropertyKey, descriptor?: unknown) => unknown;

/** An imported type is known only by its value. The value of an enum is an object, and `tsc` names its members' type. */
function typeFor(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const members = Object.values(value);
  if (members.length === 0 || members.some((member) => typeof member !== 'string' && typeof member !== 'number'))
    return Object;
  const numbers = members.filter((member) => typeof member === 'number').length;
  // Each numeric member has a reverse entry, from its number to its name.
  return numbers === 0 ? String : numbers * 2 >= members.length ? Number : Object;
}

/** For experimental decorators, under the names that oxc uses. */
export const DECORATOR_HELPERS = Object.freeze({
  decorate(decorators: Decorator[], target: Loose, key?: PropertyKey, given?: PropertyDescriptor | null): unknown {
    const descriptor = given === null ? Object.getOwnPropertyDescriptor(target, key!) : given;
    const { decorate } = Reflect as Loose;
    if (key === undefined) {
      if (typeof decorate === 'function') return decorate(decorators, target);
      return decorators.reduceRight((result, each) => each?.(result) || result, target);
    }
    const result =
      typeof decorate === 'function'
        ? decorate(decorators, target, key, descriptor)
        : decorators.reduceRight<unknown>((before, each) => each?.(target, key, before) || before, descriptor);
    if (result) Object.defineProperty(target, key, result);
    return result;
  },
  decorateParam: (index: number, decorator: Decorator) => (target: object, key: PropertyKey) =>
    void decorator(target, key, index),
  decorateMetadata: (key: string, value: unknown) =>
    (Reflect as Loose).metadata?.(key, Array.isArray(value) ? value.map(typeFor) : typeFor(value)),
});

function expose(exports: object, name: string, read: () => unknown): void {
  Object.defineProperty(exports, name, {
    enumerable: true,
    configurable: true,
    get() {
      try {
        return read();
      } catch {
        // In a cycle of CommonJS modules, an export that is not yet initialised is undefined.
        return undefined;
      }
    },
    set: (value) => void Object.defineProperty(exports, name, { value, writable: true }),
  });
}

const stars = new WeakMap<object, object>();

/** For `import` and `export` in a file that runs as CommonJS. */
export class CommonJsHelpers {
  export(exports: object, getters: readonly [string, () => unknown][]): void {
    Object.defineProperty(exports, '__esModule', { value: true });
    for (const [name, read] of getters) expose(exports, name, read);
  }

  exportAll(exports: object, other: Loose): void {
    for (const name in other)
      if (name !== 'default' && !Object.hasOwn(exports, name)) expose(exports, name, () => other[name]);
  }

  ifPresent(require: NodeJS.Require, request: string): unknown {
    try {
      require.resolve(request);
    } catch {
      return {};
    }
    return require(request);
  }

  default(exports: Loose): unknown {
    return exports?.__esModule ? exports.default : exports;
  }

  /** The result can be called, as without `esModuleInterop`, and has a `default`, as with it. */
  star(exports: Loose): unknown {
    if (Object(exports) !== exports || exports.__esModule || 'default' in exports) return exports;
    const get = (target: object, key: PropertyKey) => (key === 'default' ? target : Reflect.get(target, key));
    if (!stars.has(exports)) stars.set(exports, new Proxy(exports, { get }));
    return stars.get(exports);
  }

  nameDefault(declared: object): void {
    Object.defineProperty(declared, 'name', { value: 'default' });
  }
}
