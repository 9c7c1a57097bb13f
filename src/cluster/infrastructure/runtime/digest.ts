import { hi32 } from '../../../sim/mix.ts';

/** Tell values of different types apart. */
const KIND = { false: 1, true: 2, null: 3, absent: 4, fraction: 5, text: 6, list: 7, record: 8 } as const;

function fold(digest: number, word: number): number {
  const product = Math.imul(digest ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

function foldText(digest: number, text: string): number {
  const { length } = text;
  let at = length & 1;
  digest = fold(digest + KIND.text, at === 0 ? length : length ^ (text.charCodeAt(0) << 16));
  for (; at < length; at += 2) digest = fold(digest, text.charCodeAt(at) | (text.charCodeAt(at + 1) << 16));
  return digest;
}

/**
 * Folds every value of a call's body into 32 bits for the trace hash (R24a). The names of fields are left out: the
 * method implies them. Fields come in the order that JSON.stringify has, which the language fixes.
 */
export function digestOf(digest: number, value: unknown): number {
  if (typeof value === 'string') return foldText(digest, value);
  if (typeof value === 'number') {
    if ((value | 0) === value) return fold(digest, value);
    if (Number.isSafeInteger(value)) return fold(fold(digest, value), hi32(value));
    return foldText(digest + KIND.fraction, String(value));
  }
  if (typeof value === 'boolean') return fold(digest + (value ? KIND.true : KIND.false), -1);
  if (typeof value !== 'object' || value === null) return fold(digest + (value === null ? KIND.null : KIND.absent), -1);
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) digest = digestOf(digest, value[at]);
    return fold(digest + KIND.list, value.length);
  }
  if (value instanceof Map || value instanceof Set) return digestOf(digest, [...value]);
  // biome-ignore lint/suspicious/noForIn: bodies are plain records, and this walk makes no array of their values.
  for (const name in value) digest = digestOf(digest, (value as Record<string, unknown>)[name]);
  return fold(digest + KIND.record, -1);
}
