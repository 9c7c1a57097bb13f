/** Finds the functions of a user's own code that others call. A call through a pointer is not seen. */
import type { CodeMap } from '../../programs/linux/symbols/code-map.ts';
import { instructionsOf } from '../../programs/linux/symbols/decoding.ts';
import type { Elf } from '../../programs/linux/symbols/elf.ts';
import { lastAtMost } from '../../programs/linux/tracing/breakpoints.ts';

/** Reports each direct call or inlined copy in the chosen functions, by the indexes of its caller and its callee. */
function visitCalls(
  elf: Elf,
  { places, placeAt, addresses }: CodeMap,
  isChosen: (index: number) => boolean,
  onCall: (caller: number, callee: number) => void,
): void {
  for (const [row, from] of addresses.entries()) {
    const frames = places[placeAt[row]!] ?? [];
    // An inlined function comes before its caller.
    for (const [depth, [index]] of frames.entries())
      if (depth > 0 && isChosen(index)) onCall(index, frames[depth - 1]![0]);
    const caller = frames[0]?.[0];
    if (caller === undefined || !isChosen(caller)) continue;
    instructionsOf(elf, { from, to: addresses[row + 1]! }, (instruction) => {
      const target = places[placeAt[lastAtMost(addresses, Number(instruction.nearBranchTarget))] ?? -1]?.at(-1);
      // A jump within an inlined copy leads into the function that holds the copy.
      if (target !== undefined && target[0] !== frames.at(-1)![0]) onCall(caller, target[0]);
      return false;
    });
  }
}

const indexesOf = ({ functions }: CodeMap, names: readonly string[]): Set<number> =>
  new Set(functions.flatMap(({ name }, index) => (names.includes(name) ? index : [])));

export function calleesIn(elf: Elf, map: CodeMap, names: readonly string[]): string[] {
  const callers = indexesOf(map, names);
  const found = new Set<string>();
  if (callers.size === 0) return [];
  visitCalls(
    elf,
    map,
    (index) => callers.has(index),
    (_, callee) => callers.has(callee) || found.add(map.functions[callee]!.name),
  );
  return [...found];
}

/** The reverse, which has to read all of the own code. */
export function callersIn(elf: Elf, map: CodeMap, names: readonly string[]): string[] {
  const callees = indexesOf(map, names);
  const found = new Set<string>();
  if (callees.size === 0) return [];
  visitCalls(
    elf,
    map,
    (index) => !callees.has(index),
    (caller, callee) => callees.has(callee) && found.add(map.functions[caller]!.name),
  );
  return [...found];
}
