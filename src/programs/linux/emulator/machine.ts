/** Starts QEMU with a machine that has one processor, memory and two serial ports. It has no network and no disk. */
import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, readSync, writeFileSync, writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { UserError } from '../../../plan/user-error.ts';
import { initialFiles } from './kernel.ts';
import type { Port } from './link.ts';

/** The real paths of what the machine is made of. */
export interface Parts {
  readonly qemu: string;
  readonly kernel: string;
  readonly server: string;
}

/** A boot takes seconds. A kernel that hangs must not make firedrill wait for ever. */
const [BOOT_MS_MAX, BOOT_POLL_MS] = [600_000, 20];
const LAST_LINES = 3;
const [LIFELINE_FD, INITIAL_FILES_FD] = [3, 4];

/**
 * The shell becomes QEMU, and leaves a child that waits for the end of a pipe from firedrill. That ends even after SIGKILL, and
 * the child then kills its process group, which has only these two.
 */
const WITH_LIFELINE = `(read _ <&${LIFELINE_FD}; kill -KILL 0) </dev/null >/dev/null 2>&1 & exec "$@" ${LIFELINE_FD}<&-`;

// biome-ignore format: a table
const KERNEL_OPTIONS = [
  'console=ttyS0', 'quiet', 'panic=-1', 'reboot=t',
  // These save time at the boot, or at each switch between the server and a program.
  'mitigations=off', 'cryptomgr.notests', 'init_on_alloc=0', 'nokaslr', 'nohz=off', 'highres=off',
  // On a busy machine the kernel would take its clocks for broken.
  'tsc=reliable', 'no_timer_check', 'nowatchdog',
];

// biome-ignore format: a table
const optionsFor = (kernel: string): string[] => [
  '-no-user-config', '-nodefaults', '-nic', 'none', '-display', 'none', '-no-reboot',
  '-accel', 'tcg,tb-size=1024', '-machine', 'q35,sata=off,smbus=off', '-m', '4G',
  // This model has every feature of the processor that programs see.
  '-cpu', 'EPYC-Rome,check=off',
  '-kernel', kernel, '-initrd', `/dev/fd/${INITIAL_FILES_FD}`, '-append', KERNEL_OPTIONS.join(' '),
  '-chardev', 'file,id=console,path=/dev/stderr,append=on', '-serial', 'chardev:console',
  '-chardev', 'stdio,id=link,signal=off',
  '-device', 'virtio-serial-pci,max_ports=2,ioeventfd=off', '-device', 'virtserialport,chardev=link,nr=1',
];

/** Node can wait for a named pipe without its event loop, which does not turn during a run. */
function namedPipe(path: string): { reading: number; writing: number } {
  execFileSync('mkfifo', ['-m', '600', path]);
  // Opening one end alone would wait for the other.
  const both = openSync(path, 'r+');
  const ends = { reading: openSync(path, 'r'), writing: openSync(path, 'w') };
  closeSync(both);
  return ends;
}

export class Machine implements Port {
  private readonly kernel: string;
  private readonly toServer: number;
  private readonly fromServer: number;
  /** What QEMU and the kernel print. */
  private readonly log: number;
  /** Reads the same pipe without waiting. It is closed after the first answer. */
  private whileBooting: number | undefined;

  /** The files that it makes in `folder` may be removed at once. */
  constructor({ qemu, kernel, server }: Parts, folder: string) {
    const [input, output] = [namedPipe(join(folder, 'input')), namedPipe(join(folder, 'output'))];
    writeFileSync(join(folder, 'initrd'), initialFiles(kernel, readFileSync(server)));
    const initrd = openSync(join(folder, 'initrd'), 'r');
    this.kernel = kernel;
    this.toServer = input.writing;
    this.fromServer = output.reading;
    this.whileBooting = openSync(join(folder, 'output'), constants.O_RDONLY | constants.O_NONBLOCK);
    this.log = openSync(join(folder, 'log'), 'a');
    // In a process group of its own, it does not get the Ctrl-C that is meant for firedrill or gdb.
    const child = spawn('/bin/sh', ['-c', WITH_LIFELINE, 'sh', qemu, ...optionsFor(kernel)], {
      stdio: [input.reading, output.writing, this.log, 'pipe', initrd],
      detached: true,
    });
    // A failed start shows as the end of the pipe.
    child.on('error', () => {}).unref();
    (child.stdio[LIFELINE_FD] as Socket | undefined)?.unref();
    for (const fd of [input.reading, output.writing, initrd]) closeSync(fd);
  }

  write(bytes: Buffer, length: number): void {
    try {
      for (let done = 0; done < length;) done += writeSync(this.toServer, bytes, done, length - done);
    } catch (error) {
      throw Object(error).code === 'EPIPE' ? this.failure('has ended') : error;
    }
  }

  read(bytes: Buffer, at: number): number {
    const count =
      this.whileBooting === undefined
        ? readSync(this.fromServer, bytes, at, bytes.length - at, null)
        : this.readFirst(this.whileBooting, bytes);
    if (count === 0) throw this.failure('has ended');
    return count;
  }

  private readFirst(fd: number, bytes: Buffer): number {
    const never = new Int32Array(new SharedArrayBuffer(4));
    for (let waitedMs = 0; waitedMs < BOOT_MS_MAX; waitedMs += BOOT_POLL_MS) {
      const count = attempt(() => readSync(fd, bytes), undefined);
      if (count === 0) return 0;
      if (count !== undefined) {
        closeSync(fd);
        this.whileBooting = undefined;
        return count;
      }
      Atomics.wait(never, 0, 0, BOOT_POLL_MS);
    }
    throw this.failure(`has not answered within ${BOOT_MS_MAX / 1_000} s`);
  }

  private failure(what: string): UserError {
    const lines = readFileSync(`/proc/self/fd/${this.log}`, 'utf8').split(/[\r\n]+/);
    const last = lines.filter(Boolean).slice(-LAST_LINES);
    const said = last.map((line) => `\n    ${line}`).join('');
    if (this.whileBooting === undefined)
      return new UserError(
        `the emulator ${what}; this says nothing about the system under test${said}`,
        'run the command again; if QEMU was killed for want of memory, give it more, or lower --jobs',
      );
    return new UserError(
      `the emulator ${what} while it booted ${this.kernel}${said}`,
      "use QEMU 7.2 or later, and set FIREDRILL_KERNEL to the folder of one of Debian's kernels for clouds, with its modules",
    );
  }
}
