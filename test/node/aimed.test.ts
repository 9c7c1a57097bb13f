import { expect, it } from 'vitest';
import { defineSystem, explore, type Fault } from '../../src/library/node.ts';
import { program } from './programs.ts';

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
  await expect(search(['net.degrade', 'host.power-loss'], 300)).rejects.toThrow(/client-does-not-end[\s\S]*net\.hold/);
});

it('adds no fault of a kind that the definition leaves out', async () => {
  expect((await search(['process.crash', 'process.pause'], 40)).passed).toBeGreaterThan(30);
});
