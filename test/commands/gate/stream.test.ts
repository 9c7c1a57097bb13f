import { expect, it } from 'vitest';
import { systemOf } from '../../../src/cluster/registry/registry.ts';
import { emptyRecords, unpackRuns } from '../../../src/commands/gate/records.ts';
import { RunStream } from '../../../src/commands/gate/stream.ts';
import { failedResult } from '../../support/sample-plan.ts';

it('a gate goes on while one run confirms and explains a failure', async () => {
  const plan = systemOf('kimberlite').draw(1);
  const result = failedResult(['INV-RECOVERS'], { plan });
  const [held, explained] = [Promise.withResolvers<void>(), { detail: 'why' }];
  const asked: unknown[] = [];
  async function run({ explain }) {
    asked.push(explain);
    if (explain === undefined) return [{ result, wallMs: 1 }];
    await held.promise;
    return [{ result: { ...result, traceHash: 'another' }, wallMs: 1, explained }];
  }
  const records = emptyRecords({ index: 0, count: 1 }, '', false);
  const stream = new RunStream({
    engine: { run, rangesMax: 2 },
    records,
    builds: { candidateOf() {}, add() {} },
    acceptedFailures: [],
    explaining: { requests: { heard() {}, of: () => 'please', answered: (sent) => sent }, plans: 1 },
    onFailure() {},
    onRun() {},
  } as never);
  expect((await stream.settle(plan, 0)).result.verdict).toBe('failed');
  await new Promise(setImmediate);
  expect([asked, records.explained]).toEqual([[undefined, 'please'], {}]);
  const confirmed = stream.confirmed();
  setImmediate(held.resolve);
  await confirmed;
  expect([asked, records.explained]).toEqual([[undefined, 'please'], { [result.traceHash]: explained }]);
  expect(Object.values(records.settled).map((packed) => unpackRuns(packed)[0]!.run.reason)).toEqual(['nondeterminism']);
});
