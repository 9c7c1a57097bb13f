/**
 * The `thread.sleep` faults of one run. A thread may check a fact, such as "this node leads", and act on it when it is
 * no longer true. A pause of the whole process does not show that, because the other threads must go on and change the
 * fact. So this fault stops a single thread or goroutine for up to seconds, while the rest of its node runs.
 *
 * A thread sleeps only at a place in the user's own code where that is harmless to its runtime, such as before a lock
 * or after a wait. The places get breakpoints while a fault waits for them. A fault either names its place and the pass
 * at which it begins, or it takes one of the least tried places that its node passes. The search supplies the tries so
 * far (`sleepTries`). The run without faults only finds out which services pass a place while they have several
 * threads.
 *
 * These rules always hold:
 *   - A sleep only delays. A correct program must survive it, because Linux may keep a thread from running for any
 *     time.
 *   - A fault takes effect when a thread falls asleep, and not when it is armed. It stops at most one thread.
 *   - A choice is written into the plan (`writtenInto`), also the choice of no place. So a replay needs no table of
 *     tries.
 *   - The name of a place has no address and no line, so that it can be found in another build.
 *   - A sleep consists of short naps, so the thread wakes soon after its fault has ended.
 *
 * Read src/programs/linux/symbols/sleep-places.ts for the safe instructions, places.ts for their names, least-tried.ts
 * for the choice, and watched-code.ts for the sleep itself. A JVM has ../java/java-places.ts and watched-jvm.ts instead.
 * src/replicated/rounds/sleeping.ts brings about an election
 * or another event during the sleep, and src/replicated/search/sleep-runs.ts plans those rounds.
 */

