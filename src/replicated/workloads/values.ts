import { createHash } from 'node:crypto';
import type { WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { mixString } from '../../sim/mix.ts';

const NAME = /^v\d+(?=x|$)/;
const PADDED = /(?<![A-Za-z\d])(v\d+)x[\da-f]*/g;
/** One value in so many is made larger. */
const LARGE_ODDS = 4;

/** Pads values on their way to the adapter, and removes the padding on the way back. So the history holds only short names. */
export class Values {
  /** The size of the largest padded value that the system has acknowledged. */
  largestTaken = 0;
  private readonly enlarged = new Map<string, number>();
  private readonly seed: number;
  private readonly bytesMax: number;
  /** The number of the newest value that has been sent, and the size of all newer ones, or 0. */
  private newest = 0;
  private bytesOfNew = 0;

  constructor(seed: number, bytesMax: number) {
    this.seed = seed;
    this.bytesMax = bytesMax;
  }

  sent(input: WorkloadInput): WorkloadInput {
    if (this.bytesMax === 0 || input.op === 'action') return input;
    for (const name of namesIn(input).filter((each) => numberOf(each) > this.newest)) {
      this.newest = Math.max(this.newest, numberOf(name));
      if (this.enlargesNew) this.enlarged.set(name, this.bytesOfNew);
    }
    return withStrings(input, (text) => (NAME.test(text) ? this.padded(text) : text)) as WorkloadInput;
  }

  onAcknowledged(input: WorkloadInput): void {
    if (this.bytesMax === 0) return;
    for (const name of namesIn(input))
      if (this.sizeOf(name) > name.length) this.largestTaken = Math.max(this.largestTaken, this.sizeOf(name));
  }

  get hasLarge(): boolean {
    return this.bytesMax > 0;
  }

  /** Gives the values of a write this size, or the largest of the run. None of them may have been sent before. */
  enlarge(input: WorkloadInput, bytes: number): void {
    for (const name of namesIn(input)) this.enlarged.set(name, Math.max(bytes, this.bytesMax));
  }

  get enlargesNew(): boolean {
    return this.bytesOfNew > 0;
  }

  /** Gives all new values this size, until the result is called. */
  enlargeNew(bytes: number): () => void {
    this.bytesOfNew = bytes;
    return () => {
      this.bytesOfNew = 0;
    };
  }

  /** A value whose padding has changed gets a name that no client has written. */
  received(output: unknown): unknown {
    if (this.bytesMax === 0) return structuredClone(output);
    return withStrings(output, (text) => {
      const name = NAME.exec(text)?.[0];
      // A dump may have many values in one text, or further words around one.
      if (name === undefined || /\Wv\d/.test(text))
        return text.replace(PADDED, (value, own) => (value.startsWith(this.padded(own)) ? value : changed(own, value)));
      if (text === this.padded(name)) return name;
      return changed(name, text, text.startsWith(this.padded(name)) ? 'further' : 'other');
    });
  }

  private sizeOf(name: string): number {
    const choice = mixString(this.seed, name) >>> 0;
    // Values shrink as a run goes on, or a burst of large ones would fill the memory.
    const limit = Math.ceil(this.bytesMax * Math.min(1, (250 / numberOf(name)) ** 2));
    return this.enlarged.get(name) ?? (choice % LARGE_ODDS === 0 ? 1 + (Math.floor(choice / LARGE_ODDS) % limit) : 0);
  }

  /** The padding differs from value to value, so that a system cannot mix two of them up unnoticed. */
  private padded(name: string): string {
    const bytes = this.sizeOf(name);
    if (bytes <= name.length) return name;
    return `${name}x${createHash('shake128', { outputLength: bytes >> 1 })
      .update(name)
      .digest('hex')}`.slice(0, bytes);
  }
}

const changed = (name: string, text: string, content = 'other'): string =>
  `${name} with ${content} content (${text.length} bytes, checksum ${mixString(0, text) >>> 0})`;

const numberOf = (name: string): number => Number(name.slice(1));

const namesIn = (input: WorkloadInput): string[] => JSON.stringify(input).match(/(?<=")v\d+(?=")/g) ?? [];

function withStrings(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => withStrings(each, change));
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withStrings(each, change)]));
}
