/**
 * Calls the functions of src/programs/linux/native/server.c in the emulated machine.
 *
 * A frame is its own length and any number of requests. A request is the number of a function, the count of its arguments, a
 * description of each, and the bytes of those that are sent. The answering frame has the result of each request, followed by the
 * length and the bytes of each buffer that is returned. Numbers are doubles, and all parts are aligned to 8 bytes.
 */
import { roundUp } from '../struct.ts';
import { CALL_NUMBERS } from '../tracing/call-names.ts';

/** No buffer of a request may be longer. The server has room for a frame of four times this size. */
export const CHUNK_BYTES = 1 << 20;
const FRAME_BYTES = 4 * CHUNK_BYTES;
const [WORD, ARGUMENT_BYTES] = [8, 16];
const [SENT, RETURNED, COUNTED] = [1, 2, 4];
const NAMES_BYTES = 1_024;

/** Both methods block, and throw if the machine has ended. */
export interface Port {
  write(bytes: Buffer, length: number): void;
  /** Returns the number of bytes, which is at least 1. */
  read(bytes: Buffer, at: number): number;
}

export interface Passed {
  readonly bytes: Uint8Array;
  readonly flow: number;
  /** How many bytes have come back. */
  length: number;
}

type Argument = number | Passed;

export const sent = (bytes: Uint8Array): Passed => ({ bytes, flow: SENT, length: 0 });
export const sentText = (text: string): Passed => sent(Buffer.from(`${text}\0`));
export const returned = (bytes: Uint8Array): Passed => ({ bytes, flow: RETURNED, length: 0 });
export const changed = (bytes: Uint8Array): Passed => ({ bytes, flow: SENT | RETURNED, length: 0 });
/** The function's result says how much of it has been filled. */
export const filled = (bytes: Uint8Array): Passed => ({ bytes, flow: RETURNED | COUNTED, length: 0 });

export class Link {
  /** Counts the requests, so that a cache of the machine's memory can tell that it is out of date. */
  requests = 0;
  private readonly port: Port;
  private readonly frame = Buffer.alloc(FRAME_BYTES);
  private readonly answer = Buffer.alloc(FRAME_BYTES);
  private used = WORD;
  /** For each request that waits in the frame, what checks its result. */
  private checks: (((result: number) => void) | undefined)[] = [];
  private numbers = new Map([['names', 0]]);

  /** Waits until the machine has booted. */
  constructor(port: Port) {
    this.port = port;
    const text = Buffer.alloc(NAMES_BYTES);
    const names = text.toString('latin1', 0, this.ask('names', filled(text))).split(' ');
    this.numbers = new Map(names.map((name, number) => [name, number]));
  }

  /** A round trip is dear, so a request that returns nothing travels with the next question. */
  tell(name: string, values: readonly Argument[], check?: (result: number) => void): void {
    this.append(name, values);
    this.checks.push(check);
    if (this.used > CHUNK_BYTES) this.exchange();
  }

  ask(name: string, ...values: Argument[]): number {
    const { answer } = this;
    this.append(name, values);
    let at = this.exchange();
    const result = answer.readDoubleLE(at);
    at += WORD;
    for (const value of values) {
      if (typeof value === 'number' || !(value.flow & RETURNED)) continue;
      value.length = answer.readDoubleLE(at);
      answer.copy(value.bytes, 0, at + WORD, at + WORD + value.length);
      at += WORD + roundUp(value.length, WORD);
    }
    return result;
  }

  /** Has the server itself make a system call. Returns its result or a negative errno. */
  systemCall(name: string, ...values: Argument[]): number {
    return this.ask('systemCall', CALL_NUMBERS.get(name)!, ...values);
  }

  private append(name: string, values: readonly Argument[]): void {
    const { frame } = this;
    this.requests++;
    frame.writeUInt32LE(this.numbers.get(name)!, this.used);
    frame.writeUInt32LE(values.length, this.used + 4);
    let at = this.used + WORD;
    this.used = at + values.length * ARGUMENT_BYTES;
    for (const value of values) {
      const isNumber = typeof value === 'number';
      frame.writeDoubleLE(isNumber ? value : 0, at);
      frame.writeUInt32LE(isNumber ? 0 : value.bytes.length, at + WORD);
      frame.writeUInt32LE(isNumber ? 0 : value.flow, at + WORD + 4);
      at += ARGUMENT_BYTES;
      if (isNumber || !(value.flow & SENT)) continue;
      frame.set(value.bytes, this.used);
      this.used += roundUp(value.bytes.length, WORD);
    }
  }

  /** Returns the place in the answer that follows the results of the requests that were only told. */
  private exchange(): number {
    const { frame, answer, checks, used } = this;
    this.checks = [];
    this.used = WORD;
    frame.writeDoubleLE(used, 0);
    this.port.write(frame, used);
    for (let length = 0; length < WORD || length < answer.readDoubleLE(0);) length += this.port.read(answer, length);
    for (const [index, check] of checks.entries()) check?.(answer.readDoubleLE(WORD + WORD * index));
    return WORD + WORD * checks.length;
  }
}
