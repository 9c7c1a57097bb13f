import { describe, expect, it } from 'vitest';
import { shortestIllegalPrefix } from '../../../src/engine/histories/search/illegal-prefix.ts';
import { checkLinearizability } from '../../../src/engine/histories/search/linearizability.ts';
import { checkWitness } from '../../../src/engine/histories/witness.ts';
import { busyHistory, kvWorkload, registerWorkload, type Workload } from './busy-histories.ts';
import { numbers } from './register-histories.ts';

const WORKLOADS = [
  ['five values', registerWorkload(5)],
  ['a hundred values', registerWorkload(100)],
  ['values of their own', registerWorkload(0)],
  ['puts and appends', kvWorkload(2)],
] as unknown as [string, Workload<unknown, { kind: string }, unknown>][];
const BUDGET = { stepsMax: 500_000 };

describe.each(WORKLOADS)('busy clients with %s', (_, workload) => {
  const { model } = workload;

  it('finds an order of 5,000 operations of 30 clients, 1 % of them unknown, within 100 steps each', () => {
    const history = busyHistory(workload);
    const result = checkLinearizability(model, history, BUDGET);
    const order = result.verdict === 'linearizable' ? result.orders[0]!.order : [];
    expect(checkWitness(model, history, order)).toEqual({ verdict: 'linearizable' });
  });

  it('loses no verdict by what the model says beside its steps', () => {
    const { init, step, stateKey } = model;
    let illegal = 0;
    for (let seed = 1; seed <= 300; seed += 1) {
      const history = busyHistory(workload, { seed, count: 18, clients: 4, unknownOneIn: 8 });
      const reads = history.filter(({ input, output }) => output !== undefined && ['read', 'get'].includes(input.kind));
      const draw = numbers(-seed);
      const [one, other] = [reads[draw(reads.length)], reads[draw(reads.length)]];
      const changed = history.map((each) => (each === one ? { ...each, output: other!.output } : each));
      const { verdict } = checkLinearizability({ init, step, stateKey }, changed, { stepsMax: 1e7 });
      expect(checkLinearizability(model, changed, BUDGET).verdict, `seed ${seed}`).toBe(verdict);
      if (verdict === 'illegal') illegal += 1;
    }
    expect(illegal).toBeGreaterThan(30);
  });
});

it('names a stale read among 30 clients without a search', () => {
  const workload = registerWorkload(0);
  const history = busyHistory(workload, { count: 1_000 });
  const readAfter = (from: number) => history.findIndex(({ output }, at) => at > from && output?.kind === 'value');
  const stale = readAfter(800);
  history[stale] = { ...history[stale]!, output: history[readAfter(400)]!.output };
  const result = checkLinearizability(workload.model, history, BUDGET);
  if (result.verdict !== 'illegal') throw new Error(result.verdict);
  expect(result.stepsUsed).toBe(0);
  expect(shortestIllegalPrefix(workload.model, history, result, BUDGET)).toMatchObject({
    blocked: stale,
    shortest: true,
  });
});
