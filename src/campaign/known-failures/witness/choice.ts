/** Chooses the witness of a failure: signs that its failing runs have, and that passing runs seldom have. */
import { kindOfLine } from '../../../plan/line-kinds.ts';
import { digestedSign, readSign, type SignKind } from '../../../plan/signs.ts';

/** The digests of the signs of one run. */
export type RunSigns = ReadonlySet<string>;

/** The closer a sign is to the failure, the less likely it is that another bug has it by chance. So the closest come first. */
const RANKS: readonly (readonly SignKind[])[] = [
  ['keepsPrinting', 'keepsAnswering', 'printsMeanwhile'],
  ['printedBefore'],
  ['faultAtPlace', 'faultMeanwhile'],
];

/** A bug does no harm every time that its code runs, so some passing runs may have its witness too. */
const PASSING_SHARE_MAX = 1 / 5;
/** A user knows more than the runs show, but what nearly every run has tells no bug from another. */
export const NAMED_SHARE_MAX = 3 / 4;
/** Fewer runs do not show what is usual. */
export const PASSING_MIN = 5;

const isOf = (sign: string, kinds: readonly SignKind[]): boolean => kinds.includes(readSign(sign).kind!);
const ranked = (signs: readonly string[]): string[][] =>
  RANKS.map((kinds) => signs.filter((sign) => isOf(sign, kinds)));

/** A role only narrows a witness, and is none by itself. */
export const candidatesAmong = (signs: readonly string[]): string[] => ranked(signs).flat();

export const isOfFaults = (witness: readonly string[]): boolean => witness.some((sign) => isOf(sign, RANKS.at(-1)!));

export function runsWith(witness: readonly string[], runs: readonly RunSigns[]): number {
  const digests = witness.map(digestedSign);
  return runs.filter((signs) => digests.every((digest) => signs.has(digest))).length;
}

/** `common` has the signs of all failing runs. The result is empty if none of them is rare enough. */
export function chosenWitness(common: readonly string[], passing: readonly RunSigns[]): string[] {
  const count = (sign: string): number => runsWith([sign], passing);
  const roles = common.filter((sign) => isOf(sign, ['role']));
  for (const signs of ranked(common)) {
    const least = Math.min(...signs.map(count));
    // Two loops may differ in only one of their lines, so a stall is known by all that are not routine.
    const isOfLoop = (sign: string): boolean => isOf(sign, ['keepsPrinting']) && count(sign) < passing.length;
    const witness = signs.filter((sign) => count(sign) === least || isOfLoop(sign));
    if (witness.length > 0 && runsWith(witness, passing) <= PASSING_SHARE_MAX * passing.length)
      return [...witness, ...roles];
  }
  return [];
}

/** The closest signs that contain the user's text. That may be a whole line, with its time and numbers. */
export function namedWitness(signs: readonly string[], text: string): string[] {
  const wanted = [text, kindOfLine(text)].filter(Boolean).map((each) => each.toLowerCase());
  const isMeant = (sign: string): boolean =>
    sign === text || wanted.some((each) => readSign(sign).what.toLowerCase().includes(each));
  return ranked(signs.filter(isMeant)).find(({ length }) => length > 0) ?? [];
}
