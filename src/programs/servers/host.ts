import type { FaultPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import type { TraceEvent } from '../../sim/events.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { DOMAIN, mix2, mix3 } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';
import type { StatementData } from '../../sim/trace.ts';
import type { World } from '../../sim/world.ts';
import type { Address, Bound, Closable, FileCall, StreamEnd, StreamEvents } from '../kernel/calls.ts';
import type { Owner } from '../kernel/owner.ts';
import { addressOn, hostAmong } from '../kernel/packet.ts';
import { type Installation, Kernel } from '../supervisor/kernel.ts';
import type { RunContext } from '../supervisor/unit.ts';
import type { Stop } from './data.ts';
import type { ServerFaults } from './faults.ts';
import type { FaultParams, ServerHost, ServerProcess, ServerRun } from './server.ts';

/** A host that runs a server. It has the sockets, timers and files of any other host, and no Node program. */
export class ServerKernel extends Kernel {
  /** Null before the start and after the stop. */
  server: ServerProcess | null = null;
  /** Gets every stop of a session. It must be set before the server starts. */
  steer: ((stop: Stop) => void) | undefined;
  private readonly run: ServerRun;
  private readonly host: Host;

  constructor(
    world: World,
    machine: Machine,
    installation: Installation,
    around: RunContext,
    run: ServerRun,
    faults: ServerFaults,
  ) {
    super(world, machine, installation, around);
    this.run = run;
    this.host = new Host(this, faults);
  }

  override onStart(): void {
    this.host.enter(() => {
      this.server = this.run.start(this.host);
    });
    super.onStart();
  }

  /** Calls into the server from outside its own events. */
  actOnServer(action: (server: ServerProcess) => void): void {
    this.act(() => this.host.enter(() => this.server !== null && action(this.server)));
  }

  stopServer(cause: StopCause | 'end-of-run'): void {
    const { server } = this;
    this.host.isAlive = false;
    this.server = null;
    server?.stop(cause);
  }
}

class Host implements ServerHost, Owner {
  readonly name: string;
  readonly isRecording: boolean;
  readonly opened = new Set<Closable>();
  readonly writesWhole = true;
  isAlive = true;
  private readonly kernel: ServerKernel;
  private readonly machine: Machine;
  private readonly faults: ServerFaults;
  private readonly key: number;
  private draws = 0;

  constructor(kernel: ServerKernel, faults: ServerFaults) {
    const { machine, world } = kernel;
    this.kernel = kernel;
    this.machine = machine;
    this.faults = faults;
    this.name = machine.name;
    this.isRecording = world.trace.recording;
    this.key = mix3(world.seed, DOMAIN.program, machine.id, 0, machine.incarnation);
  }

  enter(action: () => void): void {
    try {
      if (this.isAlive) action();
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      throw new UserError(`${error.problem} (host ${this.name}, seed ${this.kernel.world.seed >>> 0})`, error.remedy);
    }
  }

  get isOperated(): boolean {
    return this.kernel.around.isOperated === true;
  }

  log(line: string): void {
    if (this.isOperated) this.kernel.around.print(this.machine.id, line);
  }

  get nowUs(): Us {
    return this.kernel.world.nowUs;
  }

  monotonicUs(): Us {
    return this.machine.monotonicUs();
  }

  unixUs(): number {
    return this.kernel.around.startUnixMs * 1_000 + this.machine.wallUs();
  }

  random(): number {
    const draw = mix2(this.key ^ this.kernel.world.salt, DOMAIN.program, 0, this.draws++);
    this.kernel.world.trace.foldDraw(draw);
    return draw >>> 0;
  }

  after(delayUs: Us, action: () => void): Closable {
    return this.kernel.agenda.after(delayUs, () => this.enter(action));
  }

  listen(port: number, accept: (end: StreamEnd) => StreamEvents): Bound {
    return this.kernel.sockets.listen(this, { address: '0.0.0.0', port }, accept) as Bound;
  }

  connect(to: Address, events: StreamEvents): StreamEnd {
    return this.kernel.sockets.connect(this, to, events);
  }

  resolve(name: string): string | null {
    const found = this.kernel.world.machine(name.toLowerCase());
    return found === null ? null : addressOn(found);
  }

  peerOf(end: StreamEnd): Machine {
    const { machines } = this.kernel.world;
    return machines[hostAmong(machines, end.remote.address, this.machine.id)]!;
  }

  fileNow(call: FileCall): unknown {
    return this.kernel.files.now(this, call);
  }

  fileLater(call: FileCall, done: (result: unknown) => void): void {
    this.after(0, () => this.kernel.files.begin(this, call, (result) => this.enter(() => done(result))));
  }

  note(text: string, site: string, data?: StatementData | TraceEvent): void {
    if (!this.isRecording) return;
    this.machine.traceLine(site || this.name, text, data?.type === 'statement' ? undefined : data);
    if (data?.type === 'statement') Object.assign(this.kernel.world.trace.records.at(-1)!, { data });
  }

  pass(point: string, what: string, end?: StreamEnd): FaultPlan | undefined {
    return this.faults.pass(this.machine.id, point, what, end === undefined ? -1 : this.peerOf(end).id);
  }

  get watchesExpiries(): boolean {
    return this.faults.isBaseline;
  }

  expires(inUs: Us): void {
    this.faults.expires(inUs);
  }

  get isSteered(): boolean {
    return this.kernel.steer !== undefined;
  }

  stop({ when, statement, go, cut }: Stop): void {
    let isInEvent = true;
    const act = (action: () => void) => (): void => (isInEvent ? action() : this.kernel.actOnServer(action));
    this.kernel.steer!({ when, statement, go: act(go), cut: act(cut) });
    isInEvent = false;
  }

  rejected(error: string): void {
    this.faults.listener?.rejects(this.machine.id, error);
  }

  inForce(kind: string): FaultParams | undefined {
    return this.faults.inForce(this.machine.id, kind);
  }

  get isHealed(): boolean {
    return this.faults.isOver;
  }

  unsupported(what: string, site: string, remedy?: string): void {
    this.kernel.around.refused(this.machine.id, what, site || this.name, remedy);
  }
}
