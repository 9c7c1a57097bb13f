import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import { Engine } from '../../src/engine/engine.ts';
import { InputError } from '../../src/plan/input/diagnostics.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { expandedMistakes } from '../../src/scenarios/format/expanded-mistakes.ts';
import { readScenario } from '../../src/scenarios/format/read.ts';

function scenario(target: string, more: object = {}) {
  const example = parse(readFileSync(new URL('./example.yaml.txt', import.meta.url), 'utf8'));
  example.inject[0].target = target;
  const known = { systems: ['kimberlite'], faults: ['process.crash', 'disk.slow'] };
  const reading = readScenario(
    stringify({ ...example, cluster: { replicas: 3, standbys: { count: 2 } }, ...more }),
    'a.yaml',
    known,
  );
  if (!reading.ok) throw new InputError(reading.diagnostics);
  const [mistake] = expandedMistakes(reading.scenario, undefined).filter(({ path }) => path.includes('target'));
  if (mistake !== undefined) throw new Error(`${mistake.problem}; ${mistake.remedy}`);
  return reading.scenario;
}

it('a group stands for all its hosts, or for one by seed', () => {
  const targetOf = (text: string, seed: number) => toPlan(scenario(text), 'safe', seed).faults[0]?.target;
  expect(targetOf('all standby', 1)).toEqual({ kind: 'hosts', hosts: [3, 4] });
  const drawn = [1, 2, 3, 4, 5, 6].map((seed) => targetOf('any standby', seed));
  for (const host of [3, 4]) expect(drawn).toContainEqual({ kind: 'hosts', hosts: [host] });
  expect(() => scenario('all standbys')).toThrow(/group standbys is not known.*did you mean standby/s);
});

it('a list of names stands for the hosts of all of them', () => {
  expect(toPlan(scenario(['standby', 'replica']), 'safe', 1).faults[0]?.target).toEqual({
    kind: 'hosts',
    hosts: [0, 1, 2, 3, 4],
  });
  expect(() => scenario(['standby', 'replicas'])).toThrow(/group replicas is not known/);
  expect(() => scenario(['standby', 0])).toThrow(/nor a list of host numbers/);
});

it('one host can have a slower disk and slower links than the others', () => {
  const own = { disk: { fsync_mean: '20ms' }, network: { bytes_per_ms: 900 } };
  const plan = toPlan(scenario('primary', { per_host: { 1: own } }), 'safe', 1);
  const engine = new Engine({ ...plan, faults: [] }, { recordOnly: false });
  const options = { recording: false, logging: false, decisions: null, coverage: false, observer: null, settings: {} };
  engine.take(systemOf(plan.system).build(engine, options));
  const { machines, network } = engine.world;
  expect([0, 1].map((host) => machines[host]?.disk.options.fsyncLatencyUsMean)).toEqual([
    plan.disk.fsyncLatencyUsMean,
    20_000,
  ]);
  expect([1, 2].map((host) => network.link(0, host).bytesPerMs)).toEqual([900, plan.network.bytesPerMs]);
});
