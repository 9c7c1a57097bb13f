import { describe, expect, it } from 'vitest';
import { isSegment, RAFT_LOG, segmentFile } from '../../../src/cluster/raftkv/layout.ts';
import { readRecords } from '../../../src/cluster/raftkv/store/records.ts';
import { recover } from '../../../src/cluster/raftkv/store/recovery.ts';
import type { Disk } from '../../../src/sim/disk/disk.ts';
import { Bench, type Setup } from './kit.ts';

const WAL = segmentFile(1);

const bytesOf = (disk: Disk, file: string): Uint8Array => disk.peekCached(file, 0, disk.fileSizeBytes(file))!;
const damage = (file: string, offsetBytes: number) => (disk: Disk) =>
  disk.poke(file, offsetBytes, Uint8Array.of(255), true);

function restoreAll(bench: Bench): void {
  const { cluster } = bench;
  bench.http('POST /admin/snapshot');
  for (const host of cluster.servers) bench.machine(host).stop('stop');
  cluster.declareRestore(cluster.position);
  for (const host of cluster.servers) {
    bench.restart(host, (disk) => {
      for (const file of disk.files()) if (!file.endsWith('.gob')) disk.removeFile(file);
    });
  }
  bench.wait(3);
}

/** What is done to a store of ten keys, and the count of keys that it leaves with the guard and without. -1: no start. */
const CASES: readonly (readonly [
  guard: string,
  setup: Setup,
  sound: number,
  built: number,
  (bench: Bench) => number,
])[] = [
  [
    'torn-tail-cut',
    {},
    12,
    10,
    (bench) => {
      bench.restart(0, (disk) => disk.poke(WAL, disk.fileSizeBytes(WAL), bytesOf(disk, WAL).subarray(0, 41), true));
      bench.fill('b', 2);
      bench.restart();
      return bench.keys();
    },
  ],
  [
    'damage-stops-replay',
    {},
    -1,
    9,
    (bench) => {
      bench.restart(0, damage(WAL, 40));
      return bench.keys();
    },
  ],
  [
    'damage-stops-replay',
    { servers: 3 },
    10,
    9,
    (bench) => {
      bench.restart(1, damage(WAL, 40));
      return bench.keys(1);
    },
  ],
  [
    'older-snapshot-tried',
    {},
    10,
    -1,
    (bench) => {
      bench.http('POST /admin/snapshot');
      bench.restart(0, (disk) => disk.truncateFile(disk.files().at(-1)!, 50));
      return bench.keys();
    },
  ],
  [
    'failed-write-undone',
    {},
    5,
    0,
    (bench) => {
      bench.machine().disk.setFull('test', 100);
      expect(bench.fill('b', 60)).toBeLessThan(60);
      bench.machine().disk.setFill(0);
      return bench.fill('c', 5);
    },
  ],
  [
    'replay-by-sequence',
    {},
    22,
    12,
    (bench) => {
      restoreAll(bench);
      bench.fill('b', 12);
      bench.restart();
      return bench.keys();
    },
  ],
  [
    'new-log-resets-index',
    { servers: 3 },
    13,
    10,
    (bench) => {
      restoreAll(bench);
      expect(bench.fill('b', 3)).toBe(3);
      return bench.keys();
    },
  ],
  [
    'restored-keys-replicated',
    { servers: 3 },
    10,
    0,
    (bench) => {
      restoreAll(bench);
      return bench.keys(2);
    },
  ],
  [
    'log-reopens-at-end',
    { servers: 3 },
    11,
    -1,
    (bench) => {
      bench.restart(1);
      bench.fill('b', 1);
      bench.wait(1);
      return bench.keys(1);
    },
  ],
  [
    'join-once',
    { servers: 3 },
    10,
    -1,
    (bench) => {
      bench.http('POST /cluster/leadership/transfer', { node_id: 'node2' });
      bench.machine(0).stop('stop');
      bench.restart(2);
      return bench.keys(2);
    },
  ],
  [
    'snapshot-keeps-versions',
    { servers: 3 },
    10,
    0,
    (bench) => {
      bench.fill('a', 10);
      bench.http('POST /admin/snapshot');
      bench.restart();
      return [...bench.cluster.status(0)!.items.values()].filter(({ version }) => version === 2).length;
    },
  ],
  [
    'ttl-stored',
    {},
    10,
    11,
    (bench) => {
      bench.http('PUT /keys/brief?ttl=500ms', 'value');
      bench.restart();
      bench.http('GET /keys/brief');
      return bench.keys();
    },
  ],
];

it.each(CASES)('%s, %j: %i keys with it and %i without', (guard, setup, sound, built, act) => {
  const benches = [new Bench(setup), new Bench({ ...setup, guardsOff: [guard] })];
  const counts = benches.map((bench) => {
    bench.fill('a', 10);
    bench.wait(1);
    return act(bench);
  });
  expect(counts).toEqual([sound, built]);
  expect(benches[0]!.failed).toEqual([]);
});

describe('the files of the store', () => {
  it('a WAL that is copied up to any byte gives the records that are whole', () => {
    const bench = new Bench();
    bench.fill('a', 4);
    const bytes = bytesOf(bench.machine().disk, WAL);
    const ends = readRecords(bytes, true).map(({ endBytes }) => endBytes);
    expect(ends).toHaveLength(4);
    for (let length = 0; length <= bytes.length; length++) {
      const { image, loss } = recover(new Map([[WAL, bytes.slice(0, length)]]), bench.cluster.guards, 2);
      expect([image.items.size, loss]).toEqual([ends.filter((end) => end <= length).length, '']);
    }
  });

  it('three snapshots and the margin are kept, and what is compacted does not come back', () => {
    const bench = new Bench({ settings: { snapshotEvery: 10, segmentBytes: 1, compactionMargin: 4 } });
    const { disk } = bench.machine();
    bench.fill('a', 50);
    bench.wait(1);
    expect(disk.files().filter((file) => file.endsWith('.gob'))).toHaveLength(3);
    expect(disk.files().filter(isSegment)).toEqual([46, 47, 48, 49, 50].map(segmentFile));
    expect(disk.durableSizeBytes(segmentFile(45))).toBe(-1);
    bench.restart();
    expect(bench.keys()).toBe(50);
  });

  it('a server does not start on damage amid its Raft log, nor on records of a later release', () => {
    const bench = new Bench({ servers: 3 });
    bench.cluster.installations[2]!.walVersion = 3;
    bench.restart(2);
    bench.fill('a', 5);
    bench.restart(1, damage(RAFT_LOG, 40));
    expect(bench.lastLine(1)).toContain('failed to open log store');
    bench.cluster.installations[2]!.walVersion = 2;
    bench.restart(2);
    expect(bench.lastLine(2)).toContain('unsupported WAL version 3');
  });

  it.each([
    ['undeclared', 'INV-DUR'],
    ['promised more', 'INV-CUT'],
  ])('a way back that is %s fails by %s', (how, property) => {
    const bench = new Bench();
    bench.fill('a', 3);
    if (how !== 'undeclared') bench.cluster.declareRestore(1);
    bench.restart(0, (disk) => disk.removeFile(WAL));
    expect(bench.failed).toEqual([property]);
  });
});
