/** Each rule of docs/internals/file-systems.md by an example, with all the states that it must leave and no other. */
import { describe, expect, it } from 'vitest';
import { OPEN } from '../../../src/programs/kernel/calls.ts';
import { MS, SECOND } from '../../../src/sim/time.ts';
import { restoreDisk, saveDisk } from '../../../src/system/boot/disk-image.ts';
import { type FileSystem, Host, PAGE } from './host.ts';

const DATA_ONLY = { isDataOnly: true };
const [OLD, RENAMED] = ['f=100o', 'g=100o'];

/** All that power losses leave of /a. Before the calls, /a/f and /b/h are durable with 100 bytes each. */
function statesAfter(fileSystem: FileSystem, calls: (host: Host) => unknown, seeds = 200): string[] {
  const states = new Set<string>();
  for (let seed = 1; seed <= seeds; seed++) {
    const host = new Host(fileSystem, seed);
    for (const path of ['/a/f', '/b/h']) {
      host.files.mkdir(path.slice(0, 2));
      host.write(path, 0, 100, 'o');
    }
    host.disk.syncAll();
    host.core.nowUs += SECOND;
    calls(host);
    host.disk.powerLoss('cut');
    host.boot();
    states.add(host.show('/a'));
  }
  return [...states].sort();
}

describe('names', () => {
  // The first eight rows were also seen on images of real ext4 and XFS.
  it.each<[string, string, (host: Host) => unknown]>([
    ['the sync of another folder', 'ext4', (host) => host.sync('/b')],
    ['the sync of a new file', 'ext4 xfs', (host) => host.files.fsync(host.open('/b/new'))],
    ['the sync of an unchanged file', '', (host) => host.sync('/b/h')],
    ['an overwrite and fsync', 'ext4 xfs', (host) => [host.write('/b/h', 0, 1), host.sync('/b/h')]],
    ['an overwrite and fdatasync', '', (host) => [host.write('/b/h', 0, 1), host.sync('/b/h', DATA_ONLY)]],
    ['an append and fdatasync', 'ext4 xfs', (host) => [host.write('/b/h', 100, 1), host.sync('/b/h', DATA_ONLY)]],
    ['the fsync of the file', 'ext4 xfs', (host) => host.sync('/a/g')],
    ['the fdatasync of the file', 'xfs', (host) => host.sync('/a/g', DATA_ONLY)],
    ['the sync of its folder', 'ext4 xfs posix', (host) => host.sync('/a')],
    ['seven seconds', 'ext4', (host) => (host.core.nowUs += 7 * SECOND)],
  ])('a rename is durable after %s on: %s', (_, safe, then) => {
    for (const fileSystem of ['ext4', 'xfs', 'posix'] as const) {
      const states = statesAfter(fileSystem, (host) => [host.files.rename('/a/f', '/a/g'), then(host)]);
      expect(states, fileSystem).toEqual(safe.includes(fileSystem) ? [RENAMED] : [OLD, RENAMED]);
    }
  });

  it('the sync of a folder commits its entries after its parent has moved', () => {
    const states = statesAfter('xfs', (host) => {
      host.files.mkdir('/b/sub');
      host.disk.syncAll();
      host.files.rename('/a/f', '/b/sub/f');
      host.files.rename('/b', '/c');
      host.sync('/c/sub');
    });
    expect(states).toEqual(['']);
  });

  it('only posix reorders changes of names', () => {
    const calls = (host: Host) => [host.open('/a/n'), host.files.unlink('/a/f')];
    expect(statesAfter('xfs', calls)).toEqual([OLD, `${OLD} n=`, 'n=']);
    expect(statesAfter('posix', calls)).toEqual(['', OLD, `${OLD} n=`, 'n=']);
  });

  it.each(['ext4', 'xfs', 'posix'] as const)(
    'on %s a folder never merges with its predecessor, and moves whole',
    (each) => {
      const anew = (host: Host) => [
        host.files.unlink('/a/f'),
        host.files.rmdir('/a'),
        host.files.mkdir('/a'),
        host.files.fsync(host.open('/a/n')),
      ];
      expect(statesAfter(each, anew)).toEqual(each === 'posix' ? ['', 'ENOENT', OLD, 'n='] : ['n=']);
      const swap = ({ files }: Host) => [files.rename('/a', '/c'), files.rename('/b', '/a')];
      expect(statesAfter(each, swap)).toEqual(['ENOENT', OLD, 'h=100o']);
    },
  );

  it('a hard link can be lost, and never has other contents', () => {
    const states = statesAfter('ext4', (host) => [host.files.link('/a/f', '/a/g'), host.write('/a/g', 0, 100)]);
    expect(states).toEqual([OLD, 'f=100o g=100o', 'f=100x', 'f=100x g=100x']);
  });
});

