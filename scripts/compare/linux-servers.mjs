// Tries servers in several languages as Linux programs: whether each boots and serves, and whether seeds with faults replay.
// They are Debian's packages, except mongod and weed, which conda-forge has and which must be in PATH.
//   node scripts/compare/linux-servers.mjs [--logs] [NAME...]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';

const sh = (text) => ['bash', '-c', text];
const curl = (words) => `curl -sf -m 5 ${words}`;
/** Sends bytes, and prints what comes within a second. */
const raw = (port, bytes) => `(exec 3<>/dev/tcp/db/${port}; printf '${bytes}' >&3; timeout 1 cat <&3)`;
const PG = '/usr/lib/postgresql/15/bin';
const MONGO_HELLO = String.raw`\x34\0\0\0\1\0\0\0\0\0\0\0\xdd\7\0\0\0\0\0\0\0\x1f\0\0\0\x10hello\0\1\0\0\0\2$db\0\6\0\0\0admin\0\0`;

/** `ask` is repeated until its output has `answer`. */
const SERVERS = {
  postgresql: {
    command: sh(
      `[ -d data ] || { ${PG}/initdb data && echo host all all all trust >>data/pg_hba.conf; sync; }; exec ${PG}/postgres -D data -h 0.0.0.0 -k /tmp`,
    ),
    ask: `${PG}/psql -h db postgres -c 'create table if not exists t (n int); insert into t values (42); select max(n) + 1 from t'`,
    answer: '43',
  },
  nginx: {
    command: ['nginx', '-e', 'stderr', '-c', '/app/nginx.conf'],
    files: {
      'nginx.conf':
        'daemon off; worker_processes 2; events {} http { access_log off; server { listen 80; root /app; } }',
      page: 'served',
      '/var/lib/nginx/': '',
    },
    ask: curl('db/page'),
    answer: 'served',
  },
  mongodb: {
    command: ['mongod', '--dbpath', '/mnt', '--bind_ip_all'],
    ask: raw(27017, MONGO_HELLO),
    answer: 'isWritablePrimary',
  },
  prometheus: {
    command: ['prometheus', '--config.file=/dev/null', '--storage.tsdb.path=/mnt'],
    ask: curl('db:9090/api/v1/query?query=6*7'),
    answer: '"42"',
  },
  rabbitmq: {
    command: ['/usr/lib/rabbitmq/bin/rabbitmq-server'],
    env: { RABBITMQ_LOGS: '-', LANG: 'C.UTF-8' },
    ask: raw(5672, String.raw`AMQP\0\0\x09\1`),
    answer: 'RabbitMQ',
  },
  tomcat: {
    command: sh(
      'mkdir -p logs temp; cp -rT /usr/share/tomcat10/etc conf; exec /usr/share/tomcat10/bin/catalina.sh run',
    ),
    env: { CATALINA_BASE: '/app' },
    files: { 'webapps/ROOT/page': 'served' },
    ask: curl('db:8080/page'),
    answer: 'served',
  },
  gunicorn: {
    command: ['/usr/bin/gunicorn', '-w', '2', '-b', '0.0.0.0:80', 'wsgiref.simple_server:demo_app'],
    ask: curl('db'),
    answer: 'Hello world',
  },
  seaweedfs: {
    command: ['weed', 'master', '-mdir=/mnt', '-ip=db', '-ip.bind=0.0.0.0'],
    ask: curl('db:9333/cluster/status'),
    answer: '"IsLeader":true',
  },
};

async function attempt({ ask, answer, ...db }, root, showsLogs) {
  const client = {
    command: sh(`for turn in 1 2 3; do until ${ask} | grep -aq '${answer}'; do sleep 2; done; sleep 0.3; done`),
  };
  const system = await systemOf(
    defineSystem({ root, services: { db }, clients: { client }, bootMs: 3_000, faultMsMax: 1_000, timeoutMs: 30_000 }),
  );
  const { result, subject } = await runSeed(system, 1, false);
  if (showsLogs) console.log([0, 1].flatMap((host) => subject.evidence.logs(host)).join('\n'));
  const problem = system.firstRun.errors.find((line) => line.startsWith('the run'));
  if (problem !== undefined) return `without faults, ${problem}`;
  const replays = (await runSeed(system, 1, false)).result.traceHash === result.traceHash;
  const refused = result.facts?.unsupported?.map(({ what }) => what) ?? [];
  return `boots and serves; seed 1 ${result.verdict}, and ${replays ? 'replays' : 'DOES NOT REPLAY'}; refused: ${refused.join(', ') || 'nothing'}`;
}

const { values, positionals } = parseArgs({ options: { logs: { type: 'boolean' } }, allowPositionals: true });
const root = mkdtempSync(join(tmpdir(), 'firedrill-servers-'));
for (const name of positionals.length > 0 ? positionals : Object.keys(SERVERS))
  console.log(
    `${name}: ${await attempt(SERVERS[name], root, values.logs).catch((error) => error.problem ?? error.stack)}`,
  );
rmSync(root, { recursive: true });
