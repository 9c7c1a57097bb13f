import { expect, it } from 'vitest';
import { withCurrentNames, withFormerNames } from '../../../src/report/recording/former-names.ts';
import { recordingBeside } from '../../../src/report/recording/load.ts';
import { enterRecords } from '../screens/records.ts';

it('the op number and the commit number keep their stored names', () => {
  const [current, stored] = [
    { term: 1, opNumber: 7, commitNumber: 5 },
    { term: 1, held: 7, settled: 5 },
  ];
  expect(withFormerNames(current)).toEqual(stored);
  expect([stored, current].map(withCurrentNames)).toEqual([current, current]);
});

it('a stored recording opens with a heading for each number', () => {
  const { heads } = recordingBeside(enterRecords().bundle)!.view().layout.parts;
  expect(Object.keys(heads)).toEqual(['term', 'opNumber', 'commitNumber']);
});
