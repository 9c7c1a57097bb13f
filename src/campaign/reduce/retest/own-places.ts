/**
 * A new release changes hundreds of functions, and nearly all of them have nothing to do with a stored failure. This picks
 * the places in the code at which the failure's own step can be now, from what has become of its function.
 */
import { placesNamed } from '../../../plan/sleeps.ts';
import { type CodePlace, partsOfPlace } from './code-places.ts';

/** What has become of the function of a stored place. */
export interface FunctionNow {
  readonly hasChanged: boolean;
  /** Its places in the build with the bug, if they were stored. */
  readonly before: readonly string[] | undefined;
  /** Its present names. There are none if it is gone. */
  readonly own: readonly string[];
  /** The new or changed functions that it calls. */
  readonly newCallees: readonly string[];
  /** The functions to which it may have left some of its work. */
  readonly related: readonly string[];
}

/** Returns all of `possible` where nothing tells them apart. */
export function ownPlaces(stored: CodePlace, possible: readonly CodePlace[], now: FunctionNow): readonly CodePlace[] {
  const found = now.hasChanged
    ? afterChange(stored, possible, now)
    : placesNamed(inFunctions(possible, now.own), stored);
  return found.length > 0 ? found : possible;
}

const inFunctions = (places: readonly CodePlace[], names: readonly string[]): CodePlace[] =>
  places.filter((place) => names.includes(place.function));

function afterChange(stored: CodePlace, possible: readonly CodePlace[], now: FunctionNow): CodePlace[] {
  const { before, own, newCallees, related } = now;
  if (before === undefined || own.length === 0) return [];
  // A failpoint is at the entry of its function, whatever else has changed in it.
  if (stored.kind === 'call') return inFunctions(possible, own);
  const { operation, number } = partsOfPlace(stored);
  const isAlike = (place: CodePlace): boolean => partsOfPlace(place).operation === operation;
  const alike = possible.filter(isAlike);
  const gained = inFunctions(alike, own).length - before.filter((place) => isAlike({ ...stored, place })).length;
  // Each added or removed lock may be above the stored one, and so renumber it.
  const [least, most] = [number + Math.min(0, gained), number + Math.max(0, gained)];
  const isRenumbered = (place: CodePlace): boolean =>
    partsOfPlace(place).number >= least && partsOfPlace(place).number <= most;
  const takers = [...newCallees, ...(gained < 0 ? related : [])].filter((name) => !own.includes(name));
  return [...inFunctions(alike, own).filter(isRenumbered), ...inFunctions(alike, takers)];
}
