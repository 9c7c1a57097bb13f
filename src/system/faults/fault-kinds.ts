/** The faults that only hosts with programs can suffer. Each descriptor says what its fault does and how seeds generate it. */

import type { Engine } from '../../engine/engine.ts';
import { choice, HOUR_US, number } from '../../faults/kind.ts';
import { faultKind } from '../../faults/kinds.ts';
import type { OwnKind } from '../../faults/own-kind.ts';
import { fired, type InjectionResult, later, type Strike } from '../../faults/strike.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { placeMistake, THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { Installation, Kernel } from '../../programs/supervisor/kernel.ts';
import { scale } from '../../sim/mix.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { CodeWatcher } from '../code/watcher.ts';
import type { Fault } from '../definition/definition.ts';
import { POD_REPLACED } from '../definition/pods.ts';
import type { ThreadDelays } from './thread-delays.ts';

/** What these faults act on, in one run. */
export interface ProgramHosts {
  readonly engine: Engine;
  readonly installations: readonly Installation[];
  /** The failures of DNS, by the label of their fault. `hangsUntilUs` is in the past when lookups fail at once. */
  readonly outages: Map<string, { readonly hosts: readonly number[]; readonly hangsUntilUs: Us }>;
  /** Hosts that looked a name up, or whose name was looked up. */
  readonly named: ReadonlySet<number>;
  readonly delays: ThreadDelays;
  readonly code: CodeWatcher;
}

interface ProgramFault extends OwnKind<ProgramHosts> {
  readonly kind: Fault;
  /** It takes effect `always`, or `if-present` when it finds something to hit, or `on-use` when a program does what it disturbs. */
  readonly hits: 'always' | 'if-present' | 'on-use';
  /** Its generated duration is always `faultMsMax`. */
  readonly lastsLongest?: boolean;
  /** Whether the first run, which has no faults, gave it something to hit on this host. It is generated only there. */
  canHit(installation: Installation, host: number, own: ProgramHosts): boolean;
  drawParams?(draw: Stream): FaultPlan['params'];
}

