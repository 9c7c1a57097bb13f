/** The details of a user's own check are its whole explanation, so a cut must keep the place where two of them differ. */
import { cut } from './words.ts';

export type Detail = readonly [name: string, text: string];

/** What fits into the two lines that the short screen has for a fact. */
const LINE_MAX = 160;
const CONTEXT = 30;

function sharedLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length++;
  return length;
}

/** One line for each. Those that begin most alike come first, such as what was got and what was wanted. */
export function detailLines(details: readonly Detail[]): string[] {
  const lines = details.map(([name, text]) => {
    const shared = Math.max(0, ...details.map(([, other]) => (other === text ? 0 : sharedLength(text, other))));
    const hidesDifference = name.length + shared + CONTEXT > LINE_MAX;
    return { shared, line: cut(`${name}: ${hidesDifference ? `...${text.slice(shared - CONTEXT)}` : text}`, LINE_MAX) };
  });
  return lines.sort((one, other) => other.shared - one.shared).map(({ line }) => line);
}
