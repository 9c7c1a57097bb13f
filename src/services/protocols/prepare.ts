import { z } from 'zod';
import type { Engine } from '../../engine/engine.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { IO_MARK } from '../../faults/rare-points.ts';
import { ASKED, HELD } from '../../node/kernel/unit.ts';
import { type Process, SimulatorBug } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { callable, checkForm, formOf } from '../run/form.ts';
import { partsOf, UserSubject } from '../run/subject.ts';
import { systemFrom } from '../run/system.ts';
import type { Context, Property, ProtocolDefinition } from './definition.ts';

type Protocol = ProtocolDefinition<Partial<Process>>;

const PROPERTY = z.strictObject({ when: z.enum(['always', 'eventually', 'sometimes']), holds: callable });

/** A run whose hosts run state machines. */
class ProtocolSubject extends UserSubject {
  private readonly protocol: Protocol;
  private readonly running: (Partial<Process> | undefined)[] = [];
  private readonly services = new Map<string, Partial<Process>>();
  private readonly unmet = new Set<string>();
  private readonly claims: readonly [name: string, property: Property<Partial<Process>>][];
  private readonly ended = new Set<number>();

  constructor(engine: Engine, options: BuildOptions, protocol: Protocol) {
    super(engine, options, protocol);
    const { world, servers } = this;
    this.protocol = protocol;
    world.describe = (message) =>
      'body' in message ? `${message.kind} ${JSON.stringify(message.body)}` : message.kind;
    this.claims = Object.entries(protocol.properties ?? {});
    world.afterEvent = (host) => host < servers.length && this.judge(host);
  }

  override start(): void {
    this.world.onException = ({ name }, error) => {
      if (error instanceof SimulatorBug) throw error;
      const at = /\n +at .*?([^/\\]+:\d+):\d+/.exec(Object(error).stack)?.[1] ?? name;
      this.engine.report('INV-NO-EXCEPTION', `crash at ${at}`, { on: name, error: String(error) });
    };
    for (const [name, { when }] of this.claims) {
      if (when !== 'sometimes') continue;
      this.unmet.add(name);
      this.world.mark(ASKED + name, -1);
    }
    super.start();
  }

  /** As much of the user's code as can be had without its files. */
  code(): string[] {
    return [
      ...this.claims.map(([, { holds }]) => holds),
      ...partsOf(this.protocol),
      ...this.running.map((each) => each?.constructor),
    ].map(String);
  }

  onStop({ id, name }: Machine): void {
    this.services.delete(name);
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
      onStart: () => {
        const started = (running[id] = partsOf(this.protocol)[id]![1](machine, context));
        if (id < this.servers.length) this.services.set(machine.name, started);
        started.onStart?.();
      },
      onMessage: (from, message) => {
        machine.log('debug', () => `gets from ${this.machine(from).name} ${world.describe(message)}`);
        world.mark(`${IO_MARK}${machine.name} gets ${message.kind}`, id);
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

  protected override converges(): boolean {
    let open = this.claims.filter(([, { when }]) => when === 'eventually');
    const haveHeld = (): boolean => (open = open.filter((claim) => !this.holds(...claim))).length === 0;
    this.waitFor(haveHeld, this.world.nowUs + this.restUsMax);
    if (this.engine.running && !haveHeld()) this.engine.report('INV-RECOVERS', open[0]![0], { holds: 'never' });
    return this.engine.running;
  }

  private judge(host: number): void {
    for (const [name, property] of this.claims) {
      if (property.when === 'always' && !this.holds(name, property))
        this.engine.report('INV-ALWAYS', name, { brokenOn: this.machine(host).name });
      if (!this.unmet.has(name) || !this.holds(name, property)) continue;
      this.unmet.delete(name);
      this.world.mark(HELD + name, host);
    }
  }

  private holds(name: string, property: Property<Partial<Process>>): boolean {
    let fact = false;
    this.evidence.judge(
      name,
      this.evidence.failing('INV-ALWAYS'),
      () => (fact = property.holds(this.services, this.view)),
    );
    return fact;
  }
}

export function prepareProtocol(name: string, protocol: Protocol): Promise<System> {
  checkForm('defineProtocol', formOf(callable, { properties: z.record(z.string(), PROPERTY) }), protocol);
  let last: ProtocolSubject;
  return systemFrom(
    name,
    protocol,
    () => last.code(),
    (engine, options) => (last = new ProtocolSubject(engine, options, protocol)),
    'messages',
  );
}
