import { bytesOf } from '../fs/contents.ts';
import { toWeb } from './streams.ts';

/** Node's own reads its bytes in the real event loop. */
export class Blob {
  readonly type: string;
  readonly #bytes: Buffer;

  constructor(parts: Iterable<unknown> = [], options?: { type?: string }) {
    this.type = options?.type?.toLowerCase() ?? '';
    this.#bytes = Buffer.concat([...parts].map(Blob.bytesOf));
  }

  static bytesOf(part: unknown): Buffer {
    if (part instanceof Blob) return part.#bytes;
    if (part instanceof ArrayBuffer) return Buffer.from(part);
    return bytesOf(ArrayBuffer.isView(part) ? part : String(part));
  }

  get size(): number {
    return this.#bytes.length;
  }

  slice(start?: number, end?: number, type = ''): Blob {
    return new Blob([this.#bytes.subarray(start, end)], { type });
  }

  async text(): Promise<string> {
    return String(this.#bytes);
  }

  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(this.#bytes);
  }

  async arrayBuffer(): Promise<ArrayBuffer> {
    return new Uint8Array(this.#bytes).buffer;
  }

  stream(): unknown {
    return toWeb(this.size === 0 ? [] : [new Uint8Array(this.#bytes)]);
  }

  get [Symbol.toStringTag](): string {
    return this instanceof File ? 'File' : 'Blob';
  }
}

export class File extends Blob {
  readonly name: string;
  readonly lastModified: number;

  constructor(parts: Iterable<unknown>, name: string, options?: { type?: string; lastModified?: number }) {
    super(parts, options);
    this.name = name;
    this.lastModified = options?.lastModified ?? Date.now();
  }
}
