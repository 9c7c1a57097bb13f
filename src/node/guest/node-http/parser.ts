import { adopt } from '../library/values.ts';
import { uptimeMs } from '../runtime/clocks.ts';
import { type Callback, life } from '../runtime/life.ts';

/** Node's binding of llhttp is a function of its bytes, but for the list of connections, which reads the real clock. */

interface Llhttp {
  [callback: number]: Callback;
  initialize(...args: unknown[]): void;
  execute(bytes: unknown): unknown;
  finish(): unknown;
  close(): void;
}

type CallbackName = `kOn${'MessageBegin' | 'Headers' | 'HeadersComplete' | 'Body' | 'MessageComplete'}`;
type LlhttpClass = (new () => Llhttp) & Record<CallbackName, number>;

/** llhttp numbers RTSP's methods too, between SOURCE and QUERY; Node's public list leaves them out. */
const QUERY = 46;

class ConnectionsList extends Set<Parser> {
  all(): Parser[] {
    return [...this];
  }

  idle(): Parser[] {
    return this.all().filter(({ beganMs }) => beganMs === null);
  }

  expired(headersMs: number, requestMs: number): Parser[] {
    const late = this.all().filter(({ beganMs, hasHead }) => {
      const limitMs = (!hasHead && headersMs) || requestMs;
      return beganMs !== null && limitMs > 0 && uptimeMs() - beganMs > limitMs;
    });
    for (const parser of late) parser.beganMs = Infinity;
    return late;
  }
}

class Parser {
  [callback: number]: Callback | null;
  /** Of the message that is being read. */
  beganMs: number | null = null;
  hasHead = false;
  readonly #llhttp: Llhttp;
  #list: ConnectionsList | undefined;
  #thrown: unknown[] = [];

  constructor(Real: LlhttpClass) {
    this.#llhttp = new Real();
    life.borrowed.push(this.#llhttp);
    this.#relay(Real.kOnMessageBegin, () => this.#begin());
    this.#relay(Real.kOnHeaders);
    this.#relay(Real.kOnHeadersComplete, () => (this.hasHead = true));
    this.#relay(Real.kOnBody);
    this.#relay(Real.kOnMessageComplete, () => (this.beganMs = null));
  }

  initialize(type: number, resource: object, headerBytesMax = 0, leniency = 0, list?: ConnectionsList): void {
    this.#llhttp.initialize(type, resource, headerBytesMax, leniency);
    this.#list = list?.add(this);
    this.#begin();
  }

  execute(bytes: unknown): unknown {
    return this.#unlessThrown(this.#llhttp.execute(bytes));
  }

  finish(): unknown {
    return this.#unlessThrown(this.#llhttp.finish());
  }

  remove(): void {
    this.#list?.delete(this);
  }

  /** The rest is for a parser that reads from a real socket by itself. */
  getCurrentBuffer(): void {}
  pause(): void {}
  resume(): void {}
  free(): void {}
  close(): void {}

  #begin(): void {
    this.beganMs = uptimeMs();
    this.hasHead = false;
  }

  /** What a program throws must not pass through the binding, which would take the real process for broken. */
  #relay(index: number, before?: () => void): void {
    this.#llhttp[index] = (...args) => {
      before?.();
      try {
        return this.#thrown.length > 0 ? 0 : this[index]?.(...args.map(adopt));
      } catch (error) {
        this.#thrown.push(error);
        return 0;
      }
    };
  }

  #unlessThrown(result: unknown): unknown {
    if (this.#thrown.length > 0) throw this.#thrown.pop();
    return result;
  }
}

export function parserBinding(common: object): object {
  const { HTTPParser: Real, methods } = common as { HTTPParser: LlhttpClass; methods: string[] };
  function construct(): Parser {
    return new Parser(Real);
  }
  return {
    HTTPParser: Object.assign(construct, Real),
    ConnectionsList,
    methods: [...methods],
    allMethods: Object.assign([...methods], { [methods.indexOf('QUERY')]: 'PRI', [QUERY]: 'QUERY' }),
  };
}
