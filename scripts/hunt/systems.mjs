// Packages that others wrote, each with a small check of what it promises.
import { CONTENT } from './transfers/content.mjs';

const built = new URL('../../dist/', import.meta.url);
const { DISK_ERRORS, USUAL_FAULTS } = await import(`${built}library/node.js`);

const file = (path) => new URL(path, import.meta.url);
const three = (program) => ({ a: program, b: program, c: program });
const pair = (folder, server, client, more) => ({
  services: { web: file(`${folder}/${server}.mjs`) },
  clients: { c: file(`${folder}/${client}.mjs`) },
  timeoutMs: 60_000,
  ...more,
});

/** For what keeps its state in memory. */
const DELAYS = USUAL_FAULTS.filter((fault) => /^net|pause/.test(fault));
const UNUSED = file('peers/unused-addon.cjs');
const LOCKERS = { h: Array(3).fill({ entry: file('peers/lock.cjs'), files: { data: '' } }) };

const raft = (env) => ({
  services: three({ entry: file('peers/raft.cjs'), env }),
  faults: DELAYS,
  substitutes: { sqlite3: UNUSED },
  atEnd({ logs, fail }) {
    const agreed = [];
    for (const host of 'abc')
      for (const [at, entry] of logs(host).entries())
        if ((agreed[at] ??= entry) !== entry) fail('logs differ', { entry });
  },
});

const swim = (more) => ({
  services: three(file('peers/swim.cjs')),
  substitutes: { farmhash: UNUSED, msgpack: UNUSED },
  settleMs: 30_000,
  ...more,
  atEnd({ logs, fail }) {
    for (const host of 'abc') if (logs(host).at(-1) !== '2') fail('a living member is missing', { host });
  },
});

const tus = (faults) =>
  pair('transfers', 'tus-server', 'tus-client', {
    timeoutMs: 600_000,
    http: 'node',
    faults,
    atEnd({ logs, durable, fail }) {
      for (const name of logs('c')) {
        const kept = durable('web', `uploads/${name}`);
        if (kept !== String(CONTENT)) fail('a finished upload differs', { bytes: kept.length, of: CONTENT.length });
      }
    },
  });

function allArrived({ logs, fail }) {
  for (const n of logs('c')) if (!logs('web').includes(n)) fail('acknowledged, but never arrived', { n });
}

const store = (name, faults) => ({
  services: { h: file(`stores/${name}.mjs`) },
  faults,
  durationMs: 350,
  faultMsMax: 300,
  atEnd({ logs, fail }) {
    // After a power loss a store need only open: most of these promise no more.
    if (faults.includes('host.power-loss')) return;
    let kept = 0;
    for (const [what, n] of logs('h').map((line) => line.split(' '))) {
      if (what === 'kept') kept = Number(n);
      if (what === 'found' && Number(n) < kept) fail('acknowledged write lost', { kept, found: n });
    }
  },
});

const STORES =
  'write-file-atomic atomically lowdb nedb node-persist cacache conf keyv-file node-json-db lokijs sonic-boom rotating-file-stream';

export const systems = {
  'express+axios-retry': pair('web', 'express', 'axios'),
  'koa+got': pair('web', 'koa', 'got'),
  'hono+ky': pair('web', 'hono', 'ky'),
  'fastify+undici': pair('web', 'fastify', 'undici'),
  'p-queue+lru-cache': pair('web', 'koa', 'queue'),
  'opossum+bottleneck': pair('web', 'koa', 'opossum'),
  'equipped+cockatiel': {
    services: { web: { entry: file('web/equipped.mjs'), files: { '.env': 'SECRET=word', '/proc': null } } },
    clients: { c: file('web/cockatiel.mjs') },
    http: 'node',
  },
  ws: pair('messages', 'ws-server', 'ws-client'),
  'socket.io': pair('messages', 'socket-io-server', 'socket-io-client', { atEnd: allArrived }),
  mqtt: pair('messages', 'aedes', 'mqtt', { faults: DELAYS, atEnd: allArrived }),
  eventsource: pair('messages', 'events-server', 'eventsource'),
  'retry-agent': pair('transfers', 'ranges', 'retry-agent'),
  'tus/kill': tus([...DELAYS, 'process.crash', 'disk.stall']),
  'tus/errors': tus(['disk.full', ...DISK_ERRORS]),
  'tus/power': tus(['host.power-loss']),
  croner: { services: { h: file('peers/croner.mjs') } },
  'proper-lockfile': { services: LOCKERS, faults: ['disk.slow', 'disk.stall', 'process.slow-cpu'], durationMs: 4_000 },
  'proper-lockfile/kill': { services: LOCKERS, faults: ['process.crash'] },
  swim: swim({ faults: ['net.partition', 'net.clog', 'process.pause'], faultMsMax: 400 }),
  'swim/long': swim({}),
  'raft/agreement': raft({}),
  'raft/progress': raft({ PROGRESS: '1' }),
  ...Object.fromEntries(
    STORES.split(' ').flatMap((name) => [
      [`${name}/kill`, store(name, ['process.crash', 'disk.slow'])],
      [`${name}/power`, store(name, ['host.power-loss'])],
      [`${name}/errors`, store(name, ['disk.full', ...DISK_ERRORS])],
    ]),
  ),
};
