import type { Engine } from '../../engine/engine.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { IO_MARK } from '../../faults/rare-points.ts';
import { asPlanned } from '../../plan/avoided.ts';
import { printedFrames, stackFacts } from '../../plan/thrown-stack.ts';
import { type Process, SimulatorBug } from '../../sim/api.ts';
import type { CodeStack } from '../../sim/events.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { clusterKeys } from '../../system/definition/cluster-form.ts';
import { callable, checkForm, formOf } from '../../system/definition/form.ts';
import { partsOf, withWorkloadHosts } from '../../system/definition/hosts.ts';
import { type Builder, learnedFrom, runBaseline, systemFrom } from '../../system/prepare/system.ts';
import { mannerOfCrash } from '../../system/run/crashes.ts';
import { UserSubject } from '../../system/run/subject.ts';
import { REPLICATION } from '../replication.ts';
import type { Cluster } from '../run/cluster.ts';
import { clusterRules } from '../run/config-rules.ts';
import { ambientOf, replaceAmbient } from './ambient.ts';
import type { Context, ProtocolAdapter, ProtocolDefinition } from './definition.ts';
import { driverOf } from './driver.ts';

type Protocol = ProtocolDefinition<Partial<Process>>;

const OWN_ROOT = new URL('../../', import.meta.url).pathname;

/** From the throw to the handler that firedrill has called. */
function handlerFrames(error: unknown): CodeStack {
  const frames = printedFrames(Object(error).stack).filter(({ file }) => !file.startsWith('node:'));
  const end = frames.findIndex(({ file }) => file.includes(OWN_ROOT));
  return frames.slice(0, end < 0 ? undefined : end).map(({ name, file, line }) => ({
    name,
    source: `${file.replace(/.*\//, '')}:${line}`,
  }));
}

/** A run whose hosts run state machines. */
class ProtocolSubject extends UserSubject {
  declare cluster: Cluster;
  private readonly protocol: Protocol;
  private readonly running: (Partial<Process> | undefined)[] = [];
  /** By host: runs a function with the clocks and random numbers of its process. */
  private readonly ambients: ReturnType<typeof ambientOf>[] = [];
  private readonly services = new Map<string, Partial<Process>>();
  private readonly ended = new Set<number>();

  constructor(engine: Engine, options: BuildOptions, protocol: Protocol) {
    super(engine, options, protocol);
    const { world, servers } = this;
    this.protocol = protocol;
    world.describe = (message) =>
      'body' in message ? `${message.kind} ${JSON.stringify(message.body)}` : message.kind;
    world.afterEvent = (host) => host < servers.length && this.judge(host);
  }

  override start(): void {
    this.world.onException = ({ id, name }, error) => {
      if (error instanceof SimulatorBug) throw error;
      const at = /\n +at .*?([^/\\]+:\d+):\d+/.exec(Object(error).stack)?.[1] ?? name;
      const { clients } = this.cluster;
      if (clients?.on(id)) return clients.reject(`throws ${error} at ${at}`);
      const args = { on: name, error: String(error), ...stackFacts(handlerFrames(error)) };
      const crash = { host: id, site: `crash at ${at}`, args, manner: mannerOfCrash('', String(error)) };
      if (this.evidence.exits.excuseByAbsence(crash, this.cluster.absenceOf(id)))
        this.machine(id).traceLine(name, `crashes: ${error}`, { type: 'crash' });
      else this.evidence.exits.addCrash(crash);
    };
    replaceAmbient();
    super.start();
  }

  /** As much of the user's code as can be had without its files. */
  code(): string[] {
    return [
      ...Object.values(this.protocol.properties ?? {}).map((each) => (each === false ? each : each.holds)),
      ...partsOf(this.protocol),
      ...this.running.map((each) => each?.constructor),
    ].map(String);
  }

  override onStop(machine: Machine, cause: StopCause): void {
    const { id, name } = machine;
    super.onStop(machine, cause);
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
    const handle = ambientOf(world, machine, this.engine.plan.startWallMs);
    this.ambients[id] = handle;
    const { clients } = this.cluster;
    const start = (): void => {
      const made = partsOf(this.protocol)[id]![1](machine, context);
      const started = (running[id] = clients?.on(id)
        ? driverOf(made as ProtocolAdapter, machine, world, clients)
        : made);
      if (id < this.servers.length) this.services.set(machine.name, started);
      started.onStart?.();
    };
    return {
      onStart: () => handle(start),
      onMessage: (from, message) => {
        machine.log('debug', () => `gets from ${this.machine(from).name} ${world.describe(message)}`);
        world.mark(`${IO_MARK}${machine.name} gets ${message.kind}`, id);
        handle(() => running[id]?.onMessage?.(from, message));
      },
      onTimer: (timer) => handle(() => running[id]?.onTimer?.(timer)),
      onDisk: (op) => handle(() => running[id]?.onDisk?.(op)),
    };
  }

  protected lacks(host: number): string {
    return host < this.servers.length || this.ended.has(host) ? '' : 'has not called done()';
  }

  protected nameOnDisk(file: string): string {
    return file;
  }

  protected override get observed(): ReadonlyMap<string, unknown> {
    return this.services;
  }

  private judge(host: number): void {
    const { states, members, claims } = this.cluster;
    const [machine, service] = [this.machine(host), this.running[host]];
    if (states !== undefined && service !== undefined && members.quorumGroup.includes(machine))
      states.take(machine, machine.incarnation, () => this.ambients[host]!(() => this.protocol.state!(service)));
    claims.check(host);
  }
}

export async function prepareProtocol(name: string, given: Protocol): Promise<System> {
  checkForm('defineProtocol', formOf(callable, clusterKeys(callable, callable)), given);
  checkForm('defineProtocol', clusterRules(false), given);
  const protocol = withWorkloadHosts(given);
  const build: Builder<ProtocolSubject> = (engine, options) =>
    new ProtocolSubject(engine, options, asPlanned(protocol, engine.plan));
  const runnable = { id: name, definition: protocol, build, replication: REPLICATION };
  const run = await runBaseline(runnable);
  return systemFrom(runnable, learnedFrom(run, [protocol.atEnd, ...run.subject.code()]), 'messages');
}
