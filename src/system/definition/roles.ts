import { SEEN_MARK } from '../../faults/rare-points.ts';
import type { Target } from '../../plan/plan.ts';

/** The roles that a scheduled fault can name in the place of a host. */
export const ROLES = {
  leader: { kind: 'role', role: 'primary', index: 0 },
  follower: { kind: 'role', role: 'backup', index: 0 },
  majority: { kind: 'role', role: 'majority', index: 0 },
} as const satisfies Record<string, Target>;

export const isRole = (name: string): name is keyof typeof ROLES => Object.hasOwn(ROLES, name);

/** The marks of a node that is first seen to lead in its term, and of one whose answer to a write has just arrived. */
export const MOMENTS = { election: 'leader-elected', acknowledgement: 'write-acknowledged' } as const;

/** The mark that a scheduled fault with `after` waits for. It is set at each such moment from the fault's time on. */
export const dueMark = (strike: number): string => `moment-of-s${strike + 1}`;

/** The marks of the node at which an action of the adapter is directed. */
export const actionMarks = (name: string): { readonly begins: string; readonly succeeds: string } => ({
  begins: `${SEEN_MARK}action ${name} begins`,
  succeeds: `${SEEN_MARK}action ${name} succeeds`,
});
