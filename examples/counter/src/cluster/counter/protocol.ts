import type { Message } from '../../sim/api.ts';

/** Hosts of the two servers. Clients follow them. */
export const PRIMARY = 0;
export const MIRROR = 1;
export const SERVERS: readonly number[] = [PRIMARY, MIRROR];

const TAGS = { add: 1, added: 2 } as const;

/**
 * The counter is the sum of a count for each client. `add` asks to raise that of client `id0` to `id1`, so a repeated
 * message does no harm. It goes to the primary, then to the mirror, and `added` tells the client what both have stored.
 */
export function message(kind: keyof typeof TAGS, client: number, count: number): Message {
  return { kind, tag: TAGS[kind], id0: client, id1: count, digest: count, sizeBytes: 16 };
}

/** What the processes announce to the properties. */
export type CounterEvent =
  | { readonly kind: 'asked' }
  | { readonly kind: 'answered'; readonly client: number; readonly count: number }
  | { readonly kind: 'opened'; readonly server: number; readonly counts: Uint32Array };

export type Tell = (event: CounterEvent) => void;
