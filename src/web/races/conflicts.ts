/** Where stopping one request can change what another one does. */
import type { Access, SteeredStatement } from '../../programs/servers/data.ts';
import type { Act, Place } from './acts.ts';
import type { Effects } from './effects.ts';
import type { SystemProfile } from './profile.ts';

/** What is kept of an act beyond its run. */
export interface Footprint extends Access {
  readonly place: Place;
  /** The whole shape, which `place` may have shortened. */
  readonly shape: string;
  readonly client: string;
  readonly isBeside: boolean;
  /** Its server can stop between a statement and its own commit. */
  readonly stopsAtCommit: boolean;
  readonly isCall: boolean;
  readonly isLate: boolean;
  readonly embedded: SteeredStatement['embedded'];
  /** It ends a transaction, and it makes a write last. */
  readonly ends: boolean;
  readonly commits: boolean;
  readonly hasQuery: boolean;
  /** The tables of `writes` that only get new rows with generated keys. The order of two such writes does not matter. */
  readonly appends: readonly string[];
  /** It locks the rows that it reads. */
  readonly locks: boolean;
  /** Statements that follow each other in one transaction have the same number. It is -1 outside transactions. */
  readonly transaction: number;
  /** It calls a function, so its text does not say what it reads. */
  readonly isFunction: boolean;
  /** The points inside it at which a stop is worthwhile. */
  readonly points: readonly number[];
}

/** Later points of a statement mostly repeat these, for further rows. */
const POINTS_MAX = 4;
const LOCKING = /\bFOR (NO KEY |KEY )?(UPDATE|SHARE)\b/i;

/** Whether a statement changes or locks anything that another session could notice. */
export function leavesTraces({ statement }: Act): boolean {
  const { reads, writes } = statement.access();
  return writes.length > 0 || reads.length === 0 || LOCKING.test(statement.shape);
}

export const meet = (one: readonly string[], other: readonly string[]): boolean =>
  one.some((each) => other.includes(each));

/** The tables that have changed reveal what triggers and functions write. */
export function footprintsOf(acts: readonly Act[], { changes, before }: Effects, profile: SystemProfile): Footprint[] {
  const accesses = acts.map(({ statement }) => statement.access());
  const changed = new Set(changes.filter(({ of }) => of === 'row').map(({ table }) => table));
  const hidden = [...changed].filter((table) => !accesses.some(({ writes }) => writes.includes(table)));
  const growing = [...changed].filter((table) => {
    const { unique = [] } = before.get(table) ?? {};
    return (
      changes.every((each) => each.table !== table || each.sign === 'new') &&
      unique.length > 0 &&
      unique.every((key) => key.some((column) => profile.generated.has(`${table}.${column}`)))
    );
  });
  const writing = new Set<object>();
  let begun = 0;
  /** A worker's COMMIT looks like that of a request, so it is known by the statement before it. */
  const wasLate = new Map<object, boolean>();
  return acts.map(({ statement, call, place, isLate, isBeside }, at) => {
    const access = accesses[at]!;
    const { session, client, kind, leavesIdle, isInTransaction, shape } = statement;
    const isFunction = call === undefined && access.reads.length === 0 && /^(SELECT|CALL)\b/i.test(shape);
    const writes = access.writes.length > 0 || isFunction ? [...access.writes, ...hidden] : [];
    if (writes.length > 0) writing.add(session);
    const commits = leavesIdle && writing.delete(session) && !/^ROLLBACK/i.test(shape);
    const last = acts[at - 1]?.statement;
    if (last?.session !== session || last.leavesIdle) begun = at;
    const appends = isFunction ? [] : writes.filter((each) => growing.includes(each) && !access.reads.includes(each));
    wasLate.set(session, isLate || profile.late.has(place.shape) || (kind === 'end' && wasLate.get(session) === true));
    return {
      ...access,
      writes,
      place,
      shape,
      client,
      isBeside,
      stopsAtCommit: statement.inside !== undefined,
      isCall: call !== undefined,
      embedded: statement.embedded,
      isLate: wasLate.get(session)!,
      ends: kind === 'end',
      commits,
      // A trigger may query too.
      hasQuery: /\b(SELECT|CALL)\b/i.test(shape) || writes.length > access.writes.length,
      appends,
      locks: LOCKING.test(shape),
      transaction: isInTransaction ? begun : -1,
      isFunction,
      points: pointsOf(statement, isFunction, 1 + hidden.filter((table) => appends.includes(table)).length),
    };
  });
}

