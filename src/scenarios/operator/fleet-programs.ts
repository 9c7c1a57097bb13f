import type { Reach } from '../../engine/reach.ts';
import type {
  CommandContext,
  CommandResult,
  OperatorCommand,
  ShellProcess,
  Wait,
} from '../../platform/host/command.ts';
import type { HostFleet } from '../../platform/host/host-fleet.ts';
import { absolutePath } from '../../platform/shell/kernel/file-tree.ts';
import { Device } from '../../platform/shell/kernel/open-file.ts';
import type { Steps } from '../../platform/shell/kernel/process.ts';
import { keepsErrors, mayDiffer } from '../../platform/shell/language/notices.ts';
import { complain, runProgram } from '../../platform/shell/language/programs.ts';
import type { Command, Shell, ShellHost } from '../../platform/shell/language/shell.ts';
import { runOnHost } from '../../platform/shell/run-script.ts';
import { toBytes, toText } from '../../sim/byte-strings.ts';
import type { Us } from '../../sim/time.ts';
import { crontab } from './crontab.ts';
import { ACTIVITY } from './linux/activity.ts';
import { FRONT_ENDS, PSQL_FRONT_ENDS, pgRestore } from './linux/front-ends.ts';
import { HOST_FACTS } from './linux/host-facts.ts';
import { logrotate } from './linux/logrotate.ts';
import { realProgram } from './real-programs.ts';
import { rsync, scp } from './remote-copy.ts';
import { ssh } from './ssh.ts';

/** How long the world runs at least between two looks at what a command waits for. */
const POLL_US_MIN: Us = 1_000;

type HostOf = (name: string) => ShellHost;

/** A system that offers the ordinary tools of a host has a fleet that they can look at. */
export function hostFleetOf<Fleet>({ table, fleet }: Reach<Fleet>): HostFleet | null {
  return table.commands.has('vmstat') ? (fleet as HostFleet) : null;
}

/** The commands of a system as programs of the shell, and those that lead from one of its hosts to another. */
export function fleetPrograms<Fleet>(reach: Reach<Fleet>, hostOf: HostOf): Map<string, Command> {
  const programs = new Map([
    ['ssh', ssh(reach, hostOf)],
    ['crontab', crontab((host) => reach.canReach(host, host))],
    ['logrotate', logrotate],
    ['scp', scp(reach, hostOf)],
    ['rsync', rsync(reach, hostOf)],
  ]);
  const general = hostFleetOf(reach) === null ? [] : Object.entries({ ...ACTIVITY, ...FRONT_ENDS, ...HOST_FACTS });
  if (reach.table.commands.has('psql')) general.push(...PSQL_FRONT_ENDS);
  if (reach.table.commands.has('pg_dump')) general.push(['pg_restore', pgRestore]);
  for (const [name, command] of [...(general as [string, OperatorCommand<unknown>][]), ...reach.table.commands]) {
    // A system may have an rsync for its data disk, whose files are not text.
    const ordinary = name === 'rsync' ? programs.get(name) : undefined;
    const program: Command = function* (shell, args) {
      if (ordinary !== undefined && !namesDataDisk(shell, args, reach.files?.roots(shell.host.name)[0])) {
        const steps = ordinary(shell, args);
        return typeof steps === 'number' ? steps : yield* steps;
      }
      noticeCall(shell, name, args);
      const { stdout, stderr, code, complaint, gap, exec } = yield* run(
        shell,
        command,
        args,
        contextOf(shell, reach.fleet, hostOf),
      );
      if (complaint !== undefined) complain(shell, complaint, [name, ...args], (stderr || stdout).trimEnd(), code, gap);
      yield* shell.print(stdout);
      if (stderr !== '') yield* shell.warn(stderr);
      if (exec === undefined) return code;
      return yield* runOnHost(shell, hostOf(exec.host), function* (there) {
        if (exec.withoutInput === true) there.files.splice(0, 1, new Device())[0]?.release();
        there.status = yield* runProgram(there, exec.argv);
      });
    };
    // Which of two programs is meant depends on the folder at that time, so neither may be known to have it.
    const lacking = (args: readonly string[], shell: Shell): string | null => {
      const what = command.lacking?.(args);
      return (what === null || ordinary === undefined ? what : ordinary.lacking?.(args, shell)) ?? null;
    };
    programs.set(name, Object.assign(program, { lacking }));
  }
  for (const [name, start] of reach.realPrograms ?? []) programs.set(name, realProgram(name, start, hostOf));
  return programs;
}

