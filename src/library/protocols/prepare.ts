import type { Engine } from '../../engine/engine.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { type Process, SimulatorBug } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { Course, partsOf } from '../run/course.ts';
import { callable, checkForm, formOf } from '../run/form.ts';
import { systemFrom } from '../run/system.ts';
import type { Context, ProtocolDefinition } from './definition.ts';

type Protocol = ProtocolDefinition<Partial<Process>>;

/** A run whose hosts run state machines. */
class ProtocolCourse extends Course {
  private readonly protocol: Protocol;
  private readonly running: (Partial<Process> | undefined)[] = [];
  private readonly ended = new Set<number>();

  constructor(engine: Engine, options: BuildOptions, protocol: Protocol) {
    super(engine, options, protocol);
    const { world, evidence, servers } = this;
    this.protocol = protocol;
    world.describe = (message) =>
      'body' in message ? `${message.kind} ${JSON.stringify(message.body)}` : message.kind;
    if (protocol.always === undefined) return;
    const fail = evidence.failing('INV-ALWAYS');
    const judge = () =>
      protocol.always?.(
        servers.flatMap((host) => this.running[host] ?? []),
        fail,
      );
    world.afterEvent = (host) => host < servers.length && evidence.judge('always', fail, judge);
  }

  override start(): void {
    this.world.onException = ({ name }, error) => {
      if (error instanceof SimulatorBug) throw error;
      const at = /\n +at .*?([^/\\]+:\d+):\d+/.exec(Object(error).stack)?.[1] ?? name;
      this.engine.report('INV-NO-EXCEPTION', `crash at ${at}`, { on: name, error: String(error) });
    };
    super.start();
  }

  /** As much of the user's code as can be had without its files. */
  code(): string[] {
    return [this.protocol.always, ...partsOf(this.protocol), ...this.running.map((each) => each?.constructor)].map(
      String,
    );
  }

  onStop({ id }: Machine): void {
    this.running[id] = undefined;
  }

  protected boot(machine: Machine): Process {
    const { id } = machine;
    const { running, world } = this;
    const context: Context = {
      services: this.servers,
      print: (line) => {
        this.evidence.print(id, line);
        machine.log('info', () => line);
      },
      operation: (input) => this.evidence.invoke(id, input),
      done: () => this.ended.add(id),
    };
    return {
      onStart: () => (running[id] = partsOf(this.protocol)[id]![1](machine, context)).onStart?.(),
      onMessage: (from, message) => {
        machine.log('debug', () => `gets from ${this.machine(from).name} ${world.describe(message)}`);
        running[id]?.onMessage?.(from, message);
      },
      onTimer: (timer) => running[id]?.onTimer?.(timer),
      onDisk: (op) => running[id]?.onDisk?.(op),
    };
  }

  protected lacks(host: number): string {
    return host < this.servers.length || this.ended.has(host) ? '' : 'has not called done()';
  }

  protected nameOnDisk(file: string): string {
    return file;
  }
}

export function prepareProtocol(name: string, protocol: Protocol): Promise<System> {
  checkForm('defineProtocol', formOf(callable, { always: callable }), protocol);
  let last: ProtocolCourse;
  return systemFrom(
    name,
    protocol,
    () => last.code(),
    (engine, options) => (last = new ProtocolCourse(engine, options, protocol)),
  );
}
