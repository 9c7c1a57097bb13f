/**
 * The host of a real outside server. The server runs unchanged. firedrill takes the connections that other hosts make to its
 * ports, and passes their bytes on through a relay, in which the faults act.
 */
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import type { Closable, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import type { Owner } from '../../kernel/owner.ts';
import { type Installation, Kernel } from '../../supervisor/kernel.ts';
import type { RunContext, Unit } from '../../supervisor/unit.ts';
import { HttpRelay } from './http-relay.ts';
import type { Way } from './protocol.ts';
import type { OutsideRun } from './run.ts';
import { TcpRelay } from './tcp-relay.ts';

const LOOK_US = 10 * MS;
/** A server that has listened on other ports for so long will not open the one that the config names. */
const OTHER_PORTS_US = 10 * SECOND;

export class FrontKernel extends Kernel {
  private readonly run: OutsideRun;
  private readonly fronted: readonly number[];
  private readonly output: { last: string };
  private readonly owner: Owner = {
    isAlive: true,
    writesWhole: true,
    opened: new Set<Closable>(),
    enter: (action) => action(),
  };
  /** The connections that have come before the server listens. A real store is there before its clients start. */
  private waiting: [port: number, begin: () => void][] = [];
  private isAwaiting = false;

  constructor(
    world: World,
    machine: Machine,
    installation: Installation,
    around: RunContext,
    { run, ports }: { readonly run: OutsideRun; readonly ports: readonly number[] },
  ) {
    const output = { last: '' };
    // The server is not under test, so its crash is no finding. `ended` reports it.
    const context: Partial<RunContext> = {
      crashed() {},
      print(host, line) {
        output.last = line;
        around.print(host, line);
      },
    };
    super(world, machine, installation, Object.assign(Object.create(around), context));
    this.run = run;
    this.fronted = ports;
    this.output = output;
  }

  override onStart(): void {
    for (const port of this.fronted) this.sockets.intercept(this.owner, port, (client) => this.accept(client));
    this.awaitServer(0);
    super.onStart();
  }

  override ended(_unit: Unit, code: number): void {
    if (this.isHalted) return;
    const printed = this.output.last && `, after printing: ${this.output.last}`;
    this.run.reject(
      `its server has exited with ${code}${printed}`,
      'check its command, and keep the server in the foreground; `firedrill boot` shows its output',
    );
  }

  /** A server may listen on loopback first, or open and close its port as a test before it serves. */
  private awaitServer(besideUs: Us): void {
    const { sockets } = this;
    for (const [port, begin] of this.waiting) if (sockets.isOpenToOthers(port)) begin();
    this.waiting = this.waiting.filter(([port]) => !sockets.isOpenToOthers(port));
    const missing = this.fronted.find((port) => !sockets.isOpenToOthers(port));
    this.isAwaiting = missing !== undefined;
    if (missing === undefined) return;
    const open = sockets.servicePorts;
    if (besideUs < OTHER_PORTS_US)
      this.agenda.after(LOOK_US, () => this.awaitServer(open.length > 0 ? besideUs + LOOK_US : 0));
    else if (open.includes(missing))
      this.run.reject(`its server refuses connections of other hosts to port ${missing}`, 'let it listen on 0.0.0.0');
    else this.run.reject(`its server listens on ${open.join(', ')}, but not on ${missing}`, 'correct its `ports`');
  }

  private accept(client: StreamEnd): StreamEvents {
    const { address, port } = client.local;
    const way: Way = {
      client,
      after: (delayUs, action) => void this.agenda.after(delayUs, action),
      connect: (events) =>
        this.sockets.connect(this.owner, { address, port }, { onOpen() {}, onDrain() {}, ...events }),
    };
    const relay = this.run.protocol === 'tcp' ? new TcpRelay(way, this.run) : new HttpRelay(way, this.run);
    const begin = (): void => {
      client.setReading(true);
      relay.begin();
    };
    const onOpen = (): void => {
      client.setReading(false);
      if (this.sockets.isOpenToOthers(port)) begin();
      else {
        this.waiting.push([port, begin]);
        if (!this.isAwaiting) this.awaitServer(0);
      }
    };
    return { ...relay.ofClient, onOpen, onDrain() {} };
  }
}
