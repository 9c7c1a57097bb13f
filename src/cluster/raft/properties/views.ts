/** What the properties work out from a server's log themselves, so that they share no code with the protocol. */
import type { Membership } from '../entry.ts';
import type { LogView, ServerView } from '../observe.ts';

export const NO_ONE = -1;

export const lastIndexOf = ({ base, entries }: LogView): number => base.index + entries.length;

export function termAt({ base, entries }: LogView, index: number): number | undefined {
  return index === base.index ? base.term : entries[index - base.index - 1]?.term;
}

/** Entries that are compacted were committed, and so agree with every leader's. */
export function holds(log: LogView, index: number, term: number): boolean {
  return index < log.base.index || termAt(log, index) === term;
}

/** The memberships of the snapshot and of the entries after it, the oldest first. */
export function membershipsOf({ log, snapshot }: ServerView): { index: number; membership: Membership }[] {
  const later = log.entries.flatMap(({ index, membership }) =>
    membership !== null && index > (snapshot?.index ?? 0) ? [{ index, membership }] : [],
  );
  return snapshot === null ? later : [snapshot, ...later];
}

/** Whether that data directory of the host has a vote. */
export function votesIn({ voters, diskIds }: Membership, host: number, diskId: number): boolean {
  return voters.includes(host) && (diskIds?.[host] ?? 0) === diskId;
}
