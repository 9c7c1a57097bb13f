/** The kinds of faults that hit inside a file call. */
import {
  type ClusterTraits,
  choice,
  type FaultKind,
  HOUR_US,
  number,
  type ParamSpec,
  UNTREATED,
} from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import { HELD_CALL, LATE_ERROR, SWEEP } from '../../plan/crash-points.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { CHANGING_CALLS } from '../../programs/kernel/file-requests.ts';

export const CRASH = 'process.crash-in-call';
export const POWER_LOSS = 'host.power-loss-in-call';
export const DISK_FULL = 'disk.full-in-call';
export const DISK_ERROR = 'disk.error-in-call';

/** The setting for the time from which a run counts crash points. */
export const POINTS_FROM = 'crashPointsFromUs';
export const CALL_SETTINGS = { [POINTS_FROM]: -1 };

interface Arming {
  readonly calls: { arm(strike: Strike): InjectionResult };
}

/** Rounds reach these through crash points and rare steps, and not by a way of their own. */
const AT_CALL = {
  ways: [],
  strong: null,
  lasts: 'instant',
  strike: (strike: Strike, { calls }: Arming) => calls.arm(strike),
} as const;

const placeParams = (...moments: string[]): ParamSpec[] => [
  choice('call', CHANGING_CALLS, 'write'),
  choice('when', ['before', ...moments], 'before'),
  number('nth', 1, 1e9, 1),
  { kind: 'text', name: 'site', default: '' },
  { kind: 'text', name: 'time', default: '' },
  { kind: 'text', name: 'armedAt', default: '' },
];

/** The `only` of a sweep that keeps syncs from finishing, and lets a power loss follow each. */
export const UNFINISHED_SYNC = 'unfinished-sync';

/** With this parameter, only the calls on one kind of file count, also the asynchronous ones. */
const FILE = number('file', -1, 2 ** 31 - 1, -1);
const PAUSE = number('pauseUs', 0, HOUR_US, 0);
const COPY_SITE = 'copy the fault from the plan of a run that has hit a crash point';

function endingMistake({ site, call, when, file, state = 'random' }: FaultPlan['params']): string | null {
  const isAtBeginning = when === (call === 'fsync' ? 'before' : call === 'write' && 'between-pages');
  if (file !== -1)
    return isAtBeginning ? null : 'a file needs the moment before an fsync, or between the pages of a write';
  const isPlain = (when === 'before' || when === 'after') && state === 'random';
  return site || isPlain ? null : `a state, or a moment inside the call, needs a site; ${COPY_SITE}`;
}

const ENDINGS: readonly FaultKind[] = [
  ownKind({
    ...AT_CALL,
    kind: CRASH,
    words: 'the process is killed at a file call',
    stops: 'process',
    needs: ['process.crash'],
    excuses: [],
    isPlayed: true,
    isRepeatable: true,
    params: [...placeParams('after', 'between-pages'), PAUSE, FILE],
    mistake: endingMistake,
  }),
  ownKind({
    ...AT_CALL,
    kind: POWER_LOSS,
    words: 'the host loses power at a file call',
    stops: 'host',
    needs: ['host.power-loss'],
    excuses: [],
    isPlayed: true,
    isRepeatable: true,
    params: [
      ...placeParams('after', 'inside'),
      PAUSE,
      FILE,
      choice(
        'state',
        ['random', 'all-lost', 'data-lost', 'one-lost', 'torn', 'end-lost', 'start-lost', 'middle-lost'],
        'random',
      ),
      number('change', 1, 1e9, 1),
    ],
    mistake: endingMistake,
  }),
];

const errorKind = (kind: string, words: string, traits: Pick<ClusterTraits, 'needs' | 'excuses'>): FaultKind =>
  ownKind({
    ...AT_CALL,
    kind,
    words,
    ...traits,
    isPlayed: true,
    params: placeParams(),
    mistake: ({ site }) => (site ? null : `site is missing; ${COPY_SITE}`),
  });

/** Only a fault that has taken effect knows the `words` of its call's site. */
const holdKind = (
  kind: string,
  calls: readonly string[],
  ending: string,
  excuses: ClusterTraits['excuses'],
): FaultKind =>
  ownKind({
    ...AT_CALL,
    kind,
    words: `one file call stays pending until the fault ends${ending}`,
    describe: ({ words }) => `${words ? `the ${words}` : 'one file call'} stays pending for a while${ending}`,
    disturbs: 'progress',
    needs: ['disk.stall'],
    excuses,
    isPlayed: false,
    lasts: 'lasting',
    params: [choice('call', ['any', ...calls], 'any'), number('nth', 1, 1e9, 1)],
  });

/** The engine's own lying fsync needs the zones of a replicated log, so plans for services have this one in its place. */
export const LIE = ownKind({
  kind: 'disk.fsync-lie',
  words: 'an fsync of any file reports success without syncing',
  ...UNTREATED,
  lasts: 'instant',
  params: [number('count', 1, 1_000, 1)],
  strike(strike) {
    const { faults } = strike.disk(strike.hosts[0]!);
    faults.lieFsync(strike.fault.label, strike.number('count'));
    return { kind: 'armed', end: () => faults.disarm(strike.fault.label) };
  },
});

export const CALL_FAULTS: readonly FaultKind[] = [
  ...ENDINGS,
  LIE,
  errorKind(DISK_FULL, 'the disk fills up for a moment, at a call that needs room', {
    needs: ['disk.full'],
    excuses: ['disk-error', 'full-disk'],
  }),
  // Whether a config allows an error depends on the call.
  errorKind(DISK_ERROR, 'a write or an fsync returns an error', { needs: [], excuses: ['disk-error'] }),
  { ...holdKind(HELD_CALL, CHANGING_CALLS, '', []), isRepeatable: true },
  holdKind(LATE_ERROR, ['write', 'fsync'], ', and then returns an error', ['disk-error']),
  ownKind({
    ...AT_CALL,
    kind: SWEEP,
    words: 'the run chooses crash points, and writes each hit into its plan',
    needs: [],
    excuses: [],
    isPlayed: true,
    params: [
      number('hits', 0, 1_000, 1),
      number('within', 1, 1e6, 16),
      number('skip', 0, 1e6, 0),
      choice('only', ['any', 'kill', 'power', 'torn', 'torn-overwrite', 'full', 'error', UNFINISHED_SYNC], 'any'),
    ],
  }),
];

/** Whether faults of this kind wait for one call, and are over when they have ended a host there. */
export const killsInCall = (name: string): boolean => ENDINGS.some(({ kind }) => kind === name);
