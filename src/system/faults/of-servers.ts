/** Injects the faults of real servers and outside APIs, and counts the points that they pass. */

import { type FaultKind, number, partOf, UNTREATED } from '../../faults/kind.ts';
import type { Nemesis } from '../../faults/nemesis.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../../faults/strike.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { CUT_OFF } from '../../plan/requests.ts';
import type { FaultTarget, Passage, PassageListener, ServerFaults } from '../../programs/servers/faults.ts';
import type { FaultParams, ServerFault } from '../../programs/servers/server.ts';
import { symmetric } from '../../sim/network/partition.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';

/** The mark by which any other fault can be triggered at a point. */
export const markOf = ({ point, what }: Pick<Passage, 'point' | 'what'>): string => `${point}: ${what}`;

/** An empty `what` matches every occasion. From the nth on, the fault hits so many `times` in a row. */
const POINT_PARAMS = [
  { kind: 'text', name: 'what', default: '' },
  number('nth', 1, 1_000_000_000, 1),
  number('times', 1, 1_000_000, 1),
] as const;

const TIMES_MAX = 1_000;

/** A fault that waits at a point of these servers. With `senders`, it hits only the requests of those hosts. */
interface Armed {
  readonly fault: FaultPlan;
  readonly hosts: readonly number[];
  readonly senders?: readonly number[] | undefined;
  readonly point: string;
  count: number;
  hits: number;
}

const ofRun = new WeakMap<object, ServerFaultsOfRun>();

/** A server's fault as plans and the nemesis know it. */
export function faultKindOf({ kind, words, when, params = [] }: ServerFault): FaultKind {
  const isAtPoint = typeof when === 'object';
  return {
    kind,
    words,
    ...UNTREATED,
    faultClass: 'A',
    ...(kind === CUT_OFF && { disturbs: 'network' }),
    lasts: isAtPoint ? 'armed' : when,
    targets: 'hosts',
    params: isAtPoint ? [...POINT_PARAMS, ...params] : params,
    random: [],
    strike: (strike) => ofRun.get(strike.world)!.strike(strike),
  };
}

/** The faults of all servers in one run. */
export class ServerFaultsOfRun implements ServerFaults {
  readonly targets = new Map<number, FaultTarget>();
  listener: PassageListener | undefined;
  readonly passages = new Map<string, Passage>();
  readonly isBaseline: boolean;
  private readonly world: Pick<World, 'nowUs'>;
  private readonly nemesis: () => Nemesis;
  private latest: Passage | undefined;
  private readonly armed = new Set<Armed>();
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

  pass(host: number, point: string, what: string, peer: number, groups?: readonly string[]): FaultPlan | undefined {
    this.listener?.passes(host, point, what, peer);
    const mark = markOf({ point, what });
    const key = `${host} ${mark}`;
    const passage = this.passages.get(key) ?? { host, point, what, peer, count: 0, timesUs: [], expiries: [] };
    this.passages.set(key, passage);
    this.latest = passage;
    if (++passage.count <= TIMES_MAX) passage.timesUs.push(this.world.nowUs);
    this.nemesis().onMark(mark, host);
    for (const group of groups ?? []) this.nemesis().onMark(markOf({ point, what: group }), host);
    let hit: FaultPlan | undefined;
    for (const each of this.armed) {
      const { params, label } = each.fault;
      if (each.point !== point || !each.hosts.includes(host) || each.senders?.includes(peer) === false) continue;
      if (params['what'] !== '' && params['what'] !== what && !groups?.includes(String(params['what']))) continue;
      if (++each.count < Number(params['nth']) || hit !== undefined) continue;
      if (++each.hits >= Number(params['times'] ?? 1)) this.armed.delete(each);
      if (groups === undefined || peer < 0) this.nemesis().onFired(label);
      else this.nemesis().onFired(label, [peer]);
      hit = each.fault;
    }
    return hit;
  }

  isArmed(label: string): boolean {
    return [...this.armed].some(({ fault }) => fault.label === label);
  }

  expires(inUs: Us): void {
    const { latest } = this;
    if (latest !== undefined && latest.expiries.length < TIMES_MAX)
      latest.expiries.push({ nth: latest.count, atUs: this.world.nowUs, inUs });
  }

  inForce(host: number, kind: string): FaultParams | undefined {
    for (const each of this.lasting) if (each.host === host && each.fault.kind === kind) return each.fault.params;
    return undefined;
  }

  strike({ fault, hosts: named, world }: Strike): InjectionResult {
    // The fault of an outside host may also name the nodes whose way to it is hit.
    const senders = partOf(fault.kind) === 'outside' && !this.targets.has(named[0]!) ? named : undefined;
    const suffering = [...this.targets].filter(([, { faults }]) => faults.some(({ kind }) => kind === fault.kind));
    const hosts = senders === undefined ? named.slice(0, 1) : suffering.map(([id]) => id);
    const [host = -1] = hosts;
    const target = this.targets.get(host);
    const when = target?.faults.find(({ kind }) => kind === fault.kind)?.when;
    if (target === undefined || when === undefined) return refused(`its host cannot suffer ${fault.kind}`);
    if (typeof when === 'object') {
      const entry = { fault, hosts, senders, point: when.point, count: 0, hits: 0 };
      this.armed.add(entry);
      return { kind: 'armed', end: () => this.armed.delete(entry) };
    }
    if (fault.kind === CUT_OFF) {
      const others = (senders ?? world.machines.map(({ id }) => id)).filter((id) => !hosts.includes(id));
      world.network.cut(fault.label, symmetric([hosts, others]));
      return fired(() => world.network.heal(fault.label));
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
