import { required } from '../library/library.ts';
import { perLife } from '../runtime/life.ts';
import { buffers } from './net/stream.ts';

const [END, MORE] = [0, 1];

/** The bytes of a `Blob`. */
class Bytes {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  slice(start: number, end: number): Bytes {
    return new Bytes(this.bytes.subarray(start, end));
  }

  getReader(): object {
    let isRead = this.bytes.length === 0;
    return {
      setWakeup(): void {},
      pull: (take: (status: number, bytes?: ArrayBuffer) => void) => {
        const wasRead = isRead;
        isRead = true;
        if (wasRead) take(END);
        else take(MORE, this.bytes.slice().buffer);
      },
    };
  }
}

type Part = Bytes | ArrayBufferView | ArrayBuffer;

function joined(parts: Part[]): Uint8Array {
  const views = parts.map((part) => {
    if (part instanceof Bytes) return part.bytes;
    return ArrayBuffer.isView(part)
      ? new Uint8Array(part.buffer, part.byteOffset, part.byteLength)
      : new Uint8Array(part);
  });
  return new Uint8Array(buffers().concat(views));
}

const byUrl = perLife(() => new Map<string, unknown[]>());

export const blobBinding = (): object => ({
  createBlob: (parts: Part[]) => new Bytes(joined(parts)),
  concat: (parts: Part[]) => joined(parts).buffer,
  createBlobFromFilePath(path: string): object {
    const bytes = new Uint8Array(required('fs').readFileSync(path));
    return [new Bytes(bytes), bytes.length];
  },
  storeDataObject: (id: string, ...stored: unknown[]) => void byUrl().set(id, stored),
  getDataObject: (id: string) => byUrl().get(id),
  revokeObjectURL: (url: string) => void byUrl().delete(url.replace('blob:nodedata:', '')),
});