describe('data', () => {
  it('an append may end at a page, and only on ext4 with zeros', () => {
    const append = (host: Host) => host.write('/a/f', 100, 5_000);
    const common = [OLD, 'f=100o3996x', 'f=100o5000x', 'f=100o3996_1004x'];
    expect(statesAfter('ext4', append, 600)).toEqual(expect.arrayContaining([...common, 'f=100o3996_']));
    expect(statesAfter('xfs', append)).toEqual(expect.arrayContaining(common));
    expect(statesAfter('xfs', append).filter((state) => state.endsWith('_'))).toEqual([]);
  });

  it('any prefix of several appends may stay, even after a later commit', () => {
    const calls = (host: Host) => [
      host.write('/a/f', 100, 5),
      host.write('/a/f', 105, 5),
      host.files.fsync(host.open('/b/n')),
    ];
    expect(statesAfter('xfs', calls)).toEqual([OLD, 'f=100o10x', 'f=100o5x']);
  });

  it('an overwrite can overtake a rename, and an append cannot', () => {
    const at = (offset: number) => (host: Host) => [host.files.rename('/a/f', '/a/g'), host.write('/a/g', offset, 100)];
    expect(statesAfter('xfs', at(0))).toEqual([OLD, 'f=100x', RENAMED, 'g=100x']);
    expect(statesAfter('xfs', at(100))).toEqual([OLD, RENAMED, 'g=100o100x']);
  });

  it('a page may have any of its unsynced contents', () => {
    const states = statesAfter('ext4', (host) => [...'xyz'].map((letter) => host.write('/a/f', 0, 100, letter)));
    expect(states).toEqual([OLD, 'f=100x', 'f=100y', 'f=100z']);
  });

  it('an overwrite tears at sectors, and a new page does not', () => {
    const fresh = (host: Host) => [
      host.files.ftruncate(host.open('/a/f', OPEN.O_TRUNC), 1_024),
      host.sync('/a/f'),
      host.write('/a/f', 0, 1_024),
    ];
    expect(statesAfter('ext4', fresh)).toEqual(['f=1024_', 'f=1024x']);
    const again = (host: Host) => [fresh(host), host.sync('/a/f'), host.write('/a/f', 0, 1_024, 'y')];
    expect(statesAfter('ext4', again)).toEqual(['f=1024x', 'f=1024y', 'f=512x512y', 'f=512y512x']);
  });

  it('bytes that were cut off do not return when the file grows', () => {
    const states = statesAfter('ext4', (host) =>
      [10, 200].map((size) => host.files.ftruncate(host.open('/a/f'), size)),
    );
    expect(states).toEqual([OLD, 'f=10o', 'f=10o190_', 'f=10o90_']);
  });

  it('a sync of a range leaves other pages unsynced', () => {
    const range = { fromBytes: PAGE, untilBytes: PAGE + 1 };
    const calls = (host: Host) => [
      host.write('/a/f', 0, 100),
      host.write('/a/f', PAGE, 1),
      host.sync('/a/f', { range }),
    ];
    expect(statesAfter('xfs', calls)).toEqual(['f=100o3996_1x', 'f=100x3996_1x']);
    // ext4 commits a gap only with the page before it.
    expect(statesAfter('ext4', calls)).toEqual(['f=100x3996_1x']);
  });

  it('ext4 protects a replacement without a sync, unless a commit follows at once', () => {
    const replace = (host: Host) => [host.write('/b/t', 0, 9), host.files.rename('/b/t', '/a/f')];
    const commitAfter = (us: number) => (host: Host) => [replace(host), (host.core.nowUs += us), host.sync('/a')];
    expect(statesAfter('xfs', replace)).toEqual(['f=', OLD, 'f=9x']);
    expect(statesAfter('ext4', replace)).toEqual([OLD, 'f=9_', 'f=9x']);
    expect(statesAfter('ext4', commitAfter(0))).toEqual(['f=9_', 'f=9x']);
    expect(statesAfter('ext4', commitAfter(50 * MS))).toEqual(['f=9x']);
  });

  const reserve = (host: Host, path: string) =>
    host.files.fallocate(host.open(path), 0, PAGE, { clears: false, reserves: true, grows: false });
  const commitLater = (host: Host) => [(host.core.nowUs += 50 * MS), host.files.fsync(host.open('/b/new'))];

  it.each<[string, (host: Host) => unknown, string[]]>([
    ['room in its last page', (host) => [host.write('/b/t', 0, 1), host.sync('/b/t')], ['f=1x8_', 'f=9x']],
    ['reserved space', (host) => reserve(host, '/b/t'), ['f=', 'f=9_', 'f=9x']],
    ['a size without blocks', (host) => host.files.ftruncate(host.open('/b/t'), 9), ['f=9x']],
  ])('a replacement on ext4 is written back only if it needs a block: %s', (_, prepare, states) => {
    const replace = (host: Host) => [host.write('/b/t', 0, 9), host.files.rename('/b/t', '/a/f')];
    expect(statesAfter('ext4', (host) => [prepare(host), replace(host), commitLater(host)])).toEqual(states);
  });

  it.each(['ext4', 'xfs'] as const)(
    'on %s a close writes a rewritten file back unless its space is reserved',
    (each) => {
      const rewrite = (isReserved: boolean) => (host: Host) => {
        host.open('/a/f', OPEN.O_TRUNC);
        if (isReserved) reserve(host, '/a/f');
        host.write('/a/f', 0, 9);
        host.files.journal.noteClose('/a/f');
        commitLater(host);
      };
      expect(statesAfter(each, rewrite(false))).toEqual(['f=9x']);
      expect(statesAfter(each, rewrite(true))).toContain('f=');
    },
  );

  it('a direct write is durable after the sync of any file', () => {
    const direct = (host: Host) => [host.write('/a/f', 0, 100), host.files.journal.noteInDevice('/a/f', {})];
    expect(statesAfter('ext4', direct)).toEqual([OLD, 'f=100x']);
    expect(statesAfter('ext4', (host) => [direct(host), host.sync('/b/h')])).toEqual(['f=100x']);
  });
});

