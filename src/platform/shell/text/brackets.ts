/** The index of the bracket that closes the one at `from`, or the length of the text. */
export function closingBracket(text: string, from: number): number {
  const open = text[from]!;
  const close = ')]}'['([{'.indexOf(open)];
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    if (text[at] === open) depth++;
    else if (text[at] === close && --depth === 0) return at;
  }
  return text.length;
}
