/**
 * A sign is something that has happened around a stall, a divergence or a wrong answer. The signs that set a failure
 * apart from passing runs are its witness. Accepted failures store these words, so they must not change.
 */
import { messageDigest } from './message-digest.ts';

/** With this setting, a run lists every sign that a failure of it could have had. */
export const LISTS_SIGNS = 'listsSigns';

const HEADS = {
  keepsPrinting: 'a node keeps printing: ',
  keepsAnswering: 'clients keep getting: ',
  printsMeanwhile: 'the node that answers prints: ',
  printedBefore: 'a node has printed: ',
  faultAtPlace: 'it comes after ',
  faultMeanwhile: 'the answer comes during or just after ',
  role: 'the answer comes from ',
} as const;

export type SignKind = keyof typeof HEADS;

const QUOTING: readonly SignKind[] = ['keepsPrinting', 'keepsAnswering', 'printsMeanwhile', 'printedBefore'];

export const writeSign = (kind: SignKind, what: string): string => HEADS[kind] + what;

/** The kind is undefined for a text that is no sign. */
export function readSign(sign: string): { readonly kind: SignKind | undefined; readonly what: string } {
  const kind = (Object.keys(HEADS) as SignKind[]).find((each) => sign.startsWith(HEADS[each]));
  return { kind, what: sign.slice(kind === undefined ? 0 : HEADS[kind].length) };
}

/** Signs are compared in this form, which has a digest in the place of a program's text. */
export function digestedSign(sign: string): string {
  const { kind, what } = readSign(sign);
  return kind !== undefined && QUOTING.includes(kind) ? writeSign(kind, messageDigest(what)) : sign;
}

/** Only a stall has such a sign. */
export const isOfStall = (sign: string): boolean =>
  sign.startsWith(HEADS.keepsPrinting) || sign.startsWith(HEADS.keepsAnswering);
