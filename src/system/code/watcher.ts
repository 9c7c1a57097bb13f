import type { Engine } from '../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import type { CallInProgress } from '../../programs/kernel/call-watcher.ts';
import type { LinuxHost } from '../../programs/linux/host.ts';
import { jvmOf } from '../../programs/linux/jvm/jvm.ts';
import type { CodeMapping, Process, Thread } from '../../programs/linux/tasks/tasks.ts';
import { watchCoverage } from './coverage.ts';
import { Entries } from './entries/entries.ts';
import { Failpoints } from './failpoints.ts';
import { Holds } from './holds.ts';
import { watchJacoco } from './jacoco.ts';
import { ownClassesOf } from './java/own-classes.ts';
import { type OwnBinary, ownBinaryIn } from './own-binary.ts';
import { Sleeps } from './sleeps/sleeps.ts';
import { Stacks } from './stacks.ts';

/** Looks into the Linux programs of one run, for coverage, failpoints, rare functions, held and sleeping threads, and stacks. */
export class CodeWatcher {
  /** The services on which a thread can be held while others go on. */
  readonly holdable = new Set<number>();
  readonly sleeps: Sleeps;
  readonly entries: Entries;
  /** By service, the main class of its latest JVM that can be read, or ''. A script often runs a tool before its server. */
  readonly mainClasses: Record<number, string> = {};
  onOwnCode: ((host: number, thread: Thread, code: CodeMapping, own: OwnBinary) => void) | undefined;
  onHost: ((host: number, linux: LinuxHost) => void) | undefined;
  onEnd: (() => void) | undefined;
  onTrouble: ((host: number, thread: Thread, signal: number, exitCode?: number) => void) | undefined;
  private readonly engine: Engine;
  private readonly failpoints: Failpoints;
  private readonly stacks = new Stacks();
  private readonly hosts = new Map<number, LinuxHost>();
  private readonly holds: Holds[] = [];

  constructor(engine: Engine, allowsSleeps: boolean) {
    this.engine = engine;
    this.failpoints = new Failpoints(engine);
    this.sleeps = new Sleeps(engine, allowsSleeps, (host) => this.processesOn(host));
    const services = (): number[] => [...this.hosts.keys()].filter((host) => host < engine.plan.cluster.replicaCount);
    this.entries = new Entries(() => services().flatMap((host) => this.processesOn(host)));
  }

  /** To be called before a program starts on the host. */
  attach(host: LinuxHost): void {
    const { id } = host.surroundings.machine;
    if (this.hosts.get(id) === host) return;
    this.hosts.set(id, host);
    this.onHost?.(id, host);
    host.onTrouble = (...trouble) => this.onTrouble?.(id, ...trouble);
    host.runningStack = () => (host.running?.hasEnded === false ? this.stacks.stackOf(host.running) : []);
    host.crashStack = () => (host.running?.hasEnded === false ? this.stacks.crashStackOf(host.running) : []);
    if (id >= this.engine.plan.cluster.replicaCount) return;
    host.onCode.push((thread, code) => this.onCode(id, thread, code));
    host.onThread.push((thread) => this.onThread(id, thread));
  }

  /** The thread that is making this call. Undefined for a Node program, and for a request of io_uring. */
  threadOf({ host, owner }: Pick<CallInProgress, 'host' | 'owner'>): Thread | undefined {
    const linux = this.hosts.get(host);
    const thread = linux?.isInBackground ? undefined : linux?.running;
    return thread?.hasEnded === false && thread.process.job === owner ? thread : undefined;
  }

  get hasLinuxServices(): boolean {
    return [...this.hosts.keys()].some((host) => host < this.engine.plan.cluster.replicaCount);
  }

  /** The process whose thread runs on a host, or ran last. */
  runningOn(host: number): Process | undefined {
    return this.hosts.get(host)?.running?.process;
  }

  processesOn(host: number): Process[] {
    return [...(this.hosts.get(host)?.processes.values() ?? [])].filter(({ threads }) => threads.size > 0);
  }

  hold(strike: Strike): InjectionResult {
    const holds = new Holds(this.engine, strike, this.stacks);
    this.holds.push(holds);
    for (const { threads, code } of strike.hosts.flatMap((host) => this.processesOn(host))) {
      const [thread] = threads;
      for (const each of code) {
        const own = ownBinaryIn(thread!, each);
        if (own !== undefined) holds.watch(thread!, each, own);
      }
    }
    return { kind: 'armed', end: () => void (holds.hasEnded = true) };
  }

  /** To be called while the programs still exist. The recorded trace of a run that hangs gets the stacks of their threads. */
  end(): void {
    this.onEnd?.();
    if (!this.engine.findings.some(({ property }) => /^INV-(RECOVERS|QUORUM-SERVES)$/.test(property))) return;
    for (const host of this.hosts.keys())
      for (const process of this.processesOn(host)) process.job.steps?.waits(this.stacks.waitersIn(process));
  }

  /** A JVM starts several threads between the moment at which it can be read and the user's first code. */
  private onThread(host: number, { process }: Thread): void {
    const jvm = jvmOf(process);
    if (jvm === undefined) return;
    this.mainClasses[host] = ownClassesOf(process).main ?? '';
    this.sleeps.onJvm(jvm);
    this.entries.onJvm(jvm);
  }

  private onCode(host: number, thread: Thread, code: CodeMapping): void {
    if (code.path === thread.process.executable) watchJacoco(thread.process);
    const own = ownBinaryIn(thread, code);
    if (own === undefined) return;
    // On one core, Go runs no other goroutine while a thread is held.
    if (!own.binary.isGo || thread.process.job.cores > 1) this.holdable.add(host);
    this.onOwnCode?.(host, thread, code, own);
    watchCoverage(thread, code, own);
    this.failpoints.watch(thread, code, own);
    this.sleeps.onCode(thread, code, own);
    this.entries.onCode(thread, code, own);
    for (const holds of this.holds) holds.watch(thread, code, own);
  }
}
