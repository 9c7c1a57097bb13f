import { expect, it, onTestFinished, vi } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { validateFault } from '../../src/faults/kinds.ts';
import { EXCESS_ONE_IN } from '../../src/faults/search/weights.ts';
import { backlogWrites } from '../../src/replicated/rounds/levels.ts';
import { Round } from '../../src/replicated/rounds/round.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { alone, handOn } from '../campaign/searches.ts';
import { sketched } from './members-store.ts';

const LARGE = { kind: 'key-value', cas: false, valueBytesMax: 250_000 };
const faults = ['net.partition', 'process.crash'];
const excessesIn = (plan) => plan.faults.flatMap(({ params }) => params.excess ?? []);

async function runWith(sketch, excess: string) {
  const system = await systemOf(sketched({ ...sketch, more: { faults, finalRestart: false } }));
  const whole = strategyOf('excess', { system })(1);
  const plan = { ...whole, faults: [{ ...whole.faults[0], params: { excess } }] };
  return (await runOn(system, plan, { recording: false })).result;
}

const hasTakenEffect = ({ reached }) => reached.some(([mark]) => mark === 'round-took-effect');

it('a plan has each excess that the config allows, with the backlog last', async () => {
  const system = await systemOf(sketched({ workload: LARGE, more: { faults } }));
  const plan = strategyOf('excess', { system })(1);
  expect([excessesIn(plan), plan.settings.valueBytes]).toEqual([['minutes', 'megabytes'], 250_000]);
  const mixed = { ...plan.faults[0], params: { excess: 'minutes', writes: 'many' } };
  expect(validateFault(mixed, system.faults)).toContain('excess cannot be combined with writes: many');
});

it('a config that names its longest fault gets no absence of minutes', async () => {
  const system = await systemOf(sketched({ workload: LARGE, more: { faults, faultMsMax: 8_000 } }));
  expect(excessesIn(strategyOf('excess', { system })(1))).toEqual(['megabytes']);
});

it('a backlog needs values that are large enough for the allowed writes', () => {
  const counts = [0, 100, 1_000, 6_000].map((valueBytesMax) => backlogWrites({ valueBytesMax, burstMax: 200 }));
  expect(counts).toEqual([0, 0, 1_600, 834]);
  expect(backlogWrites({ valueBytesMax: 6_000, burstMax: 10 })).toBe(0);
});

it('the search makes few such runs, and counts on from the last night', async () => {
  const system = await systemOf(sketched({ more: { faults } }));
  const [first, second] = [1, 2].map(() => alone(system.derivers().find(({ kind }) => kind === 'round')));
  const runsOf = (night, length: number) => Array.from({ length }, (_, at) => excessesIn(night.derive(`round-${at}`)));
  expect(runsOf(first, EXCESS_ONE_IN - 1).flat()).toEqual([]);
  handOn(first.targets, second.targets);
  expect(runsOf(second, 2)).toEqual([['minutes'], []]);
});

it('a follower stays away for minutes, beyond the default of faultMsMax', async () => {
  const spy = vi.spyOn(Round.prototype, 'injectBeyondLimit');
  onTestFinished(() => spy.mockRestore());
  const result = await runWith({}, 'minutes');
  const [[kind, , , forUs]] = spy.mock.calls;
  expect([result.verdict, hasTakenEffect(result), kind]).toEqual(['passed', true, 'process.crash']);
  expect(forUs).toBeGreaterThanOrEqual(120e6);
  expect(result.virtualUs).toBeGreaterThan(forUs);
});

it('a follower misses megabytes, and later values have their usual sizes', async () => {
  const sizes: number[] = [];
  const answer = ({ op, value }) => void (op === 'put' && sizes.push(value.length));
  const result = await runWith({ workload: LARGE, answer }, 'megabytes');
  const pattern = sizes.map((size) => (size === LARGE.valueBytesMax ? 'L' : '.')).join('');
  expect([result.verdict, hasTakenEffect(result)]).toEqual(['passed', true]);
  expect(pattern).toMatch(/L{20}\.{2}/);
});

it('resets that hit nothing prove nothing', async () => {
  const result = await runWith({}, 'resets');
  expect([result.reason, hasTakenEffect(result)]).toEqual(['vacuous', false]);
});
