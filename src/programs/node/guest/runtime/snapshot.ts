import { outside } from '../outside.ts';

/**
 * A realm serves one life after the other, because code in a new one runs cold. Programs change what they find there
 * (globals, prototypes, `fs.close`), so it is written down first and put back afterwards.
 */

const { apply, ownKeys, getOwnPropertyDescriptor, defineProperty, deleteProperty, getPrototypeOf, isExtensible } =
  Reflect;
const { setPrototypeOf } = Reflect;
const { indexOf } = Array.prototype;
const { is, hasOwn, keys: namesOf, getOwnPropertySymbols: symbolsOf } = Object;
const OutsideObject = outside.global.Object;

type Key = string | symbol;

interface Kept {
  readonly object: Record<Key, unknown>;
  readonly prototype: object | null;
  readonly wasExtensible: boolean;
  readonly keys: readonly Key[];
  readonly properties: readonly PropertyDescriptor[];
  /** What an assignment can change. */
  readonly writableKeys: readonly Key[];
  readonly values: readonly unknown[];
  /** What only `delete` can. */
  readonly fixedKeys: readonly Key[];
  /** Where an assignment adds a property. Both lists together cost a third of `ownKeys`. */
  readonly names: readonly string[];
  readonly symbolCount: number;
  isRedefined: boolean;
}

const kept: Kept[] = [];
const byObject = new Map<unknown, Kept>();
const keptOf = byObject.get.bind(byObject);
/** Maps and sets that were empty when they were written down, each as the function that empties it. */
const emptied: (() => void)[] = [];

/** A package may mark a plain function as wrapped. There are hundreds, so each is kept only just before that happens. */
const markable = new Set<unknown>();
const isMarkable = markable.has.bind(markable);
const MARKABLE = new Proxy(Object.create(Function.prototype), {
  set(target, key, value, receiver) {
    if (isMarkable(receiver)) keepOne(receiver);
    return Reflect.set(target, key, value, receiver);
  },
});

/** Writes down a module or the global object, with its functions and the objects, classes and prototypes below it. */
export function keep(root: object): void {
  if (keptOf(root) !== undefined) return;
  whilePristine(() => {
    keepTree(root);
    for (const { value, enumerable } of keptOf(root)?.properties ?? []) {
      if (!enumerable || !(value instanceof Function) || keptOf(value) !== undefined) continue;
      markable.add(value);
      if (getPrototypeOf(value) === Function.prototype) setPrototypeOf(value, MARKABLE);
    }
  });
}

const ASSIGNED = { enumerable: true, configurable: true };

/** Whatever is kept is looked at after each life, so a global that few programs use is made and kept once one does. */
export function defineLazily(object: object, name: string, make: () => unknown, enumerable = false): void {
  let value: unknown;
  defineProperty(object, name, {
    configurable: true,
    enumerable,
    get() {
      if (value === undefined) keepTree((value = make()));
      return value;
    },
    set(this: object, given: unknown) {
      const isOwn = hasOwn(this, name);
      Object.defineProperty(this, name, { value: given, writable: true, ...(!isOwn && ASSIGNED) });
    },
  });
}

/** Whether a definition changes no more than the value of a property. */
function isAssignment(object: object, key: Key, property: PropertyDescriptor): boolean {
  const present = getOwnPropertyDescriptor(object, key);
  if (present?.writable !== true || !hasOwn(Object(property), 'value')) return false;
  const { writable = true, enumerable = present.enumerable, configurable = present.configurable } = property;
  return writable && enumerable === present.enumerable && configurable === present.configurable;
}

/** To compare descriptors is dear, and only these functions can change more of a property than its value. */
export function watchDefinitions(): void {
  const definers = [
    [Object, 'defineProperty'],
    [Object, 'defineProperties'],
    [Reflect, 'defineProperty'],
    [Object.prototype, '__defineGetter__'],
    [Object.prototype, '__defineSetter__'],
  ] as const;
  for (const [owner, name] of definers) {
    const define = Reflect.get(owner, name);
    const isMethod = owner === Object.prototype;
    const watched = function (this: unknown, first: unknown, key: Key, property: object) {
      const object = isMethod ? this : first;
      if (typeof object === 'function' && isMarkable(object)) keepOne(object);
      const changed = keptOf(object);
      if (changed !== undefined && !(name === 'defineProperty' && isAssignment(changed.object, key, property))) {
        changed.isRedefined = true;
        // What is added for good, as by reflect-metadata, would cost a new realm for each life.
        if (name === 'defineProperty' && !hasOwn(changed.object, key)) property = { ...property, configurable: true };
      }
      return apply(define, this, [first, key, property]);
    };
    Reflect.set(owner, name, Object.defineProperty(watched, 'name', { value: name }));
  }
}

let isPristine = false;