it('pages of zeros take room on the disk but little memory, also in a saved disk', () => {
  const saved = new Host('ext4');
  saved.write('/app/f', 0, 1_000 * PAGE + 1, '\0');
  saved.sync('/app/f');
  saved.write('/app/f', 0, 2 * PAGE);
  saved.write('/app/f', 0, PAGE, '\0');
  const restored = new Host('ext4');
  restoreDisk(restored.disk, restored.files.inodes, saveDisk(saved.disk, saved.files.inodes));
  const expected = Buffer.alloc(1_000 * PAGE + 1).fill('x', PAGE, 2 * PAGE);
  for (const { disk } of [saved, restored]) {
    expect(expected.equals(disk.peekCached('/app/f', 0, Infinity)!)).toBe(true);
    expect(disk.usedBytes()).toBe(1_001 * PAGE);
    expect(disk.allocatedBytes).toBeLessThan(60 * PAGE);
  }
});

it('a full disk refuses only what needs a new block', () => {
  const host = new Host('ext4');
  const { files, disk } = host;
  const reserve = { clears: false, reserves: true, grows: false };
  files.fallocate(host.open('/reserved'), 0, 2 * PAGE, reserve);
  host.write('/short', 0, 100);
  disk.syncAll();
  disk.powerLoss('cut');
  disk.setFull('full', 100);
  expect(files.ftruncate(host.open('/sparse'), 2 ** 40)).toBeUndefined();
  expect(host.write('/sparse', 0, 1)).toBe('ENOSPC');
  expect(host.write('/short', 100, PAGE)).toBe(PAGE - 100);
  expect(host.write('/reserved', 0, 2 * PAGE)).toBe(2 * PAGE);
  expect([files.mkdir('/folder'), files.fallocate(host.open('/sparse'), 0, 1, reserve)]).toEqual(['ENOSPC', 'ENOSPC']);
  files.fallocate(host.open('/reserved'), 0, PAGE, { clears: true, reserves: false, grows: false });
  expect([host.write('/sparse', 0, 1), host.write('/reserved', 0, 1)]).toEqual([1, 'ENOSPC']);
});

