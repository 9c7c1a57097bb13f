import { callMark } from '../../faults/call-marks.ts';
import { partOf } from '../../faults/kind.ts';
import { drawParams, type KindRecipe, RECIPES } from '../../faults/swarm-recipes.ts';
import type { Facts } from '../../plan/facts/facts.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { IoEvent } from '../../sim/events.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import type { Strike } from '../definition/definition.ts';
import { ACTION, nodeHostsOf } from '../definition/hosts.ts';
import { dueMark, isRole, ROLES } from '../definition/roles.ts';
import { DATA_ZONE, isStorageFault } from '../definition/storage-faults.ts';
import { hitsOf, PROGRAM_FAULT_KINDS, programFault } from '../faults/fault-kinds.ts';

/** How often a host reached a mark, and when. */
export interface Reached {
  readonly mark: string;
  readonly host: number;
  readonly event?: IoEvent;
  count: number;
  readonly timesUs: Us[];
}

/** What a run without faults has shown: faults are drawn where the system is at work. */
export interface Baseline {
  readonly fromUs: Us;
  readonly untilUs: Us;
  readonly marks: readonly Reached[];
  /** The ends of short-lived helpers, as plans have them. */
  readonly routineEnds?: readonly number[];
  /** Whether a node was seen to lead. */
  readonly hasLeader?: boolean;
  /** When the first write was acknowledged, counted from the start of the nodes. */
  readonly firstWriteUs?: Us | undefined;
  /** The timeouts that the workload names. */
  readonly timeoutsMs?: readonly number[] | undefined;
  /** The kinds of writes that several voters have taken at once. */
  readonly followersTake?: readonly string[] | undefined;
  /** When a program of a service last changed a file. It is negative if none did. */
  readonly lastFileCallUs?: Us;
  /** Whether a service has sent anything to another. */
  readonly havePeersTalked?: boolean;
  /** The classes of the requests to outside hosts that faults could have hit. */
  readonly requests?: Facts['requestClasses'];
  /** The system calls of a cluster in its first start and its last restart together, and in its work under the workload. */
  readonly calls?: { readonly starts: number; readonly work: number } | undefined;
  /** The services with a Go program whose cores the definition leaves open. */
  readonly goHosts?: readonly number[];
  /** For the services with a JVM that can be read: its main class, or '' if that is unknown. */
  readonly mainClasses?: Readonly<Record<number, string>>;
  /** For the faults of Node programs, the hosts on which each found something to hit. Absent for other systems. */
  readonly exposed?: Readonly<Record<string, readonly number[]>>;
}

/** A generated plan, with those of its faults whose moment and host were chosen at random. */
export interface Generated {
  readonly plan: RunPlan;
  readonly unaimed: ReadonlySet<FaultPlan>;
}

/** A definition with what only systems of programs have. */
type Faulty = Resolved & { readonly clientFaults?: readonly string[] };

type AnyRecipe = Pick<KindRecipe, 'durationUs'> & { readonly kind: string };

const ALL_RECIPES: readonly AnyRecipe[] = [
  ...RECIPES,
  ...PROGRAM_FAULT_KINDS.map(({ kind, lasts }) => (lasts === 'instant' ? { kind, durationUs: 0 } : { kind })),
];

export const recipesOf = (names: readonly string[]): AnyRecipe[] => [
  ...ALL_RECIPES.filter(({ kind }) => names.includes(kind)),
  ...names.filter((kind) => kind.startsWith(ACTION)).map((kind) => ({ kind, durationUs: 0 })),
];

const STRIKE_MS = 1_000;
/** A hastened fault still meets clients that are this many times quicker than in the baseline. */
const HASTE = 64;

export const endOf = ({ atMs, forMs = STRIKE_MS }: Strike): Us => (atMs + forMs) * MS;

/** A scheduled pause is that of a stopped process: the clocks go on. Random ones may also freeze the whole machine. */
const SIGSTOP = { jump: 1 };

