/** The state that all parts of the hook share. */
import { appendFileSync } from 'node:fs';
import { threadId } from 'node:worker_threads';
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { HOOK_VARIABLE, type HookSettings, type Seen } from '../events.ts';

export const settings: HookSettings = JSON.parse(process.env[HOOK_VARIABLE] ?? '{}');

/** Test runners have workers in processes and in threads. Each writes a file of its own. */
export const WORKER = `${process.pid}-${threadId}`;

// Tests replace these with fake timers and mocks.
const [append, monotonic] = [appendFileSync, process.hrtime.bigint];
export const unixMs = Date.now;
export const nowUs = (): number => Number(monotonic() / 1_000n);

/** It writes at once, because a server is usually ended by a signal. */
export function log(event: Seen): void {
  try {
    append(`${settings.folder}/${WORKER}.jsonl`, `${JSON.stringify(event)}\n`);
  } catch {
    // This process has outlived `record`, which has removed the folder.
  }
}

const logged = new Set<string>();

export function logOnce(event: Seen): void {
  const key = JSON.stringify(event);
  if (!logged.has(key)) log(event);
  logged.add(key);
}

/** An error of the hook must never change what the recorded program does. */
export function guarded<Args extends unknown[]>(action: (...args: Args) => unknown): (...args: Args) => void {
  return (...args) => {
    try {
      action(...args);
    } catch (error) {
      logOnce({ kind: 'problem', text: `The hook missed something: ${error}` });
    }
  };
}

/** Calls `before` with the receiver and the arguments, and then the method itself. */
export function observe<Owner extends object>(
  owner: Owner,
  method: string,
  before: (self: Owner, args: unknown[]) => void,
): void {
  const [original, look] = [Reflect.get(owner, method) as (...args: unknown[]) => unknown, guarded(before)];
  Reflect.set(owner, method, function (this: Owner, ...args: unknown[]): unknown {
    look(this, args);
    return original.apply(this, args);
  });
}

/** The bytes of the arguments of `write`, `end` or `push`. */
export function bytesOf([chunk, encoding]: unknown[]): Buffer {
  if (typeof chunk === 'string')
    return Buffer.from(chunk, typeof encoding === 'string' && Buffer.isEncoding(encoding) ? encoding : 'utf8');
  return Buffer.from(ArrayBuffer.isView(chunk) ? (chunk as Uint8Array) : []);
}

/** Downloads and uploads beyond this are cut off. */
const BODY_BYTES_MAX = 8 << 20;

/** Collects what passes through these methods, without reading the stream. */
export function tap(stream: object, ...methods: string[]): Buffer[] {
  const chunks: Buffer[] = [];
  let [depth, size] = [0, 0];
  for (const method of methods) {
    const original = Reflect.get(stream, method) as (...args: unknown[]) => unknown;
    Reflect.set(stream, method, function (this: object, ...args: unknown[]): unknown {
      // Some `end` methods call `write` with the same bytes.
      if (depth++ === 0 && size < BODY_BYTES_MAX) size += chunks[chunks.push(bytesOf(args)) - 1]!.length;
      try {
        return original.apply(this, args);
      } finally {
        depth--;
      }
    });
  }
  return chunks;
}

export function textOf(chunks: readonly Buffer[], encoding: string | undefined): string {
  const bytes = Buffer.concat(chunks);
  try {
    return String(!encoding ? bytes : encoding === 'br' ? brotliDecompressSync(bytes) : unzipSync(bytes));
  } catch {
    return String(bytes);
  }
}
