/** All that Raft knows of a command of the state machine. */
export interface Payload {
  readonly digest: number;
  readonly sizeBytes: number;
}

/** Hosts in ascending order. Non-voters get the log and count in no majority (dissertation §4.2.1). */
export interface Membership {
  readonly voters: readonly number[];
  readonly nonVoters: readonly number[];
  /** By voter: the data directory to which its vote belongs ({@link diskIdOf}). Zeros are left out. */
  readonly diskIds?: Readonly<Record<number, number>>;
}

export interface Position {
  readonly index: number;
  readonly term: number;
}

/** With neither command nor membership it is the no-op that opens a term (paper §8). */
export interface Entry<Command extends Payload = Payload> extends Position {
  readonly command: Command | null;
  readonly membership: Membership | null;
}

/** The state machine after the entry at its position, with the membership in force there (paper §7). */
export interface Snapshot extends Position {
  readonly membership: Membership;
  readonly bytes: Uint8Array;
}

export const NOBODY = -1;
export const ORIGIN: Position = { index: 0, term: 0 };
export const NO_MEMBERS: Membership = { voters: [], nonVoters: [] };

export function isMajority({ voters }: Membership, agrees: (host: number) => boolean): boolean {
  let count = 0;
  for (const host of voters) if (agrees(host)) count++;
  return count * 2 > voters.length;
}

export type Suffrage = 'voter' | 'non-voter' | 'none';

export function suffrageOf({ voters, nonVoters }: Membership, host: number): Suffrage {
  return voters.includes(host) ? 'voter' : nonVoters.includes(host) ? 'non-voter' : 'none';
}

/**
 * A server that was emptied has forgotten its votes and entries, so it is another server under the old name. Each data
 * directory of a host therefore has an id, higher than that of the one before, and a vote belongs to one of them. Otherwise
 * a server that has missed the removal would count the blank one towards a majority of voters who have long been replaced.
 */
export function diskIdOf({ diskIds }: Membership, host: number): number {
  return diskIds?.[host] ?? 0;
}

export function withSuffrage(before: Membership, host: number, suffrage: Suffrage, diskId: number): Membership {
  const list = (hosts: readonly number[], isIn: boolean): number[] =>
    [...hosts.filter((other) => other !== host), ...(isIn ? [host] : [])].sort((left, right) => left - right);
  const voters = list(before.voters, suffrage === 'voter');
  const ids = voters
    .map((each) => [each, each === host ? diskId : diskIdOf(before, each)])
    .filter(([, id]) => id !== 0);
  const nonVoters = list(before.nonVoters, suffrage === 'non-voter');
  return { voters, nonVoters, ...(ids.length > 0 && { diskIds: Object.fromEntries(ids) }) };
}
