/** Finds the functions of a user's own code that others call. A call through a pointer is not seen. */
import type { CodeMap } from '../../programs/linux/symbols/code-map.ts';
import { instructionsOf } from '../../programs/linux/symbols/decoding.ts';
import type { Elf } from '../../programs/linux/symbols/elf.ts';
import { lastAtMost } from '../../programs/linux/tracing/breakpoints.ts';

export function calleesIn(
  elf: Elf,
  { functions, places, placeAt, addresses }: CodeMap,
  names: readonly string[],
): string[] {
  const callers = new Set(functions.flatMap(({ name }, index) => (names.includes(name) ? index : [])));
  const found = new Set<number>();
  for (const [row, from] of callers.size === 0 ? [] : addresses.entries()) {
    const frames = places[placeAt[row]!] ?? [];
    const depth = frames.findIndex(([index]) => callers.has(index));
    // An inlined function comes before its caller.
    if (depth > 0) found.add(frames[depth - 1]![0]);
    if (depth !== 0) continue;
    instructionsOf(elf, { from, to: addresses[row + 1]! }, (instruction) => {
      const target = places[placeAt[lastAtMost(addresses, Number(instruction.nearBranchTarget))] ?? -1]?.at(-1);
      // A jump within an inlined copy leads into the function that holds the copy.
      if (target !== undefined && target[0] !== frames.at(-1)![0]) found.add(target[0]);
      return false;
    });
  }
  return [...new Set([...found].flatMap((index) => (callers.has(index) ? [] : functions[index]!.name)))];
}
