import type { FaultEvent } from '../sim/events.ts';

export const hostsText = (hosts: readonly number[]): string =>
  `host${hosts.length === 1 ? '' : 's'} ${hosts.join(', ')}`;

/** The text of a fault's record. */
export function faultLine({ type, fault, hosts }: FaultEvent): string {
  return `${fault.label} (${fault.kind}) ${type === 'fault' ? 'takes effect' : 'ends'}: ${hostsText(hosts)}`;
}
