/** Ranges of pages, in order, which do not touch each other. */
export type Extents = readonly (readonly [from: number, until: number])[];

export function withoutPages(extents: Extents, from: number, until: number): Extents {
  const rest: [number, number][] = [];
  for (const [low, high] of extents) {
    if (low < from) rest.push([low, Math.min(high, from)]);
    if (high > until) rest.push([Math.max(low, until), high]);
  }
  return rest;
}

export function withPages(extents: Extents, from: number, until: number): Extents {
  const before = extents.filter(([, high]) => high < from);
  const after = extents.filter(([low]) => low > until);
  const touched = extents.slice(before.length, extents.length - after.length);
  const joined = [Math.min(from, touched[0]?.[0] ?? from), Math.max(until, touched.at(-1)?.[1] ?? until)] as const;
  return [...before, joined, ...after];
}

export function countPages(extents: Extents, from = 0, until = Infinity): number {
  let count = 0;
  for (const [low, high] of extents) count += Math.max(0, Math.min(high, until) - Math.max(low, from));
  return count;
}
