import { expect, it } from 'vitest';
import { CrashRuns } from '../../src/system/planner/crash-runs.ts';
import { alone } from '../campaign/searches.ts';

const planOf = (seed) => ({ seed, faults: [{ trigger: { kind: 'at', atUs: 0 } }] });

function runThrough(seed, sites) {
  const points = sites.flatMap((site) => [`${site} kill`, `${site} error`]);
  return {
    plan: () => planOf(seed),
    reached: [],
    facts: { passedPoints: points.map((point) => ({ point, count: 1 })) },
  };
}

it("a cluster's first run for crash points has all I/O errors of the run with the rarest sites, and nothing else", () => {
  const source = alone(new CrashRuns({ hitsMax: 128, sweepOfTable: () => ({}) }, [planOf], false));
  source.learn(runThrough(1, ['boot', 'log', 'snapshot']));
  source.learn(runThrough(2, ['boot', 'log']));
  const { seed, crashTable } = source.derive('crash-3');
  expect(Object.keys(crashTable.open).sort()).toEqual(['boot error', 'log error', 'snapshot error']);
  expect([seed, crashTable.takesUnseen, crashTable.revisits]).toEqual([1, false, 0]);
  expect(source.derive('crash-4').crashTable.takesUnseen).toBe(true);
});
