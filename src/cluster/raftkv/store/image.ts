import type { ByteSlab } from '../../../sim/slab.ts';
import type { Item } from '../cluster.ts';
import { sealedJson, unsealedJson } from './bytes.ts';

/** The store at one moment: what a snapshot holds, its own or Raft's. */
export interface Image {
  /** Of the last record of the WAL. */
  sequence: number;
  /** Of the last entry of Raft; 0 on a single node. */
  index: number;
  items: Map<string, Item>;
}

type Stored = [
  sequence: number,
  index: number,
  items: [key: string, value: string, version: number, expiresUs: number][],
];

export function encodeImage({ sequence, index, items }: Image, slab: ByteSlab): Uint8Array {
  const stored: Stored = [sequence, index, []];
  for (const [key, { value, version, expiresUs }] of items) stored[2].push([key, value, version, expiresUs]);
  return sealedJson(stored, slab);
}

export function decodeImage(bytes: Uint8Array | null): Image | null {
  const stored = unsealedJson<Stored>(bytes);
  if (stored === null) return null;
  const [sequence, index, rows] = stored;
  const items = new Map<string, Item>();
  for (const [key, value, version, expiresUs] of rows) items.set(key, { value, version, expiresUs });
  return { sequence, index, items };
}

/** A copy in which a field that is not stored has its plain value; `items` itself where all have it anyway. */
export function flattened(items: Map<string, Item>, field: 'version' | 'expiresUs', plain: number): Map<string, Item> {
  if ([...items.values()].every((item) => item[field] === plain)) return items;
  return new Map([...items].map(([key, item]) => [key, { ...item, [field]: plain }]));
}
