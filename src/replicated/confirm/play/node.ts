/** A real node, with the supervisor that starts its programs again as the simulated one does. */
import { readFileSync } from 'node:fs';
import { attempt } from '../../../plan/attempt.ts';
import { readableLine } from '../../../plan/log-line.ts';
import { type RealFinding, STAYS_DOWN } from '../expected.ts';
import type { Host } from '../machine/host.ts';
import { type Ending, type HeldCall, RealProgram } from '../machine/program.ts';
import type { HostProgram } from './config.ts';
import { type End, LastWords } from './last-words.ts';
import { nowMs, RunProblem } from './notes.ts';

/** A program that fails so often in a row is in a loop. */
const FAILURES_MAX = 3;
/** Starts cost real CPU time, so the pauses of such a loop are at least so long, and so many times as long as its lives. */
const [SLOW_RESTART_MS, PAUSE_FACTOR] = [1_000, 2];
const STEADY_MS = 15_000;

export interface NodeListener {
  onStart(node: RealNode): void;
  onLine(node: RealNode, line: string): void;
  onCall(node: RealNode, call: HeldCall): void;
  /** Returns what takes the bytes that a new program writes to the file of `state: 'hook'`. */
  hookOf(node: RealNode): (bytes: Buffer) => void;
  /** A program is gone, or has been frozen for its stop. */
  onGone(node: RealNode): void;
  /** A program or one of its threads has failed, although nobody has told it to end. */
  onFailure(node: RealNode, end: End, ending?: Ending): void;
  isHarmless(line: string): boolean;
}

export class RealNode {
  readonly host: Host;
  readonly name: string;
  readonly id: number;
  /** It grows whenever a program starts. */
  life = 0;
  startedMs = 0;
  /** It is meant to run. */
  isStarted = false;
  isPaused = false;
  hasPower = true;
  /** It waits in a file call for its stop. */
  isHeld = false;
  syncedMs = 0;
  /** Its programs have failed so often in a row, since the latest error of its disk. */
  failures = 0;
  /** A program has failed, and nothing restarts it. */
  hasFailedForGood = false;
  lastLine = '';
  private lastEnd: End | undefined;
  private stalledSyncs: (() => void)[] | undefined;
  private readonly programs: readonly HostProgram[];
  private readonly listener: NodeListener;
  private readonly running = new Map<HostProgram, RealProgram>();
  private readonly signalled = new Set<RealProgram>();
  private readonly restarts = new Set<NodeJS.Timeout>();

  constructor(id: number, host: Host, programs: readonly HostProgram[], listener: NodeListener) {
    this.id = id;
    this.host = host;
    this.name = host.name;
    this.programs = programs;
    this.listener = listener;
  }

  get isRunning(): boolean {
    return this.isStarted && this.running.size > 0;
  }

  get isInLoop(): boolean {
    return this.keepsFailing(FAILURES_MAX);
  }

  keepsFailing(count: number): boolean {
    const isSteady = this.isRunning && nowMs() - this.startedMs > STEADY_MS;
    return (this.failures >= count && !isSteady) || this.hasFailedForGood;
  }

  /** The finding if it does not come back. */
  get downtime(): RealFinding {
    const { error = '', origin = {} } = this.lastEnd ?? {};
    return { property: 'INV-RECOVERS', site: STAYS_DOWN, args: { lastWords: error, ...origin } };
  }

  listensOn(port: number): boolean {
    const [program] = this.running.values();
    const tables = ['tcp', 'tcp6'].map((name) =>
      attempt(() => readFileSync(`/proc/${program?.pid}/net/${name}`, 'utf8'), ''),
    );
    // A line has the local address, the remote one, and the state, of which 0A is LISTEN.
    return new RegExp(`:${port.toString(16).padStart(4, '0')} \\w+:0000 0A `, 'i').test(tables.join(''));
  }

