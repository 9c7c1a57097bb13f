import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ draw: ['random-device.c', '-ldl'] });

it('std::random_device follows the seed', async () => {
  const system = defineSystem({
    root,
    services: { idle: IDLE },
    clients: { test: { command: ['./draw'] } },
    faults: [],
  });
  const drawn = async (seed) => (await replay(system, seed)).logs('test');
  expect(await drawn(1)).toEqual(await drawn(1));
  expect(await drawn(1)).not.toEqual(await drawn(2));
});
