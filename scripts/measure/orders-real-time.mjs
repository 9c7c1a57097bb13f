// Compares the test of examples/orders, without faults, in the simulation and on real processes in real time.
//   node scripts/measure/orders-real-time.mjs FOLDER [RUNS]
// FOLDER is a copy of the example in which its packages and firedrill are installed. It needs Linux. The real side is as cheap
// as it can be: both servers stay up between runs, nothing is synced to disk, and the services are not restarted at the end.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { Daemon } from '../../src/programs/servers/daemon.ts';
import { install, POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { findBinary } from '../../src/programs/toolchain/binaries.ts';

const folder = resolve(process.argv[2]);
const runs = Number(process.argv[3] ?? 10);
const require = createRequire(join(folder, 'package.json'));

/** Of this process and all its descendants, ended ones included. A clock tick is 10 ms. */
function cpuMs() {
  const all = readdirSync('/proc').flatMap((pid) => {
    try {
      const fields = readFileSync(`/proc/${Number(pid)}/stat`, 'utf8')
        .split(') ')
        .at(-1)
        .split(' ')
        .map(Number);
      return [{ pid: Number(pid), parent: fields[1], ms: 10 * (fields[11] + fields[12] + fields[13] + fields[14]) }];
    } catch {
      return [];
    }
  });
  const total = ({ pid, ms }) => all.reduce((sum, each) => sum + (each.parent === pid ? total(each) : 0), ms);
  return total(all.find(({ pid }) => pid === process.pid));
}

async function measure(name, work) {
  await work(2);
  const [cpuBefore, wallBefore] = [cpuMs(), performance.now()];
  await work(runs);
  const [cpu, wall] = [(cpuMs() - cpuBefore) / runs, (performance.now() - wallBefore) / runs];
  console.log(`${name}: ${cpu.toFixed(0)} ms of CPU time and ${wall.toFixed(0)} ms of wall time a run`);
  return { cpu, wall };
}

async function retry(action) {
  for (let tries = 1; ; tries++) {
    try {
      return await action();
    } catch (error) {
      if (tries > 2_000) throw error;
      await sleep(20);
    }
  }
}

async function listen(handler) {
  const server = createServer(handler).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  return server;
}

async function startServers() {
  const { daemon, wipe } = install(undefined, {});
  const { folder: home, user } = daemon.options;
  wipe();
  const plain = (title, command, ready) =>
    new Daemon({ title, folder: home, user, command, readyFiles: [ready] }).start();
  plain('PostgreSQL', [findBinary(POSTGRES), '-D', 'data', '-F', '-h', '', '-k', home], '.s.PGSQL.5432');
  plain('Redis', ['redis-server', '--port', '0', '--unixsocket', 'redis', '--save', ''], 'redis');
  const { default: stripe } = await import(join(folder, 'test/stripe.js'));
  const api = await listen(async (request, response) => {
    const { method, headers, url } = request;
    const answer = await stripe(new Request(`http://stripe${url}`, { method, headers, body: await text(request) }));
    response.end(await answer.text());
  });
  const spare = await listen();
  const PORT = `${spare.address().port}`;
  spare.close();
  return {
    BUGS: '',
    PORT,
    API_URL: `http://127.0.0.1:${PORT}`,
    DATABASE_URL: `postgres://postgres@${encodeURIComponent(home)}/postgres`,
    REDIS_URL: join(home, 'redis'),
    STRIPE_KEY: 'test',
    STRIPE_URL: `http://127.0.0.1:${api.address().port}`,
  };
}

async function realRun(env, db, cache) {
  const start = (...args) => spawn(process.execPath, args, { cwd: folder, env, stdio: 'inherit' });
  await retry(() =>
    db.query(`DROP TABLE IF EXISTS orders, products; ${readFileSync(join(folder, 'service/schema.sql'))}`),
  );
  await cache.flushall();
  const services = [start('service/api.js'), start('service/worker.js')];
  await retry(() => fetch(`${env.API_URL}/orders/none`));
  await Promise.all(['ann', 'bob'].map((name) => once(start('test/customer.js', name), 'exit')));
  await Promise.all(services.map((each) => each.kill() && once(each, 'exit')));
  const { rowCount } = await db.query('SELECT FROM orders WHERE payment IS NOT NULL');
  if (rowCount !== 4) throw new Error(`${rowCount} of 4 orders are paid`);
}

const env = await startServers();
const db = new (require('pg').Pool)({ connectionString: env.DATABASE_URL });
const cache = new (require('ioredis').Redis)(env.REDIS_URL);
const real = await measure('real time', async (count) => {
  for (let run = 0; run < count; run++) await realRun(env, db, cache);
});

const { explore } = await import(require.resolve('firedrill/node'));
const system = (await import(join(folder, 'test/system.js'))).orders('', { faults: [] });
const simulated = await measure('simulated', (seeds) => explore(system, { seeds }));
console.log(
  `ratio: ${(real.cpu / simulated.cpu).toFixed(1)} in CPU time, ${(real.wall / simulated.wall).toFixed(1)} in wall time`,
);
process.exit();
