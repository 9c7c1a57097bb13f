import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { InPipeline } from '../../../src/cluster/vsr/in-pipeline.ts';

describe('requests in the pipeline', () => {
  it('answer as a Map would, whatever is set, removed and cleared', async () => {
    const client = fc.integer({ min: 1, max: 5 });
    const request = fc.integer({ min: 0, max: 3 });
    const op = fc.integer({ min: 1, max: 3 });
    const step = fc.oneof(
      { weight: 5, arbitrary: fc.record({ kind: fc.constant('set' as const), client, request, op }) },
      { weight: 5, arbitrary: fc.record({ kind: fc.constant('remove' as const), client, op }) },
      { weight: 1, arbitrary: fc.record({ kind: fc.constant('clear' as const), client, request }) },
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const pipeline = new InPipeline();
        const model = new Map<number, { request: number; op: number }>();
        for (const each of steps) {
          if (each.kind === 'clear') {
            pipeline.clear();
            model.clear();
          } else if (each.kind === 'set') {
            pipeline.set(each.client, each.request, each.op);
            model.set(each.client, each);
          } else {
            pipeline.remove(each.client, each.op);
            if (model.get(each.client)?.op === each.op) model.delete(each.client);
          }
          for (let at = 1; at <= 5; at++) {
            expect(pipeline.has(at)).toBe(model.has(at));
            expect(pipeline.requestOf(at)).toBe(model.get(at)?.request ?? -1);
          }
        }
      }),
      { seed: 1 },
    );
  });
});
