// What Maelstrom's protocol demands of a node's reply to a client. It runs inside the simulation.
import type { Body } from './wire.ts';

/** Go writes an empty list as null. */
const isListOfLists = (value: unknown): boolean =>
  value === null || (Array.isArray(value) && value.every(Array.isArray));

/** What the reply lacks, or '' if it is well formed. */
export function lackOf({ type, in_reply_to, code, value, offset, msgs, txn }: Body): string {
  if (!Number.isInteger(in_reply_to)) return 'an integer in_reply_to';
  switch (type) {
    case 'error':
      return Number.isInteger(code) ? '' : 'an integer code';
    case 'read_ok':
      return value === undefined ? 'a value' : '';
    case 'send_ok':
      return Number.isInteger(offset) ? '' : 'an integer offset';
    case 'poll_ok':
      return msgs !== undefined && Object.values(msgs ?? {}).every(isListOfLists)
        ? ''
        : 'msgs, with [offset, msg] pairs for each key';
    case 'txn_ok':
      return txn !== null && isListOfLists(txn) ? '' : 'txn, a list of [f, k, v]';
    default:
      return '';
  }
}
