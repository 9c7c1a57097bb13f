/** How the explanation of a workload's failure shows and names its faults, among which are actions and changes of load. */

import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOnlyCheck } from '../../plan/cluster-episodes.ts';
import { countText } from '../../plan/count-text.ts';
import type { FaultMoment } from './fault-moments.ts';
import { listText } from './words.ts';

export const KEY_WEIGHT = 15;
/** Of a fault that no narrowing of the steps may hide. */
export const CAUSE_WEIGHT = 16;

export const isFault = (moment: Moment): moment is FaultMoment => moment.kind === 'fault';

/** A needed fault is always shown. So is the last action of each name, and the last fault within one. */
export function withKeyFaults(moments: readonly Moment[], needed: ReadonlySet<string> | undefined): Moment[] {
  const faults = moments
    .filter(isFault)
    // A delete that matters is among the operations that are shown, and a quiet stretch only checks.
    .filter(({ fault }) => fault.kind !== 'load.remove' && !isOnlyCheck(fault.kind))
    .filter(({ traits, during }) => traits.ordinary || during);
  const last = new Set<Moment>(new Map(faults.map((each) => [`${each.fault.kind} ${each.during}`, each])).values());
  return moments.map((moment) => {
    if (isFault(moment) && needed?.has(moment.fault.label)) return { ...moment, weight: CAUSE_WEIGHT };
    return last.has(moment) ? { ...moment, weight: KEY_WEIGHT } : moment;
  });
}

/**
 * A phrase for the needed faults of each kind, in the order of time. A fault that was over before the contradicting operations began
 * has mostly just set the timing, so it is named only if no other is nearer.
 */
export function neededPhrases(
  { records }: FailedRun,
  moments: readonly Moment[],
  needed: ReadonlySet<string> | undefined,
): string[] {
  const all = moments.filter(isFault).filter(({ fault }) => needed?.has(fault.label));
  const [fromUs = 0] = records.flatMap(({ event }) => (event?.type === 'operation' ? event.callUs : []));
  const near = all.filter(({ traits, during, endUs }) => traits.ordinary || during || endUs >= fromUs);
  const faults = near.some(({ traits }) => !traits.ordinary) ? near : all;
  return [...Map.groupBy(faults, ({ fault }) => fault.kind)].flatMap(([kind, same]) => {
    const action = kind.replace(/^action\./, '');
    if (same.length === 1) return faults.some(({ during }) => during === action) ? [] : same[0]!.cause!;
    if (same[0]!.traits.ordinary)
      return action === kind ? same.at(-1)!.cause! : `${countText(same.length, 'run')} of the action ${action}`;
    const within = [...new Set(same.flatMap(({ during }) => during ?? []))];
    return `${same.length} ${kind} faults${within.length > 0 ? ` (hitting ${listText(within)})` : ''}`;
  });
}

export function settingNotes({ plan }: FailedRun): string[] {
  const chosen = Object.entries(plan.settings ?? {}).flatMap(([name, value]) => {
    if (name === 'valueBytes') return `values of up to ${value} bytes`;
    return name.startsWith('chosen.') ? `${name.slice('chosen.'.length)} = ${value}` : [];
  });
  return chosen.length === 0 ? [] : [`This run had ${listText(chosen)}.`];
}
