/** All that Raft knows of a command of the state machine. */
export interface Payload {
  readonly digest: number;
  readonly sizeBytes: number;
}

/** Hosts in ascending order. Non-voters get the log and count in no majority (dissertation §4.2.1). */
export interface Membership {
  readonly voters: readonly number[];
  readonly nonVoters: readonly number[];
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

export function withSuffrage({ voters, nonVoters }: Membership, host: number, suffrage: Suffrage): Membership {
  const list = (hosts: readonly number[], isIn: boolean): number[] =>
    [...hosts.filter((other) => other !== host), ...(isIn ? [host] : [])].sort((left, right) => left - right);
  return { voters: list(voters, suffrage === 'voter'), nonVoters: list(nonVoters, suffrage === 'non-voter') };
}
