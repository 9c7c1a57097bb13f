import type { Internal } from '../../outside.ts';
import { outside } from '../outside.ts';
import { adoptError, pureBinding } from '../runtime/adopt.ts';
import { type Callback, life } from '../runtime/life.ts';
import { inPool, Resource } from './resources.ts';

/** A round figure of our own: compression handles about 50 bytes a microsecond. */
const BYTES_PER_US = 50;
const CODECS = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'];

/** Node's codec would work in the real thread pool. This one works at once, when the simulated pool gets to it. */
class Codec extends Resource {
  readonly #real: Internal;
  #afterWrite: Callback | undefined;
  #failure: unknown[] | null = null;
  #isClosed = false;
  #isWorking = false;

  constructor(Real: Internal, mode: number) {
    super('ZLIB');
    this.#real = new Real(mode);
    // What a program throws must not pass through the binding, so the error is reported after it has returned.
    this.#real.onerror = (...failure: unknown[]) => (this.#failure = failure);
  }

  init(...args: unknown[]): unknown {
    this.#afterWrite = args.find((each) => typeof each === 'function') as Callback;
    return this.#forward('init', args);
  }

  write(...args: [flush: number, input: unknown, offset: number, length: number]): void {
    this.#isWorking = true;
    inPool(20 + args[3] / BYTES_PER_US, () => {
      this.#isWorking = false;
      this.#real.writeSync(...args);
      if (!this.#hasFailed()) Resource.call(this, this.#afterWrite as Callback);
      if (this.#isClosed && !this.#isWorking) this.#real.close();
    });
  }

  writeSync(...args: unknown[]): void {
    this.#forward('writeSync', args);
  }

  params(...args: unknown[]): void {
    this.#forward('params', args);
  }

  reset(): void {
    this.#forward('reset', []);
  }

  close(): void {
    this.#isClosed = true;
    if (!this.#isWorking && !life.isOver) this.#real.close();
  }

  #forward(name: string, args: unknown[]): unknown {
    let result: unknown;
    try {
      result = this.#real[name](...args);
    } catch (error) {
      throw adoptError(error);
    }
    this.#hasFailed();
    return result;
  }

  #hasFailed(): boolean {
    const failure = this.#failure;
    this.#failure = null;
    if (failure !== null) Resource.call(this, 'onerror', ...failure);
    return failure !== null;
  }
}

function codecClass(Real: Internal): object {
  return class extends Codec {
    constructor(mode: number) {
      super(Real, mode);
    }
  };
}

export function zlibBinding(): object {
  const real = outside.binding('zlib');
  const codecs = CODECS.filter((name) => name in real).map((name) => [name, codecClass(real[name])]);
  return { ...pureBinding('zlib'), ...Object.fromEntries(codecs) };
}
