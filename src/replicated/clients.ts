import { inspect } from 'node:util';
import type { Engine } from '../engine/engine.ts';
import { type Attempt, isOk, type WorkloadInput } from '../engine/histories/workloads/attempt.ts';
import { checkWorkload, expectedOutput, hasOutput, operationsOf } from '../engine/histories/workloads/check.ts';
import { attemptText, inputText } from '../engine/histories/workloads/words.ts';
import { readableLine } from '../plan/log-line.ts';
import { UserError } from '../plan/user-error.ts';
import { cut } from '../report/explain/words.ts';
import type { Machine } from '../sim/host/machine.ts';
import { mixString } from '../sim/mix.ts';
import { type Stream, stream } from '../sim/random.ts';
import { MS, type Us } from '../sim/time.ts';
import { RECORD } from '../sim/trace.ts';
import type { Workload } from '../system/definition/cluster.ts';
import { ADMIN, adapterName, clientNames, REMOVE } from '../system/definition/hosts.ts';
import { MOMENTS } from '../system/definition/roles.ts';
import type { Evidence } from '../system/run/evidence.ts';
import { noteAnomaly } from '../system/run/notes.ts';
import type { Order, Result } from './messages.ts';
import type { Reply } from './roll-call.ts';
import { type Script, type Steps, scriptOf } from './scripts.ts';

const IDLE_MS = 50;
const RETRY_MS = 500;
const ACTION_MS = 20_000;
const REMEDY = 'docs/reference/adapters.md and workloads.md say what an adapter takes and returns';

interface Client {
  readonly machine: Machine;
  readonly draw: Stream;
  /** What it has to do before its usual work. */
  readonly tasks: Steps[];
  steps?: Steps;
  node: Machine;
  open?: Attempt | undefined;
  isIdle: boolean;
}

/** The clients of a workload in one run. They work from their start until `isWorking` is unset. */
export class WorkloadClients {
  isWorking = true;
  readonly history: Attempt[] = [];
  /** The acknowledged operations that show that the system accepts writes, in the order of their answers. */
  readonly writes: Attempt[] = [];
  readonly replies = new Map<Machine, Reply>();
  /** The latest error of each kind of operation, the newest last. */
  private readonly errors = new Map<string, string>();
  private readonly removals: Attempt[] = [];
  private readonly engine: Engine;
  private readonly evidence: Evidence;
  private readonly workload: Workload<unknown>;
  private readonly nodes: readonly Machine[];
  private readonly script: Script;
  private readonly clients: readonly Client[];
  /** A client turns to another node before one in so many operations, and after each that fails. */
  private readonly loyalty: number;
  private calls = 0;

  constructor(engine: Engine, evidence: Evidence, workload: Workload<unknown>, nodes: readonly Machine[]) {
    const { plan, world } = engine;
    const shape = stream(plan.seed, 'workload');
    this.engine = engine;
    this.evidence = evidence;
    this.workload = workload;
    this.nodes = nodes;
    this.script = scriptOf(workload, shape);
    this.loyalty = shape.pick([2, 8, 64]);
    this.clients = [...clientNames(workload), ADMIN]
      .flatMap((name) => world.machine(name) ?? [])
      .map((machine, at) => ({
        machine,
        draw: stream(plan.seed, machine.name),
        tasks: [],
        node: nodes[at % nodes.length]!,
        isIdle: true,
      }));
  }

  get isIdle(): boolean {
    return this.clients.every(({ isIdle, tasks }) => isIdle && tasks.length === 0);
  }

  get isActing(): boolean {
    return this.clients.some(({ machine, isIdle, tasks }) => machine.name === ADMIN && (!isIdle || tasks.length > 0));
  }

  get lastError(): string {
    return [...this.errors.values()].at(-1) ?? 'no operation has failed';
  }

  /** A kind of operation that has only ever failed. */
  get broken(): string | undefined {
    const works = (op: string): boolean => this.history.some((each) => each.input.op === op && isOk(each));
    return operationsOf(this.workload).find((op) => this.errors.has(op) && !works(op));
  }

