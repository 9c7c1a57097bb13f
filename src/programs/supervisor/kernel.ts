import type { DiskOp, Message, Process } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { Agenda } from '../kernel/agenda.ts';
import { type Pulse, TurnClock } from '../kernel/clock.ts';
import { FileChanges } from '../kernel/file-changes.ts';
import { FileRequests } from '../kernel/file-requests.ts';
import { Files } from '../kernel/files.ts';
import type { Inodes } from '../kernel/inodes.ts';
import type { Packet } from '../kernel/packet.ts';
import { Sockets } from '../kernel/sockets.ts';
import { Children, type Running } from './children.ts';
import type { Conditions, Facilities, Naming } from './facilities.ts';
import { LinuxProgram } from './linux-program.ts';
import { Program } from './program.ts';
import { noteServerStart } from './server-starts.ts';
import type { RunContext, Unit } from './unit.ts';

/** From SIGTERM to SIGKILL, as `docker stop` has it. */
const GRACE_US = 10 * SECOND;
/** A program that has given up runs on for so long, as until a health check fails, so that its answers are still tested. */
const UNNOTICED_US = 2 * SECOND;
/** After so many failures in a row, each soon after its start, the pause before a restart doubles, as Docker's does. */
const QUICK_FAILURES = 5;
const QUICK_US = SECOND;
const RESTART_US_MAX = 60 * SECOND;

/** How a trace begins to say that a service has ended for good without an error. */

/** What of a host outlasts its kernel. */
export interface Installation {
  readonly units: readonly Unit[];
  readonly inodes: Inodes;
  readonly accepted: Set<number>;
  readonly conditions: Conditions;
  readonly pulse: Pulse;
  /** Whether one of its earlier kernels made a connection. */
  connects?: boolean;
  /** Its latest kernel. */
  kernel?: Kernel;
}

/** To the world, the one process of a host. To its programs, Linux and their supervisor. */
export class Kernel implements Process, Facilities {
  readonly world: World;
  readonly machine: Machine;
  readonly around: RunContext & Naming;
  readonly conditions: Conditions;
  readonly clock: TurnClock;
  readonly agenda: Agenda;
  readonly sockets: Sockets;
  readonly changes: FileChanges;
  readonly files: FileRequests;
  readonly children: Children;
  readonly units: readonly Unit[];
  /** I/O that has ended. It is handled after the timers that are due. */
  readonly ready: (() => void)[] = [];
  /** What programs want to do after the I/O that is ready. */
  readonly afterIo: (() => void)[] = [];
  /** The boot of the host to which this kernel belongs. */
  readonly boot: Machine['boot'];
  protected readonly running = new Map<Unit, Running>();
  private readonly replaced = new Set<Unit>();
  private readonly starts = new Map<Unit, { atUs: Us; quickFailures: number }>();
  protected isHalted = false;
  private hasPower = true;
  private resumedUs: Us = -1;
  private wakeUs: Us = -1;

  constructor(world: World, machine: Machine, installation: Installation, around: RunContext) {
    const { units, inodes, accepted, kernel: before } = installation;
    // When only the programs were killed, closing connections and dirty pages are still there.
    const kept = before?.boot === machine.boot ? before : undefined;
    installation.kernel = this;
    installation.connects ||= before?.sockets.hasConnected === true;
    this.world = world;
    this.machine = machine;
    this.around = around;
    this.conditions = installation.conditions;
    this.units = units;
    this.boot = machine.boot;
    this.clock = before?.clock ?? new TurnClock(machine, world.seed, installation.pulse);
    this.agenda = kept?.agenda ?? new Agenda(machine, this.clock);
    this.sockets = kept?.sockets ?? new Sockets(world, machine, this.agenda, this.clock, accepted);
    this.sockets.names = this.around.names;
    this.sockets.conditions = this.conditions;
    this.changes = kept?.changes ?? new FileChanges(world, machine, this.agenda, this.conditions.writesBack);
    const files = new Files(machine, world.seed, inodes, this.changes, () => this.unixMs());
    this.files = new FileRequests(machine, files, this.conditions.calls);
    const programOf = (unit: Unit, pid: number): Running => this.programOf(unit, pid);
    this.children = new Children({ seed: world.seed, machine, agenda: this.agenda, clock: this.clock, programOf });
  }

