import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';

/** Lines of a stream; there is no terminal. */
class Interface extends EventEmitter {
  readonly input: Readable;
  closed = false;

  constructor(input: Readable) {
    super();
    this.input = input;
    const decoder = new StringDecoder();
    let rest = '';
    input.on('data', (chunk) => {
      const lines = (rest + decoder.write(chunk)).split(/\r?\n/);
      rest = lines.pop() as string;
      if (!this.closed) for (const line of lines) this.emit('line', line);
    });
    input.on('error', (error) => this.emit('error', error));
    input.on('end', () => {
      if (rest !== '' && !this.closed) this.emit('line', rest);
      this.close();
    });
  }

  pause(): void {
    this.input.pause();
  }

  resume(): void {
    this.input.resume();
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.pause();
    this.emit('close');
  }

  [Symbol.asyncIterator](): AsyncIterator<string> {
    const lines = new Readable({ objectMode: true, read() {} }).on('error', () => {});
    this.on('line', (line) => lines.push(line));
    this.on('close', () => lines.push(null));
    this.on('error', (error) => lines.destroy(error));
    return lines[Symbol.asyncIterator]();
  }
}

export function createInterface(options: Readable | { input: Readable }): Interface {
  return new Interface('input' in options ? options.input : options);
}
