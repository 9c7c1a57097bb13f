import { HOUR, SECOND, type Us } from '../../../sim/time.ts';
import { method } from '../../infrastructure/runtime/packet.ts';

// The coordinator's routes. A failure's code is the HTTP status.

export const SESSION_US: Us = HOUR;
/** Shorter than the product's five minutes, so that a run sees the reservation change hands. */
export const RESERVATION_US: Us = 20 * SECOND;

export type JobState = 'QUEUED' | 'RUNNING' | 'COMPLETED' | 'CANCELED' | 'EXPIRED';

/** '' for a caller who shows its API key instead. */
interface Signed {
  readonly session: string;
}

/** `claim` grows with each poll of a miner, across its restarts. */
export interface Claim {
  readonly miner: number;
  readonly claim: number;
}

/** `isDeep`: it asks the database, too. */
export const HEALTH = method<{ readonly isDeep: boolean }, string>('api.health');
export const LOG_IN = method<null, string>('api.log-in');
export const OFFERS = method<Signed, string>('api.offers');
/** Whether the caller got the one GPU that can be reserved. */
export const RESERVE = method<Signed, boolean>('api.reserve');
/** `intent` is the idempotency key; the answer is the job's id. */
export const SUBMIT = method<Signed & { readonly intent: string }, string>('api.submit');
export const READ_JOB = method<Signed & { readonly job: string }, JobState>('api.job');
export const CANCEL = method<Signed & { readonly job: string }, boolean>('api.cancel');
/** A job's id, or '' when none waits. */
export const POLL = method<Claim, string>('api.poll');
/** Whether the result was taken. */
export const DELIVER = method<Claim & { readonly job: string }, boolean>('api.result');
