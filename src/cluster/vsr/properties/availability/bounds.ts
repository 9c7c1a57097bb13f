import type { Us } from '../../../../sim/time.ts';

/** The configuration, as far as the length of an outage follows from it. */
export interface Timing {
  readonly electionTimeoutUs: Us;
  /** How long a primary that cannot serve may keep its office. */
  readonly abdicateUs: Us;
  /** Until a replica that has just met its peers has cluster time. */
  readonly clockUs: Us;
  /** Until an op is committed where all is well, with retries (R10). */
  readonly commitUs: Us;
}

/** A wait for a view is up to one and a half timeouts, and doubles with each fruitless one up to eight times that. */
const JITTER = 1.5;
const BACKOFF_MAX = 8;

/**
 * How long a majority may be without a leader: one wait to notice, one for each absent voter whose turn may come, and the
 * view change itself, whose messages are repeated within half a timeout. Those who did not all follow one leader before
 * (`wasLed`) may have backed off already, and may stand in different views, which takes one more wait.
 */
export function leaderlessUsMax({ electionTimeoutUs, commitUs }: Timing, absent: number, wasLed: boolean): Us {
  let waits = wasLed ? 0 : BACKOFF_MAX;
  for (let turn = 0; turn <= absent; turn++) waits += wasLed ? Math.min(1 << turn, BACKOFF_MAX) : BACKOFF_MAX;
  return Math.ceil((JITTER * waits + 2) * electionTimeoutUs) + 2 * commitUs;
}

/** How long it may answer nobody: besides, each absent voter may lead in vain, and the last leader needs the time. */
export function silenceUsMax(timing: Timing, absent: number, wasLed: boolean): Us {
  return leaderlessUsMax(timing, absent, wasLed) + absent * timing.abdicateUs + timing.clockUs;
}
