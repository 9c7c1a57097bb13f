/** Finds the operations that are about the same objects as a wrong reply. A team's ids are any values in its JSON. */
import type { Attempt, OwnInput } from '../../engine/histories/workloads/attempt.ts';

type Own = Attempt<OwnInput>;
type Leaf = readonly [path: string, key: string, value: string];

/** A value that more writes have is a status or an amount, and no id. */
const SHARED_MAX = 8;
/** The first write about an object has made it, and the last ones have given it its state. */
const LAST_SHOWN = 2;
const IN_LIST = '[]';

function leavesOf(value: unknown, path = '', key = ''): Leaf[] {
  if (typeof value !== 'object' || value === null) return value ? [[path, key, JSON.stringify(value)]] : [];
  return Object.entries(value).flatMap(([name, each]) =>
    leavesOf(each, `${path}/${name}`, Array.isArray(value) ? IN_LIST : name),
  );
}

const lacking = (leaves: readonly Leaf[], others: readonly Leaf[]): Leaf[] => {
  const known = new Set(others.map(String));
  return leaves.filter((leaf) => !known.has(String(leaf)));
};

/** The ids that only one of the two replies has, and then those in the operation itself. */
function idsOf(wrong: Own, wanted: unknown): Leaf[] {
  const [got, want] = [leavesOf(wrong.output), leavesOf(wanted)];
  return [...lacking(want, got), ...lacking(got, want), ...leavesOf(wrong.input.input)];
}

/** A text with digits is most likely an id. A number may be a count, and a word is mostly a status. */
function rankOf(value: string): number {
  if (!/\d/.test(value)) return 2;
  return value.startsWith('"') ? 0 : 1;
}

/** The earlier writes about the likeliest id that few of them have. An item of a list may be an id under any key. */
export function relatedWrites(writes: readonly Own[], wrong: Own, wanted: unknown): Own[] {
  const byValue = Map.groupBy(
    writes.flatMap((write) =>
      [...leavesOf(write.input.input), ...leavesOf(write.output)].map(([, key, value]) => ({ write, key, value })),
    ),
    ({ value }) => value,
  );
  const groups = idsOf(wrong, wanted).map(([, key, value]) => {
    // Texts mean the same everywhere. Equal numbers under different keys seldom do.
    const isAnywhere = key === IN_LIST || value.startsWith('"');
    const named = (byValue.get(value) ?? []).filter((each) => isAnywhere || each.key === key);
    return { rank: rankOf(value), writes: [...new Set(named.map(({ write }) => write))] };
  });
  const rare = groups.filter(({ writes: { length } }) => length > 0 && length <= SHARED_MAX);
  const found = rare.sort((one, other) => one.rank - other.rank)[0]?.writes ?? [];
  return [...new Set([...found.slice(0, 1), ...found.slice(-LAST_SHOWN)])];
}

/** The only other operation that got this very reply. A server may have sent it to the wrong client. */
export function soleOwnerOf(answered: readonly Own[], wrong: Own): Own | undefined {
  const reply = JSON.stringify(wrong.output);
  const others = answered.filter(
    ({ input, output }) => JSON.stringify(output) === reply && JSON.stringify(input) !== JSON.stringify(wrong.input),
  );
  return new Set(others.map(({ input }) => JSON.stringify(input))).size === 1 && /\d/.test(reply)
    ? others[0]
    : undefined;
}