import type { Engine } from '../../../engine/engine.ts';
import { isKeyOfShard } from '../../../faults/search/targets.ts';
import type { InjectionResult, Strike } from '../../../faults/strike.ts';
import { factsIn } from '../../../plan/facts/fact-log.ts';
import type { PlaceName } from '../../../plan/own-code.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { NAP_US, NO_PLACE, placesNamed, sleepKey } from '../../../plan/sleeps.ts';
import { type Jvm, jvmOf } from '../../../programs/linux/jvm/jvm.ts';
import { ifReadable } from '../../../programs/linux/jvm/tables.ts';
import type { CodeMapping, Process, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { mixString, scale } from '../../../sim/mix.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { type OwnBinary, ownBinaryIn } from '../own-binary.ts';
import { LeastTried } from './least-tried.ts';
import type { SleepPlace } from './places.ts';
import { type NextNap, WatchedCode } from './watched-code.ts';
import { WatchedJvm } from './watched-jvm.ts';

const LOOK_US_MAX: Us = 500 * MS;
/** A pass costs tens of microseconds of real time, so a place in a hot loop is not chosen after so many. */
const PASSES_MAX = 1_000;
const RANKS = 1 << 20;
const UNKNOWN_INTERPRETER = 'Notice: the threads of a JVM cannot sleep, because its interpreter is of an unknown form.';

/** A fault that waits for its thread. */
interface Waiting {
  readonly strike: Strike;
  readonly wanted: PlaceName;
  /** The places of machine code that it waits for. Those of a JVM are known only when their classes run. */
  readonly places: Set<PlaceName>;
  /** Undefined if the plan names the place. */
  readonly choice: LeastTried | undefined;
  /** By the name of a place. All places that the plan names count together, under ''. */
  readonly passes: Map<string, number>;
  wakesUs: Us;
}

const hostOf = ({ process }: Thread): number => process.job.surroundings.machine.id;

export class Sleeps {
  /** The services on which the run without faults has passed a place. */
  readonly exposed = new Set<number>();
  private readonly engine: Engine;
  private readonly processesOn: (host: number) => Process[];
  private readonly waiting = new Set<Waiting>();
  private readonly watched = new WeakMap<Process['breakpoints'], Map<CodeMapping, WatchedCode>>();
  /** Undefined for one whose interpreter is not understood. */
  private readonly jvms = new WeakMap<Jvm, WatchedJvm | undefined>();
  /** By label: the parameters that repeat what a fault has chosen. */
  private readonly chosen = new Map<string, FaultPlan['params']>();
  /** Only in the run without faults: how often each place was passed by the only thread of its process. */
  private readonly lonePasses: Map<PlaceName, number> | undefined;

  constructor(engine: Engine, isAllowed: boolean, processesOn: (host: number) => Process[]) {
    this.engine = engine;
    this.processesOn = processesOn;
    this.lonePasses = isAllowed && engine.plan.faults.length === 0 ? new Map() : undefined;
  }

  arm(strike: Strike): InjectionResult {
    const { engine } = this;
    const { label } = strike.fault;
    const wanted = { function: strike.choice('function'), place: strike.choice('place') };
    const choice = wanted.function === '' && wanted.place === '' ? this.choiceFor(strike) : undefined;
    const waiting: Waiting = { strike, wanted, choice, places: new Set(), passes: new Map(), wakesUs: Infinity };
    if (choice !== undefined) this.chosen.set(label, { place: NO_PLACE });
    this.waiting.add(waiting);
    const services = strike.hosts.filter((host) => host < engine.plan.cluster.replicaCount);
    for (const { threads, code } of services.flatMap(this.processesOn)) {
      const [thread] = threads;
      for (const each of code) {
        const own = ownBinaryIn(thread!, each);
        if (own !== undefined) this.watchFor(waiting, thread!, each, own);
      }
    }
    for (const jvm of this.jvmsOn(services)) this.watchJvm(jvm);
    const withinUs = strike.number('withinUs');
    if (withinUs > 0)
      engine.appoint(engine.world.nowUs + withinUs, () => this.waiting.has(waiting) && engine.nemesis.mend(label));
    const end = (): void => {
      this.stopWaiting(waiting);
      waiting.wakesUs = Math.min(waiting.wakesUs, engine.world.nowUs);
    };
    return { kind: 'armed', endsItself: true, end };
  }

  onCode(thread: Thread, code: CodeMapping, own: OwnBinary): void {
    if (this.lonePasses !== undefined) this.watch(thread, code, own, own.sleepPlaces().places);
    for (const waiting of this.waiting)
      if (waiting.strike.hosts.includes(hostOf(thread))) this.watchFor(waiting, thread, code, own);
  }

  /** To be called before the user's code runs in a JVM. Further calls do nothing. */
  onJvm(jvm: Jvm): void {
    if (!this.jvms.has(jvm) && this.isWanted(jvm)) this.watchJvm(jvm);
  }

  /** The plan that gives the same run without the search's table. */
  writtenInto(given: RunPlan): RunPlan {
    const { sleepTries, sleepShard: _, ...plan } = given;
    if (this.chosen.size === 0 && sleepTries === undefined) return given;
    const faults = plan.faults.map((fault) => ({
      ...fault,
      params: { ...fault.params, ...this.chosen.get(fault.label) },
    }));
    return { ...plan, faults };
  }

  private choiceFor(strike: Strike): LeastTried {
    const { plan, world } = this.engine;
    const fractions = new Map<string, number>();
    const rankOf = (key: string): number => {
      const tries = (plan.sleepTries?.[key] ?? 0) + factsIn(world).countOf('sleeps', { place: key });
      if (!fractions.has(key)) fractions.set(key, this.fractionOf(strike, key));
      return tries + fractions.get(key)!;
    };
    return new LeastTried(world.nowUs, Math.min(LOOK_US_MAX, strike.number('withinUs') / 4 || Infinity), rankOf);
  }

  /** Orders the places with equal tries: those of the run's shard come first, and otherwise the order is random. */
  private fractionOf(strike: Strike, key: string): number {
    const { sleepShard } = this.engine.plan;
    const fraction = scale(strike.draw(0, mixString(0, key)), 0, RANKS - 1) / RANKS;
    if (sleepShard === undefined) return fraction;
    return (fraction + (isKeyOfShard(key, sleepShard) ? 0 : 1)) / 2;
  }

  private watchFor(waiting: Waiting, thread: Thread, code: CodeMapping, own: OwnBinary): void {
    const places = placesNamed(own.sleepPlaces().places, waiting.wanted);
    for (const place of places) waiting.places.add(place);
    this.watch(thread, code, own, places);
  }

  private watch(thread: Thread, code: CodeMapping, own: OwnBinary, places: readonly SleepPlace[]): void {
    const { breakpoints } = thread.process;
    const ofProcess = this.watched.get(breakpoints) ?? new Map<CodeMapping, WatchedCode>();
    const watched = ofProcess.get(code) ?? new WatchedCode(own, code, (caller, place) => this.onPass(caller, place));
    this.watched.set(breakpoints, ofProcess.set(code, watched));
    watched.watch(thread, places);
  }

  private jvmsOn(hosts: readonly number[]): Jvm[] {
    const processes = hosts.flatMap(this.processesOn).filter(({ job }) => job.isAlive);
    return processes.flatMap((process) => jvmOf(process) ?? []);
  }

  private isWanted({ vm }: Jvm): boolean {
    const host = vm.process.job.surroundings.machine.id;
    if (this.lonePasses !== undefined && !this.exposed.has(host)) return true;
    return [...this.waiting].some(({ strike }) => strike.hosts.includes(host));
  }

  private watchJvm(jvm: Jvm): void {
    if (!this.jvms.has(jvm)) {
      const watched = ifReadable(() => new WatchedJvm(jvm, (thread, place) => this.onPass(thread, place, true)));
      this.jvms.set(jvm, watched);
      if (watched === undefined) factsIn(this.engine.world).note('caveats', { sentence: UNKNOWN_INTERPRETER });
    }
    this.jvms.get(jvm)?.watch();
  }

  private leaveJvmsOn(hosts: readonly number[]): void {
    for (const jvm of this.jvmsOn(hosts)) if (!this.isWanted(jvm)) this.jvms.get(jvm)?.stop();
  }

  private stopWaiting(waiting: Waiting): void {
    if (this.waiting.delete(waiting)) this.leaveJvmsOn(waiting.strike.hosts);
  }

  private onPass(thread: Thread, place: PlaceName, isInJvm = false): 'pass' | 'remove' | NextNap {
    const { subject, world } = this.engine;
    const host = hostOf(thread);
    if (this.waiting.size === 0) return this.survey(thread, place);
    const key = sleepKey(subject.surface.primaryHost() === host, place);
    let answer: 'pass' | 'remove' | NextNap = 'remove';
    for (const waiting of this.waiting) {
      const { strike, wanted, places, passes, choice } = waiting;
      const isNamed = isInJvm ? placesNamed([place], wanted).length > 0 : places.has(place);
      if (!strike.hosts.includes(host) || !isNamed) continue;
      const name = choice === undefined ? '' : `${place.function} ${place.place}`;
      const nth = (passes.get(name) ?? 0) + 1;
      passes.set(name, nth);
      if (typeof answer === 'function' || (choice !== undefined && nth > PASSES_MAX)) continue;
      answer = 'pass';
      if (!(choice?.takes(key, world.nowUs) ?? nth >= strike.number('nth'))) continue;
      if (choice !== undefined)
        this.chosen.set(strike.fault.label, { function: place.function, place: place.place, nth });
      answer = this.begin(waiting, host, key);
    }
    return answer;
  }

  /** The sleep of a program's only thread would be just another pause. */
  private survey(thread: Thread, place: PlaceName): 'pass' | 'remove' {
    if (this.lonePasses === undefined) return 'remove';
    if (thread.process.threads.size > 1) this.exposed.add(hostOf(thread));
    this.leaveJvmsOn([hostOf(thread)]);
    const passes = (this.lonePasses.get(place) ?? 0) + 1;
    this.lonePasses.set(place, passes);
    return this.exposed.has(hostOf(thread)) || passes > PASSES_MAX ? 'remove' : 'pass';
  }

  private begin(waiting: Waiting, host: number, key: string): NextNap {
    const { engine } = this;
    const { world, nemesis } = engine;
    const { fault } = waiting.strike;
    this.stopWaiting(waiting);
    factsIn(world).add('sleeps', { place: key });
    nemesis.noteFired(fault, [host]);
    if (fault.durationUs > 0) {
      waiting.wakesUs = world.nowUs + fault.durationUs;
      const { wakesUs } = waiting;
      engine.appoint(wakesUs, () => waiting.wakesUs === wakesUs && engine.mend(fault.label));
    }
    return () => Math.max(0, Math.min(NAP_US, waiting.wakesUs - world.nowUs)) * 1_000;
  }
}
