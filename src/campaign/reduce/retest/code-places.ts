/** The places in a user's code that the faults of a plan wait for, and how a fault is aimed at another one. */
import { awaitedCall, callMark, NEW_FUNCTION } from '../../../faults/call-marks.ts';
import type { PlaceName } from '../../../plan/own-code.ts';
import type { FaultPlan, Trigger } from '../../../plan/plan.ts';
import { NO_PLACE, THREAD_SLEEP } from '../../../plan/sleeps.ts';

/** A place at which a thread sleeps, the call of a function, or a line of a Node program, whose file counts as its function. */
export type PlaceKind = 'sleep' | 'call' | 'line';

export interface CodePlace extends PlaceName {
  readonly kind: PlaceKind;
}

/** The only place of a function at which a failpoint can be. */
export const ENTRY = 'entry';

export const placeWords = ({ function: name, place }: CodePlace): string => `${place} of ${name}`;
export const functionKey = ({ kind, function: name }: CodePlace): string => `${kind} ${name}`;
export const placeKey = (place: CodePlace): string => `${functionKey(place)} ${place.place}`;

export function placeOfMark(mark: string): CodePlace | undefined {
  const name = awaitedCall(mark)?.name;
  if (name !== undefined) return name === NEW_FUNCTION ? undefined : { kind: 'call', function: name, place: ENTRY };
  const [, file, line] = /^code:\S+ (.+):(\d+)$/.exec(mark) ?? [];
  return file === undefined ? undefined : { kind: 'line', function: file, place: `line ${line}` };
}

/** `lock 2` is the operation `lock` with the number 2. */
export function partsOfPlace({ place }: CodePlace): { operation: string; number: number } {
  const [operation = '', number = 0] = place.split(' ');
  return { operation, number: Number(number) };
}

function markAt(mark: string, to: CodePlace): string {
  const call = awaitedCall(mark);
  if (call !== undefined) return callMark(to.function, call.fromMs);
  return `${mark.split(' ')[0]} ${to.function}:${partsOfPlace(to).number}`;
}

function placeOfSleep({ kind, params }: FaultPlan): CodePlace | undefined {
  const [name, place] = [String(params['function'] ?? ''), String(params['place'] ?? '')];
  const isNamed = kind === THREAD_SLEEP && name !== '' && place !== NO_PLACE;
  return isNamed ? { kind: 'sleep', function: name, place } : undefined;
}

export function placesOf(fault: FaultPlan): CodePlace[] {
  const marks = [fault.trigger, fault.endsOn].flatMap((moment) => (moment?.kind === 'on' ? moment.mark : []));
  return [placeOfSleep(fault), ...marks.map(placeOfMark)].flatMap((place) => place ?? []);
}

/** Gives the place and the pass that replace a stored place and pass. */
export type Aim = (stored: CodePlace, nth: number) => { readonly to: CodePlace; readonly nth: number } | undefined;

export function aimed(fault: FaultPlan, aim: Aim): FaultPlan {
  const at = <Moment extends Trigger>(moment: Moment): Moment => {
    if (moment.kind !== 'on') return moment;
    const stored = placeOfMark(moment.mark);
    const found = stored && aim(stored, moment.nth);
    return found ? { ...moment, mark: markAt(moment.mark, found.to), nth: found.nth } : moment;
  };
  const stored = placeOfSleep(fault);
  const found = stored && aim(stored, Number(fault.params['nth'] ?? 1));
  return {
    ...fault,
    trigger: at(fault.trigger),
    ...(fault.endsOn && { endsOn: at(fault.endsOn) }),
    ...(found && { params: { ...fault.params, function: found.to.function, place: found.to.place, nth: found.nth } }),
  };
}
