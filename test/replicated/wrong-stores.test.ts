import { expect, it } from 'vitest';
import { everyNth } from '../support/sweep.ts';
import { combinationOf } from './wrong-stores/combinations.ts';
import { runBoth } from './wrong-stores/run.ts';

const SEEDS = Array.from({ length: 300 }, (_, at) => at + 1);
/** The sample lacks these: slow first starts, watches that lose old changes, an abandoned lock, and unread leases. */
const RARE_SEEDS = [13, 25, 85, 99, 128, 1401, 1411];

it('a run fails if the store gives a wrong answer, and passes if it does not', { timeout: 600_000 }, async () => {
  const seeds = new Set([...everyNth(5, SEEDS), ...RARE_SEEDS]);
  const mistakes: string[] = [];
  let wrongStores = 0;
  for (const seed of seeds) {
    const how = combinationOf(seed);
    const { control, wrong } = await runBoth(how);
    const { oracle, verdict, hasFailed } = wrong;
    const note = (text: string) => mistakes.push(`${text} with ${JSON.stringify(how)}`);
    if (control.oracle.wrong !== undefined) note(`the oracle blames the correct store: ${control.oracle.wrong}`);
    if (control.verdict !== 'passed') note(`the correct store ends as ${control.verdict}`);
    if (!oracle.hasDiffered && oracle.wrong === undefined && verdict !== 'passed')
      note(`right answers end as ${verdict}`);
    if (oracle.wrong === undefined) continue;
    wrongStores++;
    if (!hasFailed) note(`${verdict}, although ${oracle.wrong}`);
  }
  expect(mistakes).toEqual([]);
  expect(wrongStores / seeds.size).toBeGreaterThan(2 / 3);
});
