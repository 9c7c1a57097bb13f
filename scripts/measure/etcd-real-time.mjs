// Compares the CPU time of three nodes of etcd and a client in the simulation with that of real processes on loopback.
//
//   node scripts/measure/etcd-real-time.mjs [PAIRS] [PAUSE_MS]
//
// Both sides boot with empty disks, have no faults, and run the same client. Each of its three loops writes and reads a key a
// hundred times, and pauses after each round. The first pair only warms up. It needs Linux, `etcd` and a build.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cpuSeconds } from './cpu-seconds.mjs';
import { built } from './reported-bugs/built.mjs';

const [pairs = 3, pauseMs = 100] = process.argv.slice(2).map(Number);
const NAMES = ['n1', 'n2', 'n3'];
const CLIENT = `
  import { setTimeout as sleep } from 'node:timers/promises';
  async function call(url, body) {
    for (let tries = 0; tries < 100; tries++, await sleep(100)) {
      const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) }).catch(() => undefined);
      if (response?.ok) return response.json();
    }
    throw new Error('no answer from ' + url);
  }
  await Promise.all(process.env.URLS.split(',').map(async (url, key) => {
    for (let round = 0; round < 100; round++, await sleep(${pauseMs})) {
      await call(url + '/v3/kv/put', { key: btoa(key), value: btoa(round) });
      const { kvs } = await call(url + '/v3/kv/range', { key: btoa(key) });
      if (kvs[0].value !== btoa(round)) throw new Error('a write is lost');
    }
  }));`;

/** `clients` and `peers` have a URL for each node. `listening` gives the URL on which a node listens for one of those. */
function commandsOf(clients, peers, listening) {
  return NAMES.map((name, at) => [
    'etcd',
    `--name=${name}`,
    `--listen-client-urls=${listening(clients[at])}`,
    `--listen-peer-urls=${listening(peers[at])}`,
    `--advertise-client-urls=${clients[at]}`,
    `--initial-advertise-peer-urls=${peers[at]}`,
    `--initial-cluster=${NAMES.map((each, index) => `${each}=${peers[index]}`).join()}`,
  ]);
}

async function freeUrls(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${server.address().port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}

async function realRun(root) {
  const cwd = mkdtempSync(join(root, 'data-'));
  const urls = await freeUrls(6);
  const commands = commandsOf(urls.slice(0, 3), urls.slice(3), (url) => url);
  const nodes = commands.map(([program, ...flags]) => spawn(program, flags, { cwd, stdio: 'ignore' }));
  const env = { URLS: urls.slice(0, 3).join() };
  const [code] = await once(spawn(process.execPath, [join(root, 'client.mjs')], { env, stdio: 'inherit' }), 'exit');
  await Promise.all(nodes.map((node) => node.kill('SIGKILL') && once(node, 'exit')));
  if (code !== 0) throw new Error('the real client has failed');
}

async function simulatedRuns(root) {
  const { defineSystem } = await built('library/node');
  const { runSeed, systemOf } = await built('commands/explore/seeds');
  const [clients, peers] = [2379, 2380].map((port) => NAMES.map((name) => `http://${name}:${port}`));
  const commands = commandsOf(clients, peers, (url) => url.replace(/n\d/, '0.0.0.0'));
  const system = await systemOf(
    defineSystem({
      root,
      services: Object.fromEntries(NAMES.map((name, at) => [name, { command: commands[at] }])),
      clients: { load: { entry: join(root, 'client.mjs'), env: { URLS: clients.join() } } },
      faults: [],
      http: 'portable',
    }),
  );
  return async (seed) => {
    const { verdict, reason, findings } = (await runSeed(system, seed, false)).result;
    if (verdict !== 'passed') throw new Error(`seed ${seed} is ${verdict}: ${findings[0]?.site ?? reason}`);
  };
}

const root = mkdtempSync(join(tmpdir(), 'firedrill-etcd-'));
try {
  writeFileSync(join(root, 'client.mjs'), CLIENT);
  const sides = [() => realRun(root), await simulatedRuns(root)];
  const totals = [0, 0];
  for (let pair = 0; pair <= pairs; pair++) {
    for (const side of pair % 2 === 0 ? [0, 1] : [1, 0]) {
      const before = cpuSeconds();
      await sides[side](pair + 1);
      const seconds = cpuSeconds() - before;
      if (pair > 0) totals[side] += seconds;
      console.log(`  ${side === 0 ? 'real' : 'simulated'}: ${seconds.toFixed(2)} CPU s`);
    }
  }
  console.log(`The simulation takes ${(totals[1] / totals[0]).toFixed(2)} times the CPU time of real processes.`);
} finally {
  rmSync(root, { recursive: true, force: true });
}
