import { describe, expect, it } from 'vitest';
import { changeMembership } from '../../../src/cluster/vsr/reconfiguration.ts';
import { MS, SECOND } from '../../../src/sim/time.ts';
import { TestCluster } from '../../support/cluster-dsl.ts';

/** Ops between two checkpoints of a test cluster. */
const CHECKPOINT = 8;

function writeUpTo(t: TestCluster, op: number): void {
  while (t.replica(t.primary).op < op) t.write(1);
}

function answers(t: TestCluster): boolean {
  t.submit(1);
  return t.reaches(() => t.client(0).idle, 60 * SECOND);
}

describe('a StartView that comes late', () => {
  it('does not make a restarted backup forget what it has acknowledged in that view', () => {
    const t = new TestCluster({ replicas: 3, clients: 1 }).boot();
    t.write(2);
    t.record(({ message }) => message.kind === 'startView');
    t.crash(0);
    t.runUntil('a new view', () => t.cluster.primaryHost() === 1);
    t.start(0);
    t.runUntil('all are in it', () => t.isConverged());
    const late = t.sent.filter(({ to }) => to === 0);
    t.isolate(2);
    t.write(3);
    const { commit } = t.replica(1);
    t.crash(1, 0);
    t.start(0);
    t.runUntil('the witness has read its disk', () => t.replica(0).opened);
    for (const packet of late) t.deliverAgain(packet);
    expect(t.marks('unasked-start-view-refused', 0)).toBeGreaterThan(0);
    expect(t.replica(0).op).toBe(commit);
    t.healCuts();
    expect(answers(t)).toBe(true);
  });
});

describe('a log that ends at its checkpoint', () => {
  it('can be handed on by a backup that only heard of its head', () => {
    const t = new TestCluster({ replicas: 3, clients: 1 }).boot();
    writeUpTo(t, 5);
    t.runFor(200 * MS);
    t.isolate(2);
    t.machine(0).disk.setFull('full', 100);
    writeUpTo(t, CHECKPOINT);
    t.runUntil('replica 1 alone has the checkpoint', () => t.replica(1).checkpointOp === CHECKPOINT);
    t.crash(0);
    t.machine(0).disk.setFill(0);
    t.healCuts();
    t.runUntil('replica 2 has joined view 1', () => t.replica(2).status === 'normal' && t.replica(2).logView === 1);
    // What it has heard must be on its disk.
    t.crash(1, 2);
    t.start(0, 2);
    expect(answers(t)).toBe(true);
  });

  it('tells the next primary the time of an entry that belongs to no session', () => {
    const t = new TestCluster({ replicas: 3, clients: 1, wallOffsetUs: [249 * MS, 0, -249 * MS] }).boot();
    t.runFor(8 * SECOND);
    writeUpTo(t, CHECKPOINT - 1);
    changeMembership(t.replica(0), t.all, []);
    t.runUntil('all have the checkpoint', () => t.all.every((host) => t.replica(host).checkpointOp === CHECKPOINT));
    const lastUs = t.replica(0).journal.entry(CHECKPOINT)!.timestampUs;
    t.crash(0);
    t.start(0);
    t.runUntil('a new view', () => t.cluster.primaryHost() === 1);
    expect(t.replica(1).clock.nowUs(t.machine(1).monotonicUs())).toBeLessThan(lastUs);
    changeMembership(t.replica(1), t.all, []);
    expect(t.replica(1).journal.entry(CHECKPOINT + 1)?.timestampUs).toBe(lastUs);
  });
});

describe('the tenure of a replica', () => {
  it('outlives a restart, and rises with each lost disk although the host counts its starts anew', () => {
    const t = new TestCluster({ replicas: 3, clients: 1, recordOnly: true }).boot();
    t.write(2);
    for (let losses = 1; losses <= 3; losses++) {
      t.crash(2);
      t.loseDisk(2);
      t.runFor(5 * SECOND);
      t.machine(2).incarnation = 100 - 10 * losses;
      t.start(2);
      t.runUntil('it votes again', () => t.marks('vote-regained', 2) === losses);
      t.runFor(200 * MS);
      t.crash(2);
      t.start(2);
      t.runUntil('it is back', () => t.isConverged());
      expect(t.replica(2).recovery.tenure).toBe(losses);
    }
    t.crash(t.primary);
    expect(answers(t)).toBe(true);
    // Only the judge of processes minds that the test has set the world's count back.
    expect(t.findings.filter(({ site }) => site !== 'incarnation-reused')).toEqual([]);
  });
});