  errorOf(op: string): string {
    return this.errors.get(op) ?? this.lastError;
  }

  mayHaveRemoved({ name }: Machine): boolean {
    return this.removals.some(({ node, outcome }) => node === name && outcome !== 'not-done');
  }

  on(host: number): Client | undefined {
    return this.clients.find(({ machine }) => machine.id === host);
  }

  /** Takes the result of a client's last order, and gives the next. */
  next(host: number, result: Result = { outcome: 'unknown', error: 'the client was restarted' }): Order {
    const client = this.on(host)!;
    const { open } = client;
    client.open = undefined;
    if (result.outcome === 'malformed') this.reject(result.error);
    else if (open !== undefined) this.finish(client, open, result);
    if (this.evidence.mistake !== null) return { pauseMs: IDLE_MS };
    client.steps ??= this.life(client);
    const input = client.steps.next(open!).value as WorkloadInput | number;
    if (typeof input === 'number') return { pauseMs: input };
    const node = client.node.name;
    client.open = this.evidence.attempt(host, input, node);
    if (input.op !== 'action') this.history.push(client.open);
    else if (input.name === REMOVE) this.removals.push(client.open);
    this.engine.invokes();
    const timeoutMs = input.op === 'action' ? ACTION_MS : (this.workload.timeoutMs ?? 2_000);
    return { id: ++this.calls, node, input, timeoutMs };
  }

  /** Lets the administrator run an action of the adapter. Returns false while it is busy with another. */
  act(name: string, node: Machine, onSuccess: () => void): boolean {
    const admin = this.clients.at(-1)!;
    if (this.isActing) return false;
    function* steps(): Steps {
      admin.node = node;
      if (isOk(yield { op: 'action', name })) onSuccess();
    }
    admin.tasks.push(steps());
    return true;
  }

  /** Lets a client send one node a read, or else whatever the workload has. */
  ask(node: Machine): void {
    const [client, script] = [this.clients[0]!, this.script];
    function* steps(): Steps {
      client.node = node;
      yield* script.readAll?.() ?? script.turn(client.draw);
    }
    client.tasks.push(steps());
  }

  /** Begins the final reads. They are over when the clients are idle. A node that lags behind has time until `untilUs`. */
  readAll(untilUs: Us, mayLag: (node: Machine) => boolean): void {
    const reader = this.clients[0]!;
    if (this.script.readAll !== undefined) reader.tasks.push(this.finalReads(reader, untilUs, mayLag));
  }

  /** Checks the history so far, and reports what it finds. */
  check(): void {
    const found = checkWorkload(this.workload, this.history);
    if (found === 'too-large') this.evidence.isUndecided = true;
    if (found === null || found === 'too-large') return;
    noteAnomaly(this.engine.world, found.attempts);
    this.engine.report('INV-WORKLOAD', found.name, { problem: found.text });
  }

  /** For a run without faults. An operation that never works there would leave its checks without effect. */
  requireSuccess(): void {
    const { broken } = this;
    if (broken === undefined && this.writes.length > 0) return;
    const why = this.errorOf(broken ?? '');
    const remedy =
      'check the port and the requests in the adapter, and that the nodes find each other; `firedrill boot` shows both';
    this.reject(`had no successful ${broken ?? 'write'} in the run without faults: ${why}${this.complaint()}`, remedy);
  }

  /** A node that cannot start usually says why. */
  private complaint(): string {
    const lines = this.evidence.logs(0);
    const line = lines.find((each) => /\b(error|fatal|invalid|unknown|not defined)\b/i.test(each)) ?? lines.at(-1);
    return line === undefined ? '' : `\n${this.engine.world.machines[0]!.name} printed: ${readableLine(line)}`;
  }

