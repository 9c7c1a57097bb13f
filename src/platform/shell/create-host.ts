import { BUILTINS } from './builtins/table.ts';
import { BulkFile, LinkNode, ProgramFolder, SpecialNode } from './kernel/file-nodes.ts';
import { FileProblem } from './kernel/file-problem.ts';
import { FileTree } from './kernel/file-tree.ts';
import type { Kernel } from './kernel/kernel.ts';
import { Device, Outlet } from './kernel/open-file.ts';
import { INTERPRETER } from './language/execute.ts';
import { OWN_PROCESS, showOwnProcess } from './language/own-process.ts';
import type { Command, ShellHost } from './language/shell.ts';
import { ESSENTIAL_PROGRAMS } from './language/unoffered.ts';
import { PROGRAMS } from './programs/table.ts';
import { Memo } from './text/memo.ts';

/** What a simulated host is made of. */
export interface HostOptions {
  readonly name: string;
  readonly kernel: Kernel;
  /** Wall clock in ms since 1970. */
  readonly wallMs: () => number;
  /** A fresh unsigned 32-bit draw. */
  readonly draw32: () => number;
  /** Programs beside the ordinary ones, or in their place. */
  readonly programs?: ReadonlyMap<string, Command>;
  /** Shared by the hosts of a run: what was parsed once is known to all. */
  readonly memo?: Memo;
}

const FOLDERS: readonly string[] = [
  '/dev',
  '/etc',
  '/home',
  '/opt',
  '/mnt',
  '/proc/self',
  '/run/lock',
  '/srv',
  '/usr/local/bin',
  '/var/backups',
  '/var/lib',
  '/root',
  '/tmp',
  '/usr/bin',
  '/var/log',
  '/var/tmp',
];
/** Users and groups of Debian, and of the packages that simulated systems run. */
const USERS =
  'root daemon bin sys adm backup www-data nobody nogroup staff sudo users docker postgres redis clickhouse';
const OS_RELEASE = `PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"
NAME="Debian GNU/Linux"
VERSION_ID="12"
VERSION="12 (bookworm)"
VERSION_CODENAME=bookworm
ID=debian
`;

const RANDOM_BYTES = 512;

/** A host with the folders and devices of a fresh Debian. */
export function createHost(options: HostOptions): ShellHost {
  const { name, kernel, wallMs, draw32, programs, memo = new Memo() } = options;
  const files = new FileTree(wallMs);
  for (const path of FOLDERS) files.makeFolders(path);
  files.get('/tmp').mode = 0o1777;
  const device = (fill?: () => string): SpecialNode => new SpecialNode(wallMs(), () => new Device(fill));
  const random = (): string => Array.from({ length: RANDOM_BYTES }, () => String.fromCharCode(draw32() & 255)).join('');
  files.put('/dev/null', device());
  files.put(
    '/dev/zero',
    device(() => '\0'.repeat(RANDOM_BYTES)),
  );
  files.put('/dev/urandom', device(random));
  files.put('/dev/random', device(random));
  files.put('/dev/full', new SpecialNode(wallMs(), () => new Outlet(noSpace)));
  files.put('/var/run', new LinkNode(wallMs(), '/run'));
  files.put('/var/lock', new LinkNode(wallMs(), '/run/lock'));
  files.write('/etc/hostname', `${name}\n`);
  files.write('/etc/os-release', OS_RELEASE);
  files.write('/proc/version', 'Linux version 6.1.0-18-amd64\n');
  for (const path of OWN_PROCESS.keys()) files.put(path, new BulkFile(wallMs(), 0));
  const all = programs === undefined ? PROGRAMS : new Map([...PROGRAMS, ...programs]);
  files.put('/usr/bin', new ProgramFolder(wallMs(), all, ESSENTIAL_PROGRAMS));
  files.put('/bin', new LinkNode(wallMs(), 'usr/bin'));
  return {
    name,
    users: new Set(USERS.split(' ')),
    kernel,
    files,
    programs: all,
    builtins: BUILTINS,
    interpreter: INTERPRETER,
    memo,
    locks: new Map(),
    wallMs,
    draw32,
    showOwnProcess,
  };
}

function noSpace(): never {
  throw new FileProblem('No space left on device', 'write error');
}
