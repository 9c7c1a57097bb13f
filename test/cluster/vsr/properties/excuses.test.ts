import type { FaultClass } from '../../../../src/sim/ledger.ts';
import { type Case, corpus, type Stage } from './stage.ts';

type Damage = readonly [faultClass: FaultClass, file: string, sector: number, took?: boolean];

function committed(s: Stage, damage: Damage | null): void {
  for (let op = 1; op <= 3; op++) s.commit();
  if (damage !== null) s.ledger.damage('fault', damage[0], 1, damage[1], damage[2], 0, damage[3]);
}

/** Replica 1 has acknowledged op 3 and denies it in its vote. */
const denies =
  (damage: Damage | null, commit = 0) =>
  (s: Stage) => {
    committed(s, damage);
    const suffix = {
      first: 1,
      headers: [...s.entries(2), null],
      present: new Uint8Array(3),
      nack: Uint8Array.of(0, 0, 1),
    };
    s.send('doViewChange', 1, { view: 1, op: 3, commit, suffix });
  };

corpus('INV-SUPERBLOCK', [
  { name: "the vote's commit number covers the op", play: denies(null, 3) },
  { name: 'the write of its header was lost', play: denies(['C', 'log/headers', 3]) },
  ...[
    { name: 'the commit number ends below it', play: denies(null, 2) },
    { name: 'another slot is damaged', play: denies(['C', 'log/prepares', 2]) },
    { name: 'a sync of its slot failed and said so', play: denies(['A', 'log/prepares', 3, false]) },
    { name: 'a copy of the superblock rots', play: denies(['B', 'superblock', 0]) },
  ].map((each) => ({ ...each, site: 'denies-acknowledged' })),
]);

const forgetsCheckpoint = (damage: Damage) => (s: Stage) => {
  committed(s, damage);
  s.set.onCheckpoint(1, 1, 2, 77);
  s.restart(1).state(1);
};

corpus('INV-COMMIT-MONOTONIC', [
  { name: 'an older superblock looks valid', play: forgetsCheckpoint(['C', 'superblock', 0]) },
  ...[
    { name: 'a copy of the superblock rots', play: forgetsCheckpoint(['B', 'superblock', 0]) },
    { name: 'a checkpoint that was never synced is torn', play: forgetsCheckpoint(['A', 'checkpoint/1', 0, false]) },
  ].map((each) => ({ ...each, site: 'restarted-below-checkpoint' })),
]);

/** A stable primary with `op` pending sends a heartbeat each 100 µs; before each its link loses so many messages. */
function lossy(op: number, losses: readonly number[], last: (s: Stage) => void): Pick<Case, 'play' | 'options'> {
  let lost = 0;
  return {
    options: { links: { lostBetween: () => lost, streakUs: 300, retryUs: 200 } },
    play: (s) => {
      s.stable = true;
      s.state(0, { isPrimary: true, op }).send('heartbeat', 0);
      for (const count of losses) {
        s.nowUs += 100;
        lost += count;
        s.send('heartbeat', 0);
      }
      last(s);
    },
  };
}

const leaves = (s: Stage): void => void s.state(1, { view: 1, logView: 0, status: 'view-change' });
const clean = (beats: number): number[] => new Array(beats).fill(0);

corpus('INV-NO-NEEDLESS-VIEW-CHANGE', [
  { name: 'a streak of losses', ...lossy(0, [1, 1, 1], leaves) },
  { name: 'losses now and then', ...lossy(0, [1, 1, 0, 1], leaves), site: 'view-changed' },
  { name: 'a streak long ago', ...lossy(0, [1, 1, 1, ...clean(13)], leaves), site: 'view-changed' },
  { name: 'each loss may cost an op one retry', ...lossy(1, [2, ...clean(13)], () => {}) },
  { name: 'and no more', ...lossy(1, [2, ...clean(14)], () => {}), site: 'pending-op-stalls' },
]);

corpus('INV-NO-NEEDLESS-EXIT', [
  {
    name: 'its release cannot run',
    options: { isUnfit: (replica) => replica === 1 },
    play: (s) => void s.restart(1, 'own-exit'),
  },
  {
    name: "another one's cannot",
    options: { isUnfit: (replica) => replica === 2 },
    play: (s) => void s.restart(1, 'own-exit'),
    site: 'replica-gave-up',
  },
]);