it('a failed sync is reported once to each descriptor that was open, and its pages may be evicted', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const host = new Host('ext4', seed);
    const [one, other] = [host.open('/app/f'), host.open('/app/f')];
    host.write('/app/f', 0, 9);
    host.disk.faults.failNextFsync('error', '', 'ext4');
    host.disk.atOnce('fsync', 1, '/app/f');
    expect([one, one, other, other].map((fd) => host.files.fsync(fd))).toEqual(['EIO', undefined, 'EIO', undefined]);
    expect([host.files.fsync(host.open('/app/f')), host.show('/app')]).toEqual([undefined, 'f=9x']);
    // With no page to write, only the caller hears of an error.
    host.disk.faults.failNextFsync('flush', '', 'ext4');
    expect([host.disk.atOnce('fsync', 1, '/app/f'), host.files.fsync(other)]).toEqual(['EIO', undefined]);
    host.disk.processCrash();
    seen.add(host.show('/app'));
  }
  expect([...seen].sort()).toEqual(['f=9_', 'f=9x']);
});

it.each([
  [1, PAGE - 100],
  [50, PAGE - 100],
  [99, 2 * PAGE - 100],
])('a short write of %i percent waits for a write that crosses a page, and ends with a page', (percent, count) => {
  const host = new Host('ext4');
  host.disk.faults.shortenNextWrite('short', '', percent);
  host.disk.faults.failNext('write', 'error');
  const counts = [9, PAGE - 100, 10_000, 10_000].map((length) => host.write('/app/f', 100, length));
  expect(counts).toEqual(['EIO', PAGE - 100, count, 10_000]);
});

it('the descriptor of a removed folder does not lead to its successor', () => {
  const { files } = new Host('xfs');
  files.mkdir('/a');
  const fd = files.open('/a', OPEN.O_RDONLY) as number;
  files.rmdir('/a');
  files.mkdir('/a');
  expect(files.mkdir(`${files.descriptors.get(fd)!.name}b`)).toBe('ENOENT');
});

// Images of both systems showed this. etcd does the same to its log at each start.
it('on XFS, the sync of any file keeps the former last page of a file that was extended', () => {
  const calls = (host: Host): void => {
    host.write('/a/f', 0, 100, 'n');
    host.files.ftruncate(host.open('/a/f'), 2 * PAGE);
    host.write('/b/h', 0, 1);
    host.sync('/b/h', DATA_ONLY);
  };
  expect(statesAfter('xfs', calls)).not.toContain(OLD);
  expect(statesAfter('ext4', calls)).toContain(OLD);
});
