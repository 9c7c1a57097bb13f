import { expect, it } from 'vitest';
import { HONEST_RULES } from '../../src/cluster/vsr/rules.ts';
import { runRandom } from '../../src/engine/random-run.ts';
import { SimulatorBug } from '../../src/sim/api.ts';
import { goldenPlan } from '../support/pinned-plans.ts';
import { honestSimulation } from '../support/simulation.ts';

function throwing(thrown: () => unknown) {
  const restartsFromDisk = (): never => {
    throw thrown();
  };
  return honestSimulation(goldenPlan(1), { rules: { ...HONEST_RULES, restartsFromDisk } }).engine;
}

it('an exception in a process ends it, and is a finding with its stack', () => {
  const engine = throwing(() => new RangeError('planted'));
  runRandom(engine);
  const [finding] = engine.findings;
  expect(finding).toMatchObject({ property: 'INV-NO-EXCEPTION', args: { error: 'RangeError: planted' } });
  expect(finding?.args['stack']).toMatch(/restartsFromDisk .* < .*\(cluster\/vsr\/[\w/-]+\.ts:\d+/);
  expect(engine.world.machines[Number(finding?.args['replica'])]?.isUp).toBe(false);
});

it('what is thrown need not be an error', () => {
  const engine = throwing(() => 'words');
  runRandom(engine);
  expect(engine.findings[0]?.args).toMatchObject({ error: 'words', stack: '' });
});

it('a crash of the world or of a property inside a handler is no verdict', () => {
  expect(() => runRandom(throwing(() => new SimulatorBug('ours')))).toThrow('ours');
  const observer = { id: 'broken', onApply: () => JSON.parse('{') };
  const judged = honestSimulation(goldenPlan(1), { observer }).engine;
  expect(() => runRandom(judged)).toThrow(SyntaxError);
  const { engine } = honestSimulation(goldenPlan(1));
  engine.world.onMark = () => JSON.parse('{');
  expect(() => runRandom(engine)).toThrow(SyntaxError);
  expect([...judged.findings, ...engine.findings]).toEqual([]);
});

it('the place of the code does not decide whose crash it is', () => {
  // Both errors are made here, so their stacks have no frame of firedrill.
  const [ours, theirs] = [new Error('of a checker'), new Error('of the process')];
  const onApply = () => {
    throw ours;
  };
  const judged = honestSimulation(goldenPlan(1), { observer: { id: 'broken', onApply } }).engine;
  expect(() => runRandom(judged)).toThrow(ours);
  const engine = throwing(() => theirs);
  runRandom(engine);
  expect(engine.findings[0]?.args['error']).toBe('Error: of the process');
});
