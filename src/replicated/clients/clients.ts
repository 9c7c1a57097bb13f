import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOfWatch, isOk, nameOf } from '../../engine/histories/workloads/attempt.ts';
import { operationsOf } from '../../engine/histories/workloads/check.ts';
import { inputText } from '../../engine/histories/workloads/words.ts';
import { avoids, WATCHES_KEY } from '../../plan/avoided.ts';
import { readableLine } from '../../plan/log-line.ts';
import { UserError } from '../../plan/user-error.ts';
import { processNumberOf } from '../../programs/supervisor/server-starts.ts';
import { cut } from '../../report/explain/words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken, firstItem } from '../../sim/invariant.ts';
import { mixString } from '../../sim/mix.ts';
import { stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { ResolvedWorkload } from '../../system/definition/defaults.ts';
import { ADMIN, adapterName, clientNames, lanesOf, WATCHER } from '../../system/definition/hosts.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { noteOutcome } from '../../system/explain/notes.ts';
import { COMPLAINT } from '../../system/explain/printed-words.ts';
import {
  ACTION_TIMEOUT,
  KEEPS_LEASE,
  PLANNER_SETTINGS,
  READS_BACK,
  RETRY,
  WATCH_SKIPS,
} from '../../system/planner/strategy.ts';
import type { Evidence } from '../../system/run/evidence.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Order, Result } from '../adapters/messages.ts';
import { furtherLanes } from '../faults/further-lanes.ts';
import { type Action, Circumstances } from '../findings/circumstances.ts';
import { FindingDetails } from '../findings/finding-details.ts';
import { HistoryChecks, type Occasion } from '../history/history-checks.ts';
import { afterRestore, beforeIncident, type Loss } from '../history/restored-history.ts';
import type { Membership } from '../members/membership.ts';
import { MODEL_REMEDY, nextOf, withChecker } from '../own/workload.ts';
import { ownPart } from '../workloads/outputs.ts';
import { Pace } from '../workloads/pace.ts';
import { turnAtLevel } from '../workloads/read-levels.ts';
import type { Script, Steps, Uses } from '../workloads/script.ts';
import { scriptOf, WHEN_UNVARIED } from '../workloads/scripts.ts';
import { Values } from '../workloads/values.ts';
import { Watchers } from '../workloads/watchers.ts';
import { type Client, clientsOf, laneOf } from './client.ts';
import { quoteResult } from './quoted-results.ts';
import { CAS_REMEDY, checkedResult, REMEDY } from './wrong-answers.ts';

const IDLE_MS = 50;
/** A change of members may take only a few round trips, and an action that overlaps it must begin within them. */
const STANDBY_MS = 2;
/** `fill` may take so many times as long as one operation. */
const FILL_TIMEOUTS = 4;

/** The clients of a workload in one run. They work from their start until `isWorking` is unset. */
export class WorkloadClients {
  isWorking = true;
  /** Gets each operation that has ended, with the adapter's words if it has failed. */
  onOutcome: ((attempt: Attempt, node: Machine, error: string | undefined) => void) | undefined;
  readonly history: Attempt[] = [];
  /** The acknowledged operations that show that the system accepts writes, in the order of their answers. */
  readonly writes: Attempt[] = [];
  readonly script: Script;
  readonly watchers: Watchers | undefined;
  readonly pace: Pace;
  /** The latest error of each kind of operation, the newest last. */
  private readonly errors = new Map<string, string>();
  /** By host: its latest error since the last acknowledged write. */
  private readonly nodeErrors = new Map<number, string>();
  /** The host that reports itself as the leader, or -1. */
  leaderHost: () => number = () => -1;
  private readonly engine: Engine;
  private readonly evidence: Evidence;
  readonly workload: ResolvedWorkload;
  private readonly members: Membership;
  private readonly clients: Client[];
  /** Those that the workload has for its usual operations, and those of them that send any in this run. */
  readonly workers: readonly Client[];
  readonly active: readonly Client[];
  readonly values: Values;
  readonly circumstances: Circumstances;
  private readonly details: FindingDetails;
  private readonly checks: HistoryChecks;
  /** A client turns to another node before one in so many operations, and after each that fails. */
  private readonly loyalty: number;
  private loss: Loss | undefined;
  private calls = 0;
  /** The latest action of the adapter. */
  private action: Action | undefined;

  constructor(run: ClusterRun, nodes: readonly Machine[], members: Membership) {
    const { engine, evidence } = run;
    const { plan, world, nemesis } = engine;
    const workload = withChecker(run.definition.workload ?? broken('clients lack a workload'));
    const shape = stream(plan.seed, 'workload');
    this.engine = engine;
    this.evidence = evidence;
    this.workload = workload;
    this.members = members;
    // The first run uses every function, so that a broken one is reported before any seed.
    const isFirst = plan.isBaseline === true;
    const isVaried = plan.settings?.['clients'] !== undefined;
    const kind = isVaried ? undefined : Reflect.get(workload, WHEN_UNVARIED);
    const uses: Uses = (option, odds) => Boolean(option) && (isFirst || (isVaried && shape.chance(1, odds)));
    this.script = scriptOf(kind ?? workload, shape, uses, { nowUs: () => world.nowUs });
    if (plan.settings?.[KEEPS_LEASE] === 1) this.script.keepLease?.();
    this.loyalty = shape.pick([2, 8, 64]);
    this.clients = clientsOf(engine, workload, members.asked);
    const activeNames = clientNames(workload).slice(0, Number(plan.settings?.['clients']) || Infinity);
    this.workers = this.clients.filter(({ machine }) => clientNames(workload).includes(machine.name));
    this.active = this.workers.filter(({ machine }) => activeNames.includes(machine.name));
    this.watchers = this.watching && new Watchers(engine.world, workload, this.watching, members, isVaried);
    this.values = new Values(plan.seed, Number(plan.settings?.['valueBytes'] ?? 0));
    this.circumstances = new Circumstances(run, nodes, () => this.action);
    this.details = new FindingDetails(evidence, nodes, this.circumstances);
    engine.detailsOf = this.details.of;
    this.checks = new HistoryChecks(run, workload, this.circumstances);
    engine.lastChecks.push(() => this.checks.checkRest(this.checked, this.loss !== undefined));
    this.pace = new Pace(world);
    if (isFirst && workload.fill) this.pace.burst(10);
    nemesis.fireListeners.push((fault) => {
      if (nemesis.kindOf(fault).ordinary !== 'load') this.script.keepOldData?.('some');
    });
  }

  /** The client that sends single requests, such as the final reads. */
  get first(): Client {
    return firstItem(this.clients);
  }

  get admin(): Client | undefined {
    return this.clients.find(({ machine }) => machine.name === ADMIN);
  }

  /** The history as the checkers get it. */
  get checked(): readonly Attempt[] {
    return this.loss === undefined ? this.history : afterRestore(this.history, this.loss);
  }

  get watching(): Client | undefined {
    if (avoids(this.engine.plan, WATCHES_KEY)) return undefined;
    return this.clients.find(({ machine }) => machine.name === WATCHER);
  }

  get isIdle(): boolean {
    return this.clients.every(({ isIdle, tasks }) => isIdle && tasks.length === 0);
  }

  /** A round keeps the clients from writing for much of its time, which is no outage. */
  get areHeldBack(): boolean {
    return !this.isWorking && !this.pace.isBursting;
  }

  get isActing(): boolean {
    return this.clients.some(({ machine, isIdle, tasks }) => machine.name === ADMIN && (!isIdle || tasks.length > 0));
  }

  get actionMs(): number {
    return Number(this.engine.plan.settings?.[ACTION_TIMEOUT] ?? PLANNER_SETTINGS[ACTION_TIMEOUT]);
  }

  get lastError(): string {
    // Followers may refuse every write, also when all is well.
    const ofLeader = this.isWorking ? this.nodeErrors.get(this.leaderHost()) : undefined;
    if (ofLeader !== undefined) return ofLeader;
    const errors = [...this.errors];
    // While clients work, an error of theirs says more than a broken watch.
    const own = errors.filter(([op]) => !this.isWorking || !isOfWatch({ op }));
    return own.at(-1)?.[1] ?? 'no operation has failed';
  }

  /** A kind of operation that has only ever failed. */
  get broken(): string | undefined {
    const works = (op: string): boolean => this.history.some((each) => nameOf(each.input) === op && isOk(each));
    const required = Reflect.get(this.workload, WHEN_UNVARIED) ?? this.workload;
    return operationsOf(required).find((op) => this.errors.has(op) && !works(op));
  }

  errorOf(op: string): string {
    return this.errors.get(op) ?? this.lastError;
  }

  /** Checks the time before the incident, and from then on leaves out what the restore may have lost. */
  giveUp(loss: Loss): void {
    this.check(true, beforeIncident(this.history, loss));
    this.loss = loss;
    if (this.watchers) this.watching?.tasks.push(this.watchers.rewind());
  }

  onFaultsOver(): void {
    this.script.keepOldData?.('all');
    this.circumstances.areFaultsOver = true;
  }

  on(host: number, lane = 0): Client | undefined {
    return this.clients.find((client) => client.machine.id === host && client.lane === lane);
  }

  /** Takes the result of a client's last order, and gives the next. */
  next(host: number, result: Result = { outcome: 'unknown', error: 'the client was restarted' }, lane = 0): Order {
    const client = this.on(host, lane) ?? broken('an order is for no client');
    const { open } = client;
    client.open = undefined;
    if (result.outcome === 'malformed') this.reject(result.error, open?.input.op === 'cas' ? CAS_REMEDY : REMEDY);
    else if (open !== undefined)
      this.finish(client, open, checkedResult(this.engine, this.workload, this.history, open, result));
    if (this.evidence.mistake !== null) return { pauseMs: IDLE_MS };
    client.steps ??= this.life(client);
    const input = nextOf(client.steps, open, (problem) => this.reject(problem, MODEL_REMEDY)) ?? IDLE_MS;
    if (typeof input === 'number') return { pauseMs: input };
    const node = client.node.name;
    client.open = this.evidence.attempt(host, input, node);
    client.process = processNumberOf(client.node);
    if (input.op !== 'action') this.history.push(client.open);
    else this.members.onActionBegin(input.name, client.node);
    if (input.op === 'action') this.action = { name: input.name, node };
    if (!isOfWatch(input)) this.engine.invokes();
    const usualMs = client.nextTimeoutMs ?? this.workload.timeoutMs;
    client.nextTimeoutMs = undefined;
    const timeoutMs = input.op === 'action' ? this.actionMs : input.op === 'fill' ? FILL_TIMEOUTS * usualMs : usualMs;
    return { id: ++this.calls, node, input: this.values.sent(input), timeoutMs };
  }

  /** Gives a host the further lanes that the plan needs. Returns how many lanes it has then, if it has got any. */
  addLanes(machine: Machine): number | undefined {
    const { plan } = this.engine;
    const usual = lanesOf(this.workload, machine.name);
    const all = usual + furtherLanes(plan, this.workload, machine.name);
    for (let lane = usual; lane < all; lane++)
      this.clients.push({ ...laneOf(plan.seed, machine, lane, this.first.node), isFurther: true });
    return all > usual ? all : undefined;
  }

  lanesOn(host: Machine): Client[] {
    return this.clients.filter(({ machine }) => machine === host);
  }

  isOpen(attempt: Attempt): boolean {
    return this.clients.some(({ open }) => open === attempt);
  }

  /** The administrator does it where there is one, so that the next action waits for it. */
  remove(): void {
    const client = this.admin ?? this.first;
    const { script, members, writes } = this;
    const isInScenario = this.engine.plan.alerts !== null;
    function* steps(): Steps {
      client.node = members.serving.find(({ name }) => name === writes.at(-1)?.node) ?? client.node;
      if (script.remove !== undefined) yield* script.remove(client.draw, isInScenario);
    }
    client.tasks.push(steps());
  }

  /** Makes the next operation of a client a write. */
  writeNext(): void {
    const { first: client, script } = this;
    function* steps(): Steps {
      yield* script.write(client.draw);
    }
    client.tasks.push(steps());
  }

  /** Asks one node after another for its data, which a run otherwise does only in its final reads. */
  tryDump(): void {
    const client = this.first;
    const nodes = this.members.asked.filter((node) => !this.members.isPassive(node));
    function* steps(): Steps {
      for (const node of nodes) {
        client.node = node;
        if (isOk(yield { op: 'dump' })) return;
      }
    }
    if (client.tasks.length === 0) client.tasks.push(steps());
  }

  /** Without faults, nothing else may ever close a watch. */
  tryUnwatch(): void {
    if (this.watchers && this.watching?.tasks.length === 0) this.watching.tasks.push(this.watchers.closeAll());
  }

  passesAsFinal(reads: readonly Attempt[]): boolean {
    return this.checks.passesAsFinal(this.checked, reads);
  }

  check(isLast = false, history = this.checked): void {
    this.checks.check(history, isLast);
  }

  checkEarly(when: Occasion): void {
    this.checks.checkEarly(this.history, when);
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
    const line = lines.find((each) => COMPLAINT.test(each)) ?? lines.at(-1);
    return line === undefined ? '' : `\n${firstItem(this.engine.world.machines).name} printed: ${readableLine(line)}`;
  }

  /** Ends the run without a verdict, because the adapter is wrong. */
  reject(problem: string, remedy = REMEDY): void {
    const { seed, isBaseline } = this.engine.plan;
    const message = `workload: ${adapterName(this.workload)} ${problem}${isBaseline ? '' : ` (seed ${seed})`}`;
    this.evidence.abandon(new UserError(message, remedy, { code: 'wrong-answer' }));
  }

  private finish(client: Client, attempt: Attempt, result: Result): void {
    const { world } = this.engine;
    const { machine, node, draw } = client;
    const { input } = attempt;
    quoteResult(result, this.workload.timeoutMs);
    if (result.outcome === 'malformed') {
      this.reject(result.error);
      return;
    }
    client.wasRefused = result.outcome === 'not-done';
    if (input.op === 'action' && input.name === this.action?.name && node.name === this.action.node)
      this.action = result.outcome === 'ok' ? { ...this.action, answeredUs: world.nowUs } : undefined;
    if (result.outcome === 'ok') {
      const process = attempt.node === node.name ? processNumberOf(node) : undefined;
      if (process !== undefined && process === client.process) attempt.process = process;
      this.evidence.settle(
        attempt,
        'ok',
        this.values.received(ownPart(this.workload, input, result.output)),
        !isOfWatch(input),
      );
      if (this.script.isProgress(attempt)) {
        this.writes.push(attempt);
        this.nodeErrors.clear();
        this.values.onAcknowledged(input);
        this.details.onAcknowledgement();
        world.mark(MOMENTS.acknowledgement, node.id);
      }
    } else {
      if (result.outcome === 'not-done') this.evidence.settle(attempt, 'not-done');
      else if (!isOfWatch(input)) this.engine.tell({ kind: 'outcome-unknown', host: machine.id });
      this.errors.delete(nameOf(input));
      this.errors.set(nameOf(input), cut(`${inputText(input)} on ${node.name}: ${result.error}`, 300));
      if (!isOfWatch(input)) this.nodeErrors.set(node.id, this.errorOf(nameOf(input)));
      const others = this.members.asked.filter((each) => each !== node);
      if (others.length > 0) client.node = draw.pick(others);
    }
    if (input.op === 'action') this.members.onActionEnd(input.name, node, attempt.outcome);
    const error = 'error' in result ? result.error : undefined;
    this.circumstances.signs.onOutcome(attempt, node, error, this.leaderHost());
    if (result.outcome !== 'wrong') this.onOutcome?.(attempt, node, error);
    world.trace.fold(
      world.nowUs,
      RECORD.note,
      machine.id,
      mixString(0, attempt.outcome + JSON.stringify(attempt.output)),
      0,
      0,
    );
    if (world.trace.recording) noteOutcome(machine, attempt, this.writes.at(-1) === attempt, error);
  }

  /** All clients send at the same times, because operations that do not overlap show few bugs. */
  private *life(client: Client): Steps {
    const { draw, tasks } = client;
    const watchers = client === this.watching ? this.watchers : undefined;
    const { everyMs, inFlight } = this.workload;
    const retryMs = Number(this.engine.plan.settings?.[RETRY] ?? 0);
    const readsBack = this.engine.plan.settings?.[READS_BACK] === 1;
    // Fewer clients each do more, because faults are aimed at the writes of the run without faults.
    const turnsInRow = Math.round((2 * inFlight * clientNames(this.workload).length) / this.active.length);
    for (;;) {
      const task = tasks.shift();
      const readBack = readsBack ? this.script.readBack?.() : undefined;
      client.isIdle = task === undefined && (!this.isWorking || !(watchers || this.active.includes(client)));
      if (task !== undefined) yield* task;
      else if (client.isIdle)
        yield client.isFurther && client.machine.name === ADMIN && this.isActing ? STANDBY_MS : IDLE_MS;
      else if (watchers) yield* watchers.turn(Number(this.engine.plan.settings?.[WATCH_SKIPS] ?? 0));
      else if (this.pace.isBursting && !readBack)
        yield* this.pace.burstTurn(this.script, draw, this.workload.fill === true);
      else if (this.pace.isIdle) yield IDLE_MS;
      else {
        const { asked } = this.members;
        if (draw.chance(1, this.loyalty) || !asked.includes(client.node)) client.node = draw.pick(asked);
        yield* readBack ?? turnAtLevel(this, draw, this.engine.world.nowUs) ?? this.script.turn(draw);
        if (retryMs > 0 && client.wasRefused) yield retryMs;
        else if (draw.chance(1, turnsInRow))
          yield everyMs - (Math.floor(this.engine.world.nowUs / MS) % everyMs) + draw.int(0, 1);
      }
    }
  }
}
