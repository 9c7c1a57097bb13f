import type { Reach } from '../../engine/reach.ts';
import type { HostFleet } from '../../platform/host/host-fleet.ts';
import { createHost } from '../../platform/shell/create-host.ts';
import { Kernel } from '../../platform/shell/kernel/kernel.ts';
import type { Process } from '../../platform/shell/kernel/process.ts';
import { SIGKILL, SIGTERM } from '../../platform/shell/kernel/signals.ts';
import type { Command, Complaint, Overlooked, Shell, ShellHost } from '../../platform/shell/language/shell.ts';
import { loginShell, startScript } from '../../platform/shell/run-script.ts';
import { Memo } from '../../platform/shell/text/memo.ts';
import { toText } from '../../sim/byte-strings.ts';
import { DOMAIN, mix2, mixString } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import { fleetPrograms, hostFleetOf, processesOn } from './fleet-programs.ts';
import { treeOf } from './host-tree.ts';
import { mountKernelFiles } from './linux/kernel-files.ts';
import { mountModel } from './model-files.ts';
import { showProgramFiles } from './program-files.ts';
import { openSessions } from './sessions.ts';

/** The time of the world in which shells run. */
export interface ShellClock {
  nowUs(): Us;
  /** Wall clock of a host in ms since 1970. */
  wallMs(host: string): number;
  /** When a host last booted; null while it is off. */
  bootedUs?(host: string): Us | null;
  /** Lets the world pass until then; false when its run has ended first. */
  advance(untilUs: Us): boolean;
}

/** A script that has ended, or that its time limit has cut off with code 124. */
export interface ScriptResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
  readonly timedOut: boolean;
  readonly complaints: readonly Complaint[];
  /** The first failure of each command whose exit code the script did not look at. */
  readonly overlooked?: readonly Overlooked[];
}

/** Hears what a shell prints, as it comes. */
export type Print = (text: string, descriptor: 1 | 2) => void;

/** As timeout(1) has it. */
const TIMED_OUT = 124;
/** As ssh(1) ends when its connection does. */
const CUT_OFF = 255;

/** The shells of one run: bash in virtual time, on hosts that keep their files and jobs until they boot (R22). */
export class Shells<Fleet> {
  readonly kernel = new Kernel();
  readonly reach: Reach<Fleet>;
  private readonly clock: ShellClock;
  private readonly seed: number;
  private readonly programs: Map<string, Command>;
  private readonly hosts = new Map<string, ShellHost>();
  private readonly boots = new Map<ShellHost, Us | null | undefined>();
  private readonly memo = new Memo();

  constructor(reach: Reach<Fleet>, clock: ShellClock, seed: number) {
    this.reach = reach;
    this.clock = clock;
    this.seed = seed;
    const hostOf = (name: string): ShellHost => this.hostOf(name);
    this.programs = fleetPrograms(reach, hostOf);
    reach.attach?.((name) => treeOf(hostOf(name)));
  }

  /** A fresh shell of root on a host (its own name). `print` gets bytes. */
  login(host: string, print: (bytes: string, descriptor: 1 | 2) => void): Shell {
    this.settle();
    return loginShell(this.hostOf(host), print);
  }

