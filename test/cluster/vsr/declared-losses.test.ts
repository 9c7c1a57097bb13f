import { expect, it } from 'vitest';
import { type Prepare, ZERO_SUM } from '../../../src/cluster/storage/prepare.ts';
import { CommittedOps } from '../../../src/cluster/vsr/properties/log/committed-ops.ts';

it('a second restore does not forget which ops an absent replica may still hold', () => {
  const committed = new CommittedOps(256, 8);
  for (let op = 1; op <= 9; op++)
    committed.add({ op, epoch: 0, view: 0, sum: ZERO_SUM, operation: 2, client: 0 } as Prepare, 0, 0, 0);
  committed.truncate(4, [0, 1]);
  committed.truncate(4, [0, 1]);
  const excused = (replica: number) => [4, 5, 9, 10].filter((op) => committed.isLost(replica, op));
  expect([excused(0), excused(3)]).toEqual([[], [5, 9]]);
  committed.rejoined(3);
  expect(excused(3)).toEqual([]);
});
