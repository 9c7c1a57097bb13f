import { describe, expect, it } from 'vitest';
import { columnsFor } from '../../src/cli/terminal/output.ts';
import { fittedTable, wrappedCell } from '../../src/report/fitted-table.ts';
import { painter } from '../../src/report/paint.ts';

const HEAD = ['id', 'count', 'words'];
const ROWS = [
  ['first-of-all', 12, 'a text of several words that goes on for a while and then some more'],
  ['second', '-', 'short'],
];
const widest = (text: string): number => Math.max(...text.split('\n').map((line) => [...line].length));

describe('a table', () => {
  it('is as wide as its cells where there is room', () => {
    expect(fittedTable(HEAD, ROWS, 200).split('\n')).toHaveLength(6);
  });

  it.each([90, 80, 60, 50])('fits into %d columns with its words wrapped and its names whole', (columns) => {
    const text = fittedTable(HEAD, ROWS, columns);
    expect(widest(text)).toBeLessThanOrEqual(columns);
    expect(text).toContain('│ first-of-all │ 12    │');
  });

  it('loses its frame where that is too wide, and says once what all of many rows have', () => {
    const text = fittedTable(HEAD, ROWS, 38);
    expect(widest(text)).toBeLessThanOrEqual(38);
    expect(text).toContain('first-of-all  12\n    a text of several words that goes\n');
    expect(fittedTable(HEAD, Array(9).fill(ROWS[0]), 38).match(/.*12.*/g)).toEqual(['in all rows: count 12']);
  });

  it('becomes paragraphs where even that is too wide, without what says nothing', () => {
    const text = fittedTable(HEAD, ROWS, 16);
    expect(widest(text)).toBeLessThanOrEqual(16);
    expect(text.split('\n').slice(0, 2)).toEqual(['first-of-all', '  count 12;']);
    expect(text).toContain('second\n  words short');
  });

  it('keeps the place in a signature on one line', () => {
    expect(wrappedCell('INV-NO-EXCEPTION @ crash at db/main.go:12', 30)).toBe(
      'INV-NO-EXCEPTION @\ncrash at db/main.go:12',
    );
  });

  it('keeps the colour of a wrapped cell on each of its lines', () => {
    const { good } = painter(true);
    expect(wrappedCell(good('one two three'), 7)).toBe(`${good('one two')}\n${good('three')}`);
    expect(wrappedCell('abcdefghij', 4)).toBe('abcd\nefgh\nij');
  });
});

describe('the width of a table', () => {
  it('is COLUMNS, else that of the terminal, else 80', () => {
    expect([columnsFor('100', 120), columnsFor(undefined, 120), columnsFor('', undefined), columnsFor('x', 0)]).toEqual(
      [100, 120, 80, 80],
    );
  });
});
