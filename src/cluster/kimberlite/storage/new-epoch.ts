import type { SuperblockState } from '../../vsr/superblock.ts';

/**
 * The superblock with which `members` go on from a log that ends at `head`, whoever voted before. What was committed beyond
 * it, and only heard of, is given up with the old configuration: nobody is left to repair it from.
 */
export function forcedSuperblock(
  state: SuperblockState,
  head: number,
  epoch: number,
  members: readonly number[],
): SuperblockState {
  return {
    ...state,
    epoch,
    members,
    commit: Math.min(state.commit, head),
    viewHeaders: state.viewHeaders.filter((header) => header.op <= head),
    peerTenures: [],
    mustRecover: false,
    isolated: false,
    memberships: null,
    retired: false,
  };
}

/** Whom a backup is restored to. `members` has those who only followed, too. */
export function votersOfBackup({ memberships, members }: SuperblockState): readonly number[] {
  return memberships?.[1].voters ?? members;
}