/** Differences that depend on the calling shell, which the tools do not see. */
function noticeCall(shell: Shell, name: string, args: readonly string[]): void {
  const has = (option: RegExp): boolean => args.some((word) => option.test(word));
  if (name === 'rsync' && has(/^-\w*v|^--verbose$/)) mayDiffer(shell, 'what rsync -v lists of the data disk');
  if (name === 'curl' && !has(/^-\w*s|^--(?:silent|no-progress-meter)$/) && keepsErrors(shell))
    mayDiffer(shell, 'curl without -s, which has no progress meter here,');
  if (/^(?:ps|top|pgrep|pidof)$/.test(name) && (args.includes(String(shell.pid)) || args.includes('bash')))
    mayDiffer(shell, `what ${name} shows of the step's own shell`);
}

function namesDataDisk(shell: Shell, args: readonly string[], root: string | undefined): boolean {
  return (
    root !== undefined && args.some((word) => !word.startsWith('-') && `${shell.path(word)}/`.startsWith(`${root}/`))
  );
}

/** What operators run on a host. */
export function processesOn({ kernel, name: host }: ShellHost): ShellProcess[] {
  return [...kernel.processes.values()]
    .filter((each) => each.host === host)
    .map(({ pid, parent, name, startedUs }) => ({ pid, parentPid: parent?.pid ?? 1, command: name, startedUs }));
}

type Context<Fleet> = Omit<CommandContext<Fleet>, 'print'>;

function contextOf<Fleet>(shell: Shell, fleet: Fleet, hostOf: HostOf): Context<Fleet> {
  const { kernel, host } = shell;
  const pathOn = (name: string, path: string): string =>
    absolutePath(name === host.name ? shell.directory : '/root', path);
  return {
    fleet,
    onHost: host.name,
    env: shell.variables.exported(),
    nowMs: () => host.wallMs(),
    exists: (path) => Boolean(host.files.find(shell.path(path))),
    mayDiffer: (what) => mayDiffer(shell, what),
    resolvePath: (path) => shell.path(path),
    readFile: (path, name = host.name) => {
      const node = hostOf(name).files.find(pathOn(name, path));
      return node?.kind === 'file' ? toText(node.read()) : null;
    },
    writeFile: (path, text, name = host.name) => {
      const { files } = hostOf(name);
      const full = pathOn(name, path);
      if (full === '/dev/null') return;
      files.makeFolders(absolutePath(full, '..'));
      files.write(full, toBytes(text));
    },
    processes: () => processesOn(host).filter(({ pid }) => pid !== shell.process?.pid),
    signal: (pid, signal) => {
      const process = kernel.processes.get(pid);
      if (process?.host === host.name) kernel.kill(process, signal);
    },
  };
}

/** Runs a command to its end. What it prints on the way reaches its reader before each wait. */
function* run<Fleet>(
  shell: Shell,
  command: OperatorCommand<Fleet>,
  args: readonly string[],
  context: Context<Fleet>,
): Steps<CommandResult> {
  const stdin = command.readsInput?.(args) === true ? toText(yield* shell.readAll()) : '';
  const printed: string[] = [];
  const steps = command(args, stdin, { ...context, print: (text) => printed.push(text) });
  try {
    for (let step = steps.next(); ; step = steps.next(yield* waitFor(shell, step.value))) {
      yield* shell.print(printed.splice(0).join(''));
      if (step.done === true) return step.value;
    }
  } finally {
    // After a signal or a closed pipe, so that the command's own `finally` runs.
    steps.return({ stdout: '', stderr: '', code: 143 });
  }
}

export function* waitFor(shell: Shell, wait: Wait): Steps<boolean> {
  if (wait.kind === 'sleep') {
    yield* shell.sleep(wait.us);
    return true;
  }
  const { kernel } = shell;
  const untilUs = kernel.nowUs + wait.timeoutUs;
  while (!wait.poll()) {
    if (kernel.nowUs >= untilUs) return false;
    yield* shell.sleep(Math.min(Math.max(wait.everyUs, POLL_US_MIN), untilUs - kernel.nowUs));
  }
  return true;
}
