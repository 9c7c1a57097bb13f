import type { Engine } from '../../engine/engine.ts';
import { partOf } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { MS, type Us } from '../../sim/time.ts';
import { hitsOf } from '../faults/fault-kinds.ts';

/** Where no request shows how long a piece of work takes, a host is at work for so long after it has sent or written. */
const LINGER_US = 10 * MS;

/** These wait until a program does what they disturb, so they always meet work. */
const waitsForWork = ({ kind, params }: FaultPlan): boolean => hitsOf(kind) === 'on-use' || 'nth' in params;

/** Finds the faults that met work in progress: their host was at work when they began, or had work while they lasted. */
export class FaultMeter {
  private readonly engine: Engine;
  private readonly onMet: (kind: string) => void;
  /** By host: when it last sent or was sent data, and when it last used its disk. */
  private readonly trafficUs: Us[] = [];
  private readonly diskUs: Us[] = [];
  private lasting: { readonly kind: string; readonly hosts: readonly number[]; readonly untilUs: Us }[] = [];

  /** `openSince` gives the start of the oldest request that is open: Infinity for none, and null in a run without requests. */
  constructor(engine: Engine, openSince: () => Us | null, onMet: (kind: string) => void) {
    const { nemesis, world } = engine;
    this.engine = engine;
    this.onMet = onMet;
    nemesis.fireListeners.push((fault, struck) => {
      const { kind, durationUs } = fault;
      const hosts = fault.params['links'] === 'all' ? world.machines.map(({ id }) => id) : struck;
      const sinceUs = openSince() ?? world.nowUs - LINGER_US;
      const isAtWork = (host: number): boolean =>
        (partOf(kind) !== 'net' && (this.diskUs[host] ?? -Infinity) >= sinceUs) ||
        (partOf(kind) !== 'disk' && (this.trafficUs[host] ?? -Infinity) >= sinceUs);
      if (waitsForWork(fault) || hosts.some(isAtWork)) onMet(kind);
      else if (durationUs > 0) this.lasting.push({ kind, hosts, untilUs: world.nowUs + durationUs });
    });
  }

  sawTraffic(host: number): void {
    this.trafficUs[host] = this.engine.world.nowUs;
    if (this.lasting.length > 0) this.meet(host, 'disk');
  }

  sawDisk(host: number): void {
    this.diskUs[host] = this.engine.world.nowUs;
    if (this.lasting.length > 0) this.meet(host, 'net');
  }

  /** Faults of the part `except` do not touch this kind of work. */
  private meet(host: number, except: string): void {
    const { nemesis, world } = this.engine;
    const inForce = nemesis.hasStopped ? [] : this.lasting.filter(({ untilUs }) => world.nowUs <= untilUs);
    const met = inForce.filter(({ kind, hosts }) => hosts.includes(host) && partOf(kind) !== except);
    this.lasting = inForce.filter((each) => !met.includes(each));
    for (const { kind } of met) this.onMet(kind);
  }
}
