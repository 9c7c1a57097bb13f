import { expect, it } from 'vitest';
import { IcebergTable, type Metadata } from '../../../src/cluster/infrastructure/iceberg/table.ts';
import { HOUR } from '../../../src/sim/time.ts';
import { icebergTable } from './conformance/analytic-stores.ts';
import { Rig } from './rig.ts';

const store = icebergTable();

/** A table with the rows 1 and 2, and a file `both` that is ready to replace theirs. */
function beforeCompaction(): { rig: Rig; table: IcebergTable; base: Metadata } {
  const rig = new Rig(store.servers);
  const table = new IcebergTable(rig.client, 0, 't');
  for (const number of [1, 2]) rig.run(store.write(rig.client, [number]));
  rig.run(
    table.write(
      'both',
      [1, 2].map((sequence) => ({ sequence, atUs: 1, count: 1 })),
    ),
  );
  return { rig, table, base: rig.run(table.load()) as Metadata };
}

it('keeps an append that overtakes a compaction, even of a row that it has', () => {
  const { rig, table, base } = beforeCompaction();
  rig.run(store.write(rig.client, [2]));
  rig.run(table.rewrite(base, 'both'));
  expect(rig.run(store.read(rig.client, 0))).toEqual([2, 1, 2]);
  expect(rig.run(table.rewrite(base, 'both'))).toMatchObject({ code: 'Validation' });
});

it('removes a file only when it is old and no kept snapshot has it', () => {
  const { rig, table, base } = beforeCompaction();
  expect(rig.run(table.removeOrphans(HOUR))).toBe(0);
  rig.run(table.rewrite(base, 'both'));
  rig.pass(2 * HOUR);
  rig.run(table.expire(HOUR, 2));
  expect(rig.run(table.removeOrphans(HOUR))).toBe(0);
  rig.run(table.expire(HOUR, 1));
  expect(rig.run(table.removeOrphans(HOUR))).toBe(2);
  expect(rig.run(store.read(rig.client, 0))).toEqual([1, 2]);
});
