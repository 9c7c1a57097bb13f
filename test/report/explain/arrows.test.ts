/** An arrow that blames a failed call or a missing sync needs evidence from the run. */
import { describe, expect, it } from 'vitest';
import {
  at,
  CLIENT,
  contradiction,
  explained,
  explanationOf,
  fault,
  leads,
  N1,
  N2,
  N3,
  prints,
  type Row,
  restarts,
  sends,
  writes,
} from './traces.ts';

const opens = (ms: number, path: string): Row => [ms, N1, { type: 'lookup', path }];

describe('a node that goes on with its log after an error, and later does not start', () => {
  const rows = (...start: Row[]): Row[] => [
    sends(10, N1, N2),
    fault(90, N1, 'disk.write-error'),
    [100, N1, { type: 'failure', call: 'write', errno: 'EIO', path: '/data/wal', stack: [at('append', 8)] }],
    writes(105, N1, 'v100'),
    ...restarts(3_000, N1),
    ...start,
    [3_060, N1, { type: 'exit' }],
  ];
  const LOG_FIRST = [opens(3_051, '/data/wal'), opens(3_052, '/data/snapshot')];
  const failure = (lastWords: string, start: Row[], needed?: string) =>
    [
      'INV-RECOVERS',
      'service-stays-down',
      { on: 'n1', lastWords },
      rows(...start),
      needed ? { needed: new Set([needed]) } : undefined,
    ] as const;
  const BLAMED = /had failed with EIO, and it went on.*<- after the error/s;

  it.each<[string, string, Row[], string?]>([
    ['its error names that file', 'wal has a gap', LOG_FIRST],
    ['the line before its error does', 'giving up', [...LOG_FIRST, prints(3_053, N1, 'ERROR wal has a gap')]],
    ['it has opened that file last', 'giving up', [opens(3_051, '/data/snapshot'), opens(3_052, '/data/wal')]],
    ['a run without the error has passed', 'giving up', LOG_FIRST, 'round/90'],
  ])('has that error blamed if %s', (_evidence, ...args) => {
    expect(explained(...failure(...args))).toMatch(BLAMED);
  });

  it.each<[string, string, Row[], string?]>([
    ['it has opened another file last', '0 already expired', LOG_FIRST],
    ['its error names another file', 'snapshot is empty', [opens(3_051, '/data/snapshot'), opens(3_052, '/data/wal')]],
    ['only its power loss is needed', 'giving up', LOG_FIRST, 'round/3000'],
  ])('has that error only as a step if %s', (_lack, ...args) => {
    const text = explained(...failure(...args));
    expect(text).toContain('write of wal fails: EIO');
    expect(text).not.toMatch(/had failed with|<- after the error/);
    const details = explanationOf(...failure(...args)).steps.flatMap((step) => step.details);
    expect(details).toContain('Nothing in this run shows that this has caused the failure.');
  });

  it('has no arrow at the end of the same log, which its power loss has taken', () => {
    const loss: Row[] = [
      sends(2_999, N1, N2),
      [3_000, N1, { type: 'loss', undone: { change: 'write', path: '/data/wal' } }],
      [2_990, N1, { type: 'sync-end', path: '/data/wal' }],
      writes(2_998, N1, 'v200'),
    ];
    const text = explained(...failure('wal has a gap', [...loss, ...LOG_FIRST]));
    expect(text).toMatch(/<- after the error\n2998 n1: writes wal\n/);
  });
});

it('a node that has synced again after an error has not handled it, even if it exits soon', () => {
  const fails = (ms: number, path: string): Row[] => [
    [ms, N1, { type: 'sync-begin', path }],
    [ms, N1, { type: 'failure', call: 'fsync', errno: 'EIO', path }],
  ];
  const text = explained('INV-RECOVERS', 'service-stays-down', { on: 'n1', lastWords: '2.wal does not follow' }, [
    fault(90, N1, 'disk.fsync-error'),
    ...['1.wal', '2.wal', 'snapshot'].flatMap((name, nth) => fails(100 + nth, `/data/${name}`)),
    [103, N1, { type: 'print', line: 'cannot save the snapshot' }],
    [103, N1, { type: 'exit' }],
    [200, N1, { type: 'restart' }],
    ...['1.wal', '2.wal'].map((name) => opens(201, `/data/${name}`)),
    prints(202, N1, '2.wal does not follow'),
    [202, N1, { type: 'exit' }],
  ]);
  expect(text.match(/\S+(?= fails: EIO +<- disk error)/g)).toEqual(['1.wal', '2.wal']);
});

describe('a node that loses an unsynced write in a power loss', () => {
  const lossOn = (host: number): Row[] => [
    writes(1_002, host, 'v101'),
    sends(1_003, host, N1),
    ...restarts(1_500, host),
    [1_500, host, { type: 'loss', undone: { change: 'write', path: '/data/wal' } }],
    [1_551, host, { type: 'lookup', path: '/data/wal' }],
  ];
  const heldBy = (...holders: number[]): string =>
    explained('INV-WORKLOAD', 'not linearizable', { problem: 'v101 is gone' }, [
      ...leads(100, N1, 1),
      ...lossOn(N2),
      ...contradiction(...holders),
    ]);

  it('is not blamed for a stale read of a value that a majority has kept', () => {
    expect(heldBy(N1, N3)).not.toContain('n2: writes wal');
    expect(heldBy(N1, N3)).not.toMatch(/<- .*sync/);
  });

  it('is blamed if too few disks had the value', () => {
    expect(heldBy(N1)).toContain('n2: sends to n1  <- before the sync');
  });
});

it('of the messages before a sync, the last one that reached the leader is marked, and no greeting', () => {
  const arrives = (ms: number): Row => [ms, N1, { type: 'packet', from: N2 }];
  const rows: Row[] = [
    ...leads(100, N1, 1),
    writes(1_001, N2, 'v101'),
    sends(1_002, N2, N1, 10, [at('greet', 1)]),
    arrives(1_003),
    sends(1_004, N2, N1, 40, [at('reply', 2)]),
    arrives(1_005),
    sends(1_006, N2, N3, 10, [at('greet', 1)]),
    sends(1_009, N2, N1, 10, [at('ping', 3)]),
    sends(1_009, N1, CLIENT),
    ...contradiction(N1),
  ];
  const text = explained('INV-WORKLOAD', 'lost', { problem: 'v101 is gone' }, rows);
  expect(text.match(/.*<- before the sync/g)).toEqual([
    '1004 n2: sends to n1, in reply  store.c:2  <- before the sync',
  ]);
});
