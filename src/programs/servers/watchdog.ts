import { Worker } from 'node:worker_threads';
import { UserError } from '../../plan/user-error.ts';

const LIMIT_MS = 30_000;
const TICK_MS = 100;

/** The places in the memory that both threads share. */
const [CALL, PID, LIMIT, FIRED] = [0, 1, 2, 3];

/** It counts its own ticks and reads no clock, so that a suspended machine does not look like an endless statement. */
const SOURCE = `
  const { workerData: shared } = require('node:worker_threads');
  for (let seen = 0, waitedMs = 0; ; ) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${TICK_MS});
    const call = Atomics.load(shared, ${CALL});
    const pid = Atomics.load(shared, ${PID});
    waitedMs = call === seen && pid > 0 ? waitedMs + ${TICK_MS} : 0;
    seen = call;
    if (waitedMs < shared[${LIMIT}]) continue;
    waitedMs = 0;
    Atomics.store(shared, ${FIRED}, pid);
    try { process.kill(pid, 'SIGTERM'); } catch {}
  }`;

let shared: Int32Array | undefined;

/** Node cannot put a time limit on a blocking read. So a second thread ends the server, and that ends the read. */
export function startWatchdog(): void {
  if (shared === undefined) {
    shared = new Int32Array(new SharedArrayBuffer(16));
    new Worker(SOURCE, { eval: true, workerData: shared, execArgv: [], env: {} }).unref();
  }
  shared[LIMIT] = limitMs();
}

/** A blocking call begins. The process `pid` gets SIGTERM if the call is still pending at the limit. */
export function watch(pid: number): void {
  Atomics.add(shared!, CALL, 1);
  Atomics.store(shared!, PID, pid);
}

export function unwatch(): void {
  Atomics.store(shared!, PID, 0);
}

export function wasStoppedByWatchdog(pid: number): boolean {
  return Atomics.load(shared!, FIRED) === pid;
}

/** The real time that one statement or script may take. */
export function limitMs(): number {
  const given = process.env['FIREDRILL_STATEMENT_LIMIT_MS'];
  if (!given) return LIMIT_MS;
  if (/^[1-9]\d{0,8}$/.test(given)) return Number(given);
  throw new UserError(`FIREDRILL_STATEMENT_LIMIT_MS is ${given}`, 'give a whole number of milliseconds, such as 60000');
}
