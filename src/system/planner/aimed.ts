import { faultKind } from '../../faults/kinds.ts';
import { CODE_MARK, IO_MARK, RARE_MARK } from '../../faults/rare-points.ts';
import { following, next } from '../../faults/script.ts';
import type { Point } from '../../faults/search/branch.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import { type Baseline, drawPlan, type Generated } from './draw.ts';

/** The first seeds find the shallow bugs, whose traces are simplest without aimed faults. */
export const FIRST_AIMED_SEED = 16;

/** What the hosts send each other: segments of TCP, or the messages of a protocol, which may come twice. */
export type Traffic = 'tcp' | 'messages';

/**
 * The search for a user's system. Faults at random times almost never meet a step that takes microseconds, such as a
 * handshake. These are aimed at a coverage point instead, and often stretch the step there before the next fault comes.
 */
export class Aimed {
  private readonly definition: Resolved;
  private readonly baseline: Baseline;
  private readonly code: Baseline['marks'];
  private readonly others: Baseline['marks'];
  /** Without the points of I/O and of code, which are so many that they would crowd out those that the user has named. */
  private readonly named: Baseline;
  private readonly traffic: Traffic;
  /** Packets are held back or repeated only where the definition lets links lose and repeat them. */
  private readonly hasBadLinks: boolean;

  constructor(definition: Resolved, baseline: Baseline, traffic: Traffic) {
    this.definition = definition;
    this.baseline = baseline;
    this.code = baseline.marks.filter(({ mark }) => mark.startsWith(CODE_MARK));
    this.others = baseline.marks.filter(({ mark }) => !mark.startsWith(CODE_MARK));
    this.named = { ...baseline, marks: this.others.filter(({ mark }) => !mark.startsWith(IO_MARK)) };
    this.traffic = traffic;
    this.hasBadLinks = definition.faults.includes('net.degrade');
  }

  draw(blank: RunPlan): Generated {
    const plan = drawPlan(blank, this.definition, this.named);
    return { plan: this.withAimed(plan), unaimed: new Set(plan.faults) };
  }

  /** Half of the seeds also get faults at a point of the run without faults. A rare point is as likely as a frequent one. */
  private withAimed(plan: RunPlan): RunPlan {
    const draw = stream(plan.seed, 'aimed');
    const isOfCode = this.others.length === 0 || stream(plan.seed, 'aimed/code').chance(1, 4);
    const marks = isOfCode && this.code.length > 0 ? this.code : this.others;
    if (plan.seed < FIRST_AIMED_SEED || plan.faults.length === 0 || marks.length === 0) return plan;
    if (draw.chance(1, 2)) return this.withEchoes(plan, draw);
    const { mark, count } = draw.pick(marks);
    return this.branch(plan, { mark, nth: draw.int(1, draw.int(1, count)) }, draw) ?? plan;
  }

  /** The plan with one to three more faults, the first of them at the point. */
  branch(plan: RunPlan, { mark, nth }: Point, draw: Stream): RunPlan | null {
    const faults = [...plan.faults];
    const known = this.baseline.marks.find((each) => each.mark === mark)?.host ?? this.hostNamedBy(mark);
    const services = plan.cluster.replicaCount;
    const host = known !== undefined && known < services ? known : draw.int(0, services - 1);
    const add = (fault: FaultPlan | undefined, trigger: Trigger): FaultPlan | undefined => {
      if (fault === undefined) return undefined;
      const isOfClient = fault.target.kind === 'hosts' && fault.target.hosts[0]! >= services;
      const target = !isOfClient && draw.chance(3, 4) ? { kind: 'hosts' as const, hosts: [host] } : fault.target;
      // The plan may have lost faults since its own aimed ones were numbered.
      let number = faults.length + 1;
      while (faults.some(({ label }) => label === `a${number}`)) number++;
      const { purpose: _random, ...aimed } = fault;
      faults.push({ ...aimed, label: `a${number}`, trigger, target });
      return faults.at(-1);
    };
    const holds = this.hasBadLinks && draw.chance(1, 2);
    const at: Trigger = { kind: 'on', mark, nth, host: -1, delayUs: draw.pick([0, 0, draw.int(0, 2 * MS)]) };
    const first = add(holds ? this.hold(draw, host) : this.anyFault(plan, draw), at);
    if (first === undefined) return null;
    for (let more = holds ? draw.pick([0, 1, 1, 2, 2]) : draw.int(0, 2); more > 0; more--) {
      const during = following(first.label, draw.int(0, first.durationUs));
      const atChange = next(RARE_MARK, first.label, 0, draw.int(1, 4));
      const fault = holds ? this.interruption(plan, draw) : this.anyFault(plan, draw);
      add(fault, draw.chance(holds ? 3 : 1, 4) ? during : atChange);
    }
    return { ...plan, faults };
  }

  /** A point of I/O or of code begins with the name of its host. */
  private hostNamedBy(mark: string): number | undefined {
    const name = mark.slice(mark.indexOf(':') + 1, mark.indexOf(' '));
    const host = Object.keys(this.definition.services).indexOf(name);
    return host < 0 ? undefined : host;
  }

  /** One of those that any seed may have, so of a kind that the definition allows. */
  private anyFault(plan: RunPlan, draw: Stream): FaultPlan | undefined {
    return drawPlan({ ...plan, faults: [], seed: draw.int(0, 0x7fff_ffff) }, this.definition, this.named).faults[0];
  }

  /** A step that is held up goes on afterwards, unless its host has ended meanwhile. So those faults are preferred there. */
  private interruption(plan: RunPlan, draw: Stream): FaultPlan | undefined {
    const faults = Array.from({ length: 6 }, () => this.anyFault(plan, draw));
    return faults.find((fault) => fault && faultKind(fault.kind)?.stops) ?? faults[0];
  }

  /** Over TCP mostly the data: connections then open and close as usual, and every exchange stays half done. */
  private hold(draw: Stream, host: number): FaultPlan {
    const ceilingUs = Math.ceil((this.definition.faultMsMax * MS) / (1 << draw.int(0, 4)));
    const durationUs = draw.int(Math.ceil(ceilingUs / 2), ceilingUs);
    const params = {
      ...(this.traffic === 'tcp' && draw.chance(3, 4) && { kind: 'data' }),
      until: draw.pick(['lost', 'lost', 'timer', 'timer', 'delay']),
      delayUs: draw.pick([durationUs, draw.int(1, durationUs)]),
      direction: draw.pick(['out', 'out', 'in', 'both']),
    };
    const target = { kind: 'hosts', hosts: [host] } as const;
    return { label: '', kind: 'net.hold', trigger: { kind: 'at', atUs: 0 }, target, durationUs, params };
  }

  /** TCP hides old packets from its programs. */
  private withEchoes(plan: RunPlan, draw: Stream): RunPlan {
    if (this.traffic === 'tcp' || !this.hasBadLinks || draw.chance(1, 2)) return plan;
    const echoes: FaultPlan = {
      label: 'setting-echoes',
      purpose: 'setting',
      kind: 'net.echo-on-change',
      trigger: { kind: 'at', atUs: this.baseline.fromUs },
      target: { kind: 'role', role: 'all-replicas', index: 0 },
      durationUs: plan.faultPhaseUs,
      params: { withinUs: draw.pick([200, 2 * MS, 50 * MS]) },
    };
    return { ...plan, faults: [...plan.faults, echoes] };
  }
}
