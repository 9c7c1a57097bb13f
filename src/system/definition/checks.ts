/**
 * Checks that need no invariant. They look at the system after the faults have ended, before its last restart. All are
 * on unless set to false. Each makes an assumption, which its failure repeats.
 */
export interface Checks {
  /** A service answers each HTTP request for which a client waits. Assumes that no correct request takes `waitMs`. */
  readonly requestsAnswered?: boolean;
  /** A request that succeeds without faults succeeds again. Assumes that a status from 500 on means failure. */
  readonly requestsRecover?: boolean;
  /** No transaction or lock stays open at a `postgres()` or `redis()` host. Assumes that none should idle for `waitMs`. */
  readonly transactionsEnd?: boolean;
  /** A service's connections stop growing. Assumes that sequential requests need only a bounded number. */
  readonly connectionsBounded?: boolean;
  /** Each SQLite database passes `PRAGMA integrity_check` after the last restart. Assumes that it must survive the faults. */
  readonly databasesIntact?: boolean;
  /** How long the system gets to recover, in virtual time: 90,000, or eight times `faultMsMax` if that is more. */
  readonly waitMs?: number;
  /**
   * Whether the checks may send a client's POST, PUT, PATCH and DELETE again, as they do with GET. That changes what
   * `atEnd` and auditors see, so by default it is on only for a system that has neither.
   */
  readonly repeatWrites?: boolean;
}

/** An HTTP request of a client to a service. Times are on the simulator's own clock, like `nowUs`. */
export interface ClientRequest {
  readonly client: string;
  readonly service: string;
  readonly method: string;
  readonly path: string;
  /** The status that the service sent, whether or not it arrived; null if it sent none. */
  readonly status: number | null;
  readonly startUs: number;
  /** When the client had the beginning of the answer or gave up; null if neither happened. */
  readonly endUs: number | null;
}
