/**
 * Faults in the middle of what a server sends. A client's parser must take a message in any pieces, and must forget half of
 * one when its connection breaks. Random splits and resets almost never meet the one byte or moment at which it does not.
 */

import type { StreamEnd } from '../kernel/calls.ts';
import type { Connection } from '../kernel/connection.ts';
import type { ServerFault, ServerHost } from './server.ts';
import { writeMessages } from './sockets.ts';

/** Not every write is torn, so that a client also gets through its handshake and back to work. */
const TORN_ONE_IN = 4;

/** They are no part of the usual mixture. Runs that aim at them have them alone. */
export const midMessageFaults = (store: string): ServerFault[] => [
  {
    kind: `${store}.fragments`,
    words: 'whatever the server sends arrives in two pieces, cut at any byte',
    when: 'lasting',
    isOptIn: true,
    isMidMessage: true,
  },
  {
    kind: `${store}.reset-midway`,
    words: 'connections are reset when only a part of a reply or message has been sent',
    when: 'lasting',
    isOptIn: true,
    isMidMessage: true,
  },
];

/** Writes messages as these faults allow. False means that only a part was written, and the caller must reset the connection. */
export function sendMessages(
  host: ServerHost,
  store: string,
  end: StreamEnd,
  messages: readonly Uint8Array[],
): boolean {
  const isTorn = host.inForce(`${store}.reset-midway`) !== undefined && host.random() % TORN_ONE_IN === 0;
  const bytes = isTorn || host.inForce(`${store}.fragments`) ? Buffer.concat(messages) : null;
  if (bytes === null || bytes.length < 2) {
    writeMessages(end, messages);
    return true;
  }
  const count = 1 + (host.random() % (bytes.length - 1));
  end.write(bytes.subarray(0, count));
  if (isTorn) {
    host.note(`resets the connection of ${host.peerOf(end).name} after ${count} of ${bytes.length} bytes`, '');
    return false;
  }
  (end as Connection).flush();
  end.write(bytes.subarray(count));
  return true;
}