/** The order is a part of what a seed means, so append a new fault. */
export const PROGRAM_FAULT_KINDS: readonly ProgramFault[] = [
  {
    kind: 'net.reset',
    words: 'a connection is reset at both ends',
    describe: ({ connections }) => `${connections === 'all' ? 'all connections are' : 'a connection is'} reset`,
    disturbs: 'network',
    ways: ['network'],
    strong: null,
    needs: [],
    excuses: [],
    isPlayed: false,
    isRepeatable: true,
    lasts: 'instant',
    hits: 'if-present',
    params: [choice('connections', ['one', 'all'], 'one')],
    canHit: ({ accepted, connects }) => accepted.size > 0 || connects === true,
    strike(strike, own) {
      for (const kernel of kernelsOf(strike, own)) {
        const open = [...kernel.sockets.connections.values()].filter(
          ({ isEstablished, peer }) => isEstablished && peer !== kernel.machine.id,
        );
        if (open.length === 0) continue;
        const one = open[scale(strike.draw(0, 0), 0, open.length - 1)]!;
        return actOn([kernel], strike, own, () => {
          for (const connection of strike.fault.params['connections'] === 'all' ? open : [one]) connection.sever();
        });
      }
      return later('no connection is open there');
    },
  },
  {
    kind: 'dns.failure',
    words: 'lookups by this host, and of its name, fail with EAI_AGAIN',
    disturbs: 'names',
    ways: ['network'],
    strong: null,
    needs: [],
    excuses: [],
    isPlayed: false,
    hitsAtStart: true,
    lasts: 'lasting',
    hits: 'on-use',
    params: [number('hangs', 0, 1, 0)],
    drawParams: (draw) => ({ hangs: draw.int(0, 1) }),
    canHit: (_, host, { named }) => named.has(host),
    strike({ fault, hosts, world }, { outages }) {
      outages.set(fault.label, { hosts, hangsUntilUs: fault.params['hangs'] ? world.nowUs + fault.durationUs : 0 });
      return { kind: 'armed', end: () => void outages.delete(fault.label) };
    },
  },
  {
    kind: 'process.terminate',
    words: 'the programs get SIGTERM, and SIGKILL if they outlast the grace period',
    restarts: true,
    ways: ['shutdown'],
    strong: null,
    needs: [],
    excuses: [],
    isPlayed: true,
    isRepeatable: true,
    lasts: 'lasting',
    hits: 'always',
    // A short grace period would only be another crash, and blame a program that stops in order.
    lastsLongest: true,
    canHit: ({ units }) => units.length > 0,
    strike(strike, own) {
      const working = kernelsOf(strike, own).filter(({ isWorking }) => isWorking);
      if (working.length === 0) return later('no program runs there');
      const outcome = actOn(working, strike, own, (kernel) => kernel.terminate(strike.fault.durationUs));
      // The clients go on working for as long as a fault is in force.
      return strike.fault.endsOn?.mark === POD_REPLACED ? fired(() => {}) : outcome;
    },
  },
  {
    kind: 'process.stall',
    words: 'the host stops between two readings of a clock in one turn',
    disturbs: 'progress',
    ways: ['slow'],
    strong: null,
    needs: [],
    excuses: [],
    isPlayed: false,
    isRepeatable: true,
    lasts: 'lasting',
    hits: 'on-use',
    params: [number('reading', 1, 100, 1)],
    drawParams: (draw) => ({ reading: draw.int(1, 1 << draw.int(0, 4)) }),
    canHit: ({ kernel }) => kernel?.clock.wasCompared === true,
    strike(strike, { engine, installations }) {
      const { label, durationUs } = strike.fault;
      const clock = installations[strike.hosts[0]!]?.kernel?.clock;
      if (clock === undefined || clock.stall !== null) return later('another stall is waiting there');
      const onHit = (): void => {
        engine.nemesis.onFired(label);
        engine.appoint(engine.world.nowUs + durationUs, () => engine.mend(label));
      };
      const stall = { readings: strike.number('reading'), forUs: durationUs, onHit };
      clock.stall = stall;
      return { kind: 'armed', endsItself: true, end: () => void (clock.stall === stall && (clock.stall = null)) };
    },
  },
  {
    kind: 'thread.delay',
    words: 'threads of Linux programs are held up at some system calls, while the others go on',
    disturbs: 'progress',
    ways: ['slow'],
    strong: { calls: 'disk', oneIn: 1, delayUsMax: 200 * MS },
    needs: [],
    excuses: [],
    isPlayed: false,
    isRepeatable: true,
    lasts: 'lasting',
    hits: 'on-use',
    params: [
      choice('calls', ['any', 'disk'], 'any'),
      number('oneIn', 1, 1_000, 16),
      number('delayUsMax', 1, 10 * SECOND, 20 * MS),
    ],
    drawParams(draw) {
      const calls = draw.pick(['any', 'disk']);
      // Few of a program's calls are on files, so a larger share of those is hit.
      return {
        calls,
        oneIn: draw.pick(calls === 'disk' ? [1, 2, 8] : [8, 32, 128]),
        delayUsMax: draw.pick([2, 20, 200]) * MS,
      };
    },
    canHit: ({ units }) => units.some(({ image }) => image.commands !== undefined),
    strike: (strike, { delays }) => delays.arm(strike),
  },
  {
    kind: THREAD_SLEEP,
    words: 'one goroutine or thread of a Linux program sleeps, while the others go on',
    disturbs: 'progress',
    ways: [],
    strong: null,
    needs: [],
    excuses: [],
    isPlayed: false,
    isRepeatable: true,
    lasts: 'lasting',
    hits: 'on-use',
    // `thread.delay` has the short ones.
    lastsLongest: true,
    params: [
      { kind: 'text', name: 'function', default: '' },
      { kind: 'text', name: 'place', default: '' },
      number('nth', 1, 100_000, 1),
      number('withinUs', 0, HOUR_US, 0),
    ],
    mistake: ({ place }) => placeMistake(String(place)),
    canHit: (_, host, { code }) => code.sleeps.exposed.has(host),
    strike: (strike, { code }) => code.sleeps.arm(strike),
  },
];

export const programFault = (kind: string): ProgramFault | undefined =>
  PROGRAM_FAULT_KINDS.find((each) => each.kind === kind);

/** When a fault takes effect, also one of those that every system has. */
export const hitsOf = (kind: string): ProgramFault['hits'] =>
  programFault(kind)?.hits ?? (faultKind(kind)?.lasts === 'armed' ? 'on-use' : 'always');

/** Those of the fault's hosts. A paused kernel can do nothing. */
function kernelsOf(strike: Strike, { installations }: ProgramHosts): Kernel[] {
  const running = strike.hosts.filter((host) => strike.machine(host).isUp && !strike.machine(host).paused);
  return running.flatMap((host) => installations[host]?.kernel ?? []);
}

function actOn(
  kernels: readonly Kernel[],
  strike: Strike,
  own: ProgramHosts,
  action: (kernel: Kernel) => void,
): InjectionResult {
  // The fault comes before its effects in the trace.
  own.engine.nemesis.onFired(strike.fault.label);
  for (const kernel of kernels) kernel.act(() => action(kernel));
  return fired();
}
