/** TCP connections of tools and exporters. They go over the simulated network, like those of the user's programs. */

import type { Engine } from '../../engine/engine.ts';
import { type Steps, until } from '../../platform/host/tool.ts';
import { type Closable, LOOPBACK, type StreamEnd } from '../../programs/kernel/calls.ts';
import type { Owner } from '../../programs/kernel/owner.ts';
import { addressOn } from '../../programs/kernel/packet.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { machineAt, type Site } from './site.ts';

const LOOK_US_MAX = 250 * MS;

/** Waits until something holds, and answers false at `endUs`. It looks less often the longer it has waited. */
function* waitUntil({ world }: Engine, holds: () => boolean, endUs: Us): Steps<boolean> {
  for (let everyUs = MS; !holds(); everyUs = Math.min(4 * everyUs, LOOK_US_MAX)) {
    if (world.nowUs >= endUs) return false;
    yield until(holds, Math.min(endUs - world.nowUs, 16 * everyUs), everyUs);
  }
  return true;
}

/** Runs steps that belong to no shell, between the events of the world. */
export function inBackground(engine: Engine, steps: Steps<unknown>, answer = true): void {
  const { world } = engine;
  const { done, value: wait } = steps.next(answer);
  if (done === true) return;
  const endUs = world.nowUs + (wait.kind === 'sleep' ? wait.us : wait.timeoutUs);
  const lookLater = (): void =>
    engine.appoint(wait.kind === 'sleep' ? endUs : Math.min(endUs, world.nowUs + wait.everyUs), () => {
      const holds = wait.kind === 'sleep' || wait.poll();
      if (holds || world.nowUs >= endUs) inBackground(engine, steps, holds);
      else lookLater();
    });
  lookLater();
}

/** Why a connection could not be made, in the words of strerror(3). */
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'Connection refused',
  EHOSTUNREACH: 'No route to host',
  ENETUNREACH: 'Network is unreachable',
};
export const TIMED_OUT = 'Connection timed out';

export class Link implements Owner {
  readonly isAlive = true;
  readonly writesWhole = true;
  readonly opened = new Set<Closable>();
  private readonly engine: Engine;
  private readonly kernel: Kernel;
  private readonly received: Uint8Array[] = [];
  private end!: StreamEnd;
  private isOpen = false;
  private hasEnded = false;
  private error = '';

  /** Answers the reason where there is no connection by `endUs`. */
  static *open(site: Site, from: Machine, to: Machine, port: number, endUs: Us): Steps<Link | string> {
    // A machine whose service is stopped has no kernel, so its shells borrow the sockets of the operator's host.
    const kernel = site.kernel(from) ?? site.kernel(machineAt(site, site.operator));
    if (from === to && !to.isUp) return REASONS['ECONNREFUSED']!;
    if (kernel === undefined) return REASONS['ENETUNREACH']!;
    const link = new Link(site.engine, kernel, from === to ? LOOPBACK : addressOn(to), port);
    try {
      yield* waitUntil(site.engine, () => link.isOpen || link.isOver, endUs);
    } finally {
      if (!link.isOpen) link.close();
    }
    return link.isOpen ? link : (REASONS[link.error] ?? TIMED_OUT);
  }

  private constructor(engine: Engine, kernel: Kernel, address: string, port: number) {
    this.engine = engine;
    this.kernel = kernel;
    const events = {
      onOpen: () => void (this.isOpen = true),
      onData: (bytes: Uint8Array) => void this.received.push(bytes),
      onEnd: () => void (this.hasEnded = true),
      onDrain() {},
      onError: (code: string) => void (this.error = code),
    };
    this.act(() => {
      this.end = kernel.sockets.connect(this, { address, port }, events);
    });
  }

  /** Nothing more will arrive. */
  get isOver(): boolean {
    return this.hasEnded || this.error !== '' || this.kernel.machine.process !== this.kernel;
  }

  enter(action: () => void): void {
    action();
  }

  write(bytes: Uint8Array): void {
    this.act(() => this.end.write(bytes));
  }

  /** What has arrived since the last call. Null when the connection is over, or when nothing comes by `endUs`. */
  *read(endUs: Us): Steps<Buffer | null> {
    yield* waitUntil(this.engine, () => this.received.length > 0 || this.isOver, endUs);
    return this.received.length === 0 ? null : Buffer.concat(this.received.splice(0));
  }

  close(): void {
    this.hasEnded = true;
    this.act(() => this.end.close());
  }

  private act(action: () => void): void {
    if (this.kernel.machine.process === this.kernel) this.kernel.act(action);
  }
}
