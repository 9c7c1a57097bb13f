/** What the checks of single steps read of a replica. They look at its fields, and call none of its code. */
import type { Header, Prepare } from '../../../storage/prepare.ts';
import type { TIMER } from '../../config.ts';
import type { Replica } from '../../replica.ts';

export type Inside = Readonly<Replica>;

export const TIMERS: Omit<typeof TIMER, 'scrub' | 'checkpointRetry'> = {
  election: 0,
  heartbeat: 1,
  prepareRetry: 2,
  abdicate: 3,
  viewChange: 4,
  repair: 5,
  recovery: 6,
  ping: 7,
};

/** The state of a slot whose record and header are both synced. */
export const DURABLE = 3;
/** The operations that open a session, and that change the membership. */
export const REGISTER = 1;
export const RECONFIGURE = 4;

/** Reports a violation by the replica at hand. */
export type Fail = (property: string, site: string, args?: Record<string, number | string>) => void;

export function headerOf({ journal }: Inside, op: number): Header | null {
  const header = journal.headers[op % journal.slotCount] ?? null;
  return header?.op === op ? header : null;
}

export function entryOf({ journal }: Inside, op: number): Prepare | null {
  const entry = journal.entries[op % journal.slotCount] ?? null;
  return entry?.op === op ? entry : null;
}

export function isFaulty({ journal }: Inside, op: number): boolean {
  const slot = op % journal.slotCount;
  return journal.faulty[slot] === 1 && ((journal.faultyOps[slot] as number) < 0 || journal.faultyOps[slot] === op);
}

export function leads(r: Inside): boolean {
  return r.status === 'normal' && r.view % r.seats === r.replica && r.members.includes(r.replica);
}

/** A log and its memberships change in several steps, and fit together only when none of them is under way. */
export function isAtWork(r: Inside): boolean {
  return r.status === 'normal' && !r.repair.transferring;
}
