/** How long a TCP connection waits for a silent peer. */
import { MS, SECOND, type Us } from '../../sim/time.ts';

/** Linux's defaults: the bounds of the retransmission timeout, tcp_syn_retries, tcp_synack_retries, tcp_retries2. */
export const RETRY_US_MIN = 200 * MS;
export const RETRY_US_MAX = 120 * SECOND;
export const SYN_RETRIES = 6;
export const SYNACK_RETRIES = 5;
export const DATA_RETRIES = 15;

/** When a silent peer counts as dead: TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT and TCP_USER_TIMEOUT. 0 turns the first and the last off. */
export interface Probing {
  readonly idleUs: Us;
  readonly intervalUs: Us;
  readonly count: number;
  readonly userTimeoutUs: Us;
}

/** Once keep-alive is on, libuv sends ten probes, a second apart. */
export const NO_PROBING: Probing = { idleUs: 0, intervalUs: SECOND, count: 10, userTimeoutUs: 0 };
