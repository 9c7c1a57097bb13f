/**
 * States that the random real runs do not show, each with its evidence. An entry covers only its own sequence, and only
 * its states and their mixes by sectors. The functions are those of Linux 6.12. The reasons are model-labelled.
 */
interface RareStates {
  readonly fileSystems: readonly string[];
  readonly seed: number;
  readonly reason: string;
  /**
   * Each state has a schedule that leaves it on the real file system, or null if the source is its only evidence.
   * A schedule lists what Linux does after each call. The number of a write-back has a bit for each page.
   * `stop` leaves the remaining calls out, which stands for a device that loses its cache. None of them may be a sync.
   */
  readonly states: Readonly<Record<string, readonly string[] | null>>;
}

const XFS_ZEROES_FIRST =
  'xfs_falloc_zero_range writes the range back and frees it in xfs_free_file_space. xfs_falloc_setsize raises the size in a later transaction.';
const COMMITTED_ALREADY =
  'The file is committed already, so its sync commits nothing newer (ext4_fsync_journal, xfs_fsync_seq).';
const SAME_TICK = `${COMMITTED_ALREADY} A write in the same tick does not change the inode (inode_needs_update_time).`;
const PAGES_APART = 'Each page is written back at a moment of its own.';

export const RARE_STATES: readonly RareStates[] = [
  {
    fileSystems: ['xfs'],
    seed: 2,
    reason: PAGES_APART,
    states: {
      'a=5000C3192_1808D b=100o d/': ['', '', 'write-back a - 3', 'write-back a - 4, commit'],
      'a=5000C5000D b=100o d/': ['', '', 'write-back a - 3', 'write-back a - 6, commit'],
    },
  },
  {
    fileSystems: ['xfs'],
    seed: 30,
    reason: PAGES_APART,
    states: {
      'a=50C8142_1000B30D b=100o d/': ['', '', '', 'write-back a - 4, commit', 'write-back a - 1, stop'],
      'a=4096F4096_1000B30D b=100o d/': ['', '', '', 'write-back a - 4, commit', '', 'write-back a - 1'],
    },
  },
  {
    fileSystems: ['ext4', 'xfs'],
    seed: 77,
    reason: PAGES_APART,
    states: {
      'a=100p4900_100B3092_1908C b=100o d/': ['', 'write-back a - 2', 'write-back a - 4, commit, stop'],
      'a=100p4900_100B5000C b=100o d/': ['', 'write-back a - 2', 'write-back a - 6, commit, stop'],
    },
  },
  {
    fileSystems: ['xfs'],
    seed: 106,
    reason: PAGES_APART,
    states: {
      'a=100p3996_904A3192_904D b=100o d/': ['', '', 'write-back a - 2', 'write-back a - 4, commit'],
      'a=100p3996_4096A904D b=100o d/': ['', '', '', 'write-back a - 4, commit'],
      'a=100p3996_904A4096D b=100o d/': ['', '', '', 'write-back a - 6, commit'],
    },
  },
  {
    fileSystems: ['xfs'],
    seed: 134,
    reason: PAGES_APART,
    states: {
      'a=1000A3096_1904B4096D b=100o d/': ['write-back a - 1', '', '', 'write-back a - 6, commit'],
      'a=4096_1904B2192_1904D b=100o d/': ['', 'write-back a - 2', '', 'write-back a - 4, commit'],
      'a=1000A5000B4096D b=100o d/': ['', '', '', 'write-back a - 7, commit'],
    },
  },
  {
    fileSystems: ['xfs'],
    seed: 217,
    reason: PAGES_APART,
    states: { 'a=5000B3192_100D100E b=100o d/': ['', 'write-back a - 3', '', '', 'write-back a - 4, commit'] },
  },
  {
    fileSystems: ['xfs'],
    seed: 283,
    reason: PAGES_APART,
    states: { 'a=4096p954C b=100o d/': ['', '', 'write-back a - 2, commit, stop'] },
  },
  {
    fileSystems: ['xfs'],
    seed: 1051,
    reason: XFS_ZEROES_FIRST,
    states: { 'b=100o d/ d/c=4096p904_30B3162C934_': null },
  },
  {
    fileSystems: ['xfs'],
    seed: 1058,
    reason: XFS_ZEROES_FIRST,
    states: { 'a=4096p5000_ b=100o d/': null, 'a=4096p4096A904_ b=100o d/': null },
  },
  {
    fileSystems: ['ext4'],
    seed: 1088,
    reason:
      'For an unaligned range, ext4_zero_range first raises the size in ext4_alloc_file_blocks. It zeroes the blocks in a later transaction.',
    states: { 'a=100p4900_ b=100o d/': null },
  },
  {
    fileSystems: ['ext4'],
    seed: 1098,
    reason: SAME_TICK,
    states: { 'a=100E3996B904p b=100o d/': ['', 'commit'] },
  },
  {
    fileSystems: ['xfs'],
    seed: 1115,
    reason: 'The second page is written back before the truncation, so xfs_setattr_size leaves the first one dirty.',
    states: {
      'a=100p100A3896_904B1000D b=100o d/': ['write-back a - 1', 'write-back a - 2', '', 'write-back a - 2, commit'],
      'a=100p100A4800B1000D b=100o d/': ['write-back a - 1', 'write-back a - 2', '', 'write-back a - 3, commit'],
    },
  },
  {
    fileSystems: ['ext4', 'xfs'],
    seed: 1165,
    reason: COMMITTED_ALREADY,
    states: { 'a=100D5900p b=5000A d/': ['write-back b - 3, commit', '', '', 'write-back a - 1'] },
  },
  {
    fileSystems: ['ext4', 'xfs'],
    seed: 1236,
    reason: COMMITTED_ALREADY,
    states: {
      'a=6000p2192_ b=100o4096C d/': ['commit', '', 'write-back b - 3, commit'],
      'a=5000p100F900p2192_ b=100o4096C d/': ['commit', '', 'write-back b - 3, commit', '', '', 'write-back a - 2'],
    },
  },
  {
    fileSystems: ['ext4'],
    seed: 1241,
    reason: COMMITTED_ALREADY,
    states: {
      'a=50A1000E3950A3192_ b=100o d/': ['write-back a - 3', 'commit'],
      'a=50A1000E3046A4096B b=100o d/': ['write-back a - 3', 'commit, write-back a - 2'],
    },
  },
  {
    fileSystems: ['ext4'],
    seed: 2009,
    reason: SAME_TICK,
    states: {
      'a=5000D1000p b=100o d/': ['commit', 'commit'],
      'a=5000D1000p2192_100A b=100o d/': ['write-back a - 7, commit', 'commit'],
    },
  },
  {
    fileSystems: ['ext4'],
    seed: 2009,
    reason:
      'mpage_map_and_submit_extent has raised the size before the commit, and the last page is still under way. ext4_sync_file waits only for its own range.',
    states: { 'a=5000D1000p2292_ b=100o d/': null },
  },
  {
    fileSystems: ['xfs'],
    seed: 2009,
    reason: SAME_TICK,
    states: { 'a=5000D1000p2192_ b=100o d/': ['write-back a - 3, commit', 'commit'] },
  },
  {
    fileSystems: ['xfs'],
    seed: 2047,
    reason: COMMITTED_ALREADY,
    states: {
      'a=100C3996_ b=100o d/': ['write-back a - 1, commit'],
      'a=100C4900_3192A b=100o d/': ['write-back a - 3, commit'],
      'a=100C8092_1808A b=100o d/': ['write-back a - 5, commit'],
      'a=100C8092_100E1708A b=100o d/': ['write-back a - 5, commit', '', '', '', 'write-back a - 4'],
      'a=100C4900_3192A100E1708A b=100o d/': ['write-back a - 7, commit', '', '', '', 'write-back a - 4'],
    },
  },
];
