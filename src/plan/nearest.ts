import { distance as editDistance } from 'fastest-levenshtein';

/** The name among `known` that a mistyped one was probably meant to be; undefined when none is near. */
export function nearest(typed: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.max(2, Math.floor(typed.length / 3)) + 1;
  for (const name of known) {
    const distance = editDistance(typed.toLowerCase(), name.toLowerCase());
    if (distance < bestDistance) {
      best = name;
      bestDistance = distance;
    }
  }
  return best ?? sameBeginning(typed, known);
}

/** `latencyMs` is far from `latencyUsMin` by edits, and still means it. */
function sameBeginning(typed: string, known: readonly string[]): string | undefined {
  for (let length = typed.length; length >= Math.max(4, typed.length * 0.75); length--) {
    const found = known.find((name) => name.startsWith(typed.slice(0, length)));
    if (found !== undefined) return found;
  }
  return undefined;
}
