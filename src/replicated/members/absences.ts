/** What the membership of a node says about the end of its program. */
import type { Excuse } from '../../plan/read-back.ts';
import { ADD, REMOVE } from '../../system/definition/hosts.ts';
import type { Absence } from '../../system/run/exits.ts';

/** An action that adds or removes a node. */
export interface Change {
  readonly name: string;
  /** The one that counts again if this one has no effect. */
  readonly before: Change | undefined;
  /** Undefined until the run knows that. */
  hadEffect?: boolean;
}

/** `change` is the latest one that was directed at the node, unless that has certainly had no effect. */
export function absenceAfter(
  excuse: Excuse | undefined,
  change: Change | undefined,
  wasAskedToJoin: boolean,
): Absence | undefined {
  if (excuse === undefined) return undefined;
  if (change?.name === ADD && change.hadEffect === undefined) return { isJoining: true, isTrue: () => undefined };
  if (excuse === 'maybe-removed') return { wasAskedToJoin, isTrue: () => hasRemoved(change) };
  if (excuse === 'says-removed' || wasAskedToJoin) return { wasAskedToJoin, isTrue: () => undefined };
  // Only a removal that is under way can still end the doubt about an addition.
  return excuse === 'maybe-added' ? { isTrue: () => hasRemoved(change) || undefined } : { isTrue: () => true };
}

/** A removal that was rejected may have followed one whose outcome is still unknown. */
function hasRemoved(change: Change | undefined): boolean | undefined {
  if (change?.name !== REMOVE) return false;
  return change.hadEffect === false
    ? hasRemoved(change.before?.hadEffect ? undefined : change.before)
    : change.hadEffect;
}
