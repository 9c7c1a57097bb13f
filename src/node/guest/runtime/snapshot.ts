/**
 * A realm serves one life after the other, because code in a new one runs cold. Programs change what they find there
 * (globals, prototypes, `fs.close`), so it is written down first and put back afterwards.
 */

const { ownKeys, getOwnPropertyDescriptor, defineProperty, deleteProperty, getPrototypeOf, isExtensible } = Reflect;
const { is } = Object;

interface Kept {
  readonly object: object;
  readonly prototype: object | null;
  readonly keys: readonly (string | symbol)[];
  readonly properties: readonly PropertyDescriptor[];
}

export class Snapshot {
  private readonly kept: Kept[] = [];
  /** The plain functions of the root, and how many properties each has: a package may mark one as wrapped. */
  private readonly functions: readonly object[];
  private readonly counts: readonly number[];

  /** Keeps `root` and the objects, classes and prototypes below it, but not what is `known`. */
  constructor(root: object, known: Set<unknown>) {
    this.keep(root, known);
    const members = Object.values(Object.getOwnPropertyDescriptors(root)).filter(({ enumerable }) => enumerable);
    this.functions = members
      .map(({ value }) => value)
      .filter((value) => value instanceof Function && !known.has(value));
    this.counts = this.functions.map((each) => ownKeys(each).length);
  }

  /** False when something cannot be undone. It calls no method that a program could have replaced. */
  restore(): boolean {
    let isWhole = true;
    for (let index = 0; index < this.kept.length; index++) isWhole = restore(this.kept[index]!) && isWhole;
    return isWhole && this.functions.every((each, index) => ownKeys(each).length === this.counts[index]);
  }

  private keep(object: object | null, known: Set<unknown>): void {
    // What is borrowed from outside is not ours to put back.
    const isOurs = object === Object.prototype || object instanceof Object;
    if (object === null || !isOurs || known.has(object) || !isExtensible(object)) return;
    known.add(object);
    const keys = ownKeys(object);
    const properties = keys.map((key) => getOwnPropertyDescriptor(object, key) as PropertyDescriptor);
    this.kept.push({ object, prototype: getPrototypeOf(object), keys, properties });
    this.keep(getPrototypeOf(object), known);
    for (const { value } of properties) {
      const isClass = typeof value === 'function' && /^_?[A-Z]/.test(value.name);
      if (isClass || typeof value === 'object') this.keep(value, known);
    }
  }
}

function restore({ object, prototype, keys, properties }: Kept): boolean {
  if (!isExtensible(object) || getPrototypeOf(object) !== prototype) return false;
  const present = ownKeys(object);
  let at = 0;
  for (let index = 0; index < present.length; index++) {
    const key = present[index]!;
    if (key !== keys[at]) {
      if (!deleteProperty(object, key)) return false;
      continue;
    }
    const was = properties[at++]!;
    const now = getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    const isSame =
      is(now.value, was.value) &&
      now.get === was.get &&
      now.writable === was.writable &&
      now.enumerable === was.enumerable &&
      now.configurable === was.configurable;
    if (!isSame && !defineProperty(object, key, was)) return false;
  }
  return at === keys.length;
}
