import { required } from '../library/library.ts';
import { refuse } from '../runtime/errors.ts';
import { Headers, type HeadersInit } from './headers.ts';

/** The remedy for what the portable `fetch` lacks. */
export const TAKE_NODES = "leave http: 'portable' out of the definition, for Node's own fetch";

/** This does not load the classes that it asks about. */
const isA = (name: string, value: unknown): boolean => Object(value)[Symbol.toStringTag] === name;

/** Web streams are dear, so a body becomes one only when somebody asks for that. */
export type Content = Buffer | AsyncIterable<unknown> | null;

export class Body {
  readonly #headers: Headers;
  #content: Content;
  #isUsed = false;

  constructor(body: unknown, headers: HeadersInit | undefined) {
    this.#headers = new Headers(headers);
    if (body === null || body === undefined) this.#content = null;
    else if (body instanceof ArrayBuffer) this.#content = Buffer.from(body.slice(0));
    else if (ArrayBuffer.isView(body))
      this.#content = Buffer.from(new Uint8Array(body.buffer, body.byteOffset, body.byteLength));
    else if (isA('Blob', body) || isA('File', body)) {
      const blob = body as Blob;
      if (blob.type !== '' && !this.#headers.has('content-type')) this.#headers.set('content-type', blob.type);
      this.#content = Buffer.from(Reflect.get(blob, required('internal/blob').kHandle).bytes);
    } else if (Symbol.asyncIterator in Object(body)) this.#content = body as AsyncIterable<unknown>;
    else {
      const type = body instanceof URLSearchParams ? 'application/x-www-form-urlencoded' : 'text/plain';
      if (!this.#headers.has('content-type')) this.#headers.set('content-type', `${type};charset=UTF-8`);
      this.#content = Buffer.from(String(body));
    }
  }

  static take(body: Body): Content {
    if (body.bodyUsed) throw new TypeError('Body is unusable: Body has already been read');
    body.#isUsed = body.#content !== null;
    return body.#content;
  }

  static copy(body: Body): Content {
    if (body.bodyUsed) throw new TypeError('Body has already been consumed.');
    if (body.#content === null || Buffer.isBuffer(body.#content)) return body.#content;
    const [kept, given] = (body.body as ReadableStream).tee();
    body.#content = kept;
    return given;
  }

  get headers(): Headers {
    return this.#headers;
  }

  get body(): ReadableStream | null {
    const content = this.#content;
    if (content === null || isA('ReadableStream', content)) return content as ReadableStream | null;
    return (this.#content = ReadableStream.from(
      Buffer.isBuffer(content) ? [new Uint8Array(content)].filter(({ length }) => length > 0) : content,
    ));
  }

  get bodyUsed(): boolean {
    return this.#isUsed || (isA('ReadableStream', this.#content) && required('stream').isDisturbed(this.#content));
  }

  async text(): Promise<string> {
    return String(await this.#read());
  }

  async json(): Promise<unknown> {
    return JSON.parse(String(await this.#read()));
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(await this.#read());
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return (await this.bytes()).buffer;
  }

  async blob(): Promise<Blob> {
    return new Blob([new Uint8Array(await this.#read())], { type: this.#headers.get('content-type') ?? '' });
  }

  formData(): never {
    refuse('FormData', TAKE_NODES);
  }

  #read(): Buffer | Promise<Buffer> {
    const content = Body.take(this) ?? Buffer.alloc(0);
    return Buffer.isBuffer(content) ? content : required('stream/consumers').buffer(content);
  }
}

export interface RequestInit {
  readonly method?: string;
  readonly headers?: HeadersInit;
  readonly body?: unknown;
  readonly signal?: AbortSignal | null;
  readonly redirect?: string;
}

function hrefOf(text: string): string {
  try {
    return new URL(text).href;
  } catch (cause) {
    throw new TypeError(`Failed to parse URL from ${text}`, { cause });
  }
}

export class Request extends Body {
  readonly url: string;
  readonly method: string;
  readonly signal: AbortSignal;
  readonly redirect: string;

  constructor(input: Request | URL | string, init: RequestInit = {}) {
    const base = input instanceof Request ? input : undefined;
    const body = init.body ?? (base && Body.take(base));
    super(body, init.headers ?? base?.headers);
    this.url = base?.url ?? hrefOf(String(input));
    this.method = (init.method ?? base?.method ?? 'GET').toUpperCase();
    this.signal = init.signal ?? base?.signal ?? new AbortController().signal;
    this.redirect = init.redirect ?? base?.redirect ?? 'follow';
    if (body && /^(GET|HEAD)$/.test(this.method)) throw new TypeError('Request with GET/HEAD method cannot have body.');
  }

  clone(): Request {
    return new Request(this, { body: Body.copy(this) });
  }

  get [Symbol.toStringTag](): string {
    return 'Request';
  }
}

interface ResponseInit {
  readonly status?: number;
  readonly statusText?: string;
  readonly headers?: HeadersInit;
}

export class Response extends Body {
  readonly status: number;
  readonly statusText: string;
  url = '';
  redirected = false;
  type = 'default';

  constructor(body?: unknown, init?: ResponseInit) {
    super(body, init?.headers);
    this.status = init?.status ?? 200;
    this.statusText = init?.statusText ?? '';
  }

  static json(value: unknown, init?: ResponseInit): Response {
    const response = new Response(Buffer.from(JSON.stringify(value)), init);
    if (!response.headers.has('content-type')) response.headers.set('content-type', 'application/json');
    return response;
  }

  static error(): Response {
    return Object.assign(new Response(), { status: 0, type: 'error' });
  }

  static redirect(location: URL | string, status = 302): Response {
    return new Response(null, { status, headers: { location } });
  }

  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  clone(): Response {
    return Object.assign(new Response(Body.copy(this), this), this);
  }

  get [Symbol.toStringTag](): string {
    return 'Response';
  }
}
