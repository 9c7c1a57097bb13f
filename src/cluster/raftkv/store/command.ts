import type { ByteSlab } from '../../../sim/slab.ts';
import type { Us } from '../../../sim/time.ts';
import type { Payload } from '../../raft/entry.ts';
import { crc32c } from '../../storage/checksum.ts';
import type { Item } from '../cluster.ts';
import { fromJson, toJson } from './bytes.ts';

/** A write as it is logged. `expire` only removes a key whose time is over; `set-ttl` leaves value and version. */
export interface Write {
  readonly op: 'put' | 'delete' | 'cas' | 'expire' | 'set-ttl';
  readonly key: string;
  readonly value: string;
  /** The one that a `cas` expects. */
  readonly version: number;
  /** 0: none. */
  readonly ttlUs: Us;
  /** The wall clock of the server that took it. Every replica decides on expiry by this, never by its own. */
  readonly atUs: Us;
}

export interface Command extends Write, Payload {
  readonly bytes: Uint8Array;
}

type Fields = readonly [Write['op'], string, string, number, Us, Us];

function commandFrom([op, key, value, version, ttlUs, atUs]: Fields, bytes: Uint8Array): Command {
  const sizeBytes = bytes.length;
  return { op, key, value, version, ttlUs, atUs, bytes, sizeBytes, digest: crc32c(bytes, 0, sizeBytes) | 0 };
}

export function commandOf({ op, key, value, version, ttlUs, atUs }: Write, slab: ByteSlab): Command {
  const fields: Fields = [op, key, value, version, ttlUs, atUs];
  return commandFrom(fields, toJson(fields, slab));
}

export function decodeCommand(bytes: Uint8Array): Command {
  return commandFrom(fromJson(bytes), bytes);
}

export function isExpired({ expiresUs }: Item, wallUs: Us): boolean {
  return expiresUs !== 0 && expiresUs <= wallUs;
}

/** False for a `cas` that found another version, and for it or `set-ttl` without a key. */
export function execute(items: Map<string, Item>, { op, key, value, version, ttlUs, atUs }: Write): boolean {
  let item = items.get(key);
  if (op === 'delete' || (item !== undefined && isExpired(item, atUs))) {
    items.delete(key);
    item = undefined;
  }
  if (op === 'delete' || op === 'expire') return true;
  if (op !== 'put' && (item === undefined || (op === 'cas' && item.version !== version))) return false;
  const expiresUs = ttlUs === 0 ? 0 : atUs + ttlUs;
  items.set(key, op === 'set-ttl' ? { ...item!, expiresUs } : { value, version: (item?.version ?? 0) + 1, expiresUs });
  return true;
}
