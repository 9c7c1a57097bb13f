/** Takes the place of a message in what is stored for git or published. Users' files have this form, so it must never change. */
import { digestOf } from './secrets/source-lines.ts';

/** The name of a signal is no text of the program's, and says what kind of crash it is. */
const SIGNAL = /^SIG(SEGV|BUS|FPE|ABRT|ILL|TRAP|PIPE|KILL)\b ?/;

/** 16 bits tell the messages of one place apart, and are too few to confirm a guess. As letters, they outlast `messageOf`. */
export const tagOf = (text: string): string =>
  [...digestOf(text)].map((digit) => 'abcdefghijklmnop'[Number.parseInt(digit, 16)]).join('');

const isDigest = (text: string): boolean => /^\[withheld:[a-p]{4}\]$/.test(text.replace(SIGNAL, ''));

/** A digest stays as it is. */
export function messageDigest(message: string): string {
  const [signal = ''] = SIGNAL.exec(message) ?? [];
  return message === signal || isDigest(message) ? message : `${signal}[withheld:${tagOf(message)}]`;
}

/** Either of them may be a digest. */
export const areOneMessage = (one: string, other: string): boolean =>
  isDigest(one) || isDigest(other) ? messageDigest(one) === messageDigest(other) : one === other;
