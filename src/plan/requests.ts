/** How plans, marks and facts name the classes of requests that nodes send to an outside host. */
import type { Fact } from './facts/facts.ts';
import { countsAsTried, type JudgedFacts } from './tried.ts';

/** What a request does, in the order in which the search tries the classes. `data` is a message of an unknown protocol. */
export const REQUEST_SORTS = ['conditional write', 'write', 'delete', 'data', 'read'] as const;
export type RequestSort = (typeof REQUEST_SORTS)[number];

export const CUT_OFF = 'outside.cut-off';
export const HOLD_FOR_RIVAL = 'outside.hold-for-rival';
export const HOLD_FOR_DELETE = 'outside.hold-for-delete';
export const HOLD_ONE = 'outside.hold-one';
export const CONFLICT = 'outside.409';
export const SLOW_BEFORE = 'outside.slow-before';
export const SILENCE = 'outside.silence-after';

/**
 * Short pages are no fault that comes and goes, because a recovery must meet them too. A plan has them as a setting, and
 * the config turns them off by this name under `without`.
 */
export const SHORT_PAGES = { setting: 'shortPages', name: 'outside.short-pages' } as const;

/** These have the parameter `ms`. It is the longest wait of a hold, and the delay of a late request or answer. */
export const HOLDS: readonly string[] = [HOLD_FOR_RIVAL, HOLD_FOR_DELETE, HOLD_ONE];
export const LATE_FAULTS: readonly string[] = [SLOW_BEFORE, 'outside.slow'];

/** These hit the sender of a request just as it is answered, and so between two of its requests. */
export const SENDER_FAULTS: readonly string[] = ['process.crash', 'process.pause', CUT_OFF];

/** A held write has been released because its rival has written, and an outside host has deleted something. */
export const [RIVAL_WROTE, OBJECT_DELETED] = ['rival-has-written', 'object-deleted'];

/** Only triggers know this mark. The host that reaches it is the sender of the request. */
export const answerMark = (server: string, what: string): string => `${server} answers ${what}`;

/** The key of a fault at a class of requests in the table of targets. */
export const requestKey = ({ kind, server, what }: Fact['hitRequests']): string => `${kind} ${server} ${what}`;

/** How often a run has tried each of those keys. It is empty if nothing has checked what the faults did. */
export function triedRequestsOf(run: JudgedFacts): [key: string, count: number][] {
  const hits = run.facts?.hitRequests;
  return hits && countsAsTried(run) ? hits.map((hit) => [requestKey(hit), hit.count]) : [];
}
