import { expect, it } from 'vitest';
import { Targets } from '../../src/faults/search/targets.ts';
import { RARE_AFTER_RUNS } from '../../src/faults/search/weights.ts';
import { RareRuns } from '../../src/replicated/search/rare-runs.ts';
import { stream } from '../../src/sim/random.ts';

it.each([
  ['passed', 2],
  ['failed', 9],
  ['inconclusive', 9],
])('if each survey has %s without seeing a step, the search makes %i of them', (verdict, count) => {
  const [source, targets] = [new RareRuns({}, {}, () => ({})), new Targets()];
  for (let at = 0; at < RARE_AFTER_RUNS; at++) source.learn({ verdict: 'passed' }, targets);
  let surveys = 0;
  while (surveys < 20 && source.derive(`rare-${surveys}`, (label) => stream(1, label), targets) !== null)
    source.learn({ verdict, derived: `rare-${surveys++}` }, targets);
  expect(surveys).toBe(count);
});
