/**
 * A site is a file call of a service, with its stack. A crash point is a site together with one fault that can hit there.
 * Runs report both in their facts, so that the search and all reports count the same.
 */
import { isAtSend } from './message-points.ts';
import type { FaultPlan } from './plan.ts';
import { countsAsTried, type JudgedFacts } from './tried.ts';

/** The faults of crash points, with their words. */
export const POINT_FAULTS = {
  kill: 'a kill before it',
  'kill-after': 'a kill after it',
  'kill-inside': 'a kill between two pages',
  'power-before': 'a power loss before it',
  'power-after': 'a power loss after it',
  'power-lost-1': 'the loss of the last change alone',
  'power-lost-2': 'the loss of the 2nd last change alone',
  'power-lost-3': 'the loss of the 3rd last change alone',
  'power-lost-4': 'the loss of the 4th last change alone',
  'power-lost-older': 'the loss of an older change alone',
  'power-undoes-rename': 'the loss of an earlier rename after it',
  'power-keeps-rename': 'a power loss after it that keeps the rename without the data',
  'torn-append': 'an append without its end',
  'torn-hole': 'an append without its start',
  'torn-gap': 'an append with a gap',
  'torn-overwrite': 'a torn overwrite',
  full: 'a full disk',
  error: 'an I/O error',
} as const;

export type PointFault = keyof typeof POINT_FAULTS;

/** The strategy that goes on after its seeds until every crash point has been tried. */
export const CRASH_POINTS = 'crash-points';

/** The kind of fault that chooses crash points while its plan runs. */
export const SWEEP = 'host.crash-points';

/** These keep one file call pending until they end. It then succeeds, or returns an I/O error. */
export const HELD_CALL = 'disk.stall-in-call';
export const LATE_ERROR = 'disk.late-error-in-call';

/** Whether this fault of a plan is a recorded hit of a crash point or a message point. */
export const isAtSite = ({ params }: FaultPlan): boolean => Boolean(params['site']);

export const isAtFileCall = (fault: FaultPlan): boolean => isAtSite(fault) && !isAtSend(fault);

/** When the hit came in the run that recorded it. The hits of a host come in this order. */
export const timeOfHit = ({ params }: FaultPlan): number => Number(params['time']) || 0;

export const hitsInOrder = (faults: readonly FaultPlan[]): FaultPlan[] =>
  faults.filter(isAtSite).sort((one, other) => timeOfHit(one) - timeOfHit(other));

export const pointKey = (site: string, fault: PointFault): string => `${site} ${fault}`;

/** The key of a crash point in a circumstance, such as the recovery from a kill. */
export const keyDuring = (point: string, circumstance: string): string => `${point} ${circumstance}`;

export function partsOfKey(point: string): { site: string; fault: PointFault } {
  const [site = '', fault] = point.split(' ');
  return { site, fault: fault as PointFault };
}

/** A program has synced one file, and may rely on the rename of another that it has not synced. */
export const UNDOES_RENAME: PointFault = 'power-undoes-rename';

/** These points exist only where a sync is missing around a rename, so a search hits them as soon as it sees them. */
export const URGENT_FAULTS: readonly PointFault[] = [UNDOES_RENAME, 'power-keeps-rename'];

/** The site of a point with the kind of its fault: a kill, a power loss, a torn write, a full disk or an I/O error. */
export const pairOf = (point: string): string => point.split('-', 1)[0]!;

/** Whether a key is that of a point which was hit after another hit on the same host. */
export const isSecondFault = (key: string): boolean => Object.hasOwn(POINT_FAULTS, key.split(' ')[2] ?? '');

/** What the facts of one run say. */
export interface PointsOfRun {
  /** The words for each site, by its id. */
  readonly sites: ReadonlyMap<string, string>;
  /** How often the run passed each crash point. */
  readonly passed: ReadonlyMap<string, number>;
  /** How often it hit each one, in all and in each circumstance. */
  readonly hit: ReadonlyMap<string, number>;
  /** The same, but empty if nothing has checked what those hits did. */
  readonly tried: ReadonlyMap<string, number>;
}

export function pointsOf(run: JudgedFacts): PointsOfRun {
  const sites = new Map(run.facts?.sites?.map(({ id, words }) => [id, words]));
  const passed = new Map(run.facts?.passedPoints?.map(({ point, count }) => [point, count]));
  const hit = new Map(run.facts?.hitPoints?.map(({ point, count }) => [point, count]));
  return { sites, passed, hit, tried: hit.size > 0 && countsAsTried(run) ? hit : new Map() };
}