/**
 * The first point is the start of the statement. Those of one row and its foreign keys are left out, because nearly every
 * write has them. An upsert is stopped between its check and its row. `writesOfRow` includes the rows that triggers add to logs.
 */
function pointsOf({ inside, shape }: SteeredStatement, isFunction: boolean, writesOfRow: number): number[] {
  const { points = 0, writes = 0 } = inside ?? {};
  const hasSteps = writes > writesOfRow || isFunction || /;\s*\S|\bFOR (UPDATE|SHARE)\b/i.test(shape);
  const last =
    hasSteps && points > 2 ? Math.min(points, POINTS_MAX) : /\bON CONFLICT\b/i.test(shape) ? Math.min(points, 2) : 0;
  return Array.from({ length: Math.max(0, last - 1) }, (_, index) => index + 2);
}

/** Whether the order of two statements matters even before the first one is committed. */
function collides(one: Footprint, other: Footprint): boolean {
  return (
    one.writes.some(
      (each) => other.writes.includes(each) && !(one.appends.includes(each) && other.appends.includes(each)),
    ) ||
    (other.locks && meet(one.writes, other.reads)) ||
    meet(one.reads, other.writes) ||
    meet(one.removes, other.refersTo) ||
    meet(one.refersTo, other.removes)
  );
}

const conflicts = (one: Footprint, other: Footprint): boolean => collides(one, other) || meet(one.writes, other.reads);

const ownOf = (prints: readonly Footprint[]): Footprint[] => prints.filter(({ isLate, isCall }) => !isLate && !isCall);

/**
 * A stop is worthwhile only between two statements that conflict with the other request. A write in a transaction meets
 * the other request's plain reads only when it is committed.
 */
export function stopsOf(held: readonly Footprint[], other: readonly Footprint[]): Place[] {
  const others = ownOf(other);
  const meets = (print: Footprint): boolean =>
    others.some((each) => (print.transaction < 0 ? conflicts(print, each) : collides(print, each)));
  const own = ownOf(held);
  const first = own.findIndex((print) => others.some((each) => conflicts(print, each)));
  const stops = first < 0 ? [] : own.slice(first).filter((print) => meets(print) || print.ends);
  // A synchronous statement cannot be held, so its request is held at the await before it.
  const holdable = (print: Footprint): Footprint | undefined =>
    print.embedded === 'sync'
      ? own.slice(first, own.indexOf(print)).findLast((each) => each.embedded === 'pause')
      : print;
  return [...new Set(stops.slice(1).flatMap((print) => holdable(print)?.place ?? []))];
}

/** One statement that checks with a subquery or a function does not see what another writes before it commits. */
export function commitsToHold(held: readonly Footprint[], other: readonly Footprint[]): Place[] {
  const isWanted = (print: Footprint): boolean =>
    print.commits &&
    !print.ends &&
    !print.embedded &&
    print.hasQuery &&
    ownOf(other).some((each) => conflicts(print, each));
  return ownOf(held)
    .filter(isWanted)
    .map(({ place }) => place);
}

/** Another request may get between two rows of a statement, or between two statements of a function. */
export function pointsToHold(held: readonly Footprint[], other: readonly Footprint[]): { at: Place; point: number }[] {
  const isWanted = (print: Footprint): boolean =>
    ownOf(other).some((each) => conflicts(print, each) || (print.isFunction && each.writes.length > 0));
  return ownOf(held)
    .filter(isWanted)
    .flatMap(({ place, points }) => points.map((point) => ({ at: place, point })));
}

export const allStopsOf = (held: readonly Footprint[]): Place[] =>
  ownOf(held).flatMap(({ place, embedded }) => (embedded === 'sync' || embedded === 'pause' ? [] : place));

/** How likely two requests are to race. A table that one reads and then writes, and that the other writes, counts most. */
export function conflictOf(one: readonly Footprint[], other: readonly Footprint[]): number {
  const weigh = (held: readonly Footprint[], second: readonly Footprint[]): number => {
    const written = second.flatMap(({ writes }) => writes);
    const updates = held.filter(({ writes }, at) =>
      held.slice(0, at).some(({ reads }) => reads.some((table) => writes.includes(table) && written.includes(table))),
    );
    const stops = stopsOf(held, second).length;
    return stops === 0 ? 0 : 10 * Math.min(3, updates.length) + Math.min(9, stops);
  };
  return weigh(one, other) + weigh(other, one);
}