/** The plan with the faults that the definition lays down. */
export function withStrikes(plan: RunPlan, { strikes, services, clients }: Resolved): RunPlan {
  if (strikes.length === 0) return plan;
  const draw = stream(plan.seed, 'strikes');
  const faults = strikes.map(({ fault, host, atMs, after, call, nth = 1, forMs = STRIKE_MS }, index): FaultPlan => {
    const recipe = draw.pick(recipesOf([fault]));
    const id = Object.keys({ ...services, ...clients }).indexOf(host);
    const planned: FaultPlan = {
      label: `s${index + 1}`,
      purpose: 'scheduled',
      kind: fault,
      trigger: after
        ? { kind: 'on', mark: dueMark(index), nth: 1, host: -1, delayUs: 0 }
        : call
          ? { kind: 'on', mark: callMark(call, atMs), nth, host: id, delayUs: 0 }
          : { kind: 'at', atUs: atMs * MS },
      target: id < 0 && isRole(host) ? ROLES[host] : { kind: 'hosts', hosts: [id] },
      durationUs: recipe.durationUs === 0 ? 0 : forMs * MS,
      // As if it were the only service: a partition then cuts this host off, whatever shape was drawn.
      params: { ...paramsOf(draw, recipe, 1), ...(fault === 'process.pause' && SIGSTOP) },
    };
    return id < 0 || Object.hasOwn(services, host) ? planned : onClient(planned);
  });
  return {
    ...plan,
    faults: [...plan.faults, ...faults],
    faultPhaseUs: Math.max(plan.faultPhaseUs, ...strikes.map(endOf)),
  };
}

/** The blank plan with faults of a few kinds, by the engine's recipes. */
export function drawPlan(blank: RunPlan, definition: Faulty, baseline: Baseline): RunPlan {
  const { faults: kinds, faultMsMax } = definition;
  const services = blank.cluster.replicaCount;
  const victims = victimsOf(definition, blank.cluster, baseline);
  if (victims.size === 0) return blank;
  const draw = stream(blank.seed, 'library');
  const shuffled = draw.shuffle([...victims.keys()]);
  const chosen = shuffled.slice(0, draw.int(1, 5));
  const count = draw.int(1, 6);
  const drawFault = (index: number, recipe: AnyRecipe, isEarly: boolean): FaultPlan => {
    const trigger = triggerOf(draw, baseline, isEarly);
    const hosts = victims.get(recipe.kind)!;
    // Every order of magnitude is as likely as the next: nobody has told us the system's timeouts.
    const ceilingUs = Math.ceil((faultMsMax * MS) / (1 << draw.int(0, 9)));
    const host = trigger.kind === 'on' && hosts.includes(trigger.host) ? trigger.host : draw.pick(hosts);
    const durationUs = recipe.durationUs === 0 ? 0 : draw.int(Math.ceil(ceilingUs / 2), ceilingUs);
    const fault: FaultPlan = {
      label: `f${index + 1}`,
      purpose: 'random',
      kind: recipe.kind,
      trigger,
      target: { kind: 'hosts', hosts: [host] },
      durationUs: programFault(recipe.kind)?.lastsLongest ? faultMsMax * MS : durationUs,
      params: paramsOf(draw, recipe, services),
    };
    return host < services ? fault : onClient(fault);
  };
  const faults = Array.from({ length: count }, (_, index) =>
    drawFault(index, draw.pick(recipesOf(chosen)), index === 0),
  );
  const sure = shuffled.find((kind) => hitsOf(kind) === 'always');
  // Else the run may meet no fault at all, and prove nothing.
  if (sure !== undefined && hitsOf(faults[0]!.kind) !== 'always')
    faults.push(drawFault(count, draw.pick(recipesOf([sure])), true));
  // In one of four runs all links are bad throughout, so that a protocol meets late and doubled packets.
  const isRough = kinds.includes('net.degrade') && draw.chance(1, 4);
  const rough = {
    lossPer65536: draw.pick([0, 655, 6_554]),
    duplicatePer65536: draw.pick([0, 6_554]),
    reorderPer65536: draw.pick([655, 13_107]),
    reorderUsMax: draw.pick([5, 50, 500]) * MS,
  };
  if (isRough) {
    const target = { kind: 'role', role: 'all-replicas', index: 0 } as const;
    faults.push({
      label: 'rough',
      kind: 'net.degrade',
      trigger: { kind: 'at', atUs: definition.bootMs * MS },
      target,
      durationUs: baseline.untilUs,
      params: rough,
    });
  }
  return { ...blank, faults, rarities: true, faultPhaseUs: baseline.untilUs + 2 * faultMsMax * MS };
}

