/** Reads JSON as the SDKs of Antithesis write it: with integers of 64 bits, and with words for numbers that are not finite. */

const STRING_OR_WORD = /"[^"\\]*(?:\\.[^"\\]*)*"|[\w.+-]+/g;
/** As Python and the streams of C++ print them. */
const NOT_FINITE = /^-?(nan|inf|infinity)$/i;
/** These go before the text of a string and of a number, while both are kept as strings. */
const STRING_TAG = 's';
const NUMBER_TAG = 'n';

/** The SDK for C++ escapes only quotes and backslashes. */
function withEscapes(literal: string): string {
  return literal.replace(/\p{Cc}/gu, (letter) => JSON.stringify(letter).slice(1, -1));
}

/** Throws if the text is not JSON. A number that is not finite becomes null. */
export function parseSdkJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return JSON.parse(text.replace(STRING_OR_WORD, (token) => (NOT_FINITE.test(token) ? 'null' : withEscapes(token))));
  }
}

function tagged(token: string): string {
  if (token.startsWith('"')) return `"${STRING_TAG}${withEscapes(token.slice(1))}`;
  return token === 'null' ? token : `"${NUMBER_TAG}${token}"`;
}

function untagged(token: string): string {
  if (token.startsWith(`"${STRING_TAG}`)) return `"${token.slice(2)}`;
  return token === 'null' ? token : token.slice(2, -1);
}

/** The value under these keys as compact JSON, with every number as it was written. A missing value is `{}`. */
export function textAsWritten(text: string, keys: readonly string[]): string {
  let value = JSON.parse(text.replace(STRING_OR_WORD, tagged));
  for (const key of keys) value = value?.[STRING_TAG + key];
  return JSON.stringify(value ?? {}).replace(STRING_OR_WORD, untagged);
}
