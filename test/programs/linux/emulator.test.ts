// @module-tag always

// `npm run test:all` also runs other test files of Linux programs in the emulator, in the part `emulated` of .ci/parts.sh.
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { attempt } from '../../../src/plan/attempt.ts';
import { unlessUserError } from '../../../src/plan/user-error.ts';
import { CALL_NUMBERS } from '../../../src/programs/linux/tracing/call-names.ts';
import { findEmulator } from '../../../src/system/programs/emulator-parts.ts';
import { inProcess } from '../../support/in-process.ts';
import { isInstalled, missing } from '../../support/programs.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';
import { failureIn, projectFailingBy } from './debug/kit.ts';
import { compiled, IDLE } from './kit.ts';
import { lightKvStore } from './kv-store.ts';

const MAIN = join(import.meta.dirname, '../../../src/cli/main.ts');
const TIME = { timeout: 600_000 };
const CRASH = { strikes: [{ fault: 'process.crash', host: 'n1', atMs: 100 }] };

const root = compiled({ forbid: ['forbid.c'], adapter: ['kv-adapter.c'], kv: ['-g', '-static', '-DSKIPS=0', 'kv.c'] });
const hasQemu = isInstalled('qemu-system-x86_64');
const hasEmulator = hasQemu && unlessUserError(findEmulator, undefined) !== undefined;
if (hasQemu && !hasEmulator) missing.add('a kernel for QEMU');

/** Runs a command line of firedrill, behind a seccomp filter if a system call is `forbidden`. */
function firedrill(cwd: string, line: string, variables: object = {}, forbidden = '') {
  const filter = forbidden ? [join(root, 'forbid'), `${CALL_NUMBERS.get(forbidden)}`] : [];
  const [file = '', ...words] = [...filter, process.execPath, MAIN, ...line.split(' ')];
  const env = { ...process.env, FIREDRILL_EMULATE: '', ...variables };
  return spawnSync(file, words, { cwd, env, encoding: 'utf8' });
}

/** The command lines of the processes that have inherited a variable with this value. */
function processesWith(mark: string): string[] {
  const read = (folder: string, name: string): string => attempt(() => readFileSync(join(folder, name), 'utf8'), '');
  const marked = globSync('/proc/[0-9]*').filter((folder) => read(folder, 'environ').includes(mark));
  return marked.map((folder) => read(folder, 'cmdline').replaceAll('\0', ' '));
}

const expectNoneLeft = (mark: string): Promise<void> => expect.poll(() => processesWith(mark)).toEqual([]);

it('where tracing is forbidden and the emulator is missing, the error has both remedies', () => {
  const folder = projectFailingBy('n1', { services: { n1: IDLE } });
  const variables = { FIREDRILL_QEMU: '/nowhere', FIREDRILL_KERNEL: MAIN };
  const { status, stderr } = firedrill(folder, 'boot', variables, 'personality');
  expect(stderr).toMatch(/is forbidden.*QEMU is not there.*no readable Linux kernel.*seccomp=unconfined/s);
  expect(stderr).toMatch(/To emulate: .*qemu-system-x86.*apt-get download .*linux-image-cloud-amd64.* && dpkg -x /s);
  expect(status).toBe(64);
});

describe.runIf(hasEmulator)('in the emulator', () => {
  it('a container that forbids tracing replays a failure with its hash, and says why it is slow', TIME, async () => {
    const folder = projectFailingBy('n1', { ...lightKvStore(root, 'kv'), faults: [], ...CRASH });
    const [hash, mark] = [await failureIn(folder), randomUUID()];
    // With this call, the local tracer has started a process before it fails.
    const { status, stdout, stderr } = firedrill(folder, 'replay', { MARK: mark }, 'process_vm_readv');
    expect(stdout, stderr).toContain(`FAILED again, and exactly reproduced: hash ${hash}`);
    expect(stderr.match(/.*QEMU.*/g)).toEqual([expect.stringContaining('because this container or machine forbids')]);
    expect(status).toBe(1);
    await expectNoneLeft(mark);
  });

  it('SIGKILL during the boot leaves no QEMU behind', TIME, async () => {
    const [cwd, mark] = [projectFailingBy('n1', { services: { n1: IDLE } }), randomUUID()];
    const child = spawn(process.execPath, [MAIN, 'boot', '--emulate'], { cwd, env: { ...process.env, MARK: mark } });
    onTestFinished(() => void child.kill('SIGKILL'));
    await expect.poll(() => processesWith(mark)).toContainEqual(expect.stringMatching(/^\S*qemu-system-x86_64 /));
    child.kill('SIGKILL');
    await expectNoneLeft(mark);
  });

  it('workers give the hashes of traced runs, and a search names CI', { ...REPETITION, ...TIME }, async () => {
    const folder = userProject({
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
        export default defineSystem(${JSON.stringify(lightKvStore(root, 'kv'))});`,
    });
    const line = 'run kv-swarm --seeds 1..2 --jobs 2 --json';
    const hashes = (text: string): string[] | null => text.match(/"traceHash": ?"\w+"/g);
    const traced = hashes((await inProcess(folder, ...line.split(' '))).out);
    expect(traced).toHaveLength(2);
    expect(hashes(firedrill(folder, `${line} --emulate`).stdout)).toEqual(traced);
    expect(firedrill(folder, 'explore --seeds 1 --jobs 1 --emulate').stderr).toContain('CI on x86-64 is the place');
  });

  it('the machine has no network, and a step through `pause` takes one instruction', { ...REPETITION, ...TIME }, () => {
    const source = (path: string): string => JSON.stringify(join(MAIN, '../..', path));
    const script = `
      const { tracer } = await import(${source('system/programs/tracer.ts')});
      const { REGISTER, Tracee } = await import(${source('programs/linux/tracing/tracee.ts')});
      const tracee = Tracee.spawn(tracer());
      const at = tracee.perform('mmap', 0, 4096, 5, 0x22, -1, 0);
      tracee.memory.patch(at, Buffer.from('f3909090', 'hex'));
      tracee.set(REGISTER.rip, at);
      tracee.step();
      const devices = tracee.control.procFile('net/dev').match(/\\w+(?=:)/g);
      console.log(devices.join(), tracee.get(REGISTER.rip) - at, tracee.memory.peek(at, 2).toString('hex'));`;
    const options = { env: { ...process.env, FIREDRILL_EMULATE: '1' }, encoding: 'utf8' } as const;
    const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], options);
    expect(stdout, stderr).toBe('lo 2 f390\n');
  });

  it('an emulator that ends at once is reported with its last words', REPETITION, () => {
    const qemu = join(scratch(), 'qemu');
    writeFileSync(qemu, '#!/bin/sh\necho "unknown option" >&2\n', { mode: 0o755 });
    const folder = projectFailingBy('n1', { services: { n1: IDLE } });
    const { status, stderr } = firedrill(folder, 'boot --emulate', { FIREDRILL_QEMU: qemu });
    expect(stderr).toMatch(/the emulator has ended while it booted .*unknown option.*QEMU 7.2 or later/s);
    expect(status).toBe(64);
  });
});
