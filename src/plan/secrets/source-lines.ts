/** A line of source tells failures apart. It may hold a secret, so published files only refer to it. */

const isLineReference = (code: string): boolean => /^<line [\da-f]{4}>$/.test(code);

/** What a formatter leaves of a line. */
export const unformatted = (code: string): string => code.replace(/[\s;]|,$/g, '').replace(/["`]/g, "'");

/** The upper half of FNV-1a. Accepted failures store it, so it must never change. */
export function digestOf(text: string): string {
  const whole = Buffer.from(text).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5);
  return (whole >>> 16).toString(16).padStart(4, '0');
}

/** Takes the place of a line of source. It is enough to tell the lines of a file apart, and too little to confirm a guess. */
export const lineReference = (code: string): string =>
  isLineReference(code) ? code : `<line ${digestOf(unformatted(code))}>`;

export const isSameLine = (one: string, other: string): boolean =>
  [one, other].some(isLineReference)
    ? lineReference(one) === lineReference(other)
    : unformatted(one) === unformatted(other);

export const withoutSourceLine = <Key extends { readonly code?: string | undefined }>(key: Key): Key =>
  key.code === undefined ? key : { ...key, code: lineReference(key.code) };
