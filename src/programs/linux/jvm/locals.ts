/** Reads the local variables of a frame. */
import type { Compiled } from './code-cache.ts';
import { type JavaFrame, SLOT } from './frames.ts';
import { type Objects, PRIMITIVE_BYTES, type Value } from './objects.ts';
import type { Vm } from './vm.ts';

/** How a compiler describes a value. Higher numbers stand for objects that it has never made. */
const KIND = { location: 0, int: 1, object: 2, long: 3, double: 4 };
/** Since Java 21, a frame has the distance of its locals in words, and no longer their address. */
const RELATIVE_FROM = 21;

interface Description {
  readonly kind: number;
  readonly numbers: readonly number[];
}

function descriptionOf(vm: Vm, { scopes }: Compiled, localsAt: number, index: number): Description | undefined {
  const stream = vm.packed(scopes, localsAt);
  const count = stream.number();
  for (let at = 0; at < count; at++) {
    const kind = stream.number();
    if (kind > KIND.double) return undefined;
    const isSigned = kind !== KIND.location && kind !== KIND.object;
    const length = kind >= KIND.long ? 2 : 1;
    const numbers = Array.from({ length }, () => (isSigned ? stream.signed() : stream.number()));
    if (at === index) return { kind, numbers };
  }
  return undefined;
}

/** Undefined for a value that a compiler has dropped, or keeps where firedrill does not read it. */
export function localOf(
  vm: Vm,
  objects: Objects,
  frame: JavaFrame,
  slot: number,
  signature: string,
): Value | undefined {
  const { base, compiled, localsAt } = frame;
  const { tables } = vm;
  const bytes = PRIMITIVE_BYTES[signature[0]!];
  // A long or a double takes two slots, and is in the second.
  const index = slot + (bytes === 8 ? 1 : 0);
  const read = (address: number): Value => (bytes === undefined ? vm.long(address) : vm.bytes(address, bytes));
  if (compiled === undefined) {
    const stored = vm.long(base + SLOT.locals);
    return read((vm.release >= RELATIVE_FROM ? base + 8 * stored : stored) - 8 * index);
  }
  const { kind, numbers: [first = 0, second = 0] = [] } =
    (localsAt && descriptionOf(vm, compiled, localsAt, index)) || {};
  if (kind === KIND.int || kind === KIND.long)
    return bytes === undefined ? undefined : Buffer.from(Int32Array.of(first, second).buffer, 0, bytes);
  if (kind === KIND.object && first === 0 && bytes === undefined) return 0;
  const type = first & tables.of('Location::TYPE_MASK');
  const isInRegister = (first & tables.of('Location::WHERE_MASK')) !== 0;
  if (kind !== KIND.location || type === tables.of('Location::invalid') || isInRegister) return undefined;
  const address = base + 4 * (first >> tables.of('Location::OFFSET_SHIFT'));
  return type === tables.of('Location::narrowoop') ? objects.valueAt(address, signature) : read(address);
}
