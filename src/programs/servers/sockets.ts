/** What a server may ask of a connection beyond what a Node program can. Its ends are the kernel's own objects. */

import type { StreamEnd } from '../kernel/calls.ts';
import type { Connection } from '../kernel/connection.ts';
import type { Probing } from '../kernel/tcp-timeouts.ts';

/** A write for each row of a large result would cost more than it finds. */
const WRITES_MAX = 64;

export function setProbing(end: StreamEnd, probing: Probing): void {
  (end as Connection).setProbing(probing);
}

/** Writes whole messages of a protocol. Reads are often split near the ends of writes, which tests the client's parser. */
export function writeMessages(end: StreamEnd, messages: readonly Uint8Array[]): void {
  if (messages.length <= WRITES_MAX) for (const message of messages) end.write(message);
  else end.write(Buffer.concat(messages));
}
