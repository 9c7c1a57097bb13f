import { RECORD } from '../../../sim/trace.ts';
import type { Closable } from '../../kernel/calls.ts';
import { ERRNO } from '../abi.ts';
import { Background } from '../background.ts';
import type { Caller } from '../calls/call.ts';
import { constantName } from '../constant-names.ts';
import type { OpenFile } from '../files/open-file.ts';
import type { SyscallResult } from '../waiting.ts';
import { SQE, type Sqe } from './layout.ts';
import { RequestMemory } from './request-memory.ts';

/** In the hash of a run, the operations are numbered from here on, above all system calls. */
const FIRST_CALL_NUMBER = 1_024;
/** By opcode, because looking up a name costs more than most requests. */
const names: string[] = [];

/** One entry of the submission queue, from its submission to its completion. */
export class Request implements Closable {
  readonly caller: Caller;
  readonly memory: RequestMemory;
  readonly sqe: Sqe;
  readonly name: string;
  /** Tells apart the random choices for requests of the same instant. */
  readonly id: number;
  readonly background: Background;
  work: () => SyscallResult = () => -ERRNO.ECANCELED;
  /** Whether this result cancels the requests that are linked behind it. */
  isFailure: (result: number) => boolean = (result) => result < 0;
  /** Its line for `--strace`, while somebody listens. */
  line: ((result: number) => string) | undefined;
  next: Request | undefined;
  linkedTimeout: Request | undefined;
  /** Of a linked timeout, the request that it limits. */
  limited: Request | undefined;
  /** Of the first request of a chain, whether any of them has IOSQE_IO_DRAIN. */
  drains = false;
  /** A timeout also ends when the ring has counted so many completions. */
  endsAtCount = Infinity;
  /** It stays open until the request ends, even if its descriptor is closed. */
  file: OpenFile | undefined;
  /** The flags of its next completion. */
  cqeFlags = 0;
  /** The requests that it has cancelled, with their results. Their completions follow its own. */
  readonly cancelled: { readonly request: Request; readonly result: number }[] = [];
  private readonly bytes: Buffer;
  private readonly onDone: (request: Request, result: number) => void;

  constructor(caller: Caller, bytes: Buffer, onDone: (request: Request, result: number) => void) {
    this.memory = new RequestMemory(caller.thread);
    this.caller = { ...caller, memory: this.memory };
    this.bytes = bytes;
    this.sqe = SQE.read(bytes, 0);
    this.name = names[this.sqe.opcode] ??= constantName('IORING_OP_', this.sqe.opcode);
    this.id = ++caller.host.requestCount;
    this.onDone = onDone;
    this.background = new Background(this.caller, (result) => onDone(this, result));
  }

  /** Work that the disk has begun goes on to its end. */
  get isCancellable(): boolean {
    const { wait } = this.background;
    return wait !== null && wait.signals !== 'wait';
  }

  /** All 64 bits of a field, where it holds the `user_data` of another request. */
  userDataIn(field: 'addr' | 'off'): bigint {
    return this.bytes.readBigUInt64LE(SQE.offsetOf[field]);
  }

  finish(result: number): void {
    this.background.stop();
    this.onDone(this, result);
  }

  cancel(other: Request): void {
    this.cancelled.push({ request: other, result: other.interrupt() });
  }

  /** Cancels it, also if it has not begun. */
  close(): void {
    this.work = () => -ERRNO.ECANCELED;
    // A crash may have hit in the middle of its work, when it holds its file and waits for nothing.
    if (this.background.wait !== null || this.file !== undefined) this.finish(this.interrupt());
  }

  /** Ends its wait. A transfer that has moved some bytes reports them, as it does after a signal. */
  private interrupt(): number {
    const partial = this.background.wait?.onSignal?.();
    this.background.stop();
    return partial ?? -ERRNO.ECANCELED;
  }

  /** Puts a result into the hash of the run, and into `--strace`. */
  record(result: number): void {
    const { host, thread, process } = this.caller;
    const { world, machine } = host.surroundings;
    if (process.hasEnded) return;
    world.trace.fold(world.nowUs, RECORD.note, machine.id, thread.tid, FIRST_CALL_NUMBER + this.sqe.opcode, result | 0);
    if (this.line !== undefined && process.job.isAlive) world.onSystemCall?.(machine.id, this.line(result));
  }
}
