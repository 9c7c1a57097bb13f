import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { compiled, IDLE } from './kit.ts';

const CACHE = '/etc/ld.so.cache';
const root = compiled({});

it.runIf(existsSync(CACHE))("the size of the loader's cache does not depend on the installed libraries", async () => {
  const clients = { user: { command: ['stat', '-c', '%s', CACHE] } };
  const system = defineSystem({ root, services: { idle: IDLE }, clients, faults: [] });
  expect((await replay(system, 1)).logs('user')).toEqual([`${1 << 20}`]);
});
