/** System calls as text, in the manner of `strace -f -y`. */

import { isUtf8 } from 'node:buffer';
import { maySplitSecret } from '../../plan/secrets/masking.ts';
import { ERRNO } from './abi.ts';
import { NO_RESULT } from './calls/call.ts';
import type { Descriptors } from './files/descriptors.ts';
import { AT_FDCWD } from './files/paths.ts';
import { AF } from './net/addresses.ts';
import { readLong } from './struct.ts';
import type { Memory } from './tracing/memory.ts';

/** Who makes a call, and what its pointers and descriptors refer to. */
interface View {
  readonly tid: number;
  readonly memory: Memory;
  readonly files: Pick<Descriptors, 'find'>;
}

/** Longer data is left out whole. A cut could split a secret, whose halves would then not be masked. */
const DATA_BYTES_MAX = 1_024;
/** A key that the config does not declare is no known secret, and a piece from its middle looks like any other data. */
const KEY_FILE = /(\.(key|pem|p8|p12|pfx|jks|keystore)|\/id_(rsa|ecdsa|ed25519))$/;
const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '"': '\\"', '\\': '\\\\' };
/** Some numbers have two names, and the first is the usual one. */
const ERROR_NAMES = new Map(
  Object.entries(ERRNO)
    .map(([name, errno]): [number, string] => [errno, name])
    .reverse(),
);

export const errorName = (errno: number): string => ERROR_NAMES.get(errno) ?? `${errno}`;
const hex = (value: number): string => `0x${value.toString(16)}`;

/** Letters in UTF-8 stay as they are, so that a secret which has some is still recognised and masked. */
export function quoted(bytes: Buffer): string {
  const escaped = (part: string): string => {
    const raw = Buffer.from(part, 'latin1');
    if (isUtf8(raw) && /^[^\p{C}"\\]$/u.test(raw.toString())) return raw.toString();
    return ESCAPES[part] ?? [...raw].map((byte) => `\\${byte.toString(8)}`).join('');
  };
  return `"${bytes.toString('latin1').replace(/[\xc2-\xf4][\x80-\xbf]{1,3}|[^ -~]|["\\]/g, escaped)}"`;
}

const untilNul = (bytes: Buffer): Buffer => (bytes.includes(0) ? bytes.subarray(0, bytes.indexOf(0)) : bytes);

function dataText({ memory }: View, at: number, length: number): string {
  if (length < 0 || length > DATA_BYTES_MAX) return hex(at);
  const data = memory.peek(at, length);
  const text = data.toString();
  return maySplitSecret(text) || text.includes('PRIVATE KEY') ? hex(at) : quoted(data);
}

function pointerText(view: View, kind: string, at: number, next: number): string {
  const peek = (length: number): Buffer => Buffer.concat([view.memory.peek(at, length)], length);
  if (at === 0) return 'NULL';
  if (kind === 's') return quoted(untilNul(peek(DATA_BYTES_MAX)));
  if (kind === 'b') return dataText(view, at, next);
  if (kind === 't') return `{tv_sec=${readLong(peek(16), 0)}, tv_nsec=${readLong(peek(16), 8)}}`;
  if (kind !== 'a') return hex(at);
  const address = peek(110);
  return address[0] === AF.INET
    ? `{${address.subarray(4, 8).join('.')}:${address.readUInt16BE(2)}}`
    : quoted(untilNul(address.subarray(2)));
}

function argumentText(view: View, kind: string, value: number, next: number): string {
  if (kind === 'i' || kind === 'n') return `${value}`;
  if (kind === 'x') return hex(value >>> 0);
  if (kind !== 'f') return pointerText(view, kind, value, next);
  const file = view.files.find(value);
  return value === AT_FDCWD ? 'AT_FDCWD' : file === undefined ? `${value}` : `${value}<${file.name}>`;
}

/** The path that a call names, or ''. */
export function pathIn({ memory }: Pick<View, 'memory'>, kinds: string, valueAt: (index: number) => number): string {
  const index = kinds.indexOf('s');
  return index < 0 ? '' : untilNul(memory.peek(valueAt(index), DATA_BYTES_MAX)).toString();
}

/** Reads the arguments of a call as it begins. Returns what completes the line when the call has ended. */
export function describe(
  view: View,
  name: string,
  kinds: string,
  values: readonly number[],
  more: readonly string[] = [],
): (result: number) => string {
  const isKey = kinds[0] === 'f' && KEY_FILE.test(view.files.find(values[0]!)?.name ?? '');
  const shown = isKey ? kinds.replace(/[bo]/g, 'p') : kinds;
  const texts = values.map((value, index) => argumentText(view, shown[index]!, value, values[index + 1] ?? 0));
  return (result) => {
    const output = shown.indexOf('o');
    if (output >= 0) texts[output] = dataText(view, values[output]!, result);
    const ending =
      result === NO_RESULT ? '?' : result < 0 ? `-1 ${errorName(-result)}` : name === 'mmap' ? hex(result) : result;
    return `[${view.tid}] ${name}(${[...texts, ...more].join(', ')}) = ${ending}`;
  };
}

export function unfinished(line: (result: number) => string): string {
  return line(NO_RESULT).replace(/= \?$/, '<unfinished ...>');
}