  /**
   * Runs a script on a host while the world goes on; null when the run ended before the script. `late` hears the complaints
   * of the jobs that it leaves behind.
   */
  run(script: string, host: string, timeoutUs: Us, print?: Print, late?: Shell['complain']): ScriptResult | null {
    const printed = { 1: '', 2: '' };
    const complaints: Complaint[] = [];
    const shell = this.login(host, (bytes, descriptor) => {
      printed[descriptor] += bytes;
      print?.(toText(bytes), descriptor);
    });
    const bootedUs = this.bootedUs(host);
    if (bootedUs === null) {
      shell.notice(`firedrill: ${host} is off`);
      return { stdout: '', stderr: printed[2], code: CUT_OFF, timedOut: false, complaints };
    }
    let isOver = false;
    shell.complain = (complaint) => (isOver ? late?.(complaint) : complaints.push(complaint));
    const failures = new Map<string, Overlooked>();
    shell.overlook = (failure) => {
      const key = `${failure.line} ${failure.command}`;
      if (!isOver && !failures.has(key)) failures.set(key, failure);
    };
    const process = startScript(shell, openSessions(script));
    if (!this.pass(() => process.done, this.clock.nowUs() + timeoutUs)) return null;
    const timedOut = !process.done;
    if (timedOut) this.cutOff(process);
    if (process.status === CUT_OFF && this.bootedUs(host) !== bootedUs) shell.notice(`firedrill: ${host} went down`);
    isOver = true;
    const code = timedOut ? TIMED_OUT : process.status;
    const overlooked = [...failures.values()];
    return { stdout: toText(printed[1]), stderr: toText(printed[2]), code, timedOut, complaints, overlooked };
  }

  /** Lets processes and world take turns until `done` holds or it is `untilUs`; false when the run ended first. */
  pass(done: () => boolean, untilUs: Us): boolean {
    for (;;) {
      const nextUs = this.settle();
      if (done() || this.clock.nowUs() >= untilUs) return true;
      if (!this.clock.advance(Math.min(nextUs ?? untilUs, untilUs))) return false;
    }
  }

  /** Lets those processes go on whose time has come; answers when the next one wants to. */
  settle(): Us | null {
    for (const [host, before] of this.boots) {
      const bootedUs = this.bootedUs(host.name);
      if (bootedUs === before) continue;
      this.boots.set(host, bootedUs);
      losePower(host);
    }
    return this.kernel.settle(this.clock.nowUs());
  }

  /** null while a host is off. A login lasts as long as this stays the same. */
  bootedUs(host: string): Us | null | undefined {
    return this.clock.bootedUs?.(host);
  }

  /** Ends a script with all that it started; its traps may do what takes no time. */
  cutOff(process: Process): void {
    for (const signal of [SIGTERM, SIGKILL]) {
      this.kernel.killTree(process, signal);
      this.settle();
    }
  }

  private hostOf(name: string): ShellHost {
    const known = this.hosts.get(name);
    const host = known ?? this.newHost(name);
    // Programs may have made new folders since the last login.
    for (const files of this.reach.programFiles?.(name) ?? []) showProgramFiles(host, files);
    return host;
  }

  private newHost(name: string): ShellHost {
    const { kernel, programs, memo } = this;
    let draws = 0;
    const draw32 = (): number => mix2(this.seed, DOMAIN.shell, mixString(0, name), draws++) >>> 0;
    const host = createHost({ name, kernel, programs, memo, draw32, wallMs: () => this.clock.wallMs(name) });
    host.environment = () => this.reach.environment?.(name) ?? {};
    if (this.reach.files !== undefined) mountModel(host, this.reach.files);
    const fleet = hostFleetOf(this.reach);
    const machine = fleet?.machineOf(name, name);
    if (fleet && machine) mountKernelFiles(host, { fleet, machine, processes: () => processesOn(host) });
    // A service runs as the user of its name.
    host.users.add((this.reach.fleet as Partial<HostFleet>).unit ?? 'root');
    this.hosts.set(name, host);
    this.boots.set(host, this.bootedUs(name));
    return host;
  }
}

/** Processes end without their traps, and what Debian empties at a boot is gone. */
function losePower({ name, kernel, files }: ShellHost): void {
  for (const process of [...kernel.processes.values()].reverse()) {
    if (process.host !== name || process.outlivesBoot) continue;
    kernel.kill(process, SIGKILL);
    process.status = CUT_OFF;
  }
  for (const path of ['/tmp', '/run/lock', '/run']) {
    const folder = files.find(path);
    if (folder?.kind !== 'folder') continue;
    for (const entry of folder.names()) if (`${path}/${entry}` !== '/run/lock') folder.remove(entry);
  }
}
