import { WORK_MAX } from '../../platform/shell/kernel/kernel.ts';
import type { Process, Steps } from '../../platform/shell/kernel/process.ts';
import { SIGINT, Signalled } from '../../platform/shell/kernel/signals.ts';
import { ExitShell, Refused } from '../../platform/shell/language/leave.ts';
import { finish } from '../../platform/shell/language/processes.ts';
import type { Shell } from '../../platform/shell/language/shell.ts';
import { parseScript } from '../../platform/shell/syntax/parse.ts';
import { toText } from '../../sim/byte-strings.ts';
import { isCut } from './connection.ts';
import type { Print, Shells } from './shells.ts';

/** Whether a prompt has to ask for another line. */
export function isIncomplete(text: string): boolean {
  const { problem, warning } = parseScript(`${text}\n`);
  return /(?<!\\)(?:\\\\)*\\$/.test(text) || problem?.incomplete === true || warning !== null;
}

/** A login at which somebody types: it keeps its variables, folder and jobs, and `ssh HOST` opens another within it. */
export class Terminal<Fleet> {
  /** The innermost last; none once the first has ended. */
  private readonly logins: { readonly shell: Shell; readonly bootedUs: number | null | undefined }[] = [];
  private readonly shells: Shells<Fleet>;
  private readonly print: Print;
  private foreground: Process | null = null;
  private interrupted = false;

  constructor(shells: Shells<Fleet>, host: string, print: Print) {
    this.shells = shells;
    this.print = print;
    this.logIn(host);
  }

  get shell(): Shell | undefined {
    return this.logins.findLast(
      ({ shell, bootedUs }) => bootedUs !== null && bootedUs === this.shells.bootedUs(shell.host.name),
    )?.shell;
  }

  get isBusy(): boolean {
    return this.foreground?.done === false;
  }

  /** Exit code of what was typed last. */
  get code(): number {
    return this.foreground?.status ?? 0;
  }

  /** Starts what was typed; it runs as the shells' time passes. False where no command was started. */
  enter(text: string): boolean {
    const { shell } = this;
    const { reach, kernel } = this.shells;
    if (shell === undefined) return false;
    const depth = this.logins.findIndex((login) => login.shell === shell);
    const from = this.logins[depth - 1]?.shell.host.name;
    if (from !== undefined && isCut(reach, from, shell.host.name)) {
      // A real prompt would hang, and here no time passes that could heal the network.
      shell.notice(`firedrill: the network to ${shell.host.name} is cut; back on ${from}`);
      this.logins.length = depth;
      return false;
    }
    const name = /^\s*ssh\s+(?:\w+@)?(\w[\w.-]*)\s*$/.exec(text)?.[1];
    const target = name === undefined ? null : reach.resolveHost(name);
    if (target !== null && reach.canReach(shell.host.name, target)) {
      this.logIn(target);
      return false;
    }
    kernel.workLeft = WORK_MAX;
    this.interrupted = false;
    const body = (process: Process): Steps<number> => this.run(shell, process, text);
    this.foreground = kernel.spawn({ parent: null, host: shell.host.name, name: '-bash', body });
    return true;
  }

  /** Goes back to the first login. */
  leaveRemoteHosts(): void {
    this.logins.splice(1);
  }

  /** Ctrl-C. A second one ends what has ignored the first; at the prompt it only shows in `$?`. */
  interrupt(): void {
    if (this.foreground === null || !this.isBusy) {
      const { shell } = this;
      if (shell !== undefined) shell.status = 128 + SIGINT;
      return;
    }
    if (this.interrupted) this.shells.cutOff(this.foreground);
    else this.shells.kernel.killTree(this.foreground, SIGINT);
    this.interrupted = true;
  }

  private logIn(host: string): void {
    const shell = this.shells.login(host, (bytes, descriptor) => this.print(toText(bytes), descriptor));
    shell.options.add('interactive');
    this.logins.push({ shell, bootedUs: this.shells.bootedUs(host) });
  }

  private *run(shell: Shell, process: Process, text: string): Steps<number> {
    Object.assign(shell, { process, pid: shell.pid || process.pid, guarded: 0 });
    try {
      yield* shell.host.interpreter.script(shell, text);
    } catch (reason) {
      if (reason instanceof Signalled) shell.status = 128 + reason.signal;
      else if (!(reason instanceof ExitShell)) throw reason;
      else if (!(reason instanceof Refused)) {
        this.logins.length = this.logins.findIndex((login) => login.shell === shell);
        shell.status = reason.code;
        return yield* finish(shell, function* () {});
      }
    }
    return shell.status;
  }
}
