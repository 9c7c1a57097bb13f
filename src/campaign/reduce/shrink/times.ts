import { endingBy, withFault } from '../../../plan/changes.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../../plan/plan.ts';
import { beginnings, type MarkMoment, markMoments } from '../../../scenarios/running/moments.ts';
import type { Search } from './search.ts';

/** No fault strikes before the processes have come up. */
const EARLIEST_US = 200_000;

/** Marks that say nothing more than a time does, or that a plan's own faults set. */
const TRIVIAL = /^(fault:|struck:|mutant-|operator:)/;

/** Faults earlier: all of them together, then each with those behind it, so that less happens before and between them. */
export async function pullTogether(search: Search): Promise<void> {
  await asTimes(search);
  const order = sortedTimes(search.best.plan);
  for (let index = 0; index < order.length && search.over === ''; index++) {
    const times = sortedTimes(search.best.plan);
    const fromUs = times[index];
    if (fromUs === undefined) return;
    const beforeUs = index === 0 ? EARLIEST_US : (times[index - 1] as number);
    for (let gapUs = fromUs - beforeUs; gapUs >= 1_000; gapUs = Math.floor(gapUs / 2)) {
      const present = sortedTimes(search.best.plan)[index] ?? 0;
      if (present - gapUs < beforeUs) continue;
      await search.simplify(shifted(search.best.plan, present, gapUs));
    }
  }
}

/** Each trigger by state as the time at which it let its fault strike, all at once, else one by one. */
async function asTimes(search: Search): Promise<void> {
  const { plan } = search.best;
  if (plan.faults.every(({ trigger }) => trigger.kind === 'at')) return;
  const moments = await momentsOf(search);
  if (moments === null) return;
  const timed = (fault: FaultPlan): FaultPlan => {
    const atUs = moments.beganUs.get(fault.label);
    return fault.trigger.kind === 'at' || atUs === undefined ? fault : { ...fault, trigger: { kind: 'at', atUs } };
  };
  await search.simplifyFaults(plan.faults.map(timed));
}

/**
 * Each time as a trigger (R26, 6): the last mark before the fault took effect, where that is its first occurrence in
 * the run and no delay is needed. Such a trigger says why the fault strikes when it does.
 */
export async function asTriggers(search: Search): Promise<void> {
  const moments = await momentsOf(search);
  if (moments === null) return;
  for (const fault of search.best.plan.faults) {
    const beganUs = moments.beganUs.get(fault.label);
    if (beganUs === undefined || search.over !== '') continue;
    for (const mark of candidates(moments.marks, beganUs)) {
      const trigger: Trigger = { kind: 'on', mark: mark.mark, nth: 1, host: -1, delayUs: 0 };
      if (await search.simplify(withFault(search.best.plan, { ...fault, trigger }))) break;
    }
  }
}

/** The last three marks before a moment that had not been reached earlier. */
function candidates(marks: readonly MarkMoment[], atUs: number): MarkMoment[] {
  return marks
    .filter((moment) => moment.nth === 1 && moment.atUs <= atUs && !TRIVIAL.test(moment.mark))
    .slice(-3)
    .reverse();
}

export interface Moments {
  readonly beganUs: ReadonlyMap<string, number>;
  readonly marks: readonly MarkMoment[];
}

/** When faults took effect and marks were reached in the best plan's run; null when the budget is spent. */
export async function momentsOf(search: Search): Promise<Moments | null> {
  const { plan, finding } = search.best;
  const outcome = search.over === '' ? await search.look(endingBy(plan, finding.atUs), true) : null;
  return outcome === null ? null : { beganUs: beginnings(plan, outcome.records), marks: markMoments(outcome.records) };
}

export function sortedTimes({ faults }: RunPlan): number[] {
  return faults
    .flatMap(({ trigger }) => (trigger.kind === 'at' ? [trigger.atUs] : []))
    .sort((left, right) => left - right);
}

/** All faults at `fromUs` or later strike `byUs` earlier. */
export function shifted(plan: RunPlan, fromUs: number, byUs: number): RunPlan {
  const faults = plan.faults.map((fault): FaultPlan => {
    const { trigger } = fault;
    if (trigger.kind !== 'at' || trigger.atUs < fromUs) return fault;
    return { ...fault, trigger: { kind: 'at', atUs: trigger.atUs - byUs } };
  });
  return { ...plan, faults };
}
