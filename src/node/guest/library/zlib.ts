import { Transform } from 'node:stream';
import zlib from 'node:zlib';
import { borrowed, completed } from '../runtime/errors.ts';
import { type Callback, life } from '../runtime/life.ts';
import { deferred } from '../runtime/timers.ts';

const CODECS = [
  'Gzip',
  'Gunzip',
  'Deflate',
  'Inflate',
  'DeflateRaw',
  'InflateRaw',
  'Unzip',
  'BrotliCompress',
  'BrotliDecompress',
] as const;

/** The part of Node's stream that its synchronous functions use. */
interface Engine extends Transform {
  _handle: { close(): void };
  _defaultFlushFlag: number;
  _finishFlushFlag: number;
  _defaultFullFlushFlag: number;
  _processChunk(bytes: Buffer, flush: number): Buffer;
  reset(): void;
}

/** Node's streams work in the real thread pool. This one drives their engine by hand, a piece a turn. */
export function codecStream(name: (typeof CODECS)[number], options?: object): Transform {
  const engine = zlib[`create${name}`](options) as unknown as Engine;
  const handle = engine._handle;
  // The engine would close its handle after each piece, and tell the real event loop of its errors.
  life.borrowed.push({ close: handle.close.bind(handle) });
  handle.close = () => {};
  engine.on = engine.destroy = () => engine;
  const work = deferred((bytes: Buffer, flush: number) => {
    const output = Buffer.from(engine._processChunk(bytes, flush));
    engine._handle = handle;
    return output.length > 0 ? output : undefined;
  });
  const flushes = new WeakMap<Buffer, number>();
  const stream = new Transform({
    transform: (bytes, _, done) => work(bytes, flushes.get(bytes) ?? engine._defaultFlushFlag, done),
    flush: (done) => work(Buffer.alloc(0), engine._finishFlushFlag, done),
  });
  return Object.assign(stream, {
    flush(kind?: number | Callback, callback = typeof kind === 'function' ? kind : undefined) {
      if (stream.writableEnded) return void (callback && stream.once('end', callback));
      const marker = Buffer.alloc(0);
      flushes.set(marker, typeof kind === 'number' ? kind : engine._defaultFullFlushFlag);
      stream.write(marker, callback);
    },
    reset: () => engine.reset(),
    close: (callback?: Callback) => stream.destroy().once('close', () => callback?.()),
  });
}

export function zlibModule(): object {
  const offered = borrowed(zlib, 'crc32');
  for (const [name, value] of Object.entries(zlib.constants)) if (name.startsWith('Z_')) offered[name] = value;
  for (const codec of CODECS) {
    const name = codec.replace(/./, (first) => first.toLowerCase()) as Uncapitalize<typeof codec>;
    offered[name] = deferred(zlib[`${name}Sync`]);
    offered[`${name}Sync`] = zlib[`${name}Sync`];
    offered[`create${codec}`] = (options?: object) => codecStream(codec, options);
  }
  return completed('node:zlib', offered, zlib);
}
