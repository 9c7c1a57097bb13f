import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Rules } from '../../../src/cluster/vsr/rules.ts';
import { MS, SECOND } from '../../../src/sim/time.ts';
import { ChangingCluster } from '../../support/changing-cluster.ts';
import { ELECTION_US } from '../../support/cluster-dsl.ts';

describe('reconfiguration', () => {
  // The whole way of a replacement: follow, joint, alone; and the one that is gone says nothing more.
  it('replaces a voter by a machine that was blank', () => {
    const t = new ChangingCluster(1).boot();
    t.write(12);
    t.rack(3);
    expect(t.ask([0, 1, 3])).toBe('');
    expect(t.ask([0, 1, 2])).toContain('in progress');
    t.settle();
    expect(t.voters).toEqual([0, 1, 3]);
    t.runUntil('the removed one retires', () => t.replica(2).retired);
    t.runUntil('the new one votes', () => t.replica(3).status === 'normal' && !t.replica(3).mustRecover);
    t.crash(0);
    t.write(4);
    expect(t.replica(2).status).toBe('recovering');
    t.finish();
  });

  // A removed replica that missed its removal must not stir up the others, and learns of it from them.
  it('a voter that was away during its removal comes back and retires', () => {
    const t = new ChangingCluster(1).boot();
    t.write(3);
    t.crash(2);
    t.rack(3);
    t.ask([0, 1, 3]);
    t.settle();
    const { view } = t.replica(t.primary);
    t.start(2);
    t.runUntil('the removed one retires', () => t.replica(2).retired);
    t.runFor(10 * ELECTION_US);
    expect(t.replica(t.primary).view).toBe(view);
    t.powerLoss([2]);
    t.start(2);
    t.runFor(10 * ELECTION_US);
    expect(t.replica(2).retired).toBe(true);
    t.finish();
  });

  // Old and new voters each need a quorum: new ones alone decide nothing while the old ones are away.
  it('a joint change waits for a quorum of the old voters', () => {
    const t = new ChangingCluster(2).boot();
    t.write(3);
    t.rack(3, 4);
    t.ask([0, 3, 4]);
    t.runUntil('joint', () => t.replica(0).membership.phase === 'joint');
    t.split([1, 2], [0, 3, 4]);
    const before = t.replica(0).commitMax;
    t.runFor(2 * SECOND);
    expect(t.replica(0).membership.phase).toBe('joint');
    expect(t.replica(3).commitMax).toBeLessThanOrEqual(before + 1);
    t.heal();
    t.settle();
    t.finish();
  });

  it('one quorum instead of two is found by INV-MEMBERSHIP', () => {
    const onlyNew: Partial<Rules> = { jointElectorates: (electorates) => electorates.slice(-1) };
    const t = new ChangingCluster(2, { recordOnly: true }, onlyNew).boot();
    t.write(3);
    t.rack(3, 4);
    t.ask([0, 3, 4]);
    t.runUntil('newcomers hold the log', () => t.replica(4).commit >= 4);
    t.split([1, 2], [0, 3, 4]);
    t.runFor(3 * SECOND);
    expect(t.findings.some(({ property, site }) => property === 'INV-MEMBERSHIP' && site === 'without-quorum')).toBe(
      true,
    );
  });

  it('a change that is lost on repair is found by INV-MEMBERSHIP', () => {
    const t = new ChangingCluster(1, { recordOnly: true }, { learnsMembership: (isRepair) => !isRepair }).boot();
    t.write(3);
    t.rack(3);
    const undo = t.drop(['prepare'], { to: 1 });
    t.ask([0, 1, 3]);
    t.runFor(SECOND);
    undo();
    t.runFor(2 * SECOND);
    expect(t.marks('entry-repaired', 1)).toBeGreaterThan(0);
    expect(t.findings.some(({ property, site }) => property === 'INV-MEMBERSHIP' && site === 'forgotten')).toBe(true);
  });

  // Whoever crashes whenever: nothing acknowledged is lost, and the change ends, or never began.
  it('keeps what was acknowledged through crashes during a change', async () => {
    const crash = fc.record({
      afterMs: fc.integer({ min: 0, max: 400 }),
      host: fc.integer({ min: 0, max: 4 }),
      downMs: fc.integer({ min: 10, max: 1_500 }),
      power: fc.boolean(),
    });
    const wanted = fc.constantFrom([0, 1, 3], [1, 2, 4], [0, 1, 2, 3, 4], [0, 3, 4], [2]);
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 1 << 20 }),
        wanted,
        fc.array(crash, { maxLength: 5 }),
        (seed, voters, crashes) => {
          const t = new ChangingCluster(2, { seed }).boot();
          t.write(6);
          t.rack(3, 4);
          t.submit(10);
          t.ask(voters);
          for (const { afterMs, host, downMs, power } of crashes) {
            t.runFor(afterMs * MS);
            if (power) t.powerLoss([host]);
            else t.crash(host);
            t.runFor(downMs * MS);
            t.start(host);
          }
          t.settle();
          t.finish();
        },
      ),
      {
        seed: 20261121,
        numRuns: 15,
        // Found by larger runs: the only voter who stays did not know that the change was through, and asked those who had gone.
        examples: [
          [1, [2], []],
          [403104, [2], [{ afterMs: 45, host: 2, downMs: 10, power: false }]],
        ],
      },
    );
  }, 120_000);
});
