import type { FaultPlan } from '../plan/plan.ts';

/** Begins the name of a trigger's mark that counts writes to a zone, as in `write:journal-headers` or `write:any`. */
export const WRITE_MARK = 'write:';
/** Begins the name of a trigger's mark that is reached when the fault of that label takes effect: `struck:cut`. */
export const STRUCK_MARK = 'struck:';
/** The same for the end of a lasting fault. Only triggers hear of it. */
export const ENDED_MARK = 'ended:';
/** Begins the mark that is reached when any fault of that kind takes effect: `fault:net.partition`. */
export const FAULT_MARK = 'fault:';

type OnState = NonNullable<FaultPlan['endsOn']>;

interface Waiting {
  readonly on: OnState;
  readonly met: (host: number) => void;
  count: number;
}

/** Triggers that wait for their marks. */
export class Triggers {
  private readonly waiting: Map<string, readonly Waiting[]> = new Map();
  private readonly isToCome: (label: string) => boolean;

  /**
   * `isToCome`: whether the plan has a fault of that label which has not taken effect yet. A trigger after a fault that
   * was taken out of the plan counts from the start, so that shrinking can take out a link of a chain.
   */
  constructor(isToCome: (label: string) => boolean) {
    this.isToCome = isToCome;
  }

  /** `met` is told once, with the host that reached the mark for the `nth` time. */
  await(on: OnState, met: (host: number) => void): void {
    this.waiting.set(on.mark, [...(this.waiting.get(on.mark) ?? []), { on, met, count: 0 }]);
  }

  onMark(mark: string, host: number): void {
    const list = this.waiting.get(mark);
    if (list === undefined) return;
    for (const waiting of list) {
      const { on } = waiting;
      if ((on.host >= 0 && on.host !== host) || (on.after !== undefined && this.isToCome(on.after))) continue;
      if (++waiting.count === on.nth) waiting.met(host);
    }
    if (list.every(({ count, on }) => count >= on.nth)) this.waiting.delete(mark);
  }

  /** How many triggers still wait for a mark. */
  awaiting(mark: string): number {
    return this.waiting.get(mark)?.filter(({ count, on }) => count < on.nth).length ?? 0;
  }

  clear(): void {
    this.waiting.clear();
  }
}

/** Label of the fault without which a trigger never comes; '' for none. */
export function awaitedLabel(trigger: FaultPlan['trigger']): string {
  if (trigger.kind === 'at') return '';
  return trigger.mark.startsWith(STRUCK_MARK) ? trigger.mark.slice(STRUCK_MARK.length) : (trigger.after ?? '');
}

/** The faults with new labels, also where a trigger or an end waits for one of them. */
export function relabelled(faults: readonly FaultPlan[], labels: ReadonlyMap<string, string>): FaultPlan[] {
  const labelOf = (label: string): string => labels.get(label) ?? label;
  const moved = (on: OnState): OnState => {
    const start = [STRUCK_MARK, ENDED_MARK].find((each) => on.mark.startsWith(each));
    return {
      ...on,
      ...(start !== undefined && { mark: start + labelOf(on.mark.slice(start.length)) }),
      ...(on.after !== undefined && { after: labelOf(on.after) }),
    };
  };
  return faults.map((fault) => ({
    ...fault,
    label: labelOf(fault.label),
    ...(fault.trigger.kind === 'on' && { trigger: moved(fault.trigger) }),
    ...(fault.endsOn && { endsOn: moved(fault.endsOn) }),
  }));
}

export function checkTriggerZones(
  { label, trigger, endsOn }: FaultPlan,
  zones: readonly { readonly name: string }[],
): string | null {
  const names = [...zones.map(({ name }) => name), 'any'];
  for (const on of [trigger, endsOn]) {
    if (on?.kind !== 'on' || !on.mark.startsWith(WRITE_MARK)) continue;
    if (names.some((name) => on.mark === `${WRITE_MARK}${name}`)) continue;
    return `fault ${label}: there is no zone for the mark ${on.mark}; the zones are ${names.join(', ')}`;
  }
  return null;
}
