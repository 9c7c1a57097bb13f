/** Runs the steps that bring a system up, and says what it still lacks for being ready. */
import type { Engine } from '../../engine/engine.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import type { RunContext, Unit } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import type { World } from '../definition/definition.ts';
import { nodeHostsOf } from '../definition/hosts.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { isReadiness, SETUP_HOST, stepsOf } from '../definition/startup.ts';
import type { Kubelet } from '../pods/kubelet.ts';
import { StartOrder } from './start-order.ts';
import { Step } from './step.ts';

const POLL_US = 50 * MS;

export class StartupRun {
  /** The run begins with saved disks, on which the setup has done its work. */
  isRestored = false;
  /** Nobody has promised that the system starts from those disks. */
  mayStayDown = false;
  /** Called just before the clients start, and when the faults may begin. */
  onSetUp?: () => void;
  onReady?: () => void;
  /** Those of the hosts that are pods. */
  kubelets: ReadonlyMap<number, Kubelet> = new Map();
  private readonly engine: Engine;
  private readonly definition: SystemDefinition;
  private readonly installations: readonly Installation[];
  private readonly view: World;
  private host: Machine | undefined;
  private order: StartOrder | undefined;
  /** The steps of `setup`, and then those of `ready`. */
  private once: Step[] = [];
  private readonly afterStart = new Map<Machine, { readonly step: Step; starts: number }>();
  private readonly searchedLines = new Map<Machine, number>();

  constructor(engine: Engine, definition: SystemDefinition, installations: readonly Installation[], view: World) {
    this.engine = engine;
    this.definition = definition;
    this.installations = installations;
    this.view = view;
  }

  /** To be called before the first event. It takes the steps away from their host, which would start them all at once. */
  start(): void {
    const { engine, definition } = this;
    const steps = stepsOf(definition);
    if (this.installations.some(({ units }) => units[0]?.image.commands?.container)) {
      const hosts = { installations: this.installations, kubelets: this.kubelets };
      this.order = new StartOrder(engine, hosts, Object.keys(definition.jobs ?? {}), this.isRestored);
      engine.repeat(POLL_US, () => {
        this.order!.poll();
        return POLL_US;
      });
    }
    if (steps.length === 0) return;
    this.host = engine.world.machine(SETUP_HOST)!;
    const installation = this.installations[this.host.id]!;
    const unitsOf = (key: string): Unit[] => installation.units.filter((_, at) => steps[at]![0] === key);
    if (!this.isRestored) this.once = unitsOf('setup').map((unit) => new Step('setup', unit));
    for (const unit of this.asksReady ? unitsOf('ready') : [])
      this.once.push(...this.nodes.map(({ name }) => new Step('ready', unit, name)));
    for (const unit of unitsOf('afterStart'))
      for (const node of nodeHostsOf(definition).map((id) => engine.world.machines[id]!))
        this.afterStart.set(node, { step: new Step('afterStart', unit, node.name), starts: 0 });
    Object.assign(installation, { units: [] });
    this.host.scheduleStart(0);
    engine.repeat(POLL_US, () => {
      this.poll();
      return POLL_US;
    });
  }

  /** The failure of a step or job is no finding, because it is repeated. */
  contextOf(machine: Machine, around: RunContext): RunContext {
    if (machine !== this.host && !Object.hasOwn(this.definition.jobs ?? {}, machine.name)) return around;
    const crashed: RunContext['crashed'] = (host, _unit, error, _code, site) =>
      around.print(host, site === '' ? error : `${error} (${site})`);
    return Object.assign(Object.create(around), { crashed, failed() {} });
  }

  /** Why the clients cannot start yet; '' when they can. */
  pending(): string {
    const steps = [...this.once, ...this.nodes.flatMap((node) => this.afterStart.get(node)?.step ?? [])];
    const step = this.order?.hasStartedAll === false ? undefined : steps.find(({ isDone }) => !isDone);
    return step?.pending || this.order?.pending() || (this.asksReady ? this.unmetCondition() : '');
  }

  /** `ready` may wait for something that only a first boot shows. After a restart, the workload's first write is enough. */
  private get asksReady(): boolean {
    return !this.isRestored || this.definition.workload === undefined;
  }

  private get nodes(): Machine[] {
    const { world, subject } = this.engine;
    const nodes = nodeHostsOf(this.definition).map((id) => world.machines[id]!);
    return nodes.filter(({ id, name }) => !subject.isSpare?.(id) && !this.definition.spares?.includes(name));
  }

  private poll(): void {
    if (this.order?.hasStartedAll === false) return;
    const kernel = this.installations[this.host!.id]!.kernel!;
    this.once.find(({ isDone }) => !isDone)?.poll(kernel);
    for (const [node, after] of this.afterStart) {
      const starts = this.installations[node.id]!.units[0]?.lives ?? node.incarnation;
      if (starts !== after.starts) after.step.reset();
      after.starts = starts;
      if (node.isUp) after.step.poll(kernel);
    }
  }

  private unmetCondition(): string {
    const { ready } = this.definition;
    if (!isReadiness(ready) || ready === 'first-write') return '';
    if (typeof ready === 'function') return this.holds(ready) ? '' : 'the function `ready` returns false';
    for (const node of this.nodes) {
      if ('port' in ready && !this.installations[node.id]!.kernel?.sockets.ports.includes(ready.port))
        return `${node.name} does not listen on port ${ready.port}`;
      if ('line' in ready && !this.hasPrinted(node, ready.line)) return `${node.name} has not printed ${ready.line}`;
    }
    return '';
  }

  private hasPrinted(node: Machine, pattern: RegExp): boolean {
    const lines = this.view.logs(node.name);
    if (lines.slice(this.searchedLines.get(node)).some((line) => line.search(pattern) >= 0)) return true;
    this.searchedLines.set(node, lines.length);
    return false;
  }

  private holds(ready: (world: World) => unknown): boolean {
    const remedy = 'let it return true or false; to ask a node, give a program in its place';
    let result: unknown;
    try {
      result = ready(this.view);
    } catch (error) {
      throw new UserError(`the function \`ready\` throws ${error}`, remedy);
    }
    if (!(result instanceof Promise)) return Boolean(result);
    result.catch(() => {});
    throw new UserError('the function `ready` returns a promise, and a run cannot wait', remedy);
  }
}
