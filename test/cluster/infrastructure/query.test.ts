import { describe, expect, it } from 'vitest';
import { query } from '../../../src/cluster/infrastructure/sql/query.ts';
import { type Catalog, columnsOf } from '../../../src/cluster/infrastructure/sql/relation.ts';
import { HOUR } from '../../../src/sim/time.ts';

const catalog: Catalog = {
  nowUs: () => 3 * HOUR,
  relation: () => ({
    columns: columnsOf('table text, at timestamp, size integer, stands_for integer'),
    weight: 'stands_for',
    rows: () => [
      ['table', HOUR, 2, 30],
      ['other', 3 * HOUR, 6, 10],
    ],
  }),
};

describe('a query in the words of ClickHouse or Spark', () => {
  it.each([
    ['SELECT count(), sum(size), avg(size), count(DISTINCT size) FROM a.b.c', [40, 120, 3, 2]],
    ['SELECT * FROM parts WHERE at > now() - INTERVAL 1 HOUR', ['other', 3 * HOUR, 6]],
    ["SELECT table = 'table', count(*) AS n FROM parts GROUP BY table HAVING n > 10", [true, 30]],
  ])('%s', (sql, row) => {
    expect(query(catalog, sql).rows).toEqual([row]);
  });
});
