import { expect, it } from 'vitest';
import { briefWorkLines } from '../../src/report/brief-work.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';

it('a summary with failures names only the first excused exits', () => {
  const reason = 'after a disk error';
  const excusedLines = Array.from({ length: 8 }, (_, at) => ({ count: 1, reason, line: `exit ${at}` }));
  const exercised = new ExerciseSum().add({ verdict: 'passed', reached: [], acknowledged: 1 }).result();
  expect(briefWorkLines({ ...exercised, excusedCrashes: { [reason]: 8 }, excusedLines }).slice(-2)).toEqual([
    '  1 after a disk error: exit 4',
    '  and 3 more, which the report lists',
  ]);
});
