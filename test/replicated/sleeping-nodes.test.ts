import { expect, it } from 'vitest';
import { ClusterPrograms } from '../../src/replicated/run/programs.ts';
import { SECOND } from '../../src/sim/time.ts';

it('a state counts only if no thread of its node has slept since it was asked for', () => {
  const nodes = ['n1', 'n2'].map((name, id) => ({ name, id, incarnation: 1, isUp: true }));
  const world = { nowUs: 0, network: {}, machines: nodes, machine: (name) => nodes.find((each) => each.name === name) };
  const nemesis = { fireListeners: [], endListeners: [] };
  const taken = [];
  const states = { askedUs: new Map(), take: (_node, _life, read) => taken.push(read()) };
  const cluster = { states, members: { quorumGroup: nodes }, claims: { check() {} } };
  const programs = new ClusterPrograms({ world, nemesis }, cluster, [], { state: 'adapter' });
  const ask = (name: string) => {
    const life = programs.answer(0, JSON.stringify({ lifeOf: name }));
    return (output: string) =>
      programs.answer(0, JSON.stringify({ stateOf: name, life, result: { outcome: 'ok', output } }));
  };
  const fault = { kind: 'thread.sleep', label: 'sleeper' };

  ask('n1')('before');
  for (const listener of nemesis.fireListeners) listener(fault, [0]);
  ask('n1')('during');
  ask('n2')('of another node');
  const answerLate = ask('n1');
  for (const listener of nemesis.endListeners) listener(fault);
  world.nowUs += SECOND;
  answerLate('across the end');
  ask('n1')('after');
  expect(taken).toEqual(['before', 'of another node', 'after']);
});
