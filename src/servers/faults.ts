import type { FaultKind } from '../faults/kind.ts';
import { number } from '../faults/kind.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import { fired, later, type Outcome, refused, type Strike } from '../faults/strike.ts';
import type { FaultPlan } from '../plan/plan.ts';
import type { Stream } from '../sim/random.ts';
import type { Us } from '../sim/time.ts';
import type { World } from '../sim/world.ts';
import type { FaultParams, ServerFault } from './server.ts';

/** The parameter of a fault that slows a server down. */
export const DELAY = {
  params: [number('ms', 1, 1_000_000_000, 1_000)],
  /** Every order of magnitude is equally likely, because the program's timeouts are not known. */
  draw(random: Stream, faultMsMax: number) {
    const ceilingMs = Math.ceil(faultMsMax / (1 << random.int(0, 7)));
    return { ms: random.int(Math.ceil(ceilingMs / 2), ceilingMs) };
  },
};

/** How often a host passed a point with one class of occasions. `peer` is the host of the first such client, or -1. */
export interface Passage {
  readonly host: number;
  readonly point: string;
  readonly what: string;
  readonly peer: number;
  count: number;
  /** When it passed, the first times. */
  readonly timesUs: Us[];
  /** At its nth passing, a key, lock or lease was given so long to live. Only the first run reports these. */
  readonly expiries: { readonly nth: number; readonly atUs: Us; readonly inUs: Us }[];
}

interface PassageListener {
  passes(host: number, point: string, what: string, peer: number): void;
  rejects(host: number, error: string): void;
}

/** A host that can suffer server faults. */
export interface FaultTarget {
  readonly faults: readonly ServerFault[];
  /** False when the server is down or has nothing to hit. */
  inject(kind: string, params: FaultParams): boolean;
  heal(kind: string): void;
}

/** The mark by which any other fault can be triggered at a point. */
export const markOf = ({ point, what }: Pick<Passage, 'point' | 'what'>): string => `${point}: ${what}`;

/** An empty `what` matches every occasion. From the nth on, the fault hits so many `times` in a row. */
const POINT_PARAMS = [
  { kind: 'text', name: 'what', default: '' },
  number('nth', 1, 1_000_000_000, 1),
  number('times', 1, 1_000_000, 1),
] as const;

const TIMES_MAX = 1_000;

const ofRun = new WeakMap<object, ServerFaults>();

/** A server's fault as plans and the nemesis know it. */
export function faultKindOf({ kind, words, when, params = [] }: ServerFault): FaultKind {
  const isAtPoint = typeof when === 'object';
  return {
    kind,
    words,
    faultClass: 'A',
    lasts: isAtPoint ? 'armed' : when,
    targets: 'hosts',
    params: isAtPoint ? [...POINT_PARAMS, ...params] : params,
    drawn: [],
    strike: (strike) => ofRun.get(strike.world)!.strike(strike),
  };
}

/** The faults of all servers in one run. */
export class ServerFaults {
  /** By host. */
  readonly targets = new Map<number, FaultTarget>();
  /** Hears of each point that a server passes, and of each error with which it answers a statement. */
  listener: PassageListener | undefined;
  readonly passages = new Map<string, Passage>();
  readonly isBaseline: boolean;
  private readonly world: Pick<World, 'nowUs'>;
  private readonly nemesis: () => Nemesis;
  private latest: Passage | undefined;
  private readonly armed = new Set<{ fault: FaultPlan; host: number; point: string; count: number; hits: number }>();
  private readonly lasting = new Set<{ fault: FaultPlan; host: number }>();

  constructor(world: Pick<World, 'nowUs'>, nemesis: () => Nemesis, isBaseline: boolean) {
    this.isBaseline = isBaseline;
    this.world = world;
    this.nemesis = nemesis;
    ofRun.set(world, this);
  }

  get isOver(): boolean {
    return this.nemesis().hasStopped;
  }

  /** How often the faults that are to come several times have still to hit. */
  get repetitionsLeft(): number {
    const left = [...this.armed].map(({ fault, hits }) =>
      Number(fault.params['times']) > 1 ? Number(fault.params['times']) - hits : 0,
    );
    return left.reduce((sum, each) => sum + each, 0);
  }

  /** See `ServerHost.pass`. */
  pass(host: number, point: string, what: string, peer: number): FaultPlan | undefined {
    this.listener?.passes(host, point, what, peer);
    const mark = markOf({ point, what });
    const key = `${host} ${mark}`;
    const passage = this.passages.get(key) ?? { host, point, what, peer, count: 0, timesUs: [], expiries: [] };
    this.passages.set(key, passage);
    this.latest = passage;
    if (++passage.count <= TIMES_MAX) passage.timesUs.push(this.world.nowUs);
    this.nemesis().onMark(mark, host);
    let hit: FaultPlan | undefined;
    for (const each of this.armed) {
      const { params, label } = each.fault;
      if (each.host !== host || each.point !== point || (params['what'] !== '' && params['what'] !== what)) continue;
      if (++each.count < Number(params['nth']) || hit !== undefined) continue;
      if (++each.hits >= Number(params['times'] ?? 1)) this.armed.delete(each);
      this.nemesis().onFired(label);
      hit = each.fault;
    }
    return hit;
  }

  /** See `ServerHost.expires`. */
  expires(inUs: Us): void {
    const { latest } = this;
    if (latest !== undefined && latest.expiries.length < TIMES_MAX)
      latest.expiries.push({ nth: latest.count, atUs: this.world.nowUs, inUs });
  }

  inForce(host: number, kind: string): FaultParams | undefined {
    for (const each of this.lasting) if (each.host === host && each.fault.kind === kind) return each.fault.params;
    return undefined;
  }

  strike({ fault, hosts: [host = -1] }: Strike): Outcome {
    const target = this.targets.get(host);
    const when = target?.faults.find(({ kind }) => kind === fault.kind)?.when;
    if (target === undefined || when === undefined) return refused(`its host cannot suffer ${fault.kind}`);
    if (typeof when === 'object') {
      const entry = { fault, host, point: when.point, count: 0, hits: 0 };
      this.armed.add(entry);
      return { kind: 'armed', end: () => this.armed.delete(entry) };
    }
    const entry = { fault, host };
    if (when === 'lasting') this.lasting.add(entry);
    if (!target.inject(fault.kind, fault.params)) {
      this.lasting.delete(entry);
      return later('the server has nothing to hit');
    }
    if (when === 'instant') return fired();
    return fired(() => {
      this.lasting.delete(entry);
      if (this.inForce(host, fault.kind) === undefined) target.heal(fault.kind);
    });
  }
}
