/** Makes one run of the program in the argument, and prints whether a collection then frees it. */
import { setImmediate } from 'node:timers/promises';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { collectGarbage } from '../../src/system/programs/garbage.ts';

const system = await systemOf(defineSystem({ services: { s: { entry: process.argv[2]! } }, requireWork: false }));
const worldOfRun = async () => (await runOn(system, system.draw(1), { recording: false })).subject.world;
const world = new WeakRef(await worldOfRun());
await setImmediate();
collectGarbage();
process.stdout.write(world.deref() === undefined ? 'freed' : 'kept');
