import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { markOf, type Passage } from '../../servers/faults.ts';
import type { Server, ServerFault } from '../../servers/server.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import type { Definition } from '../definition.ts';
import { type Baseline, endOf } from '../run/draw.ts';

/** A host with faults of its own. */
export interface Suffering {
  readonly host: number;
  readonly name: string;
  readonly server: Pick<Server, 'faults' | 'usesDisk'>;
}

/** What the generator knows: the definition, and where the run without faults was at work. */
export interface Ground {
  readonly definition: Definition<unknown>;
  readonly hosts: readonly Suffering[];
  readonly baseline: Baseline;
  readonly passages: readonly Passage[];
}

type Drawn = Omit<FaultPlan, 'label'>;
type Choice = (random: Stream) => Drawn;

const FAULT_MS_MAX = 8_000;
const on = (host: number): FaultPlan['target'] => ({ kind: 'hosts', hosts: [host] });

/** Returns what adds the servers' faults to a plan of general faults. */
export function serverFaultGenerator(ground: Ground): (plan: RunPlan) => RunPlan {
  const { definition, hosts, baseline } = ground;
  const groups = [...hosts.map((each) => choicesOf(ground, each)), crashChoices(ground)].filter(({ length }) => length);
  const diskless = hosts.filter(({ server }) => !server.usesDisk).map(({ host }) => host);
  const reaches = ({ kind, target }: FaultPlan): boolean =>
    !(kind.startsWith('disk.') && target.kind === 'hosts' && target.hosts.every((host) => diskless.includes(host)));
  return (plan) => {
    const random = stream(plan.seed, 'servers');
    const laidDown = plan.faults.filter(({ label }) => /^s\d/.test(label));
    const general = plan.faults.filter((fault) => !laidDown.includes(fault) && reaches(fault));
    // A quarter of the runs has only general faults, and a quarter only the servers', so that neither sort hides the other.
    const mix = random.int(0, 3);
    const count = groups.length === 0 || (mix === 0 && general.length > 0) ? 0 : random.int(1, 3);
    const own = Array.from({ length: count }, (_, index) => ({
      label: `f${101 + index}`,
      ...random.pick(random.pick(groups))(random),
    }));
    const outage = longOutage(ground, stream(plan.seed, 'outage'));
    const drawn = outage === null ? [...(mix === 1 && count > 0 ? [] : general), ...own] : [outage];
    const strikes = strikesOf(ground, stream(plan.seed, 'server-strikes'));
    const phaseUs =
      count === 0 && outage === null ? 0 : baseline.untilUs + 2 * (definition.faultMsMax ?? FAULT_MS_MAX) * MS;
    return {
      ...plan,
      faults: [...drawn, ...laidDown, ...strikes],
      faultPhaseUs: Math.max(plan.faultPhaseUs, phaseUs, ...(definition.strikes ?? []).map(endOf)),
    };
  };
}

function wantedOf({ definition }: Ground, { server }: Suffering): ServerFault[] {
  return server.faults.filter(({ kind, isOptIn }) => definition.faults?.some((each) => each === kind) ?? !isOptIn);
}

/**
 * One run in eight has a single fault, which lasts nearly as long as it may. Only such a fault outlasts the timeouts of
 * clients, and in the mixture it is rare and a later restart often hides what it has left behind.
 */
function longOutage(ground: Ground, random: Stream): FaultPlan | null {
  const { definition, hosts, baseline } = ground;
  const lasting = hosts.flatMap((each) =>
    wantedOf(ground, each).flatMap((fault) => (fault.when === 'lasting' ? { host: each.host, ...fault } : [])),
  );
  if (lasting.length === 0 || !random.chance(1, 8)) return null;
  const { host, kind, draw } = random.pick(lasting);
  const { faultMsMax = FAULT_MS_MAX } = definition;
  return {
    label: 'f101',
    kind,
    trigger: { kind: 'at', atUs: random.int(baseline.fromUs, baseline.untilUs) },
    target: on(host),
    durationUs: random.int(Math.ceil(0.75 * faultMsMax * MS), Math.ceil(faultMsMax * MS)),
    params: draw?.(random, faultMsMax) ?? {},
  };
}

function choicesOf(ground: Ground, suffering: Suffering): Choice[] {
  const { host } = suffering;
  const { faultMsMax = FAULT_MS_MAX } = ground.definition;
  const passages = ground.passages.filter((each) => each.host === host);
  return wantedOf(ground, suffering).flatMap(({ kind, when, draw }): Choice[] => {
    const common = (random: Stream) => ({ kind, target: on(host), params: draw?.(random, faultMsMax) ?? {} });
    if (typeof when !== 'object')
      return [
        (random) => ({
          ...common(random),
          trigger: triggerOf(random, ground.baseline, passages),
          durationUs: when === 'instant' ? 0 : durationOf(random, faultMsMax),
        }),
      ];
    const fitting = passages.filter(({ point }) => point === when.point);
    if (fitting.length === 0) return [];
    return [
      (random) => {
        const { what, count } = random.pick(fitting);
        const drawn = common(random);
        const params = { ...drawn.params, what, nth: random.int(1, count) };
        return { ...drawn, params, trigger: { kind: 'at', atUs: 0 }, durationUs: 0 };
      },
    ];
  });
}

/** A service dies just when a server has done something for it: between two effects that belong together. */
function crashChoices({ definition, passages }: Ground): Choice[] {
  const services = Object.keys(definition.services).length;
  const fitting = passages.filter(({ peer }) => peer >= 0 && peer < services);
  if (definition.faults?.includes('process.crash') === false) return [];
  return [...Map.groupBy(fitting, ({ host, point }) => `${host} ${point}`).values()].map((group) => (random) => {
    const passage = random.pick(group);
    const trigger = triggerAt(random, passage);
    return { kind: 'process.crash', trigger, target: on(passage.peer), durationUs: 0, params: { cause: 'oom-kill' } };
  });
}

function triggerOf(random: Stream, { fromUs, untilUs }: Baseline, passages: readonly Passage[]): Trigger {
  if (passages.length > 0 && random.chance(1, 2)) return triggerAt(random, random.pick(passages));
  return { kind: 'at', atUs: random.int(fromUs, untilUs) };
}

function triggerAt(random: Stream, passage: Passage): Trigger {
  const delayUs = random.pick([0, random.int(0, 2 * MS)]);
  return { kind: 'on', mark: markOf(passage), host: passage.host, nth: random.int(1, passage.count), delayUs };
}

/** Every order of magnitude is equally likely, because the system's timeouts are not known. */
function durationOf(random: Stream, faultMsMax: number): number {
  const ceilingUs = Math.ceil((faultMsMax * MS) / (1 << random.int(0, 9)));
  return random.int(Math.ceil(ceilingUs / 2), ceilingUs);
}

/** The server faults that the definition schedules. One that has a point hits the first occasion from its time on. */
function strikesOf({ definition, hosts }: Ground, random: Stream): FaultPlan[] {
  return (definition.strikes ?? []).flatMap((strike, index): FaultPlan[] => {
    const target = hosts.find(({ name }) => name === strike.host);
    const fault = target?.server.faults.find(({ kind }) => kind === strike.fault);
    if (target === undefined || fault === undefined) return [];
    const atUs = strike.atMs * MS;
    return [
      {
        label: `s${101 + index}`,
        kind: fault.kind,
        trigger: { kind: 'at', atUs },
        target: on(target.host),
        durationUs: fault.when === 'lasting' ? endOf(strike) - atUs : 0,
        params: fault.draw?.(random, definition.faultMsMax ?? FAULT_MS_MAX) ?? {},
      },
    ];
  });
}
