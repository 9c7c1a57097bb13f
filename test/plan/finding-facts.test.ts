import { expect, it } from 'vitest';
import { nonEmpty, readFacts, writeFacts } from '../../src/plan/finding-facts.ts';

const FACTS = { on: 'n1', crashStack: ['apply', 'main'], disputed: ['n1', 'n2'], alerts: ['A', 'B'], files: [] };
const STORED = { on: 'n1', crashStack: 'apply\nmain', disputed: 'n1, n2', alerts: 'A B', files: '' };

it('stores lists as the texts that earlier releases wrote, in the given order', () => {
  expect(JSON.stringify(writeFacts(FACTS))).toBe(JSON.stringify(STORED));
  expect(readFacts(STORED)).toEqual(FACTS);
});

it("keeps a user's own arguments, and reads a fact only with its declared type", () => {
  const own = { constructor: 'Order', error: 404, code: 'ENOENT', causes: 'no JSON' };
  expect(writeFacts({}, own)).toStrictEqual(own);
  expect(readFacts(own)).toEqual({ constructor: undefined, error: '404', causes: 'no JSON' });
});

it('removes an argument whose fact is undefined', () => {
  expect(writeFacts({ needs: undefined, files: ['wal'] }, { on: 'n1', needs: 'a' })).toStrictEqual({
    on: 'n1',
    files: 'wal',
  });
});

it('counts no number as empty', () => {
  expect(nonEmpty({ printed: '', needs: [], hint: undefined, code: 0 })).toStrictEqual({ code: 0 });
});