  start(): void {
    if (this.isStarted) return;
    this.isStarted = true;
    this.hasFailedForGood = false;
    for (const program of this.programs) this.launch(program);
  }

  /** From now on its syncs wait, or they go on. */
  stall(isStalled: boolean): void {
    const waiting = this.stalledSyncs ?? [];
    this.stalledSyncs = isStalled ? waiting : undefined;
    if (!isStalled) for (const go of waiting) go();
  }

  get isStalled(): boolean {
    return this.stalledSyncs !== undefined;
  }

  whenDiskWorks(go: () => void): void {
    if (this.stalledSyncs === undefined) go();
    else this.stalledSyncs.push(go);
  }

  /** Stops or continues all its processes. */
  setStopped(isStopped: boolean): void {
    for (const program of this.running.values()) program.setStopped(isStopped);
  }

  /** A program that ends after this starts again, whatever its `restart` says. */
  signal(name: string): void {
    for (const program of this.running.values()) {
      this.signalled.add(program);
      program.signal(name, 'main');
    }
  }

  /** Nothing of it runs from now on, but its files and connections are still open. */
  freeze(): void {
    this.isStarted = false;
    for (const timer of this.restarts) clearTimeout(timer);
    this.restarts.clear();
    for (const program of this.running.values()) program.isCutOff = true;
    this.setStopped(true);
    this.listener.onGone(this);
  }

  async kill(): Promise<void> {
    this.freeze();
    const programs = [...this.running.values()];
    for (const program of programs) program.signal('SIGKILL', 'all');
    await Promise.all(programs.map(({ ended }) => ended));
    this.isHeld = this.isPaused = false;
  }

  private launch(program: HostProgram): void {
    const { listener } = this;
    const words = new LastWords(
      (end) => listener.onFailure(this, end),
      (error) => listener.isHarmless(error),
    );
    const onLine = (line: string): void => {
      words.print(line);
      if (/^\S/.test(line)) this.lastLine = readableLine(line);
      listener.onLine(this, line);
    };
    const command = this.host.commandFor(program.launch, true);
    const real = new RealProgram(command, this.host.disk, {
      onLine,
      onCall: (call) => listener.onCall(this, call),
      onState: listener.hookOf(this),
    });
    this.running.set(program, real);
    this.life++;
    this.startedMs = nowMs();
    listener.onStart(this);
    void real.ended.then((ending) => {
      this.running.delete(program);
      const wasSignalled = this.signalled.delete(real);
      // Many programs pass the signal on in their exit code.
      const isTold = real.isCutOff || (wasSignalled && /^(0|137|143)$/.test(`${ending?.code}`));
      const end = words.at(isTold ? undefined : ending);
      if (end !== undefined) listener.onFailure(this, end, isTold ? undefined : ending);
      if (real.isCutOff) return;
      if (ending === undefined) throw new RunProblem(`the host ${this.name} could not be set up: ${this.lastLine}`);
      this.lastEnd = end;
      listener.onGone(this);
      this.restart(program, ending.code !== 0 && !wasSignalled, wasSignalled);
    });
  }

  private restart(program: HostProgram, hasFailed: boolean, wasSignalled: boolean): void {
    const { restart = 'on-failure', restartMs = 100 } = program.defined;
    this.failures = hasFailed ? (nowMs() - this.startedMs < STEADY_MS ? this.failures + 1 : 1) : 0;
    this.isHeld = false;
    this.hasFailedForGood ||= hasFailed && restart === 'no';
    if (!wasSignalled && restart !== 'always' && !(restart === 'on-failure' && hasFailed)) return;
    const slowMs = Math.max(SLOW_RESTART_MS, PAUSE_FACTOR * (nowMs() - this.startedMs));
    const pauseMs = Math.max(restartMs, this.isInLoop ? slowMs : 0);
    this.restarts.add(setTimeout(() => this.launch(program), pauseMs));
  }
}
