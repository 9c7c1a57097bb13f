// Builds the systems that machines.mjs compares, each in a project of its own.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const here = import.meta.dirname;
const repository = join(here, '../../..');
const fixture = (name) => join(repository, 'test/fixtures/linux/c', name);
const powerLoss = { faults: [], strikes: [{ fault: 'host.power-loss', host: 'n1', atMs: 700 }] };

function store(command) {
  const workload = { kind: 'key-value', cas: false, burstMax: 10, adapter: { command: ['./adapter'] } };
  return { services: { n1: { command } }, workload, ...powerLoss, ready: 'first-write', durationMs: 1_000 };
}

function etcdNode(name, names) {
  const peers = names.map((each) => `${each}=http://${each}:2380`).join();
  const listening = ['--listen-client-urls=http://0.0.0.0:2379', '--listen-peer-urls=http://0.0.0.0:2380'];
  const advertised = [
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-advertise-peer-urls=http://${name}:2380`,
  ];
  return {
    command: [
      'etcd',
      `--name=${name}`,
      '--data-dir=/var/lib/etcd',
      `--initial-cluster=${peers}`,
      ...listening,
      ...advertised,
    ],
  };
}

/** Each builds its programs with `run`, and returns its definition. */
const STORES = {
  c(run) {
    run('cc', '-O1', '-w', '-DSKIPS=1', '-o', 'kv', fixture('kv.c'));
    return store(['./kv']);
  },
  go(run) {
    run('go', 'build', '-o', 'kv', join(here, 'kv.go'));
    return store(['./kv']);
  },
  jvm(run) {
    run('javac', '-d', 'classes', join(here, 'Kv.java'));
    const java = realpathSync(run('sh', '-c', 'command -v java').trim());
    return store([java, '-Xmx64m', '-cp', 'classes', 'Kv']);
  },
  etcd(_, folder) {
    copyFileSync(join(repository, 'examples/etcd/adapter.ts'), join(folder, 'adapter.ts'));
    const names = ['n1', 'n2', 'n3'];
    const services = Object.fromEntries(names.map((name) => [name, etcdNode(name, names)]));
    const workload = { kind: 'key-value', revisions: true, burstMax: 10, adapter: './adapter.ts' };
    return {
      services,
      workload,
      ...powerLoss,
      http: 'portable',
      ready: 'first-write',
      durationMs: 1_000,
      finalRestart: false,
    };
  },
};

export function buildStore(name, folder) {
  mkdirSync(folder, { recursive: true });
  const run = (command, ...words) => execFileSync(command, words, { cwd: folder, encoding: 'utf8' });
  run('cc', '-O1', '-w', '-o', 'adapter', fixture('kv-adapter.c'));
  const definition = JSON.stringify({ name, ...STORES[name](run, folder) });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  writeFileSync(
    join(folder, 'firedrill.config.mjs'),
    `import { defineSystem } from 'firedrill/node';\nexport default defineSystem(${definition});\n`,
  );
}
