/** Bytes that wait to be read, from a pipe or a stream socket. */
export class ByteQueue {
  length = 0;
  private readonly parts: Uint8Array[] = [];

  push(bytes: Uint8Array): void {
    if (bytes.length > 0) this.parts.push(bytes);
    this.length += bytes.length;
  }

  peek(lengthMax: number): Uint8Array {
    const length = Math.min(lengthMax, this.length);
    const [first] = this.parts;
    return first !== undefined && first.length >= length
      ? first.subarray(0, length)
      : Buffer.concat(this.parts, length);
  }

  take(lengthMax: number): Uint8Array {
    const { parts } = this;
    const bytes = this.peek(lengthMax);
    let left = bytes.length;
    while (left > 0 && parts[0]!.length <= left) left -= parts.shift()!.length;
    if (left > 0) parts[0] = parts[0]!.subarray(left);
    this.length -= bytes.length;
    return bytes;
  }
}
