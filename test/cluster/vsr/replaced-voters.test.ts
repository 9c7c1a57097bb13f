import { describe, expect, it } from 'vitest';
import { SECOND } from '../../../src/sim/time.ts';
import { ChangingCluster } from '../../support/changing-cluster.ts';

function racked(seed: number): ChangingCluster {
  const t = new ChangingCluster(2, { seed, clients: 3 }).boot();
  t.write(3);
  t.rack(3, 4);
  return t;
}

describe('voters that have replaced a majority', () => {
  it.each([[[0, 3, 4]], [[1]], [[3]]])(
    '%j go on alone after a power cut at the end of a change under load',
    (wanted) => {
      for (let seed = 1; seed <= 4; seed++) {
        const t = racked(seed);
        t.submit(30);
        expect(t.ask(wanted)).toBe('');
        t.runUntil(
          'the change is through',
          () => t.replica(0).former.phase === 'joint' && t.replica(0).commit >= t.replica(0).membership.op,
        );
        t.crash(...[0, 1, 2].filter((host) => !wanted.includes(host)));
        t.powerLoss(wanted);
        t.start(...wanted);
        t.submit(1);
        expect(t.reaches(() => t.client(0).idle, 120 * SECOND)).toBe(true);
      }
    },
  );

  it('elect at once when the primary has removed itself', () => {
    const t = racked(1);
    expect(t.ask([3])).toBe('');
    t.runUntil('it has retired', () => t.replica(0).retired);
    t.runUntil('the new voter leads', () => t.replica(3).isPrimary);
    expect(t.marks('view-change-started', 3)).toBe(1);
  });

  it('are heard by the one that stays, although it was away and knows none of them', () => {
    const t = racked(1);
    t.crash(2);
    expect(t.ask([2, 3, 4])).toBe('');
    t.runUntil('the others have retired', () => t.replica(0).retired && t.replica(1).retired);
    t.crash(0, 1);
    t.start(2);
    t.settle();
    t.runUntil('it has caught up', () => t.isConverged());
    expect(t.replica(2).membership.voters).toEqual([2, 3, 4]);
  });
});
