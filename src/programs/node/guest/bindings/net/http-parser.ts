import type { Internal } from '../../../outside.ts';
import { outside } from '../../outside.ts';
import { adopt, adoptError } from '../../runtime/adopt.ts';
import { life } from '../../runtime/life.ts';
import { Resource } from '../resources.ts';
import { buffers, type Stream } from './stream.ts';

/** Node's binding of llhttp is a function of its bytes, but for the list of connections, which reads the real clock. */

const { HTTPParser: Real, methods, allMethods } = outside.binding('http_parser');

const nowMs = (): number => life.host.loopUs() / 1_000;

class ConnectionsList extends Set<HTTPParser> {
  all(): HTTPParser[] {
    return [...this];
  }

  idle(): HTTPParser[] {
    return this.all().filter(({ beganMs }) => beganMs === null);
  }

  active(): HTTPParser[] {
    return this.all().filter(({ beganMs }) => beganMs !== null);
  }

  expired(headersMs: number, requestMs: number): HTTPParser[] {
    const late = this.all().filter(({ beganMs, hasHead }) =>
      [hasHead ? 0 : headersMs, requestMs].some((limitMs) => limitMs > 0 && nowMs() - (beganMs ?? Infinity) > limitMs),
    );
    for (const parser of late) parser.beganMs = Infinity;
    return late;
  }
}

class HTTPParser extends Resource {
  /** Of the message that is being read. */
  beganMs: number | null = null;
  hasHead = false;
  readonly #llhttp: Internal = new Real();
  #list: ConnectionsList | undefined;
  #current: Uint8Array | undefined;
  #consumed: Stream | undefined;
  readonly #thrown: unknown[] = [];

  constructor() {
    super('HTTPPARSER');
    life.borrowed.push(this.#llhttp);
    this.#relay(Real.kOnMessageBegin, () => this.#begin());
    this.#relay(Real.kOnHeaders);
    this.#relay(Real.kOnHeadersComplete, () => (this.hasHead = true));
    this.#relay(Real.kOnBody);
    this.#relay(Real.kOnMessageComplete, () => (this.beganMs = null));
  }

  initialize(type: number, resource: object, headerBytesMax = 0, leniency = 0, list?: ConnectionsList): void {
    this.asyncReset(resource);
    // Without a size the binding would take that of the real process's options.
    this.#llhttp.initialize(type, {}, headerBytesMax || 16_384, leniency);
    this.#list = list?.add(this);
    this.#begin();
  }

  execute(bytes: Uint8Array): unknown {
    this.#current = bytes;
    return this.#unlessThrown(this.#llhttp.execute(bytes));
  }

  finish(): unknown {
    return this.#unlessThrown(this.#llhttp.finish());
  }

  /** A server's parser reads from the socket's handle by itself, past the socket's stream. */
  consume(stream: Stream): void {
    this.#consumed = stream;
    stream.reader = (read) => {
      if (typeof read === 'number') this.#handBack(stream, read);
      else Resource.call(this, this[Real.kOnExecute], this.execute(read));
    };
  }

  unconsume(): void {
    if (this.#consumed !== undefined) this.#consumed.reader = null;
    this.#consumed = undefined;
  }

  getCurrentBuffer(): Uint8Array {
    return buffers().from(this.#current ?? []);
  }

  pause(): void {
    this.#llhttp.pause();
  }

  resume(): void {
    this.#llhttp.resume();
  }

  remove(): void {
    this.#list?.delete(this);
  }

  free(): void {}

  close(): void {}

  #handBack(stream: Stream, status: number): void {
    const { reader } = stream;
    stream.reader = null;
    stream.emitRead(status);
    if (this.#consumed === stream) stream.reader = reader;
  }

  #begin(): void {
    this.beganMs = nowMs();
    this.hasHead = false;
  }

  /** What a program throws must not pass through the binding, which would take the real process for broken. */
  #relay(index: number, before?: () => void): void {
    this.#llhttp[index] = (...args: unknown[]) => {
      before?.();
      const callback = this[index];
      try {
        return this.#thrown.length > 0 || !callback ? 0 : Resource.call(this, callback, ...args.map(own));
      } catch (error) {
        this.#thrown.push(error);
        return 0;
      }
    };
  }

  #unlessThrown(result: unknown): unknown {
    if (this.#thrown.length > 0) throw this.#thrown.pop();
    return adoptError(result);
  }
}

/** To copy a list of headers costs less than to change its prototype. */
const own = (value: unknown): unknown => (Array.isArray(value) ? [...value] : adopt(value));

export const httpParserBinding = (): object => ({
  HTTPParser: Object.assign(HTTPParser, Real),
  ConnectionsList,
  methods: [...methods],
  allMethods: [...(allMethods ?? methods)],
});
