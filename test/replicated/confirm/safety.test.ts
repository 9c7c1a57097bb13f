// Each attempt here aims at a server or a file that the test itself has made.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { type AddressInfo, createServer, type ListenOptions } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { attempt } from '../../../src/plan/attempt.ts';
import { nativePart } from '../../../src/programs/toolchain/compile.ts';
import { checkMachine } from '../../../src/replicated/confirm/preflight.ts';
import { playSeries } from '../../../src/replicated/confirm/series.ts';
import { scratch } from '../../support/scratch.ts';
import { add, hostOf, IS_ROOT, logOf, needExt4, needsNamespaces, projectWith, repeat, withoutRoot } from './kit.ts';

needsNamespaces();

const PROBING = {
  'node.mjs': "await import('./probe.mjs'); await import('./server.mjs');",
  'probing-adapter.mjs': "import './probe.mjs'; export * from './adapter.mjs';",
  'kept.txt': 'kept',
  'sub/kept.txt': 'kept',
  'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
    const { PORT, PROJECT, MOUNTED, OUTSIDE } = process.env;
    const program = (entry) => ({ entry, env: { PORT, PROJECT, MOUNTED, OUTSIDE }, mounts: [MOUNTED] });
    export default defineSystem({
      name: 'one-set',
      services: { n1: program('node.mjs') },
      setup: { ...program(), entry: 'probe.mjs' },
      workload: { kind: 'set', adapter: program('probing-adapter.mjs'), clients: 1 },
    });`,
  'bin/sudo': '#!/bin/sh\n: > "$PROJECT/temporary/sudo-was-run"\n',
};

/** Anybody may write to it, so only the sandbox can stop a program. */
function open(path: string): string {
  chmodSync(path, 0o777);
  return path;
}

async function listener(address: ListenOptions, visits: string[]): Promise<number> {
  const server = createServer((socket) => visits.push(JSON.stringify(address)) && socket.destroy()).listen(address);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

it.for(['with root', 'without root'])(
  'nodes, adapters and setup steps reach no server and no file of the machine, %s',
  async (how) => {
    if (how === 'with root') needExt4();
    const user = how === 'with root' ? {} : withoutRoot();
    const hosts = [
      hostOf('n1', 1, 'node.mjs'),
      hostOf('workload-1', 2, 'probing-adapter.mjs'),
      hostOf('setup', 3, 'probe.mjs'),
    ];
    const project = await projectWith({ hosts }, PROBING);
    const [mounted, outside, visits] = [open(scratch()), open(scratch()), [] as string[]];
    for (const path of ['kept.txt', 'sub', 'bin/sudo']) open(join(project, path));
    execFileSync('mkfifo', ['-m', '666', join(project, 'sub/pipe')]);
    const port = await listener({ host: '127.0.0.1', port: 0 }, visits);
    for (const folder of [join(project, 'sub'), mounted, outside])
      await listener({ path: join(folder, 'service.sock'), writableAll: true }, visits);
    const env = {
      PORT: `${port}`,
      PROJECT: project,
      MOUNTED: mounted,
      OUTSIDE: outside,
      PATH: `${project}/bin:${process.env['PATH']}`,
    };

    const { out, err } = await repeat(project, [], { env, ...user }).ended;

    expect(out + err).toContain('no check failed');
    const probes = [...logOf(project).matchAll(/prints probe (.*)/g)].map(([, json]) => JSON.parse(json!));
    expect(probes.map(({ name }) => name).sort()).toEqual(['n1', 'setup', 'workload-1']);
    for (const { name: _, ...found } of probes)
      expect(found).toEqual({
        loopback: 'ECONNREFUSED',
        socketInProject: 'EACCES',
        socketInMount: 'EACCES',
        socketOutside: 'ENOENT',
        pipeInProject: 'EACCES',
        projectFile: 'EROFS',
        projectFolder: 'EROFS',
        realProject: 'ENOENT',
        mounted: 'EROFS',
        outside: 'ENOENT',
        ownDisk: 'ok',
        // So /proc/sys is read-only too.
        writableMounts: ['/'],
        devices: ['fd', 'full', 'null', 'random', 'shm', 'stderr', 'stdin', 'stdout', 'urandom', 'zero'],
        // Only CAP_DAC_OVERRIDE and CAP_NET_BIND_SERVICE. Clocks, mounts and firewalls need others.
        capabilities: ['0000000000000402', '0000000000000402', '1'],
        links: ['eth0'],
      });
    expect(visits).toEqual([]);
    expect(readFileSync(join(project, 'kept.txt'), 'utf8')).toBe('kept');
    expect(
      ['new.txt', 'values', 'sub/new.txt', 'temporary/sudo-was-run'].filter((name) => existsSync(join(project, name))),
    ).toEqual([]);
    expect([...readdirSync(mounted), ...readdirSync(outside)]).toEqual(['service.sock', 'service.sock']);
  },
);

describe('a run that is under way', () => {
  const read = (path: string): string => attempt(() => readFileSync(path, 'utf8'), '');
  const pids = (): string[] => readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const networkOf = (pid: string): string => attempt(() => readlinkSync(`/proc/${pid}/ns/net`), '');
  const loopDevicesOf = (project: string): string[] =>
    readdirSync('/sys/block')
      .map((name) => read(`/sys/block/${name}/loop/backing_file`))
      .filter((file) => file.includes(project));
  const childrenOf = (pid: string): string[] => read(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean);
  const descendantsOf = (pid: string): string[] => childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)]);
  const commandOf = (pid: string): string => read(`/proc/${pid}/cmdline`);
  /** The second request comes after an hour. */
  const ENDLESS = { steps: [...add(1, 0), ...add(2, 3_600_000_000)] };
  const disk = IS_ROOT && existsSync('/dev/loop-control') ? 'ext4' : 'model';

  /** Waits until the node runs, and returns a check that nothing of the run is left. */
  async function whenUp(project: string, parent: number): Promise<{ pids: string[]; isGone(): Promise<void> }> {
    const own = (): string[] => descendantsOf(`${parent}`);
    await expect
      .poll(() => ['server.mjs', 'adapter.mjs'].every((name) => own().some((pid) => commandOf(pid).includes(name))))
      .toBe(true);
    const started = own().filter((pid) => networkOf(pid) !== networkOf('self'));
    const networks = new Set(started.map(networkOf).filter(Boolean));
    expect(networks.size).toBe(3);
    expect(loopDevicesOf(project)).toHaveLength(disk === 'ext4' ? 1 : 0);
    expect(read('/proc/self/mounts')).not.toContain(project);
    const left = (): string[] => [
      ...started.filter((pid) => networks.has(networkOf(pid))),
      ...pids().filter((pid) => commandOf(pid).includes(project)),
      ...loopDevicesOf(project),
    ];
    return { pids: started, isGone: () => expect.poll(left).toEqual([]) };
  }

  it.for(['SIGKILL', 'SIGINT'] as const)(
    'has routes only to its own hosts, and leaves nothing after %s',
    async (signal) => {
      const settings = (): string[] =>
        ['/proc/sys/net/ipv4/ip_forward', '/proc/sys/kernel/hostname', '/proc/net/route'].map(read);
      const [project, before] = [await projectWith(ENDLESS), settings()];
      const { child, ended } = repeat(project, ['--disk', disk]);
      const run = await whenUp(project, child.pid!);

      const router = run.pids.find((pid) => commandOf(pid).includes('play.mjs'))!;
      const routes = read(`/proc/${router}/net/route`)
        .trim()
        .split('\n')
        .slice(1)
        .map((line) => line.split('\t'));
      // The destinations 10.0.0.1 and 10.0.0.2, each with a mask of all bits.
      expect(routes.map((fields) => `${fields[1]}/${fields[7]}`).sort()).toEqual([
        '0100000A/FFFFFFFF',
        '0200000A/FFFFFFFF',
      ]);
      expect(routes.map(([link]) => link).sort()).toEqual(['host1', 'host2']);
      expect(settings()).toEqual(before);

      child.kill(signal);
      await ended;
      await run.isGone();
    },
  );

  it('leaves nothing after an error', async () => {
    const project = await projectWith(ENDLESS);
    const { child, ended } = repeat(project, ['--disk', disk]);
    const run = await whenUp(project, child.pid!);
    process.kill(Number(run.pids.findLast((pid) => commandOf(pid).includes('/app/adapter.mjs'))), 'SIGKILL');
    const { code, out } = await ended;
    expect(out).toContain('could not be made: the adapter adapter.mjs ends with exit code 137');
    expect(out).toContain('NOT CONFIRMED: no real run could be made.');
    expect(code).toBe(2);
    await run.isGone();
  });

  const BLOCKING = { 'firedrill.config.mjs': 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);' };

  it.for(['waits', 'is blocked'])('ends at its time limit if it %s', async (how) => {
    const project = await projectWith(ENDLESS, how === 'waits' ? {} : BLOCKING);
    const work = join(project, 'temporary');
    const machine = checkMachine(nativePart('sandbox', work), work, disk);
    const folder = join(project, 'repeat');
    const schedule = JSON.parse(read(join(folder, 'schedule.json')));
    const cwd = process.cwd();
    process.chdir(project);
    const series = playSeries({ folder, schedule, machine, runs: 1, controls: 1, jobs: 1, seconds: 2 }, () => {});
    process.chdir(cwd);
    expect((await series).map(({ outcome }) => outcome.error)).toEqual(['it was not over after 2 s']);
    await expect
      .poll(() => [...pids().filter((pid) => commandOf(pid).includes(project)), ...loopDevicesOf(project)])
      .toEqual([]);
  });
});

describe('before anything starts', () => {
  const TELLING = {
    'firedrill.config.mjs': "import { writeFileSync } from 'node:fs'; writeFileSync('temporary/started', '');",
  };

  it('a missing tool is reported with its package', async () => {
    const project = await projectWith({}, TELLING);
    const { code, err } = await repeat(project, [], { env: { FIREDRILL_IP: join(project, 'absent') } }).ended;
    expect(err).toMatch(/ip is not there\n {2}remedy: .*iproute/);
    expect([code, existsSync(join(project, 'temporary/started'))]).toEqual([64, false]);
  });

  it('a missing right is reported with its remedy', async () => {
    const project = await projectWith({}, TELLING);
    // A user who has no number in the present namespace can make no further one.
    const words = ['--user', process.execPath, 'repeat/run.mjs', '--project', '.'];
    const child = spawn('unshare', words, {
      cwd: project,
      env: { PATH: process.env['PATH'], TMPDIR: join(project, 'temporary') },
      ...withoutRoot(),
    });
    const [err, [code]] = await Promise.all([child.stderr!.toArray(), once(child, 'close')]);
    expect(err.join('')).toMatch(/real runs need namespaces.*\n {2}remedy: run it as root/);
    expect([code, existsSync(join(project, 'temporary/started'))]).toEqual([64, false]);
  });
});
