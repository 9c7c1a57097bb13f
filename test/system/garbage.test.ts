import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { systemOf } from '../../src/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { collectGarbage } from '../../src/system/programs/garbage.ts';
import { program } from '../node/programs.ts';

it('a run is freed although one of its programs had a timer when it ended', async () => {
  const entry = program('setInterval(() => {}, 100);');
  const system = await systemOf(defineSystem({ services: { s: { entry } }, requireWork: false }));
  const worldOfRun = async () => (await runOn(system, system.draw(1), { recording: false })).subject.world;
  const world = new WeakRef(await worldOfRun());
  await setImmediate();
  collectGarbage();
  expect(world.deref() === undefined).toBe(true);
});
