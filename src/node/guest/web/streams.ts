import { Readable } from 'node:stream';
import { ReadableStream } from 'web-streams-polyfill';
import { bytesOf } from '../fs/contents.ts';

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
