import type { TraceEvent } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { DOMAIN, mix3, scale } from '../../sim/mix.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Agenda } from '../kernel/agenda.ts';
import type { TurnClock } from '../kernel/clock.ts';
import type { Owner } from '../kernel/owner.ts';
import type { Birth, Report } from '../node/processes.ts';
import type { Syscalls } from '../node/syscalls.ts';
import { End, type Later } from './channels.ts';
import { SharedSocket } from './shared-socket.ts';
import type { Unit } from './unit.ts';

/** The shortest and the longest time for Node to start, and for a message to wake its reader. Round figures of our own. */
const START_US = [10 * MS, 40 * MS] as const;
const MESSAGE_US = [20, 300] as const;
/** Each child has a `vm` context, which takes megabytes of real memory. */
const CHILDREN_MAX = 64;
/** The pids of children lie above those of the programs that the host starts, and differ between its boots. */
const PIDS_OF_BOOT = 10_000;

/** What is needed of a program that runs. */
export interface Running extends Owner {
  readonly pid: number;
  isAlive: boolean;
  begin(): void;
  signal(name: string): void;
  note(text: string, site: string, event?: TraceEvent): void;
  noteWaits(): void;
  vanish(): void;
  closeAll(): void;
}

interface Child {
  readonly pid: number;
  readonly birth: Birth;
  readonly unit: Unit;
  readonly parent: Unit;
  /** The program of the host from which it descends. */
  readonly root: Unit;
  /** Null until it has started. */
  program: Running | null;
}

interface Surroundings {
  readonly seed: number;
  readonly machine: Machine;
  readonly agenda: Agenda;
  readonly clock: TurnClock;
  programOf(unit: Unit, pid: number): Running;
}

/** The child processes and worker threads of a host. As in a container, they end with the program that the host started. */
export class Children {
  private readonly host: Surroundings;
  private readonly all = new Map<Unit, Child>();
  private isCutOff = false;
  private spawned = 0;
  private draws = 0;
  private lastDueUs: Us = 0;

  constructor(host: Surroundings) {
    this.host = host;
  }

  /** Those that have started. */
  get programs(): Running[] {
    return [...this.all.values()].flatMap(({ program }) => program ?? []);
  }

  /** The calls of one program. */
  callsOf(program: Owner, unit: Unit): Syscalls['processes'] {
    return {
      birth: unit.birth,
      isTool: (name) => unit.image.commands?.has(name) === true,
      channel: () => End.pair(this.later),
      listen: (end, wake) => program.isAlive && (end as End).giveTo(wake && program, wake),
      spawn: (birth) => (program.isAlive ? this.spawn(unit, birth) : 0),
      share: (end, unread) => (program.isAlive ? SharedSocket.share(program, end, unread) : end),
      adopt: (sent, accept) => SharedSocket.adopt(program, sent, accept, this.later),
    };
  }

  /** False if no child has the pid. '' only asks. */
  kill(pid: number, signal: string): boolean {
    const child = [...this.all.values()].find((each) => each.pid === pid);
    if (child === undefined || signal === '') return child !== undefined;
    this.host.agenda.after(0, () => {
      if (!this.all.has(child.unit)) return;
      if (child.program !== null) child.program.signal(signal);
      // A process that has not begun has no handlers yet.
      else if (!/^SIG(CHLD|CONT|URG|WINCH)$/.test(signal)) this.finish(child, { signal, exitCode: 0 });
    });
    return true;
  }

  /** A program has ended. Returns whether it was a child. */
  ended(unit: Unit, exitCode: number): boolean {
    const child = this.all.get(unit);
    if (child !== undefined) this.finish(child, { exitCode });
    else for (const each of this.all.values()) if (each.root === unit) this.destroy(each);
    return child !== undefined;
  }

  /** The host stops in the middle of a turn. */
  cutOff(): void {
    this.isCutOff = true;
    for (const program of this.programs) program.isAlive = false;
  }

  /** The host has stopped. */
  forget(): void {
    this.all.clear();
  }

  /** Messages keep their order over all channels, so a parent hears of an exit after all that the child has sent. */
  private readonly later: Later = (action) => {
    const nowUs = this.host.clock.monotonicUs();
    this.lastDueUs = Math.max(this.lastDueUs, nowUs + this.draw(MESSAGE_US));
    this.host.agenda.after(this.lastDueUs - nowUs, action);
  };

  private draw([leastUs, mostUs]: readonly [Us, Us]): Us {
    const { seed, machine } = this.host;
    return scale(mix3(seed, DOMAIN.program, machine.id, -1 - machine.incarnation, this.draws++), leastUs, mostUs);
  }

  private spawn(parent: Unit, birth: Birth): number {
    if (this.all.size >= CHILDREN_MAX) return 0;
    const pid = PIDS_OF_BOOT * (this.host.machine.incarnation + 1) + this.spawned++;
    const root = this.all.get(parent)?.root ?? parent;
    // Its parent decides whether it starts again. For the checks, it is a program that may.
    const unit: Unit = { ...parent, env: birth.env, restart: 'on-failure', exitCode: null, birth };
    const child: Child = { pid, birth, unit, parent, root, program: null };
    this.all.set(unit, child);
    this.host.agenda.after(this.draw(START_US), () => {
      if (!this.all.has(unit) || this.isCutOff) return;
      child.program = this.host.programOf(unit, pid);
      for (const end of birth.ends) (end as End).giveTo(child.program, null);
      child.program.begin();
    });
    return pid;
  }

  private finish({ unit, birth, program }: Child, report: Report): void {
    this.all.delete(unit);
    for (const each of this.all.values())
      if (each.parent === unit && each.birth.thread !== undefined) this.destroy(each);
    if (program === null) for (const end of birth.ends) end.close();
    birth.reports.send(report);
    birth.reports.close();
  }

  private destroy(child: Child): void {
    child.program?.vanish();
    child.program?.closeAll();
    this.finish(child, { signal: 'SIGKILL', exitCode: 0 });
  }
}
