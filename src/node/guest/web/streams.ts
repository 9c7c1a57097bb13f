import { Readable } from 'node:stream';
import * as polyfill from 'web-streams-polyfill';
import { ReadableStream, TransformStream } from 'web-streams-polyfill';
import { bytesOf } from '../fs/contents.ts';

interface Polyfilled {
  _state: string;
  _disturbed: boolean;
  _storedError: unknown;
}

const CLOSED = Symbol.for('nodejs.webstream.isClosedPromise');

function closingOf(stream: Polyfilled): object {
  const closing = Promise.withResolvers<void>();
  let state = stream._state;
  const set = (next: string): void => {
    state = next;
    if (state === 'closed') closing.resolve();
    if (state === 'errored') queueMicrotask(() => closing.reject(stream._storedError));
  };
  set(state);
  Object.defineProperties(stream, { _state: { get: () => state, set }, [CLOSED]: { value: closing } });
  return closing;
}

// By these `finished`, `isDisturbed` and their kin ask a web stream how it stands.
for (const [key, read] of [
  [Symbol.for('nodejs.stream.disturbed'), (stream: Polyfilled) => stream._disturbed],
  [Symbol.for('nodejs.stream.errored'), (stream: Polyfilled) => stream._state === 'errored'],
  [Symbol.for('nodejs.stream.readable'), (stream: Polyfilled) => stream._state === 'readable'],
  [CLOSED, closingOf],
] as const) {
  Object.defineProperty(ReadableStream.prototype, key, {
    get() {
      return read(this);
    },
  });
}

class TextDecoderStream extends TransformStream<Uint8Array, string> {
  constructor(...args: ConstructorParameters<typeof TextDecoder>) {
    const decoder = new TextDecoder(...args);
    const pass = (text: string, to: { enqueue(text: string): void }) => void (text !== '' && to.enqueue(text));
    super({
      transform: (bytes, to) => pass(decoder.decode(bytes, { stream: true }), to),
      flush: (to) => pass(decoder.decode(), to),
    });
  }
}

class TextEncoderStream extends TransformStream<string, Uint8Array> {
  constructor() {
    super({ transform: (text, to) => to.enqueue(new TextEncoder().encode(text)) });
  }
}

export const webStreams = { ...polyfill, TextDecoderStream, TextEncoderStream };

export const tee = (source: ReadableStream) => source.tee();

export function toWeb(source: Iterable<unknown> | AsyncIterable<unknown>): ReadableStream {
  return ReadableStream.from(source);
}

export function fromWeb(source: ReadableStream, options?: object): Readable {
  return Readable.from(source, { objectMode: false, ...options });
}

async function buffer(source: AsyncIterable<unknown>): Promise<Buffer> {
  const parts: Buffer[] = [];
  for await (const part of source) parts.push(bytesOf(part));
  return Buffer.concat(parts);
}

export const consumers = {
  buffer,
  arrayBuffer: async (source: Readable) => new Uint8Array(await buffer(source)).buffer,
  text: async (source: Readable) => String(await buffer(source)),
  json: async (source: Readable) => JSON.parse(String(await buffer(source))),
};
