// What the scripts beside this file share. They start real servers on loopback, and use nothing of the simulation.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const PATIENCE_MS = 180_000;
const cleanups = [];

export function start([program, ...args], options = {}) {
  const child = spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const server = {
    pid: child.pid,
    log: '',
    hasEnded: false,
    async stop(signal = 'SIGKILL') {
      child.kill(signal);
      await closed;
    },
  };
  const closed = once(child, 'close').then(() => (server.hasEnded = true));
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (server.log += text));
  cleanups.push(server.stop);
  return server;
}

/** Repeats an attempt until it neither throws nor returns false. */
export async function until(what, attempt, everyMs = 200) {
  let cause;
  for (const endMs = Date.now() + PATIENCE_MS; Date.now() < endMs; await sleep(everyMs)) {
    try {
      const result = await attempt();
      if (result !== false) return result;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`gave up waiting for ${what}`, { cause });
}

/** The options with which strace kills a process just before it makes this system call on this file. */
export const killBefore = (name, file) => ['-f', '-P', file, `--trace=${name}`, `--inject=${name}:signal=KILL`];

/** Attaches strace to a running server, and returns strace's process. */
export async function tracing(server, options) {
  const tracer = start(['strace', ...options, '-p', `${server.pid}`]);
  await until('strace', () => tracer.log.includes('attached'), 10);
  return tracer;
}

/** Mounts a tmpfs of 4 MiB. That needs root, or `unshare -rm` before the script. */
export function smallDisk(folder) {
  const filler = join(folder, 'filler');
  mkdirSync(folder, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m,mode=700', 'tmpfs', folder]);
  cleanups.push(() => execFileSync('umount', [folder]));
  return {
    fill({ leftBytes = 0 } = {}) {
      try {
        writeFileSync(filler, Buffer.alloc(5 << 20));
      } catch (error) {
        if (error.code !== 'ENOSPC') throw error;
      }
      truncateSync(filler, statSync(filler).size - leftBytes);
    },
    free: () => rmSync(filler),
  };
}

/** Mounts a new image with a real file system, such as ext4, and its default options. That needs root. */
export function imageDisk(folder, fileSystem) {
  const [image, copy] = [`${folder}.img`, `${folder}.copy`];
  const mount = () => execFileSync('mount', ['-o', 'loop', image, folder]);
  const unmount = () => execFileSync('umount', [folder]);
  mkdirSync(folder, { recursive: true });
  execFileSync('truncate', ['--size=1G', image]);
  execFileSync(`mkfs.${fileSystem}`, ['-q', image]);
  mount();
  cleanups.push(unmount);
  return {
    /** Keeps all that Linux has sent to the device, and nothing else. Kill the disk's server first. */
    losePower() {
      // If Linux writes during a copy, that copy shows no single moment.
      let before;
      do {
        before = statSync(image).mtimeMs;
        execFileSync('cp', [image, copy]);
      } while (statSync(image).mtimeMs !== before);
      unmount();
      renameSync(copy, image);
      mount();
    },
  };
}

/** Runs the named cases, or all. Each gets an empty folder, and returns whether the defect showed and what it saw. */
export async function runCases(cases, names) {
  if (names.some((name) => !Object.hasOwn(cases, name))) {
    console.error(`the cases are ${Object.keys(cases).join(', ')}`);
    process.exit(64);
  }
  for (const name of names.length > 0 ? names : Object.keys(cases)) {
    const folder = mkdtempSync(join(tmpdir(), 'firedrill-real-'));
    try {
      const [hasShown, seen] = await cases[name](folder);
      console.log(`${name}: ${hasShown ? 'REPEATED' : 'not repeated'}: ${seen}`);
    } catch (error) {
      console.log(`${name}: undecided: ${error.message} ${error.cause ?? ''}`);
      process.exitCode = 2;
    }
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
    rmSync(folder, { recursive: true });
  }
}
