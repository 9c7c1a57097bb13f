/** The kinds of faults that only scenarios inject. Their code is in `../incidents`, which other runs do not load. */
import { choice, type FaultKind, number } from '../../faults/kind.ts';
import { type InjectionResult, refused, type Strike } from '../../faults/strike.ts';
import { clusterKind } from './kind.ts';

/** By the world of a run, what injects the two faults below. */
export const WRITE_INJECTORS = new WeakMap<object, (strike: Strike) => InjectionResult>();

const strike = (given: Strike): InjectionResult =>
  WRITE_INJECTORS.get(given.world)?.(given) ?? refused('the plan is not a scenario');

const POWER_LOSS_IN_WRITE: FaultKind = clusterKind({
  kind: 'host.power-loss-in-write',
  words: 'a host loses power while it writes to a file, and the other targets follow',
  stops: 'host',
  ways: [],
  strong: null,
  needs: ['host.power-loss'],
  excuses: [],
  isPlayed: true,
  isRepeatable: true,
  lasts: 'instant',
  params: [number('nth', 1, 1_000_000, 1)],
  strike,
});

export const NO_SPACE: FaultKind = clusterKind({
  kind: 'disk.no-space',
  words: 'a write fails because the disk is full',
  ways: [],
  strong: null,
  needs: ['disk.full'],
  excuses: [],
  isPlayed: true,
  lasts: 'lasting',
  strike,
});

export const MAINTENANCE_INJECTORS = new WeakMap<object, (strike: Strike) => InjectionResult>();

const CRASH_IN_MAINTENANCE: FaultKind = clusterKind({
  kind: 'host.crash-in-maintenance',
  words: 'a node is killed or loses power at a file operation during maintenance',
  stops: 'host',
  ways: [],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: false,
  lasts: 'instant',
  params: [choice('ending', ['kill', 'power-loss'], 'kill'), number('nth', 1, 1_000_000, 1)],
  strike: (given) => MAINTENANCE_INJECTORS.get(given.world)?.(given) ?? refused('the plan is not a scenario'),
});

export const INCIDENT_KINDS: readonly FaultKind[] = [POWER_LOSS_IN_WRITE, NO_SPACE, CRASH_IN_MAINTENANCE];