  onStart(): void {
    for (const unit of this.units) this.launch(unit);
    this.finishEvent();
  }

  onMessage(from: number, message: Message): void {
    if (this.mustWait()) this.ready.push(() => this.sockets.receive(from, message as Packet));
    else this.sockets.receive(from, message as Packet);
    this.finishEvent();
  }

  onTimer(): void {
    this.mustWait();
    this.agenda.fire();
    this.finishEvent();
  }

  timersDueInUs(): Us[] {
    return this.agenda.dueInUs();
  }

  onDisk(op: DiskOp): void {
    if (this.mustWait()) this.ready.push(() => this.files.complete(op));
    else this.files.complete(op);
    this.finishEvent();
  }

  /** A packet for a host that has power, and whose programs were killed or stopped. */
  onMessageWhileDown(from: number, packet: Packet): void {
    this.sockets.receive(from, packet);
    this.sockets.deliver();
    this.sockets.flush();
  }

  /** Under SIGSTOP, Linux still accepts connections and acknowledges data. A Node program would run when it is given data. */
  beforePause(stopsOnlyPrograms: () => boolean): void {
    const { machine } = this;
    if (![...this.running.values()].every((each) => each instanceof LinuxProgram)) return;
    if (this.running.size === 0 || !stopsOnlyPrograms()) return;
    const takes = (from: number, packet: Message): boolean => {
      if (!machine.paused || machine.process !== this) return false;
      machine.act(() => this.onMessageWhileDown(from, packet as Packet));
      return true;
    };
    machine.stack = { takes, closeAll() {} };
    // This is due when the pause ends, and that event also runs the threads which the packets have woken.
    this.agenda.after(0, () => {
      machine.stack = null;
    });
    this.agenda.arm();
  }

  unixMs(): number {
    return this.around.startUnixMs + Math.floor(this.clock.wallUs() / 1_000);
  }

  kill(pid: number, signal: string): boolean {
    const program = [...this.running.values()].find((each) => each.pid === pid);
    if (signal !== '' && program !== undefined) this.agenda.after(0, () => program.signal(signal));
    return program !== undefined || this.children.kill(pid, signal);
  }

  ended(unit: Unit, code: number): void {
    if (this.isHalted) {
      this.running.delete(unit);
      return;
    }
    const start = this.starts.get(unit)!;
    start.quickFailures = code !== 0 && this.world.nowUs - start.atUs < QUICK_US ? start.quickFailures + 1 : 0;
    // A program that was told to stop has not done its work.
    unit.exitCode = this.replaced.has(unit) ? null : code;
    this.running.delete(unit);
    if (code !== 0 && !this.replaced.has(unit)) this.around.failed(this.machine.id, unit, code);
    const restarts =
      this.replaced.delete(unit) || unit.restart === 'always' || (unit.restart === 'on-failure' && code !== 0);
    if (restarts) this.agenda.after(this.restartUs(unit), () => this.launch(unit));
    else if (code === 0 && this.world.trace.recording && unit.isService === true)
      this.machine.traceLine(
        unit.image.name,
        `exits with 0 and is not restarted, because it has restart: '${unit.restart}'`,
        { type: 'clean-exit' },
      );
  }

  /** The pause before a program that has just ended starts again. */
  restartUs(unit: Unit): Us {
    const doublings = Math.min(20, Math.max(0, (this.starts.get(unit)?.quickFailures ?? 0) - QUICK_FAILURES));
    return Math.max(unit.restartUs, Math.min(RESTART_US_MAX, unit.restartUs * (1 << doublings)));
  }

  /** Lets each program say what it is waiting for. */
  noteWaits(): void {
    for (const program of [...this.running.values(), ...this.children.programs]) program.noteWaits();
  }

  /** Whether any program runs that has not been told to stop. */
  get isWorking(): boolean {
    return [...this.running.keys()].some((unit) => !this.replaced.has(unit));
  }

