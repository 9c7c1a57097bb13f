import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { defineSystem, type ImageProgram, replay, type SystemDefinition } from '../../../src/library/node.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { projectOf } from '../linux/code/kit.ts';
import { IDLE, needs } from '../linux/kit.ts';
import { DEBIAN_ROOT, debianImage, FIXTURES, layerOf, workFolder, writeLayout } from './kit.ts';

const root = workFolder();
const image = join(root, 'debian');
const next = join(root, 'next');

if (needs(DEBIAN_ROOT))
  beforeAll(() => {
    const { layers, config } = debianImage();
    writeLayout(image, { layers, config });
    writeLayout(next, { layers: [...layers, layerOf({ 'etc/issue': 'next\n', 'app/own': '' })], config });
  });

const script = (text: string, more: Partial<ImageProgram> = {}): ImageProgram => ({
  image,
  entrypoint: ['bash', '-c', text],
  ...more,
});
const run = (definition: SystemDefinition) =>
  replay(defineSystem({ root, faults: [], durationMs: 200, ...definition }), 1);
const asClient = (test: ImageProgram) => run({ services: { idle: IDLE }, clients: { test } });

it('takes the entrypoint, the variables and the working folder from the image, and no file of the machine', async () => {
  const text =
    'echo $(</proc/1/comm) $FROM_IMAGE $PWD $HOME $(cut -d. -f1 /etc/debian_version); ls -d /app /opt /usr/bin/cc';
  const { logs } = await asClient({ image, command: ['bash', '-c', `${text} 2>&1 | grep -c 'No such file'`] });
  expect(logs('test')).toEqual(['tini yes /srv /root 13', '3']);
});

const HABITS: [command: string, printed: string][] = [
  ['echo $$ $PPID $(id -un)', '1 0 root'],
  ['kill -TERM 1; echo survives', 'survives'],
  ['(sh -c "sleep 0.1; grep PPid /proc/\\$\\$/status" &) | cat', 'PPid:\t1'],
  ['stat -c "%U %a" /tmp', 'root 1777'],
  ['gosu store id', 'uid=999(store) gid=999(store) groups=999(store),50(staff)'],
  ['setpriv --reuid=store --regid=50 --clear-groups id', 'uid=999(store) gid=50(staff) groups=50(staff)'],
  ['chroot --userspec=store / id -u', '999'],
  ['gosu store gosu root id 2>/dev/null || echo stays', 'stays'],
  ['gosu store chown store /etc/passwd 2>/dev/null || echo denied', 'denied'],
  ['gosu store touch /tmp/one; touch /tmp/two; echo $(stat -c %U /tmp/one /tmp/two)', 'store root'],
  ['free=$(stat -fc %f /); chown -R store /usr/sbin; echo $((free - $(stat -fc %f /)))', '0'],
  ['echo >>/usr/sbin/chroot; stat -c %U /usr/sbin/chroot', 'store'],
  ['echo 10.9.9.9 added >>/etc/hosts; echo $(getent hosts added)', '10.9.9.9 added'],
  ['echo $HOSTNAME $(hostname) $(hostname -i)', 'box box 10.0.0.2'],
  ['tini -s echo subreaper', 'subreaper'],
  ['ulimit -n 1048576; cat /sys/fs/cgroup/memory.max >/proc/1/fd/1', 'max'],
  ['mkdir /app; cp /bin/echo /app/copy; /app/copy copied', 'copied'],
];

it('lets scripts do what entrypoints usually do', async () => {
  const { logs, unsupported } = await asClient(
    script(HABITS.map(([command]) => command).join('\n'), { hostname: 'box' }),
  );
  expect(logs('test')).toEqual(HABITS.map(([, printed]) => printed));
  expect(unsupported).toEqual([]);
});

it('mounts files without changing the real ones', async () => {
  const source = scratch({ 'settings/a': 'mounted\n', outside: 'real\n' });
  symlinkSync(source, join(source, 'settings/link'));
  const volumes = [
    { target: '/etc/apt', source: join(source, 'settings') },
    { target: '/var/run/fixed', source: join(source, 'settings/a'), readOnly: true },
    { target: '/shared', source: join(source, 'settings/a'), shared: true },
  ];
  const text = `exec 2>/dev/null; id -un; echo /etc/apt/*; echo more >>/etc/apt/a; cat /etc/apt/a /run/fixed /usr/bin/given
    cat /etc/apt/link/outside || echo hidden; for f in /run/fixed /shared /new; do echo >$f || echo refused; done`;
  const more = { volumes, user: 'store', readOnly: true, files: { '/bin/given': 'given\n' } };
  const { logs, unsupported } = await asClient(script(text, more));
  expect(logs('test').join(' ')).toBe(
    'store /etc/apt/a /etc/apt/link mounted more mounted given hidden refused refused refused',
  );
  expect(JSON.stringify(unsupported)).toContain('changing /shared, which several services share');
  expect(readFileSync(join(source, 'settings/a'), 'utf8')).toBe('mounted\n');
});