/** In a cluster a sleep needs an event to span, which only a round gives it. So allowing it changes no seed there. */
export const isLeftToRounds = (kind: string, definition: Resolved): boolean =>
  kind === THREAD_SLEEP && definition.workload !== undefined && nodeHostsOf(definition).length >= 3;

/** For each kind that is to be drawn, the hosts that it may hit. */
function victimsOf(
  definition: Faulty,
  { replicaCount: serviceCount, clientCount }: RunPlan['cluster'],
  { exposed }: Baseline,
): Map<string, readonly number[]> {
  const { faults, clientFaults = [], clients = {} }: Faulty = definition;
  const services = Array.from({ length: serviceCount }, (_, host) => host);
  const clientHosts = Object.keys(clients).map((_, index) => serviceCount + index);
  const wanted = [...new Set<string>([...faults, ...clientFaults])].map((kind) => {
    const hosts = [
      ...(faults.some((each) => each === kind) ? services : []),
      ...(clientFaults.includes(kind) ? clientHosts : []),
    ];
    return [kind, hosts] as const;
  });
  const useful = wanted.map(([kind, hosts]) => {
    // A single host has no links.
    if (serviceCount + clientCount === 1 && partOf(kind) === 'net') return [kind, []] as const;
    if (isLeftToRounds(kind, definition)) return [kind, []] as const;
    return [kind, programFault(kind) ? hosts.filter((host) => exposed?.[kind]?.includes(host)) : hosts] as const;
  });
  // When nothing that was asked for can hit, it is drawn all the same, so that the runs end as vacuous and not as passed.
  const kept = useful.some(([, hosts]) => hosts.length > 0) ? useful : wanted;
  return new Map<string, readonly number[]>(kept.filter(([, hosts]) => hosts.length > 0));
}

/** The engine's crash takes only services. */
function onClient(fault: FaultPlan): FaultPlan {
  return fault.kind === 'process.crash' ? { ...fault, kind: 'client.kill', durationUs: 0, params: {} } : fault;
}

/** The plan with its generated, timed faults moved close to the beginning of the clients' work. */
export function hastened(plan: RunPlan, { fromUs }: Baseline): RunPlan {
  const faults = plan.faults.map((fault, index) => {
    const { trigger } = fault;
    if (trigger.kind !== 'at' || trigger.atUs < fromUs || fault.purpose !== 'random') return fault;
    // However short the work is, it meets the first fault.
    const delayUs = index === 0 ? 0 : Math.floor((trigger.atUs - fromUs) / HASTE);
    return { ...fault, trigger: { ...trigger, atUs: fromUs + delayUs } };
  });
  return { ...plan, faults };
}

/** The first fault comes early enough to strike even where clients are quicker than in the baseline run. */
function triggerOf(draw: Stream, { fromUs, untilUs, marks }: Baseline, isFirst: boolean): Trigger {
  if (isFirst || marks.length === 0 || draw.chance(1, 2)) {
    return { kind: 'at', atUs: fromUs + Math.floor(draw.int(0, untilUs - fromUs) / (isFirst ? 2 : 1)) };
  }
  const { mark, host, count } = draw.pick(marks);
  return { kind: 'on', mark, host, nth: draw.int(1, count), delayUs: draw.pick([0, draw.int(0, 2 * MS)]) };
}

/** Recipes are written for replicated logs: here there may be one service, no zones, and no copy of a lost sector. */
export function paramsOf(draw: Stream, recipe: AnyRecipe, services: number): FaultPlan['params'] {
  const own = programFault(recipe.kind);
  if (own !== undefined) return own.drawParams?.(draw) ?? {};
  const { mode: _mode, zone: _zone, slot: _slot, ...params } = drawParams(draw, recipe as KindRecipe);
  if (isStorageFault(recipe.kind)) return { ...params, zone: DATA_ZONE.name };
  if (recipe.kind === 'process.crash') return { cause: 'oom-kill' };
  if (recipe.kind === 'net.partition' && (services < 3 || /clients|ring/.test(`${params['shape']}`)))
    return { shape: 'region' };
  return recipe.kind === 'net.degrade' && services === 1 ? { ...params, links: 'all' } : params;
}
