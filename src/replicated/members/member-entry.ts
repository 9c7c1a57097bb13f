/** What a run knows about one node's place in the cluster, and how far that knowledge can be trusted. */
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { Change } from './absences.ts';
import type { Listing } from './member-changes.ts';

export type Standing = 'voter' | 'learner' | 'spare' | 'removed';

export const listingFor = (standing: Standing | undefined): Listing =>
  standing === 'voter' || standing === 'learner' ? standing : 'outside';

export const isInside = (standing: Standing | undefined): boolean => listingFor(standing) !== 'outside';

export interface Entry {
  standing: Standing;
  /** What the node itself, or the leader's list, has last said about it. */
  reported?: Standing;
  /** It was seen to be a voter, so what it served then says nothing about learners. */
  hasVoted?: boolean;
  /** It is outside because of an action or the definition. Many such nodes go on calling themselves followers. */
  isHeldOut: boolean;
  /** Since then a report has agreed, so a later one that calls it a member is news. */
  wasReportedOut: boolean;
  /** A removal has ended with an unknown outcome. */
  isInDoubt: boolean;
  /** An attempt to add it has not succeeded, and it has neither joined nor been removed since. */
  failedAdd?: Exclude<Attempt['outcome'], 'ok'> | undefined;
  /** A promotion has ended with an unknown outcome. */
  mayBePromoted?: boolean;
  /** An action whose effect is not known has been directed at it since it was last added or removed. */
  wasActedOn: boolean;
  /** Its removal was acknowledged, and nothing can have added it since. */
  isSurelyRemoved?: boolean;
  /** An action has begun to remove or add it, which may give it a new identity and an empty disk. */
  mayBeRenewed?: boolean;
  /** It is known to be a member, so a report that says otherwise excuses nothing. */
  mustStay: boolean;
  /** It was added after its process had ended for good, and cannot take part before its next start. */
  awaitsStart: boolean;
  /** The latest action that may have added or removed it. */
  change?: Change | undefined;
}

export function learnEffect(entry: Entry, name: string, hadEffect: boolean): void {
  const { change } = entry;
  if (change?.name !== name || change.hadEffect !== undefined) return;
  change.hadEffect = hadEffect;
  if (!hadEffect) entry.change = change.before;
}

export function markRemoved(entry: Entry): void {
  if (entry.standing !== 'spare') entry.standing = 'removed';
  entry.isSurelyRemoved = true;
  entry.isHeldOut = true;
  entry.wasReportedOut = false;
  entry.isInDoubt = false;
  entry.wasActedOn = false;
}

interface Doubt {
  /** Whether the node may be a member although it counts as outside, so that its states must settle that. */
  readonly isUnsettled: 'never' | 'with-operator' | 'always';
  /** Whether its mere claim to follow the leader settles it. Otherwise it has to commit a new write. */
  readonly trustsClaim: boolean;
}

const DOUBTS = {
  /** Its own reports decide. */
  none: { isUnsettled: 'never', trustsClaim: false },
  'removal-unanswered': { isUnsettled: 'always', trustsClaim: true },
  /** It may simply not have heard of its removal. */
  'held-out': { isUnsettled: 'with-operator', trustsClaim: false },
  'held-out-and-acted-on': { isUnsettled: 'always', trustsClaim: false },
  /** It has known that it was outside, so a claim to be inside is news. */
  'reported-out': { isUnsettled: 'always', trustsClaim: true },
} as const satisfies Record<string, Doubt>;

export function doubtAbout({ isInDoubt, isHeldOut, wasReportedOut, wasActedOn }: Entry): Doubt {
  if (isInDoubt) return DOUBTS['removal-unanswered'];
  if (!isHeldOut) return DOUBTS.none;
  if (wasReportedOut) return DOUBTS['reported-out'];
  return DOUBTS[wasActedOn ? 'held-out-and-acted-on' : 'held-out'];
}
