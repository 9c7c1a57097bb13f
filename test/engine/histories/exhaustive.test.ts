import { expect, it } from 'vitest';
import type { Attempt } from '../../../src/engine/histories/workloads/attempt.ts';
import { checkWorkload } from '../../../src/engine/histories/workloads/check.ts';
import { attemptText } from '../../../src/engine/histories/workloads/words.ts';
import { sweep } from '../../support/sweep.ts';
import { CASES, historyOf } from './exhaustive/cases.ts';
import { isPossible } from './exhaustive/search.ts';

const HISTORIES_MAX = 30_000;
const HISTORIES = sweep(1_500, HISTORIES_MAX);

function lineOf(attempt: Attempt): string {
  return `${attempt.callSeq}..${attempt.returnSeq} ${attemptText(attempt)}${attempt.isFinal ? ' (final)' : ''}`;
}

it.each(Object.entries(CASES))('the checker agrees with an exhaustive search: %s', { timeout: 600_000 }, (_, each) => {
  let impossible = 0;
  let leftOut = 0;
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const history = historyOf(each, seed);
    const found = checkWorkload(each.workload, history);
    if (found === 'too-large') expect.fail(`seed ${seed} has no verdict`);
    const isValid = isPossible(each.store(history), history);
    if (!isValid) impossible++;
    if (isValid === (found === null)) continue;
    const problem = found === null ? 'an impossible history passes' : `false alarm: ${found.text}`;
    if (isValid || !each.isLeftOut?.(history))
      expect.fail([`seed ${seed}: ${problem}`, ...history.map(lineOf)].join('\n'));
    leftOut++;
  }
  expect(impossible / HISTORIES).toBeGreaterThan(0.03);
  expect(impossible / HISTORIES).toBeLessThan(0.5);
  expect(leftOut / impossible).toBeLessThan(0.02);
});

const ALLOWING = Object.entries(CASES).filter(([, { strictStore }]) => strictStore !== undefined);

it.each(ALLOWING)('without its allowances, the checker finds more and gives no false alarm: %s', (_, each) => {
  let further = 0;
  // Some of these anomalies are too rare for the sample.
  for (let seed = 1; seed <= (further === 0 ? HISTORIES_MAX : HISTORIES); seed++) {
    const history = historyOf(each, seed);
    // These stores may trim at any later time. The test of corruptions has one that may not.
    const found = checkWorkload({ ...each.workload, allow: ['trimmed entry stays'] }, history);
    if (found === null || found === 'too-large' || checkWorkload(each.workload, history) !== null) continue;
    further++;
    if (isPossible(each.strictStore!(history), history))
      expect.fail([`seed ${seed}: false alarm: ${found.text}`, ...history.map(lineOf)].join('\n'));
  }
  expect(further).toBeGreaterThan(0);
});
