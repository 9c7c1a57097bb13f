import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { lstatSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt, succeeds } from '../../plan/attempt.ts';
import { cacheFolder } from '../../plan/cache-folder.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';

/** The path of a Unix socket has at most 103 bytes on macOS, and the folder's and the socket's own names take 60. */
const PARENT_LENGTH_MAX = 40;

/**
 * This shell waits until its standard input closes, which it does however this process ends. It then removes our folders,
 * and what we were writing to the cache. It does so several times, because servers and `initdb` may still be writing.
 */
const CLEANER = `read -r _; for _ in 1 2 3; do rm -rf "$1"* \${2:+"$2"/database-*."$3" "$2"/library-*."$3"}; sleep 1; done`;

const own: string[] = [];

/** A new temporary folder for a server. It is removed when this process ends, or after a power loss by the next one that asks. */
export function serverFolder(): string {
  const parent = tmpdir().length > PARENT_LENGTH_MAX ? '/tmp' : tmpdir();
  const prefix = `firedrill-${machineKey()}-`;
  try {
    if (own.length === 0) {
      removeStale(parent, prefix);
      cleanUpAtEnd(join(parent, `${prefix}${process.pid}-`));
    }
    own.push(mkdtempSync(join(parent, `${prefix}${process.pid}-`)));
  } catch (error) {
    throw new UserError(
      `cannot make a folder for a server in ${parent}: ${systemReason(error)}`,
      'set TMPDIR to a folder that may be written',
    );
  }
  return own.at(-1)!;
}

function cleanUpAtEnd(prefix: string): void {
  // A group of its own keeps Ctrl-C from ending it.
  const cleaner = spawn(
    '/bin/sh',
    ['-c', CLEANER, 'firedrill-cleaner', prefix, cacheFolder() ?? '', `${process.pid}`],
    {
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    },
  );
  cleaner.on('error', () => {}).unref();
  (cleaner.stdin as Socket | null)?.on('error', () => {}).unref();
  process.once('exit', () => own.forEach(remove));
}

/** Containers may share a temporary folder, and a process id means something only inside one of them. */
function machineKey(): string {
  // Only Linux has it.
  const namespace = attempt(() => readlinkSync('/proc/self/ns/pid'), '');
  return hash('sha256', hostname() + namespace).slice(0, 6);
}

function removeStale(parent: string, prefix: string): void {
  const uid = process.getuid?.();
  for (const name of readdirSync(parent)) {
    const pid = name.startsWith(prefix) ? Number.parseInt(name.slice(prefix.length), 10) : 0;
    if (!(pid > 0) || isRunning(pid)) continue;
    const status = lstatSync(join(parent, name), { throwIfNoEntry: false });
    if (status?.isDirectory() && (uid === 0 || status.uid === uid)) remove(join(parent, name));
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return Object(error).code !== 'ESRCH';
  }
}

function remove(folder: string): void {
  // The server may still be writing there. The shell above removes the rest.
  succeeds(() => rmSync(folder, { recursive: true, force: true, maxRetries: 2 }));
}
