import { type Steps, sleep } from '../../../platform/host/tool.ts';
import { type Message, type NetworkStack, type Process, SimulatorBug } from '../../../sim/api.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { Failure, failureOf } from './failure.ts';
import { type Life, Packet, TAG } from './packet.ts';
import { Service } from './service.ts';
import { NEVER, type Task } from './tasks.ts';

/** Gives every host what its kernel does for connections. Once for a world, before anything starts. */
export function installSockets(world: World): void {
  for (const machine of world.machines) machine.stack = new Sockets(world, machine);
  world.describe = describe;
}

/**
 * Runs a task within an operator's command, as a process of its own on that host: its calls cross the same network as
 * everybody's, and its connections close when the command ends. It has no disk.
 */
export function runTask<Result>(machine: Machine, begin: (service: Service) => Task<Result>): Steps<Result | Failure> {
  if (!(machine.stack instanceof Sockets)) throw new SimulatorBug('a world of services needs installSockets');
  return machine.stack.run(begin);
}

class Sockets implements NetworkStack {
  private readonly world: World;
  private readonly machine: Machine;
  private readonly commands = new Map<Life, Service>();
  private lastLife: Life = 0;

  constructor(world: World, machine: Machine) {
    this.world = world;
    this.machine = machine;
  }

  takes(from: number, message: Message): boolean {
    if (!(message instanceof Packet && this.machine.powered)) return false;
    if (message.address.to < 0) {
      this.commands.get(message.address.to)?.onMessage(from, message);
      return true;
    }
    if (this.machine.isUp) return false;
    if (message.tag === TAG.request) this.send(from, message.reply('refused', 0));
    return true;
  }

  closeAll(ended: Process): void {
    if (ended instanceof Service) for (const [to, packet] of ended.calls.farewells()) this.send(to, packet);
  }

  *run<Result>(begin: (service: Service) => Task<Result>): Steps<Result | Failure> {
    const { world } = this;
    const life = --this.lastLife;
    const outcomes: (Result | Failure)[] = [];
    let dueUs = NEVER;
    const setTimer = (_timer: number, delayUs = NEVER): void => {
      dueUs = world.nowUs + delayUs;
    };
    const send = (to: number, message: Message): void => this.send(to, message);
    const service = new Service(this.machine, { incarnation: life, send, setTimer, cancelTimer: setTimer });
    function* work(): Task {
      try {
        outcomes.push(yield* begin(service));
      } catch (thrown) {
        outcomes.push(failureOf(thrown));
      }
    }
    this.commands.set(life, service);
    try {
      service.spawn(work());
      service.onStart();
      // A shell can only poll, so it looks the less often the longer the task has taken.
      for (let pauseUs = MS; outcomes.length === 0; pauseUs = Math.min(pauseUs + (pauseUs >> 1), SECOND)) {
        yield sleep(Math.min(pauseUs, dueUs - world.nowUs));
        if (world.nowUs < dueUs) continue;
        dueUs = NEVER;
        service.onTimer(0);
      }
      return outcomes[0] as Result | Failure;
    } finally {
      this.commands.delete(life);
      this.closeAll(service);
    }
  }

  private send(to: number, message: Message): void {
    if (this.machine.powered) this.world.network.send(this.machine.id, to, message);
  }
}

const DESCRIPTION_MAX = 140;

function describe(message: Message): string {
  if (!(message instanceof Packet)) return message.kind;
  const { kind, tag, about, body } = message;
  const head = tag === TAG.request ? kind : `${kind} ${about.name}`;
  if (body === null || body === undefined) return head;
  return `${head} ${body instanceof Failure ? body.message.split('\n')[0] : JSON.stringify(body)}`.slice(
    0,
    DESCRIPTION_MAX,
  );
}