  /** Stops a program in order, and starts what its unit now names. */
  replace(unit: Unit): void {
    if (this.running.has(unit)) this.terminate(GRACE_US, [unit]);
    else this.launch(unit);
    this.finishEvent();
  }

  /** Sends SIGTERM to running programs, and SIGKILL after `graceUs`. They start again when they have ended. */
  terminate(graceUs: Us, units = this.units): void {
    for (const unit of units) {
      const program = this.running.get(unit);
      if (program === undefined) continue;
      this.replaced.add(unit);
      this.agenda.after(0, () => program.signal('SIGTERM'));
      this.agenda.after(graceUs, () => program.signal('SIGKILL'));
    }
  }

  /** Restarts the programs that run now, unless they end or are told to stop in the meantime. */
  restartSoon(onRestart: () => void): void {
    for (const [unit, program] of this.running)
      this.agenda.after(UNNOTICED_US, () => {
        if (this.running.get(unit) !== program || this.replaced.has(unit)) return;
        onRestart();
        this.terminate(GRACE_US, [unit]);
      });
  }

  /** A fault hits in the middle of a turn. Nothing that programs do has an effect from now on, and {@link halt} must follow. */
  cutOff(hasPower: boolean): void {
    this.isHalted = true;
    this.hasPower = hasPower;
    for (const program of this.running.values()) program.isAlive = false;
    this.children.cutOff();
  }

  /** All programs have been killed. A host that still has power closes their connections; else those stay half open. */
  halt(hasPower: boolean): void {
    const programs = [...this.running.values(), ...this.children.programs];
    this.children.forget();
    this.isHalted = true;
    this.running.clear();
    for (const program of programs) program.vanish();
    if (!hasPower) return;
    this.agenda.disarm();
    this.closeAll(programs);
  }

  /** Does something on this host from outside its own events. */
  act(action: () => void): void {
    this.machine.act(() => {
      action();
      this.finishEvent();
    });
  }

  /** Does what the event has left: I/O for programs, what they do after it, packets, and the timer. */
  finishEvent(): void {
    const { ready, afterIo, sockets, clock } = this;
    while (ready.length + afterIo.length + sockets.readable.size > 0 && !clock.isBusy) {
      while (ready.length > 0 && !clock.isBusy) ready.shift()!();
      sockets.deliver();
      if (afterIo.length > 0 && !clock.isBusy) for (const action of afterIo.splice(0)) action();
    }
    if (clock.isBusy && this.wakeUs !== clock.monotonicUs()) {
      this.wakeUs = clock.monotonicUs();
      this.agenda.after(0, () => {});
    }
    sockets.flush();
    if (!this.hasPower) this.machine.outbox.clear();
    this.agenda.arm();
    clock.endEvent();
  }

  private closeAll(programs: readonly Pick<Running, 'closeAll'>[]): void {
    for (const program of programs) program.closeAll();
    this.sockets.closeAll();
    this.sockets.flush();
  }

  /** After a pause, all that waited arrives in one instant. It is collected, so that due timers run first, as in libuv. */
  private mustWait(): boolean {
    const { resumedUs } = this.machine;
    if (resumedUs === this.world.nowUs && resumedUs !== this.resumedUs) {
      this.resumedUs = resumedUs;
      this.clock.pass(1);
    }
    return this.clock.isBusy || this.ready.length > 0;
  }

  private programOf(unit: Unit, index: number): Running {
    const isLinux = unit.birth === undefined ? unit.image.commands?.argv !== undefined : unit.birth.isTool;
    return isLinux ? new LinuxProgram(this, unit, index) : new Program(this, unit, index);
  }

  protected launch(unit: Unit): void {
    if (this.running.has(unit) || this.isHalted || unit.isHeld) return;
    this.starts.set(unit, { atUs: this.world.nowUs, quickFailures: this.starts.get(unit)?.quickFailures ?? 0 });
    unit.lives++;
    if (unit.isService) noteServerStart(this.machine);
    unit.exitCode = null;
    const program = this.programOf(unit, this.units.indexOf(unit));
    this.running.set(unit, program);
    if (unit.lives > 1) program.note('starts again', '', { type: 'restart' });
    program.begin();
  }
}
