import type { Engine } from '../../engine/engine.ts';
import { type FaultKind, number } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import { fired, later, type Outcome, type Strike } from '../../faults/strike.ts';
import type { Conditions } from '../../node/kernel/facilities.ts';
import type { Installation, Kernel } from '../../node/kernel/kernel.ts';
import { scale } from '../../sim/mix.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { CALL_FAULTS, CallFaults } from './call-faults.ts';

/** glibc waits so long for a name server. */
const RESOLVER_US = 5 * SECOND;

interface Outage {
  readonly hosts: readonly number[];
  /** Lookups hang until then; in the past when they fail at once. */
  readonly hangsUntilUs: Us;
}

/** The faults that only hosts with Node programs can suffer, in one run. */
export class ProgramFaults implements Conditions {
  readonly writesBack: boolean;
  readonly calls: CallFaults;
  installations: readonly Installation[] = [];
  private readonly engine: Engine;
  private readonly outages = new Map<string, Outage>();
  /** Hosts that looked a name up, or whose name was looked up. */
  private readonly named = new Set<number>();

  constructor(engine: Engine, writesBack: boolean) {
    this.engine = engine;
    this.writesBack = writesBack;
    this.calls = new CallFaults(engine, (host) => this.installations[host]!.kernel!);
  }

  /** By kind, the hosts on which this run gave it something to hit. */
  get exposed(): Record<string, readonly number[]> {
    const where = (holds: (installation: Installation, host: number) => boolean): number[] =>
      this.installations.flatMap((each, host) => (holds(each, host) ? [host] : []));
    return {
      'net.reset': where(({ accepted, connects }) => accepted.size > 0 || connects === true),
      'dns.failure': where((_, host) => this.named.has(host)),
      'process.terminate': where(({ units }) => units.length > 0),
      'process.stall': where(({ kernel }) => kernel?.clock.wasCompared === true),
    };
  }

  lookupFailsUs(host: number, named: number): Us {
    const { nemesis, world } = this.engine;
    this.named.add(host).add(named);
    for (const [label, { hosts, hangsUntilUs }] of this.outages) {
      if (!hosts.includes(host) && !hosts.includes(named)) continue;
      nemesis.onFired(label);
      return Math.max(0, Math.min(RESOLVER_US, hangsUntilUs - world.nowUs));
    }
    return -1;
  }

  reset(strike: Strike): Outcome {
    return this.onFirst(strike, 'no connection is open there', (kernel) => {
      const open = [...kernel.sockets.connections.values()].filter(
        ({ isEstablished, peer }) => isEstablished && peer !== kernel.machine.id,
      );
      return open.length === 0 ? null : () => open[scale(strike.draw(0, 0), 0, open.length - 1)]!.sever();
    });
  }

  terminate(strike: Strike): Outcome {
    const graceUs = strike.fault.durationUs;
    return this.onFirst(strike, 'no program runs there', (kernel) =>
      kernel.isWorking ? () => kernel.terminate(graceUs) : null,
    );
  }

  killClient(strike: Strike): Outcome {
    const working = strike.hosts.filter((host) => this.installations[host]?.kernel?.isWorking);
    for (const host of working) strike.machine(host).stop('oom-kill');
    return working.length > 0 ? fired() : later('no program runs there');
  }

  failLookups({ fault, hosts, world }: Strike): Outcome {
    this.outages.set(fault.label, { hosts, hangsUntilUs: fault.params['hangs'] ? world.nowUs + fault.durationUs : 0 });
    return { kind: 'armed', end: () => void this.outages.delete(fault.label) };
  }

  stall(strike: Strike): Outcome {
    const { label, durationUs } = strike.fault;
    const clock = this.installations[strike.hosts[0]!]?.kernel?.clock;
    if (clock === undefined || clock.stall !== null) return later('another stall is waiting there');
    const { engine } = this;
    const onHit = (): void => {
      engine.nemesis.onFired(label);
      engine.appoint(engine.world.nowUs + durationUs, () => engine.mend(label));
    };
    const stall = { readings: strike.number('reading'), forUs: durationUs, onHit };
    clock.stall = stall;
    return { kind: 'armed', endsItself: true, end: () => void (clock.stall === stall && (clock.stall = null)) };
  }

  /** Acts on the first host for which `prepare` has an action. A paused kernel can do nothing. */
  private onFirst(strike: Strike, lack: string, prepare: (kernel: Kernel) => (() => void) | null): Outcome {
    for (const host of strike.hosts) {
      const machine = strike.machine(host);
      const kernel = machine.isUp && !machine.paused ? this.installations[host]?.kernel : undefined;
      const action = kernel && prepare(kernel);
      if (!action) continue;
      // The fault comes before its effects in the trace.
      this.engine.nemesis.onFired(strike.fault.label);
      machine.act(() => {
        action();
        kernel.finishEvent();
      });
      return fired();
    }
    return later(lack);
  }
}

export const PROGRAM_FAULTS: readonly FaultKind[] = [
  ownKind<ProgramFaults>({
    kind: 'net.reset',
    words: 'one connection is reset at both ends',
    lasts: 'instant',
    strike: (strike, own) => own.reset(strike),
  }),
  ownKind<ProgramFaults>({
    kind: 'dns.failure',
    words: 'lookups by this host, and of its name, fail with EAI_AGAIN',
    lasts: 'lasting',
    params: [number('hangs', 0, 1, 0)],
    strike: (strike, own) => own.failLookups(strike),
  }),
  ownKind<ProgramFaults>({
    kind: 'process.terminate',
    words: 'the programs get SIGTERM, and SIGKILL if they outlast the grace period',
    lasts: 'lasting',
    strike: (strike, own) => own.terminate(strike),
  }),
  ownKind<ProgramFaults>({
    kind: 'process.stall',
    words: 'the host stops between two readings of a clock in one turn',
    lasts: 'lasting',
    params: [number('reading', 1, 100, 1)],
    strike: (strike, own) => own.stall(strike),
  }),
  ownKind<ProgramFaults>({
    kind: 'client.kill',
    words: 'the client is killed, and starts again from the beginning',
    lasts: 'instant',
    strike: (strike, own) => own.killClient(strike),
  }),
  ...CALL_FAULTS,
];