/**
 * Runs `action` with the values that the program has replaced put back. A part of Node's library that is first needed in
 * the middle of a life must not hold on to that life's patches.
 */
export function whilePristine<Result>(action: () => Result): Result {
  if (isPristine) return action();
  const patches: [object: object, key: Key, property: PropertyDescriptor][] = [];
  for (const { object, writableKeys, values } of kept) {
    for (let at = 0; at < values.length; at++) {
      const key = writableKeys[at]!;
      if (typeof values[at] !== 'function') continue;
      const property = getOwnPropertyDescriptor(object, key);
      if (property === undefined || is(property.value, values[at])) continue;
      if (defineProperty(object, key, { value: values[at] })) patches.push([object, key, property]);
    }
  }
  isPristine = true;
  try {
    return action();
  } finally {
    isPristine = false;
    for (const [object, key, property] of patches) defineProperty(object, key, property);
  }
}

/** False when something cannot be undone. It calls no method that a program could have replaced. */
export function restoreAll(): boolean {
  for (let index = 0; index < kept.length; index++) {
    const each = kept[index]!;
    if (isExtensible(each.object) !== each.wasExtensible) return false;
    if (getPrototypeOf(each.object) !== each.prototype && !setPrototypeOf(each.object, each.prototype)) return false;
    if (hasSameKeys(each)) restoreValues(each);
    else if (!restore(each)) return false;
  }
  for (let index = 0; index < emptied.length; index++) emptied[index]!();
  return true;
}

const { isMap, isSet } = outside.binding('types');
const { clear: clearMap } = Map.prototype;
const { clear: clearSet } = Set.prototype;

/** What empties a map or set that is empty now; undefined for anything else. */
export function emptierOf(value: unknown): (() => void) | undefined {
  if (!(isMap(value) || isSet(value)) || (value as Set<unknown>).size > 0) return undefined;
  return (isMap(value) ? clearMap : clearSet).bind(value);
}

export function keepTree(object: unknown): void {
  const made = keepOne(object);
  if (made === undefined) return;
  const empty = emptierOf(object);
  if (empty !== undefined) emptied.push(empty);
  keepTree(made.prototype);
  for (const { value } of made.properties) {
    const isClass = typeof value === 'function' && /^_?[A-Z]/.test(value.name);
    if (isClass || typeof value === 'object') keepTree(value);
  }
}

function keepOne(value: unknown): Kept | undefined {
  const object = value as Kept['object'];
  // What is borrowed from outside is not ours to put back, and what is frozen cannot change.
  if (Object(value) !== value || value instanceof OutsideObject || ArrayBuffer.isView(value)) return undefined;
  if (keptOf(object) !== undefined || Object.isFrozen(object)) return undefined;
  const keys = ownKeys(object);
  const properties = keys.map((key) => getOwnPropertyDescriptor(object, key) as PropertyDescriptor);
  const writableKeys = keys.filter((_, at) => properties[at]!.writable);
  const values = writableKeys.map((key) => object[key]);
  const made = {
    object,
    prototype: getPrototypeOf(object),
    wasExtensible: isExtensible(object),
    keys,
    properties,
    writableKeys,
    values,
    fixedKeys: keys.filter((_, at) => !properties[at]!.writable && properties[at]!.configurable),
    names: namesOf(object),
    symbolCount: symbolsOf(object).length,
    isRedefined: false,
  };
  kept.push(made);
  byObject.set(object, made);
  return made;
}

function hasSameKeys({ object, names, symbolCount, fixedKeys, isRedefined }: Kept): boolean {
  const present = namesOf(object);
  if (isRedefined || present.length !== names.length || symbolsOf(object).length !== symbolCount) return false;
  for (let at = 0; at < names.length; at++) if (present[at] !== names[at]) return false;
  for (let at = 0; at < fixedKeys.length; at++) if (!hasOwn(object, fixedKeys[at]!)) return false;
  return true;
}

function restoreValues({ object, writableKeys, properties, keys, values }: Kept): void {
  for (let at = 0; at < values.length; at++) {
    const key = writableKeys[at]!;
    // The property may have been deleted, so it is defined and not assigned.
    if (!is(object[key], values[at])) defineProperty(object, key, properties[apply(indexOf, keys, [key])]!);
  }
}

function restore(changed: Kept): boolean {
  const { object, keys, properties } = changed;
  const present = ownKeys(object);
  let at = 0;
  changed.isRedefined = false;
  for (let index = 0; index < present.length; index++) {
    const key = present[index]!;
    if (!(key === keys[at] ? defineProperty(object, key, properties[at++]!) : deleteProperty(object, key)))
      return false;
  }
  // A program that deleted a property has also changed the order of those behind it, which were deleted above.
  for (; at < keys.length; at++) if (!defineProperty(object, keys[at]!, properties[at]!)) return false;
  return true;
}
