import { ERRNO, fail, longBytes } from '../abi.ts';
import type { EventFile } from '../files/counters.ts';
import { OpenFile, POLL } from '../files/open-file.ts';
import type { Thread } from '../tasks/tasks.ts';
import type { Range } from '../tracing/memory.ts';
import { WaitQueue } from '../waiting.ts';
import type { BufferList, BufferRing } from './buffer-groups.ts';
import { FileSlots } from './file-slots.ts';
import { CQE_F, type Cqe, IOSQE, SETUP } from './layout.ts';
import type { Queues } from './queues.ts';
import type { Request } from './request.ts';

/** An instance of io_uring. It decides when a request may begin, by its links and drains, and posts the results. */
export class Ring extends OpenFile {
  readonly name = 'anon_inode:[io_uring]';
  readonly queues: Queues;
  /** The flags of `io_uring_setup`. */
  readonly setup: number;
  readonly files = new FileSlots();
  readonly bufferGroups = new Map<number, BufferList | BufferRing>();
  buffers: Range[] = [];
  eventFile: EventFile | undefined;
  isEnabled = false;
  /** The requests that have begun and not ended. */
  readonly running = new Set<Request>();
  /** Those of them that are timeouts with a count. */
  readonly counting = new Set<Request>();
  /** Notified when a request ends, also without a completion. */
  readonly endings = new WaitQueue();
  /** How many timeouts have expired, and how many other completions there have been. */
  expiries = 0;
  completions = 0;
  private issuer: Thread | undefined;
  /** The first requests of the chains that wait because of a drain. */
  private readonly deferred: Request[] = [];
  private isDraining = false;
  private readonly actions: (() => void)[] = [];

  constructor(queues: Queues, setup: number) {
    super();
    this.queues = queues;
    this.setup = setup;
  }

  enable(thread: Thread): void {
    this.isEnabled = true;
    if (this.setup & SETUP.SINGLE_ISSUER) this.issuer = thread;
  }

  checkIssuer(thread: Thread): void {
    if (this.issuer !== undefined && this.issuer !== thread) fail('EEXIST');
  }

  override poll(): number {
    const { completions, hasOverflow, submissions, sqEntries } = this.queues;
    return (completions > 0 || hasOverflow ? POLL.IN : 0) | (submissions < sqEntries ? POLL.OUT : 0);
  }

  /** Runs an action now, or after those that are under way. So a long chain needs no deep stack. */
  inTurn(action: () => void): void {
    if (this.actions.push(action) > 1) return;
    try {
      for (const each of this.actions) each();
    } finally {
      this.actions.length = 0;
    }
  }

  /** Takes a whole chain of linked requests. */
  add(first: Request): void {
    this.deferred.push(first);
    this.beginDeferred();
  }

  readonly onDone = (request: Request, result: number): void => this.inTurn(() => this.complete(request, result));

  /** Posts a result of a request that goes on. Returns false if there is no room, and the request must end with it. */
  postMore(request: Request, res: number): boolean {
    if (this.queues.isFull) return false;
    request.record(res);
    this.post({ user_data: request.sqe.user_data, res, flags: request.cqeFlags | CQE_F.MORE });
    request.cqeFlags = 0;
    return true;
  }

  post(cqe: Cqe, isExpiry = false): void {
    if (this.isClosed) return;
    this.queues.post(cqe);
    if (isExpiry) this.expiries++;
    else this.completions++;
    if (this.eventFile !== undefined && this.queues.wantsEvents) this.eventFile.write(longBytes(1));
    this.changes.notify(POLL.IN);
    for (const timeout of this.counting)
      if (timeout.endsAtCount <= this.completions && timeout.isCancellable) timeout.finish(0);
  }

  /** Ends a request with this result, and leaves its links alone. */
  retire(request: Request, res: number, isSilent = false): void {
    const isExpiry = request.name === 'IORING_OP_TIMEOUT' && (res === 0 || res === -ERRNO.ETIME);
    this.running.delete(request);
    this.counting.delete(request);
    request.caller.process.requests.delete(request);
    request.record(res);
    if (!isSilent) this.post({ user_data: request.sqe.user_data, res, flags: request.cqeFlags }, isExpiry);
    request.file?.release();
    this.endings.notify();
  }

  protected override close(): void {
    for (const request of this.running) if (request.isCancellable) request.close();
    this.files.reset(0);
    this.queues.close();
  }

  private begin(request: Request): void {
    if (this.isClosed) request.close();
    this.running.add(request);
    if (request.linkedTimeout !== undefined) this.begin(request.linkedTimeout);
    request.background.run(request.work);
  }

  private beginDeferred(): void {
    for (let first = this.deferred[0]; first !== undefined; first = this.deferred[0]) {
      if (this.running.size > 0 && (first.drains || this.isDraining)) return;
      this.deferred.shift();
      this.isDraining = first.drains;
      this.begin(first);
    }
  }

  private complete(request: Request, result: number): void {
    if (!this.running.has(request)) return;
    const { sqe, next, linkedTimeout } = request;
    const hasFailed = request.isFailure(result);
    const skipsSuccess = (sqe.flags & IOSQE.CQE_SKIP_SUCCESS) !== 0;
    this.retire(request, result, skipsSuccess && !hasFailed);
    for (const other of request.cancelled) other.request.finish(other.result);
    if (linkedTimeout?.isCancellable) {
      linkedTimeout.background.stop();
      this.retire(linkedTimeout, -ERRNO.ECANCELED, (linkedTimeout.sqe.flags & IOSQE.CQE_SKIP_SUCCESS) !== 0);
    }
    if (hasFailed && !(sqe.flags & IOSQE.IO_HARDLINK)) this.cancelChain(next, skipsSuccess);
    else if (next !== undefined) this.begin(next);
    this.beginDeferred();
  }

  private cancelChain(first: Request | undefined, isSilent: boolean): void {
    for (let request = first; request !== undefined; request = request.next) {
      this.retire(request, -ERRNO.ECANCELED, isSilent);
      if (request.linkedTimeout !== undefined) this.retire(request.linkedTimeout, -ERRNO.ECANCELED, isSilent);
    }
  }
}
