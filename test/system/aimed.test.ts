// @module-tag rare

import { expect, it } from 'vitest';
import { runHere, runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem, explore, type Fault } from '../../src/library/node.ts';
import { stream } from '../../src/sim/random.ts';
import { searchOf } from '../campaign/searches.ts';
import { program, runAlone } from '../programs/node/programs.ts';

const GREETER = `import net from 'node:net'; net.createServer((socket) => socket.on('error', () => {}).end('hello')).listen(7);`;
/** It waits for the greeting without a timeout. The accept and the greeting leave the server in the same instant. */
const CLIENT = `import net from 'node:net'; import { setTimeout as sleep } from 'node:timers/promises';
  await sleep(300);
  await new Promise((done) => net.connect(7, 's').on('error', () => {}).on('close', done).resume());
  await sleep(300);`;

function search(faults: Fault[], seeds: number) {
  const system = defineSystem({ services: { s: program(GREETER) }, clients: { c: program(CLIENT) }, faults });
  return explore(system, { seeds, shrinkRuns: 20 });
}

it('finds a hang that needs a loss of power in the middle of a handshake', async () => {
  await expect(search(['net.degrade', 'host.power-loss'], 300)).rejects.toThrow(
    /client-does-not-end.*from s to c is lost.*fault host\.power-loss/s,
  );
});

it('adds no fault of a kind that the definition leaves out', async () => {
  expect((await search(['process.crash', 'process.pause'], 40)).passed).toBeGreaterThan(30);
});

const pointsOf = async (entry: string) => {
  const system = await systemOf(defineSystem({ services: { s: program('') }, clients: { c: entry }, faults: [] }));
  const { result } = await runSeed(system, 4, false);
  expect(result.verdict).toBe('passed');
  return result.reached.flatMap(([mark, count]) =>
    mark.startsWith('code:c') ? `${mark.split(':')[2]} x${count}` : [],
  );
};

it('has a point for each branch and each call that is waited for, once a turn', async () => {
  const source = `import { setTimeout as sleep } from 'node:timers/promises';
    for (let n = 0; n < 100; n++) if (n < 0) throw 1
      else if (n % 2) continue
    for (const n of [1, 2])
      { await sleep(n) }
    try { JSON.parse('') }
    catch {}
    switch (1) { case 0: case 1:
      break; default:
      throw 2 }`;
  expect(await pointsOf(program(source))).toEqual(['3 x1', '5 x2', '7 x1', '9 x1']);
});

it('leaves stacks their columns, and lets a function run in another context', async () => {
  const source = `function f(n) { if (n) return n; else { return new Error().stack } }
    console.log(f(0).split('\\n')[1], require('vm').runInThisContext('(' + f + ')')(7), Object.hasOwn(globalThis, '$fdPoint'))`;
  expect((await runAlone(program(source, 'main.cjs'))).logs('c').join()).toMatch(/main\.cjs:1:48\) 7 false/);
});

it('branches at a point that only faults reach, and the plan replays that', async () => {
  const client = `import net from 'node:net'; import { setTimeout as sleep } from 'node:timers/promises';
    for (let n = 0; n < 20; n++) {
      try { await new Promise((done, fail) => net.connect(7, 's').on('error', fail).on('close', done).resume()); }
      catch { console.log('again'); }
      await sleep(50);
    }`;
  const definition = { services: { s: program(GREETER) }, clients: { c: program(client) } };
  const fresh = () => systemOf(defineSystem({ ...definition, faults: ['process.crash'] }));
  const [first, second] = [await fresh(), await fresh()];
  const runs = [];
  const search = searchOf(first, 1, 108);
  for (let slot = search.next(); slot !== undefined; slot = search.next()) {
    runs.push((await runHere(first, search.planOf(slot), false)).result);
    search.report(slot, runs.at(-1)!);
  }
  const branch = runs.find(({ plan }) => JSON.stringify(plan.faults).match(/code:c [^"]*main.mjs:4/))!;
  expect(branch.plan.derived).toMatch(/^branch-\d+$/);
  expect((await runHere(second, branch.plan, false)).result.traceHash).toBe(branch.traceHash);
  expect((await runSeed(second, branch.plan.seed, false)).result.traceHash).not.toBe(branch.traceHash);
  expect(JSON.stringify(runs.map(({ plan }) => plan.faults))).not.toContain('fault-episode');
});

it('gives the faults of a branch labels that its plan does not have yet', async () => {
  const system = await systemOf(defineSystem({ services: { s: program(GREETER) }, clients: { c: program(CLIENT) } }));
  const drawn = system.draw(1);
  const plan = { ...drawn, faults: [{ ...drawn.faults[0]!, label: 'a2' }] };
  const labels = system.branch!(plan, { mark: 'any', nth: 1 }, stream(1, 'test'))!.faults.map(({ label }) => label);
  expect(labels.length).toBeGreaterThan(1);
  expect(new Set(labels).size).toBe(labels.length);
});
