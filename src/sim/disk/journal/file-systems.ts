import { SECOND, type Us } from '../../time.ts';

/** Where file systems differ. docs/internals/file-systems.md gives the source of each rule. */
export interface FileSystemRules {
  /**
   * Which changes the sync of a file commits: only those of its `size`, its `own` including its names, all of the disk
   * that are `earlier` than its own last one, or `all`.
   */
  readonly fileSync: 'size' | 'own' | 'earlier' | 'all';
  readonly folderSync: 'own' | 'earlier' | 'all';
  readonly dataSyncCoversNames: boolean;
  /** Whether changes reach the disk in their order, and a new page only as a whole. */
  readonly isOrdered: boolean;
  /** Whether an append raises the size on the disk only when its last page is there. */
  readonly sizeFollowsData: boolean;
  /** Whether the size enters the journal ahead of the data: at an append to a page with a block, and when a write-back starts. */
  readonly raisesSizeEarly: boolean;
  /** Whether a range that `fallocate` zeroes keeps its blocks. */
  readonly zeroesInPlace: boolean;
  /** After which truncations closing a file starts writing it back. */
  readonly flushesOnClose: 'emptied' | 'cut' | 'never';
  /** Whether a rename over another file starts writing the data back. */
  readonly flushesOnReplace: boolean;
  /** Whether the commit of a truncation waits for the page in which the file now ends, if that page has a block. */
  readonly flushesCutPage: boolean;
  readonly creationNeedsRoom: boolean;
  /** A change of a name is durable after this time, even before its file is written back. */
  readonly commitUs: Us;
}

export const FILE_SYSTEMS: Readonly<Record<'ext4' | 'xfs' | 'posix', FileSystemRules>> = {
  ext4: {
    fileSync: 'earlier',
    folderSync: 'all',
    dataSyncCoversNames: false,
    isOrdered: true,
    sizeFollowsData: false,
    raisesSizeEarly: true,
    zeroesInPlace: true,
    flushesOnClose: 'emptied',
    flushesOnReplace: true,
    flushesCutPage: true,
    creationNeedsRoom: false,
    // The mount option `commit` is 5 s, and the commit itself takes time.
    commitUs: 6 * SECOND,
  },
  xfs: {
    fileSync: 'earlier',
    folderSync: 'earlier',
    dataSyncCoversNames: true,
    isOrdered: true,
    sizeFollowsData: true,
    raisesSizeEarly: false,
    zeroesInPlace: false,
    flushesOnClose: 'cut',
    flushesOnReplace: false,
    flushesCutPage: false,
    creationNeedsRoom: true,
    commitUs: Infinity,
  },
  posix: {
    fileSync: 'size',
    folderSync: 'own',
    dataSyncCoversNames: false,
    isOrdered: false,
    sizeFollowsData: false,
    raisesSizeEarly: false,
    zeroesInPlace: true,
    flushesOnClose: 'never',
    flushesOnReplace: false,
    flushesCutPage: false,
    creationNeedsRoom: true,
    commitUs: Infinity,
  },
};

/** The rules of a disk in one run. */
export interface DiskRules extends FileSystemRules {
  /** Whether a power loss takes all that is not synced, and not a random part of it. */
  readonly losesAll?: boolean;
  /** Whether all that was written reaches the disk just before the power fails. */
  readonly keepsAll?: boolean;
  /** Whether it mostly leaves a write half done, and seldom whole or undone. */
  readonly prefersTears?: boolean;
  /** Whether even `disk.no-space` leaves a file the blocks that it has. */
  readonly keepsReservations?: boolean;
  /** Another number gives the same power losses other outcomes. */
  readonly outcome?: number;
  /** Whether power losses leave this file whole, even where the file system could not. This tests what a failure needs. */
  readonly spares?: (path: string) => boolean;
  /** Whether they leave it as much of its data as the file system can. */
  readonly sparesData?: (path: string) => boolean;
}
