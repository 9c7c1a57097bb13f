import { getSystemErrorName } from 'node:util';
import { UserError } from '../../plan/user-error.ts';
import { CallFailure, fail, LimitReached, SIGNAL } from './abi.ts';
import { isSameContainer } from './container/pids.ts';
import { FLAG } from './files/open-file.ts';
import { findExisting, isExecutable } from './files/paths.ts';
import { Output, Pipe, PipeEnd } from './files/pipe.ts';
import type { Tree } from './files/tree.ts';
import type { LinuxHost } from './host.ts';
import { Scheduler } from './scheduler.ts';
import type { Launch, Started, Surroundings } from './surroundings.ts';
import { execute } from './tasks/exec.ts';
import { Job } from './tasks/job.ts';
import { addProcess, closeJob, cutOffJob, killJob } from './tasks/lifetime.ts';
import { SI, send, signalOf } from './tasks/signals.ts';
import { INIT_PID, type Process } from './tasks/tasks.ts';
import type { Addon } from './tracing/addon.ts';

/** An executable, with what it may see of the real machine. */
export interface Executable {
  readonly addon: Addon;
  readonly tree: Tree;
  /** As the program sees it. A name is looked up in the program's PATH. */
  readonly path: string;
  readonly cores: number;
  /** Gets the host before the program starts there. */
  readonly onHost: (host: LinuxHost) => void;
}

const WHY_NOT: Readonly<Record<string, readonly [problem: string, remedy: string]>> = {
  ENOENT: [
    'it, or the interpreter or loader that it names, does not exist on its host',
    'check its first line, and list folders outside the system and the project under `mounts`',
  ],
  EACCES: ['it is not an executable file', 'make it executable with chmod +x'],
  ENOEXEC: [
    'it is neither a binary for Linux on x86-64 nor a script that begins with #!',
    'build it for linux/amd64, or put its interpreter first in `command`',
  ],
};
const NOT_IN_IMAGE = [
  'it, or the interpreter or loader that it names, is not in its image',
  'check the entrypoint, the command, the health check and PATH; programs of this machine are not available there',
] as const;

const hosts = new WeakMap<Surroundings, LinuxHost>();

/** Returns the end of its standard input that stays outside. */
function openStreams(host: LinuxHost, { descriptors, job: { launch } }: Process): PipeEnd {
  const pipe = new Pipe(host.nextId());
  // A parent in Node keeps no queue of its own.
  pipe.capacity = Number.MAX_SAFE_INTEGER;
  descriptors.add(new PipeEnd(pipe, FLAG.O_RDONLY), 0);
  for (const fd of [1, 2] as const)
    descriptors.add(new Output(host.nextId(), (bytes) => launch.onOutput(fd, bytes)), 0);
  const input = new PipeEnd(pipe, FLAG.O_WRONLY).hold();
  if (!launch.hasInput) input.release();
  return input;
}

function inPath(host: LinuxHost, process: Process, name: string): string {
  const candidates = (process.job.launch.env['PATH'] ?? '').split(':').map((folder) => `${folder || '.'}/${name}`);
  const isProgram = (path: string): boolean => {
    try {
      const found = findExisting({ host, process }, path);
      return found.entry.status.kind === 'file' && isExecutable(process, found);
    } catch (error) {
      if (error instanceof CallFailure) return false;
      throw error;
    }
  };
  return candidates.find(isProgram) ?? fail('ENOENT');
}

/** A program that joins a running container, such as a health check, is an ordinary process there. */
function addFirstProcess(host: LinuxHost, job: Job): Process {
  const { container } = job;
  const isRunning = [...host.processes.values()].some((each) => isSameContainer(job, each.job));
  if (container === undefined || isRunning) return addProcess(host, job, null);
  container.prepareDisk();
  const { hasInit, pod } = container.options;
  const process = addProcess(host, job, null, hasInit || pod?.hasPidOne === false ? host.nextPid() : INIT_PID);
  job.initPid = hasInit ? 0 : process.pid;
  return process;
}

function executeFirst(host: LinuxHost, process: Process, path: string): void {
  const { argv, env } = process.job.launch;
  const variables = Object.entries(env).map(([name, value]) => Buffer.from(`${name}=${value}`));
  const who = `${argv[0]} on ${host.surroundings.machine.name}`;
  try {
    execute(
      host,
      process,
      path.includes('/') ? path : inPath(host, process, path),
      argv.map((word) => Buffer.from(word)),
      variables,
    );
  } catch (error) {
    if (error instanceof LimitReached) host.surroundings.conditions.giveUp(`${who} ${error.message}`);
    else if (error instanceof CallFailure) {
      const errno = getSystemErrorName(error.result);
      const why = errno === 'ENOENT' && process.job.container ? NOT_IN_IMAGE : WHY_NOT[errno];
      const [problem, remedy] = why ?? [errno, 'check `command`'];
      throw new UserError(`cannot start ${who}: ${problem}`, remedy);
    } else throw error;
  }
}

/** Starts a program on a host. Its first instruction runs at the end of the current event. */
export function start(
  surroundings: Surroundings,
  { addon, tree, path, cores, onHost }: Executable,
  launch: Launch,
): Started {
  if (!hosts.has(surroundings)) hosts.set(surroundings, new Scheduler(surroundings, addon).host);
  const host = hosts.get(surroundings)!;
  host.clock.update();
  onHost(host);
  const job = new Job(host, launch, tree, cores);
  const process = addFirstProcess(host, job);
  job.firstPid = process.pid;
  const input = openStreams(host, process);
  // Their use cannot be seen, but a program that dies naming one of them has shown no bug.
  for (const name of addon.hiddenCalls)
    launch.onUnsupported(`under the seccomp filter around firedrill, the system call ${name}`, true, path);
  executeFirst(host, process, path);
  return {
    signal: (name) => send(process, signalOf(SIGNAL[name as keyof typeof SIGNAL], SI.USER)),
    input(bytes) {
      if (input.isClosed) return;
      if (bytes === null) input.release();
      else input.write(bytes);
    },
    unreadInputBytes: () => input.unreadBytes(),
    runningStack: () => host.crashStack(),
    cutOff: () => cutOffJob(host, job),
    vanish: () => killJob(host, job),
    closeAll: () => closeJob(host, job),
  };
}
