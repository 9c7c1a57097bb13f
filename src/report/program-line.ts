/** What the views show of users' programs. */
import type { TraceEvent } from '../engine/recorded-events.ts';
import { isOfType } from '../engine/recorded-events.ts';
import type { System } from '../engine/system.ts';

/** The packets of a cluster or of a binary mean little to a reader, so the views begin with what its nodes printed. */
export function showsOutputFirst({ launches, hasWorkload, environment }: System): boolean {
  return launches !== undefined && (hasWorkload === true || environment !== undefined);
}

/** Only the kubelet's lines say which probe or hook has stopped a container. */
export function isAboutLife(event: TraceEvent | undefined): boolean {
  return isOfType(
    event,
    'restart',
    'exit',
    'error-exit',
    'clean-exit',
    'signal',
    'crash',
    'denial',
    'killed-in-call',
    'kubelet',
  );
}
