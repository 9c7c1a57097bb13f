import type { Engine } from '../../engine/engine.ts';
import { type FaultKind, number, UNTREATED } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import { fired, later } from '../../faults/strike.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { CallInProgress } from '../../programs/kernel/call-watcher.ts';
import type { SendWatcher } from '../../programs/kernel/send-watcher.ts';
import type { Transfer } from '../../programs/linux/surroundings.ts';
import type { Conditions } from '../../programs/supervisor/facilities.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { CodeWatcher } from '../code/watcher.ts';
import type { Resolved } from '../definition/defaults.ts';
import { CallFaults } from './call-faults.ts';
import { CALL_FAULTS } from './call-kinds.ts';
import { CrashPoints } from './crash-points/crash-points.ts';
import { PROGRAM_FAULT_KINDS, type ProgramHosts } from './fault-kinds.ts';
import { ThreadDelays } from './thread-delays.ts';

/** The setting for the host whose Go programs get two cores. On one, Go runs no other goroutine while a thread is held. */
export const TWO_CORES = 'twoCoresOnHost';

/** glibc waits so long for a name server. */
const RESOLVER_US = 5 * SECOND;

/** The faults that only hosts with programs can suffer, in one run. */
export class ProgramFaults implements Conditions, ProgramHosts {
  readonly writesBack: boolean;
  readonly calls: CallFaults;
  readonly points: CrashPoints;
  readonly code: CodeWatcher;
  readonly delays: ThreadDelays;
  installations: readonly Installation[] = [];
  readonly engine: Engine;
  readonly outages: ProgramHosts['outages'] = new Map();
  readonly goHosts = new Set<number>();
  readonly named = new Set<number>();
  /** By host: when its latest failing lookup ends. */
  readonly failedLookupUs: Us[] = [];
  /** Only in a run with message points. */
  sends: (SendWatcher & { writtenInto(plan: RunPlan): RunPlan }) | undefined;
  onLookup: Conditions['onLookup'];
  onStateLine: Conditions['onStateLine'];
  afterStateLine: ((host: number, writer: object) => void) | undefined;
  onMessage: ((host: number, peer: number, isSent: boolean) => void) | undefined;
  onTransfer: ((transfer: Transfer) => void) | undefined;

  constructor(engine: Engine, definition: Resolved, writesBack: boolean) {
    this.engine = engine;
    this.writesBack = writesBack;
    this.code = new CodeWatcher(engine, definition.faults.includes(THREAD_SLEEP));
    this.delays = new ThreadDelays(engine);
    const kernelOf = (host: number) => this.installations[host]!.kernel!;
    const threadOf = (call: CallInProgress) => this.code.threadOf(call);
    this.points = new CrashPoints(engine, definition, { kernelOf, threadOf });
    this.calls = new CallFaults(engine, kernelOf, this.points);
  }

  /** By kind, the hosts on which this run gave it something to hit. */
  get exposed(): Record<string, readonly number[]> {
    const exposed = { [THREAD_HOLD.kind]: [...this.code.holdable] };
    for (const { kind, canHit } of PROGRAM_FAULT_KINDS)
      exposed[kind] = this.installations.flatMap((each, host) => (canHit(each, host, this) ? [host] : []));
    return exposed;
  }

  get mainClasses(): Readonly<Record<number, string>> {
    return this.code.mainClasses;
  }

  /** The plan with the crash points, sleeps and message points that its run has chosen. */
  writtenInto(plan: RunPlan): RunPlan {
    const written = this.code.sleeps.writtenInto(this.points.record.writtenInto(plan));
    return this.sends?.writtenInto(written) ?? written;
  }

  /** The cores of a Go program for which the definition names none. */
  coresOfGo(host: number): number {
    const { settings, cluster } = this.engine.plan;
    if (host < cluster.replicaCount) this.goHosts.add(host);
    return settings?.[TWO_CORES] === host ? 2 : 1;
  }

  threadDelayUs(host: number, isOnDisk: boolean): Us {
    return this.delays.delayUs(host, isOnDisk);
  }

  askForRepetition(): void {
    this.engine.mustRepeat = true;
  }

  giveUp(reason: string): void {
    this.engine.giveUp(reason);
  }

  lookupFailsUs(host: number, named: number): Us {
    const { nemesis, world } = this.engine;
    this.named.add(host).add(named);
    for (const [label, { hosts, hangsUntilUs }] of this.outages) {
      if (!hosts.includes(host) && !hosts.includes(named)) continue;
      nemesis.onFired(label);
      const hangsUs = Math.max(0, Math.min(RESOLVER_US, hangsUntilUs - world.nowUs));
      this.failedLookupUs[host] = world.nowUs + hangsUs;
      return hangsUs;
    }
    return -1;
  }
}

export const HOLDS_MAX = 200;

/** Users do not name this one. It is generated where `thread.delay` is allowed. */
export const THREAD_HOLD: FaultKind = ownKind<{ readonly code: CodeWatcher }>({
  kind: 'thread.hold',
  words: 'threads of Linux programs are held at some locks and channels, while the others go on',
  disturbs: 'progress',
  ways: [],
  strong: null,
  needs: ['thread.delay'],
  excuses: [],
  isPlayed: false,
  isRepeatable: true,
  lasts: 'lasting',
  params: [
    number('count', 1, 1e6, HOLDS_MAX),
    number('places', 1, 1e6, 64),
    number('delayUsMax', 1, 10 * SECOND, 20 * MS),
  ],
  strike: (strike, { code }) => code.hold(strike),
});

export const PROGRAM_FAULTS: readonly FaultKind[] = [
  ...PROGRAM_FAULT_KINDS.map(ownKind),
  // Users do not name this one. It is what `process.crash` becomes on a client.
  ownKind<ProgramHosts>({
    kind: 'client.kill',
    words: 'the client is killed, and starts again from the beginning',
    ...UNTREATED,
    lasts: 'instant',
    strike(strike, { installations }) {
      const working = strike.hosts.filter((host) => installations[host]?.kernel?.isWorking);
      for (const host of working) strike.machine(host).stop('oom-kill');
      return working.length > 0 ? fired() : later('no program runs there');
    },
  }),
  ...CALL_FAULTS,
  THREAD_HOLD,
];