  /** Ends the run without a verdict, because the adapter is wrong. */
  reject(problem: string, remedy = REMEDY): void {
    const { seed } = this.engine.plan;
    const instead = problem.endsWith('function cas') ? 'add it, or set `cas: false` in the workload' : remedy;
    this.evidence.abandon(
      new UserError(
        `workload: ${adapterName(this.workload)} ${problem}${seed === 0 ? '' : ` (seed ${seed})`}`,
        instead,
      ),
    );
  }

  private finish(client: Client, attempt: Attempt, result: Result): void {
    const { world } = this.engine;
    const { machine, node, draw } = client;
    const { input } = attempt;
    this.replies.set(node, { callUs: attempt.callUs, error: 'error' in result ? result.error || 'it failed' : '' });
    if (result.outcome === 'ok') {
      const output = hasOutput(input) ? result.output : null;
      const expected = expectedOutput(input, output);
      const shown = (): string => cut(inspect(output, { breakLength: Infinity, compact: true }), 200);
      if (expected !== '') {
        this.reject(`returned ${shown()} for ${inputText(input)}; expected ${expected}`);
        return;
      }
      this.evidence.settle(attempt, 'ok', structuredClone(output));
      if (this.script.isProgress(attempt)) {
        this.writes.push(attempt);
        world.mark(MOMENTS.acknowledgement, node.id);
      }
    } else {
      if (result.outcome === 'not-done') this.evidence.settle(attempt, 'not-done');
      else this.engine.tell({ kind: 'outcome-unknown', host: machine.id });
      this.errors.delete(input.op);
      this.errors.set(input.op, cut(`${inputText(input)} on ${node.name}: ${result.error}`, 300));
      if (this.nodes.length > 1) client.node = draw.pick(this.nodes.filter((each) => each !== node));
    }
    world.trace.fold(
      world.nowUs,
      RECORD.note,
      machine.id,
      mixString(0, attempt.outcome + JSON.stringify(attempt.output)),
      0,
      0,
    );
    if (world.trace.recording)
      machine.traceLine('workload', attemptText(attempt) + ('error' in result ? `: ${result.error}` : ''));
  }

  /** All clients begin their bursts at the same times, because operations that do not overlap show few bugs. */
  private *life(client: Client): Steps {
    const { draw, tasks, machine } = client;
    const { everyMs = 250 } = this.workload;
    for (;;) {
      const task = tasks.shift();
      client.isIdle = task === undefined && (!this.isWorking || machine.name === ADMIN);
      if (task !== undefined) yield* task;
      else if (client.isIdle) yield IDLE_MS;
      else {
        if (draw.chance(1, this.loyalty)) client.node = draw.pick(this.nodes);
        yield* this.script.turn(draw);
        if (draw.chance(1, 2)) yield everyMs - (Math.floor(this.engine.world.nowUs / MS) % everyMs) + draw.int(0, 1);
      }
    }
  }

  /** Reads from every node that answers, and from at least one. In many systems only the leader does. */
  private *finalReads(client: Client, untilUs: Us, mayLag: (node: Machine) => boolean): Steps {
    const unread = new Set(this.nodes);
    const lagging = new Set<Machine>();
    let hasRead = false;
    while (unread.size > 0) {
      let mustRepeat: boolean = !hasRead;
      for (const node of unread) {
        client.node = node;
        const read = yield* this.script.readAll!();
        // One failed request must not excuse a node that was seen to lack data.
        mustRepeat ||= !isOk(read) && lagging.has(node) && this.engine.world.nowUs < untilUs;
        if (!isOk(read)) continue;
        if (checkWorkload(this.workload, this.history) !== null) return;
        read.isFinal = true;
        if (checkWorkload(this.workload, this.history) === null) {
          hasRead = true;
          unread.delete(node);
          continue;
        }
        const isExcused = hasRead && mayLag(node);
        if (!isExcused && this.engine.world.nowUs >= untilUs) return;
        read.isFinal = false;
        if (!mayLag(node)) lagging.add(node);
        mustRepeat ||= !isExcused;
      }
      if (!mustRepeat) return;
      if (unread.size > 0) yield RETRY_MS;
    }
  }
}