it('a restart keeps the files of a container, and another image keeps only its volumes', async () => {
  const text = `mkdir -p /data; for f in /data/n /other /dev/shm/n /etc/hosts /etc/issue; do echo start >>$f; done; sync
    echo $(head -c4 /etc/issue) $(grep -hc start /data/n /other /dev/shm/n /etc/hosts) $(ls /app 2>/dev/null)
    trap 'echo stopped; exit' INT; sleep infinity & wait`;
  const unlisted = script(text, { upgradeTo: next, stopSignal: 'INT' });
  const { logs, verdict } = await run({
    services: { listed: { ...unlisted, volumes: [{ target: '/data' }] }, unlisted },
  });
  expect(verdict).toBe('passed');
  expect(logs('listed')).toEqual(['Debi 1 1 1 1', 'stopped', 'next 2 1 1 1 own', 'next 3 2 1 1 own']);
  expect(logs('unlisted').at(-1)).toBe('next 3 3 1 1 own');
});

describe('the first start', () => {
  const stamp = 'echo $((EPOCHSECONDS % 60))';
  const idle = (more: Partial<ImageProgram>) => script('sleep infinity', more);

  it('waits for health checks and jobs', async () => {
    const { logs, verdict } = await run({
      services: {
        last: script(`${stamp}; echo $(getent hosts The_Db); sleep infinity`, { dependsOn: { fill: 'completed' } }),
        db: script('sleep 3; touch up; sleep infinity', { healthCheck: ['ls', 'up'], aliases: ['the_db'] }),
      },
      jobs: {
        fill: script(`[ -e tried ] || { touch tried; exit 1; }; ${stamp}; sleep 5`, { dependsOn: { db: 'healthy' } }),
      },
    });
    expect([verdict, logs('db'), logs('fill')]).toEqual(['passed', [], ['4']]);
    expect(logs('last').slice(0, 2)).toEqual(['9', '10.0.0.2 The_Db']);
  });

  it.each<[string, SystemDefinition['services']]>([
    [
      "health check of a has exited with 2, after printing: ls: cannot access 'up'",
      { a: idle({ healthCheck: ['ls', 'up'] }) },
    ],
    ['b has no health check', { a: idle({ dependsOn: { b: 'healthy' } }), b: idle({}) }],
    ['form a cycle', { a: idle({ dependsOn: { b: 'started' } }), b: idle({ dependsOn: { a: 'started' } }) }],
    ['neither a service nor a job', { a: idle({ dependsOn: { b: 'started' } }) }],
    ['the image has no user nobody', { a: idle({ user: 'nobody' }) }],
    ['is not in its image', { a: idle({ entrypoint: ['cc'] }) }],
    ['mounts: cannot be combined with `image`', { a: { image, mounts: ['/usr'] } }],
    ['user: needs `image`', { a: { ...IDLE, user: 'root' } }],
    ['the only one on its host', { a: [idle({}), IDLE] }],
  ])('says that %s', (problem, services) => expect(run({ services, timeoutMs: 2_000 })).rejects.toThrow(problem));
});

it('a runbook sees the volumes of a container, and deploys a release that is another image', async () => {
  const volumes = [{ target: '/data' }, { target: '/etc/store.conf', source: 'store.conf' }];
  const text = 'echo $(head -c4 /etc/issue) $(cat /etc/store.conf) >>/data/starts; sleep infinity';
  const folder = projectOf(
    {
      services: { idle: IDLE, db: script(text, { volumes, init: true, dependsOn: { idle: 'started' } }) },
      operations: { platform: 'docker', services: { db: { releases: { v2: { image: next } } } } },
    },
    { 'store.conf': 'old' },
  );
  const steps = [
    "docker compose exec db sh -c 'cat /etc/store.conf; echo new >/etc/store.conf'",
    'sed -i s/db:v1/db:v2/ compose.yaml; docker compose up -d >/dev/null 2>&1; sleep 1',
    'echo; docker compose exec db cat /data/starts',
  ];
  const { out, err } = await inProcess(folder, 'shell', '--command', steps.join('\n'));
  expect(out, err).toBe('old\nDebi old\nnext new\n');
});

it('runs an adapter from an image', async () => {
  const forgetful = script(`while IFS=, read id rest; do echo "$id"',"result":null}'; done`);
  const workload = { kind: 'key-value', cas: false, clients: 1, adapter: forgetful } as const;
  const { verdict, reason } = await run({ services: { idle: IDLE }, workload, durationMs: 2_000 });
  expect([verdict, reason]).toEqual(['failed', expect.stringMatching(/linearizable|lost/i)]);
});

describe('etcd from a Compose file', () => {
  function project(): string {
    const folder = userProject({ '.env': `IMAGE=${image}` });
    cpSync(join(FIXTURES, 'etcd'), folder, { recursive: true });
    cpSync(join(FIXTURES, '../../../examples/etcd/adapter.ts'), join(folder, 'adapter.ts'));
    return folder;
  }

  it('boots after init', async () => {
    const folder = project();
    expect((await inProcess(folder, 'init')).out).toMatch(/nodes +n1, n2, n3\njobs +cluster_init/);
    const { code, out, err } = await inProcess(folder, 'boot');
    expect([code, out], err).toEqual([0, expect.stringContaining('cluster-init | OK')]);
  });

  it('passes the four incidents, and the gate finds its canary', { ...REPETITION, timeout: 900_000 }, () => {
    const { code, out, err } = firedrillIn(
      project(),
      'gate',
      '--verbose',
      '--config',
      'gate.config.mjs',
      '--policy',
      'gate.yaml',
      '--jobs',
      '1',
    );
    expect([code, out], out + err).toEqual([0, expect.stringContaining('no-fsync')]);
  });
});
