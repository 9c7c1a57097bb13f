/** Which faults can hit a file call, and how a plan records each of them. */

import { POINT_FAULTS, type PointFault, UNDOES_RENAME } from '../../../plan/crash-points.ts';
import type { FaultPlan } from '../../../plan/plan.ts';
import type { CallInProgress, CallMoment } from '../../../programs/kernel/call-watcher.ts';
import {
  countUnsynced,
  placeOfRename,
  possibleTear,
  renamesUnsyncedData,
} from '../../../sim/disk/journal/chosen-state.ts';
import type { Stream } from '../../../sim/random.ts';
import { CRASH, DISK_ERROR, DISK_FULL, POWER_LOSS } from '../call-kinds.ts';

/** What a power loss could take from the disk at a moment of a call. */
interface Unsynced {
  readonly changes: number;
  readonly tear: ReturnType<typeof possibleTear>;
}

/** Each of the newer changes is a crash point of its own. From this one on they share a point. */
const OLDER_CHANGES = 5;

interface Row {
  readonly kind: string;
  readonly params: { readonly when: string; readonly state?: string; readonly change?: number };
  isPossible(call: CallInProgress, allowed: ReadonlySet<string>, unsynced: Unsynced): boolean;
}

const tear = (sort: Unsynced['tear'], state: string, pagesMin = 1): Row => ({
  kind: POWER_LOSS,
  params: { when: 'inside', state },
  isPossible: ({ pages }, allowed, unsynced) =>
    allowed.has('host.power-loss') && pages >= pagesMin && unsynced.tear === sort,
});

const lossOf = (change: number): Row => ({
  kind: POWER_LOSS,
  params: { when: 'before', state: 'one-lost', change },
  isPossible: (_call, allowed, { changes }) => allowed.has('host.power-loss') && changes >= Math.max(2, change),
});

const renameBefore = ({ journal, path }: CallInProgress): number => placeOfRename(journal, journal.cached.get(path));

const ROWS: Readonly<Record<PointFault, Row>> = {
  kill: {
    kind: CRASH,
    params: { when: 'before' },
    isPossible: (_, allowed) => allowed.has('process.crash'),
  },
  'kill-after': {
    kind: CRASH,
    params: { when: 'after' },
    // It leaves the same files as a kill before the next call, and a power loss here takes the same answers away.
    isPossible: (_, allowed) => allowed.has('process.crash') && !allowed.has('host.power-loss'),
  },
  'kill-inside': {
    kind: CRASH,
    params: { when: 'between-pages' },
    isPossible: (call, allowed) => allowed.has('process.crash') && call.pages > 1,
  },
  'power-before': {
    kind: POWER_LOSS,
    params: { when: 'before', state: 'all-lost' },
    isPossible: ({ name }, allowed) => allowed.has('host.power-loss') && name === 'fsync',
  },
  'power-after': {
    kind: POWER_LOSS,
    params: { when: 'after', state: 'all-lost' },
    isPossible: (_, allowed) => allowed.has('host.power-loss'),
  },
  'power-lost-1': lossOf(1),
  'power-lost-2': lossOf(2),
  'power-lost-3': lossOf(3),
  'power-lost-4': lossOf(4),
  'power-lost-older': lossOf(OLDER_CHANGES),
  'power-undoes-rename': {
    kind: POWER_LOSS,
    params: { when: 'after', state: 'one-lost' },
    isPossible: (call, allowed) => allowed.has('host.power-loss') && call.name === 'fsync' && renameBefore(call) > 0,
  },
  'power-keeps-rename': {
    kind: POWER_LOSS,
    params: { when: 'after', state: 'data-lost' },
    isPossible: ({ name, journal }, allowed) =>
      allowed.has('host.power-loss') && name === 'rename' && renamesUnsyncedData(journal),
  },
  'torn-append': tear('append', 'end-lost'),
  'torn-hole': tear('append', 'start-lost'),
  'torn-gap': tear('append', 'middle-lost', 3),
  'torn-overwrite': tear('overwrite', 'torn'),
  full: {
    kind: DISK_FULL,
    params: { when: 'before' },
    isPossible: (call, allowed) => allowed.has('disk.full') && call.needsRoom(),
  },
  error: {
    kind: DISK_ERROR,
    params: { when: 'before' },
    isPossible: (call, allowed) => allowed.has(`disk.${call.name}-error`) && call.isOnFile(),
  },
};

/** A kill between two pages takes the place of the write, so it is decided before it. */
export function momentOf({ when = 'before' }: FaultPlan['params']): CallMoment {
  return when === 'between-pages' ? 'before' : (when as CallMoment);
}

const FAULTS_AT: ReadonlyMap<CallMoment, readonly PointFault[]> = Map.groupBy(
  Object.keys(POINT_FAULTS) as PointFault[],
  (fault) => momentOf(ROWS[fault].params),
);

/** The most is unsynced just before a sync, so single changes are lost there. Looking for a tear takes time. */
export function faultsAt(
  call: CallInProgress,
  moment: CallMoment,
  allowed: ReadonlySet<string>,
  seeksTear: boolean,
): PointFault[] {
  const unsynced = {
    changes: moment === 'before' && call.name === 'fsync' ? countUnsynced(call.journal) : 0,
    tear: moment === 'inside' && seeksTear && call.spansSectors ? possibleTear(call.journal) : undefined,
  };
  return FAULTS_AT.get(moment)!.filter((fault) => ROWS[fault].isPossible(call, allowed, unsynced));
}

/** How a plan records this fault at this call. */
export function recordOf(fault: PointFault, call: CallInProgress, draw: Stream): Pick<FaultPlan, 'kind' | 'params'> {
  const { kind, params } = ROWS[fault];
  if (fault === UNDOES_RENAME) return { kind, params: { ...params, change: renameBefore(call) } };
  if (params.change !== OLDER_CHANGES) return { kind, params };
  return { kind, params: { ...params, change: draw.int(OLDER_CHANGES, countUnsynced(call.journal)) } };
}

/** Whether a recorded hit is one of this fault. */
export function isRecordOf(fault: PointFault, { kind, params }: FaultPlan): boolean {
  const { when, state, change } = ROWS[fault].params;
  const isSameChange = change === undefined || change === Math.min(OLDER_CHANGES, Number(params['change'] ?? 1));
  return ROWS[fault].kind === kind && when === params['when'] && state === params['state'] && isSameChange;
}

/** Whether a recorded hit can do at this call what its plan says, whatever the definition allows by now. */
export function canRepeat({ kind, params }: FaultPlan, call: CallInProgress): boolean {
  if (kind === DISK_FULL) return call.needsRoom();
  if (params['when'] === 'between-pages') return call.pages > 1;
  return params['when'] !== 'inside' || possibleTear(call.journal) !== undefined;
}

/** For each kind of fault in a definition, the faults of crash points that it allows. */
export const FAMILIES: Readonly<Record<string, readonly string[]>> = {
  'process.crash': ['kill'],
  'host.power-loss': ['power', 'torn'],
  'disk.full': ['full'],
  'disk.write-error': ['error'],
  'disk.fsync-error': ['error'],
};
