/** Finds the tools, and tries the rights that real runs need, before any program of the user's starts. */
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { UserError } from '../../plan/user-error.ts';
import { findBinary } from '../../programs/toolchain/binaries.ts';
import { NATIVE_PARTS } from '../../programs/toolchain/native-parts.ts';
import type { DiskKind, Tools } from './outcome.ts';

export const NATIVE_SOURCES = NATIVE_PARTS.sandbox.files.map((path) => basename(path));

const TRIAL_SECONDS = 120;
const ALLOW_NAMESPACES =
  'run it as root, or in a container with --privileged. Ubuntu from 23.10 on restricts user namespaces, so it needs root too';
const USE_MODEL = 'add --disk model, which needs neither root nor a loop device';

export interface Machine {
  readonly tools: Tools;
  readonly disk: DiskKind;
  /** An empty folder, on which each run mounts a tmpfs that only it sees. */
  readonly scratch: string;
}

export function requirePlatform(): void {
  if (process.platform === 'linux' && process.arch === 'x64') return;
  throw new UserError(
    `real runs need Linux on x86-64, and this is ${process.platform} on ${process.arch}`,
    'run the command in CI or over ssh on such a machine',
  );
}

function tool(name: string, variable: string, apt: string, dnf = apt): string {
  return findBinary({ title: name, names: [name], variable, folders: ['/usr/sbin', '/sbin'], packages: { apt, dnf } });
}

/** The words that run a command in new namespaces. It is killed after so many seconds, or when this process ends. */
export const inSandbox = (scratch: string, seconds: number, command: readonly string[]): string[] => [
  'sandbox',
  String(process.pid),
  String(seconds),
  scratch,
  ...command,
];

/** `work` is a new folder. Without `wanted`, root gets ext4. */
export function checkMachine(sandbox: string, work: string, wanted: DiskKind | undefined): Machine {
  const isRoot = process.geteuid!() === 0;
  const disk = wanted ?? (isRoot ? 'ext4' : 'model');
  if (disk === 'ext4' && !isRoot)
    throw new UserError('--disk ext4 needs root', 'run the command as root, or leave --disk out');
  const forExt4 = (name: string, variable: string, ...packages: [string, string?]): string =>
    disk === 'ext4' ? tool(name, variable, ...packages) : '';
  const tools: Tools = {
    sandbox,
    ip: tool('ip', 'FIREDRILL_IP', 'iproute2', 'iproute'),
    mkfs: forExt4('mkfs.ext4', 'FIREDRILL_MKFS', 'e2fsprogs'),
    mount: forExt4('mount', 'FIREDRILL_MOUNT', 'mount', 'util-linux'),
    umount: forExt4('umount', 'FIREDRILL_MOUNT', 'mount', 'util-linux'),
  };
  const scratch = join(work, 'scratch');
  mkdirSync(scratch);
  const attempt = (what: string, remedy: string, script: string): void => {
    const command = ['/bin/sh', '-ec', script, 'trial', scratch, tools.ip, tools.mkfs, tools.mount];
    const { status, stderr, error } = spawnSync(sandbox, inSandbox(scratch, TRIAL_SECONDS, command), {
      encoding: 'utf8',
    });
    if (error !== undefined)
      throw new UserError(
        `cannot run ${sandbox}: ${error.message}`,
        'set TMPDIR to a folder that is not mounted with noexec',
      );
    if (status !== 0) throw new UserError(`real runs need ${what}: ${stderr.trim()}`, remedy);
  };
  attempt('namespaces, and this machine does not allow them', ALLOW_NAMESPACES, ':');
  attempt(
    'virtual links and routing rules',
    'load the kernel module veth',
    '"$2" link add name host1 type veth peer name host2; "$2" rule add blackhole',
  );
  if (disk === 'ext4')
    attempt(
      'a loop device for ext4',
      USE_MODEL,
      'cd "$1"; : >image; "$3" -q -F image 4M; "$4" -n -t ext4 -o loop image .',
    );
  return { tools, disk, scratch };
}
