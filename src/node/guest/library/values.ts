import real from 'node:buffer';

/** Bytes are shared with the outside, so that Node's own `Buffer` can be used; plain data is made the realm's own. */

const zeroed = (size: number): Buffer => real.Buffer.allocUnsafe(size).fill(0);

/** Node's `Buffer`, but what it hands out never shows what the memory held before. */
export const Buffer = Object.assign(
  function Buffer(value: unknown, ...rest: unknown[]) {
    return typeof value === 'number' ? zeroed(value) : Reflect.apply(real.Buffer.from, real.Buffer, [value, ...rest]);
  },
  real.Buffer,
  { prototype: real.Buffer.prototype, allocUnsafe: zeroed, allocUnsafeSlow: real.Buffer.alloc },
);
Object.assign(Buffer, { [Symbol.species]: Reflect.get(real.Buffer, Symbol.species), BYTES_PER_ELEMENT: 1 });

const ERRORS = [Error, TypeError, RangeError, SyntaxError, URIError];
const KINDS = new Map([Object, Array, Map, Set, Date, RegExp, ...ERRORS].map((kind) => [kind.name, kind.prototype]));

/** Gives data that was made outside the prototypes of this realm. */
export function adopt<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || value instanceof Object) return value;
  const prototype = KINDS.get(Object.getPrototypeOf(value)?.constructor.name);
  if (prototype === undefined) return value;
  const own: object = Object.setPrototypeOf(value, prototype);
  for (const each of own instanceof Map || own instanceof Set ? [...own.entries()].flat() : Object.values(own))
    adopt(each);
  return value;
}

/** What a borrowed function throws is an `Error`, too. */
export function recogniseErrors(outside: object): void {
  const isInstance = Function.prototype[Symbol.hasInstance];
  const twins = new Map<unknown, unknown>(ERRORS.map((kind) => [kind, Reflect.get(outside, kind.name)]));
  Object.defineProperty(Error, Symbol.hasInstance, {
    value(this: unknown, value: unknown) {
      return isInstance.call(this, value) || isInstance.call(twins.get(this), value);
    },
  });
}

/** When the collector runs differs from run to run, so for programs it never does. */
export class StrongRef {
  readonly #target: unknown;

  constructor(target: unknown) {
    this.#target = target;
  }

  deref(): unknown {
    return this.#target;
  }
}

export class IdleRegistry {
  register(): void {}

  unregister(): boolean {
    return true;
  }
}
