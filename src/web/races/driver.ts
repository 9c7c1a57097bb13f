import type { Engine } from '../../engine/engine.ts';
import type { Stop } from '../../programs/servers/data.ts';
import type { OutsideRequest } from '../../programs/servers/outside/protocol.ts';
import type { OutsideRun } from '../../programs/servers/outside/run.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { MS } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { RunningServers } from '../../system/run/servers.ts';
import type { JourneyRun } from './journeys/run.ts';

/** A service that listens may still be connecting to its stores, and a worker never listens. */
const WARM_UP_MS = 1_000;
const BOOT_MS_MAX = 120_000;

/** What a run of programs offers to the code that steers it. */
export interface Steerable {
  readonly engine: Engine;
  readonly journeys: JourneyRun;
  readonly servers: RunningServers;
  readonly outside: readonly OutsideRun[];
  /** The hosts of the services that are programs. */
  readonly programs: readonly number[];
  /** The uncaught errors of programs so far. */
  readonly deaths: readonly string[];
  kernel(host: number): Kernel | undefined;
  /** Does something under the watchdog, and leaves the programs running. */
  watched<Result>(action: () => Result): Result;
  mail(): readonly { readonly to: unknown; readonly subject: string; readonly text: string }[];
}

/** The run has reached a limit of its plan, or has failed in a way of its own. */
export class RunEnded extends Error {}

/** One running system, driven by synchronous code. */
export class RunDriver {
  readonly run: Steerable;
  /** Gets each stop of a session. */
  onStop: ((stop: Stop) => void) | null = null;
  /** Hears that an outside API has done a request. It returns true to lose the answer. */
  onCall: ((call: OutsideRequest) => boolean) | null = null;
  /** By host, the ports on which it listened after its first start. */
  private readonly ports = new Map<number, readonly number[]>();

  /** It must be made before the run starts. */
  constructor(run: Steerable) {
    this.run = run;
    run.servers.steer = (stop) => (this.onStop === null ? stop.go() : this.onStop(stop));
    for (const api of run.outside) api.losesAnswer = (call) => this.onCall?.(call) ?? false;
  }

  /** True time. */
  get nowMs(): number {
    return this.run.engine.world.nowUs / MS;
  }

  /** What the wall clocks of all hosts show. */
  get unixMs(): number {
    const { plan, world } = this.run.engine;
    return plan.startWallMs + Math.floor(world.machines[0]!.wallUs() / MS);
  }

  set unixMs(to: number) {
    const stepUs = (to - this.unixMs) * MS;
    for (const { clock } of this.run.engine.world.machines) clock.stepWall(stepUs);
  }

  /** The calls that the outside APIs have got, API by API. */
  get calls(): readonly (readonly OutsideRequest[])[] {
    return this.run.outside.map(({ requests }) => requests);
  }

  /** False if the service of the journey's first request does not start. */
  boot(): boolean {
    const hasStarted = this.run.journeys.awaitServices();
    this.wait(WARM_UP_MS);
    for (const host of this.run.programs) this.ports.set(host, this.run.kernel(host)?.sockets.ports ?? []);
    return hasStarted;
  }

  /** Lets time pass for `ms`, or until `isOver`. Returns whether that came about. */
  wait(ms: number, isOver?: () => boolean): boolean {
    const { engine } = this.run;
    const { world } = engine;
    const untilUs = world.nowUs + Math.ceil(ms * MS);
    while (isOver?.() !== true) {
      if (world.nowUs >= untilUs) return false;
      const nextUs = isOver === undefined ? -1 : world.queue.peekUs();
      if (!engine.advance(nextUs < 0 ? untilUs : Math.min(nextUs, untilUs)))
        throw new RunEnded(engine.exhausted || engine.findings[0]?.site);
    }
    return true;
  }

  /** The host's supervisor starts its programs again. */
  crash(name: string): void {
    this.run.engine.world.machine(name)!.stop('crash');
  }

  /** Returns what lets the host go on. Its timers have then stood still, and its wall clock is right again. */
  pause(name: string): () => void {
    const { world } = this.run.engine;
    const machine = world.machine(name)!;
    const aheadUs = machine.wallUs() - world.nowUs;
    machine.pause();
    return () => {
      machine.resume(false);
      machine.clock.stepWall(world.nowUs + aheadUs - machine.wallUs());
    };
  }

  /** Gives all services an empty memory. */
  restart(): void {
    this.note('the services are restarted');
    for (const host of this.run.programs) this.run.engine.world.machines[host]!.stop('crash');
    this.awaitServices();
  }

  /** Waits for the services that are down. One that its supervisor has given up is started too. */
  awaitServices(): void {
    const { run, ports } = this;
    const isUp = (host: number): boolean => {
      const kernel = run.kernel(host);
      return kernel?.isWorking === true && (ports.get(host) ?? []).every((port) => kernel.sockets.ports.includes(port));
    };
    // A program that has done its work and ended, such as a migration, has no ports and is not waited for.
    const down = run.programs.filter((host) => ports.get(host)?.length !== 0 && !isUp(host));
    if (down.length === 0) return;
    if (!this.wait(WARM_UP_MS, () => down.every((host) => run.kernel(host)?.isWorking)))
      for (const host of down) if (!run.kernel(host)?.isWorking) run.engine.world.machines[host]!.stop('crash');
    for (let waitedMs = 0; waitedMs < BOOT_MS_MAX && !down.every(isUp); waitedMs += 100) this.wait(100);
    this.wait(WARM_UP_MS);
  }

  /** Adds a line to a recorded trace. */
  note(text: string): void {
    const { trace, nowUs } = this.run.engine.world;
    if (trace.recording) trace.record(nowUs, RECORD.operator, -1, 0, 0, 0, text);
  }
}
