/** A line of source tells failures apart. It may hold a secret, so published files only refer to it. */
import { withoutValues } from '../messages.ts';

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

/** Node ends the first line of a failed `assert.ok` with these words, and the expression follows. */
const FALSY_EXPRESSION =
  /(evaluated to a falsy value:(?:\s|\\n)+)(?!\\n|<secret:source|[a-p]{4}(?![\w.(]))(\S.*?)(?=\\n|$)/gm;
/** The `detail` of an accepted failure has 120 characters, of which Node's own words about an assertion take 75. */
const EXPRESSION_LENGTH_KEPT = 45;

/** The digest in letters, because the key of a failure leaves out all words with digits. */
export const lettersOf = (text: string): string =>
  digestOf(text).replace(/./g, (digit) => 'abcdefghijklmnop'[Number.parseInt(digit, 16)]!);

/** Masks the expression of a failed assertion as 0.7.0 did, whose accepted failures have that mask. */
export const withoutExpression = (text: string): string =>
  text.replace(FALSY_EXPRESSION, (_, head: string, expression: string) => {
    const kept = withoutValues(expression).slice(0, EXPRESSION_LENGTH_KEPT);
    const words = kept.match(/(?<![a-z\d])[a-z]+(?![a-z\d])/gi)?.join(' ');
    return `${head}<secret:source${words === undefined ? '' : `--${lettersOf(words)}`}>`;
  });

export const isSameLine = (one: string, other: string): boolean =>
  [one, other].some(isLineReference)
    ? lineReference(one) === lineReference(other)
    : unformatted(one) === unformatted(other);

export const withoutSourceLine = <Key extends { readonly code?: string | undefined }>(key: Key): Key =>
  key.code === undefined ? key : { ...key, code: lineReference(key.code) };
