import type { DiskOp, Message, Process } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { Agenda } from './agenda.ts';
import { FileRequests } from './file-requests.ts';
import { Files, type Inodes } from './files.ts';
import { type Packet, packetOf } from './packet.ts';
import { type Facilities, Program } from './program.ts';
import { Sockets } from './sockets.ts';
import type { Surroundings, Unit } from './unit.ts';

/** From SIGTERM to SIGKILL, as `docker stop` has it. */
const GRACE_US = 10 * SECOND;

/** What of a host outlasts its kernel. */
export interface Installation {
  readonly units: readonly Unit[];
  readonly inodes: Inodes;
  readonly accepted: Set<number>;
}

/** To the world, the one process of a host. To its programs, Linux and their supervisor. */
export class Kernel implements Process, Facilities {
  readonly world: World;
  readonly machine: Machine;
  readonly around: Surroundings;
  readonly agenda: Agenda;
  readonly sockets: Sockets;
  readonly files: FileRequests;
  readonly units: readonly Unit[];
  private readonly running = new Map<Unit, Program>();
  private readonly replaced = new Set<Unit>();

  constructor(world: World, machine: Machine, { units, inodes, accepted }: Installation, around: Surroundings) {
    this.world = world;
    this.machine = machine;
    this.around = around;
    this.units = units;
    this.agenda = new Agenda(machine);
    this.sockets = new Sockets(machine, this.agenda, accepted, (host) => world.machines[host]?.powered === true);
    this.files = new FileRequests(machine, new Files(machine.disk, inodes, () => this.unixMs()));
  }

  onStart(): void {
    for (const unit of this.units) this.launch(unit);
    this.finishEvent();
  }

  onMessage(from: number, message: Message): void {
    this.sockets.receive(from, message as Packet);
    this.finishEvent();
  }

  onTimer(): void {
    this.agenda.fire();
    this.finishEvent();
  }

  onDisk(op: DiskOp): void {
    this.files.complete(op);
    this.finishEvent();
  }

  unixMs(): number {
    return this.around.startUnixMs + Math.floor(this.machine.wallUs() / 1_000);
  }

  kill(pid: number, signal: string): boolean {
    const program = [...this.running.values()].find((each) => each.pid === pid);
    if (signal !== '') this.agenda.after(0, () => program?.signal(signal));
    return program !== undefined;
  }

  ended(unit: Unit, code: number): void {
    unit.exitCode = code;
    this.running.delete(unit);
    if (code !== 0 && !this.replaced.has(unit)) this.around.failed(this.machine.id, unit, code);
    const restarts =
      this.replaced.delete(unit) || unit.restart === 'always' || (unit.restart === 'on-failure' && code !== 0);
    if (restarts) this.agenda.after(unit.restartUs, () => this.launch(unit));
  }

  /** Stops a program in order, and starts what its unit now names. */
  replace(unit: Unit): void {
    const program = this.running.get(unit);
    if (program === undefined) this.launch(unit);
    else {
      this.replaced.add(unit);
      this.agenda.after(GRACE_US, () => program.signal('SIGKILL'));
      program.signal('SIGTERM');
    }
    this.finishEvent();
  }

  /** All programs have been killed. A host that still has power tells their peers; else those stay half open. */
  halt(tellsPeers: boolean): void {
    for (const program of this.running.values()) program.vanish();
    this.running.clear();
    if (!tellsPeers) return;
    for (const { peer, flow } of this.sockets.connections.values())
      this.world.network.send(this.machine.id, peer, packetOf('reset', flow));
  }

  private launch(unit: Unit): void {
    if (this.running.has(unit)) return;
    unit.lives++;
    unit.exitCode = null;
    const program = new Program(this, unit, this.units.indexOf(unit));
    this.running.set(unit, program);
    if (unit.lives > 1) program.note('starts again', '');
    program.begin();
  }

  private finishEvent(): void {
    this.sockets.flush();
    this.agenda.arm();
  }
}
