import { SimulatorBug } from './api.ts';
import type { WorldCore } from './core.ts';

/**
 * Ends the run, because an invariant of the simulator itself does not hold. The caller tests the condition, so that a healthy
 * run builds no text. The world keeps the error, since the program under test may be on the stack and catch it.
 */
export function invariantBroken(core: WorldCore, text: string): never {
  core.bug ??= new SimulatorBug(`an invariant of the simulator is broken at ${core.nowUs} µs: ${text}`);
  throw core.bug;
}

/** Returns a value that the caller's own logic guarantees. `what` names it, as in "the first target of a fault". */
export function assumed<Value>(core: WorldCore, value: Value | undefined, what: string): Value {
  return value === undefined ? invariantBroken(core, `${what} is missing`) : value;
}

/** `invariantBroken` for code that has no world at hand, as in `value ?? broken('...')`. Only a mistake of firedrill's may lead here. */
export function broken(text: string): never {
  throw new SimulatorBug(`an invariant of firedrill is broken: ${text}`);
}

/** Returns an item that the caller's own logic guarantees. */
export function itemAt<Item>(items: readonly Item[], index: number): Item {
  return items[index] ?? broken(`a list of ${items.length} items has none at ${index}`);
}

export const firstItem = <Item>(items: readonly Item[]): Item => itemAt(items, 0);

export const lastItem = <Item>(items: readonly Item[]): Item => itemAt(items, items.length - 1);

/** Returns an entry that the caller's own logic guarantees. */
export function valueAt<Key, Value>(map: { get(key: Key): Value | undefined }, key: Key): Value {
  return map.get(key) ?? broken('a map lacks a key that it must have');
}
