import { partOf } from '../../faults/kind.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import { FIRST_AIMED_SEED } from './aimed.ts';
import { endOf } from './draw.ts';
import { Focused } from './focused.ts';
import { choicesOf, crashChoices, type Ground, on, wantedOf } from './server-choices.ts';

/** A quarter of the runs has only general faults, and a quarter only the servers', so that neither sort hides the other. */
const MIXES = ['general', 'servers', 'both', 'both'] as const;

/** Returns what adds the servers' faults to a plan of general faults. */
export function serverFaultGenerator(ground: Ground): (plan: RunPlan, isScript?: boolean) => RunPlan {
  const { definition, hosts, baseline } = ground;
  if (hosts.length === 0) return (plan) => plan;
  const choices = hosts.map((each) => choicesOf(ground, each));
  const groups = [...choices, crashChoices(ground)].filter(({ length }) => length);
  const focused = new Focused(ground, choices.flat());
  const diskless = hosts.filter(({ server }) => !server.usesDisk).map(({ host }) => host);
  const reaches = ({ kind, target }: FaultPlan): boolean =>
    !(partOf(kind) === 'disk' && target.kind === 'hosts' && target.hosts.every((host) => diskless.includes(host)));
  // A workload's seeds vary its load, so a request of the run without faults may never come, and the run would have no fault.
  const mayAimAlone = definition.workload === undefined;
  return (plan, isScript) => {
    const strikes = strikesOf(ground, stream(plan.seed, 'server-strikes'));
    if (isScript) return { ...plan, faults: [...plan.faults, ...strikes] };
    const random = stream(plan.seed, 'servers');
    const laidDown = plan.faults.filter(({ purpose }) => purpose === 'scheduled');
    const general = plan.faults.filter((fault) => !laidDown.includes(fault) && reaches(fault));
    const mix = random.pick(MIXES);
    const count = groups.length === 0 || (mix === 'general' && general.length > 0) ? 0 : random.int(1, 3);
    const own = Array.from(
      { length: count },
      (_, index): FaultPlan => ({
        label: `f${101 + index}`,
        purpose: 'random',
        ...random.pick(random.pick(groups)).draw(random),
      }),
    );
    const outage = longOutage(ground, stream(plan.seed, 'outage'));
    const isAlone = mayAimAlone && mix === 'servers' && count > 0;
    const mixed = outage === null ? [...(isAlone ? [] : general), ...own] : [outage];
    const mayBeFocused = mayAimAlone && plan.seed >= FIRST_AIMED_SEED && mixed.length > 0 && outage === null;
    const drawn = (mayBeFocused ? focused.draw(plan.seed, stream(plan.seed, 'focused'), general) : null) ?? mixed;
    const phaseUs = count === 0 && outage === null ? 0 : baseline.untilUs + 2 * definition.faultMsMax * MS;
    // Clients that wait for an expiry do the rest of their work so much later.
    const waitUs = drawn.find(({ purpose }) => purpose === 'wait')?.durationUs;
    return {
      ...plan,
      faults: [...drawn, ...laidDown, ...strikes],
      faultPhaseUs: Math.max(
        plan.faultPhaseUs,
        phaseUs,
        waitUs === undefined ? 0 : waitUs + Math.max(plan.faultPhaseUs, phaseUs),
        ...definition.strikes.map(endOf),
      ),
    };
  };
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
  const { faultMsMax } = definition;
  return {
    label: 'f101',
    purpose: 'random',
    kind,
    trigger: { kind: 'at', atUs: random.int(baseline.fromUs, baseline.untilUs) },
    target: on(host),
    durationUs: random.int(Math.ceil(0.75 * faultMsMax * MS), Math.ceil(faultMsMax * MS)),
    params: draw?.(random, faultMsMax) ?? {},
  };
}

/** The server faults that the definition schedules. One that has a point hits the first occasion from its time on. */
function strikesOf({ definition, hosts }: Ground, random: Stream): FaultPlan[] {
  return definition.strikes.flatMap((strike, index): FaultPlan[] => {
    const target = hosts.find(({ name }) => name === strike.host);
    const fault = target?.server.faults.find(({ kind }) => kind === strike.fault);
    if (target === undefined || fault === undefined) return [];
    const atUs = strike.atMs * MS;
    return [
      {
        label: `s${101 + index}`,
        purpose: 'scheduled',
        kind: fault.kind,
        trigger: { kind: 'at', atUs },
        target: on(target.host),
        durationUs: fault.when === 'lasting' ? endOf(strike) - atUs : 0,
        params: fault.draw?.(random, definition.faultMsMax) ?? {},
      },
    ];
  });
}
