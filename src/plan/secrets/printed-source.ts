/** Python and Node read a program's source to quote it in an error. This finds those quotes in what a program prints. */

/** Node ends the first line of a failed `assert.ok` with these words, and the expression follows. */
const FALSY = 'evaluated to a falsy value:';

/** The mask of an expression, and what the key of a failure keeps of that mask. */
const MASKED = /<secret:source|[a-p]{4}(?![\w.(])/;

/** The expression, where a logger or a crash has put it in the same line. It ends at the next line break. */
export const FALSY_EXPRESSION = new RegExp(
  String.raw`(${FALSY}(?:\s|\\n)+)(?!\\n|${MASKED.source})(\S.*?)(?=\\n|$)`,
  'gm',
);

/** Python indents source below a frame or a warning. The frames of its own library have none of the user's. */
const PYTHON_PLACE = /^[\s|]*File \\?"(?!.*\/python3[.\d]*\/(?!\w+-packages)).*", line \d+|\.py:\d+: \w+Warning: /;
/** Node begins the report of an uncaught error with its place, and the line at that place follows. */
const NODE_PLACE = /^(file:\/\/)?\/\S+\.[cm]?[jt]s:\d+$/;
/** A long statement takes several lines, and Python puts a line of markers below each. */
const QUOTE_LINES_MAX = 12;

/** Python draws bars beside the tracebacks of a group of exceptions. */
const INDENT = /^[\s|]*/;
const depthOf = (line: string): number => INDENT.exec(line)![0].length;

function isOfPython(line: string, above: readonly string[]): boolean {
  let depth = depthOf(line);
  for (const each of above.toReversed()) {
    if (depthOf(each) >= depth) continue;
    if (PYTHON_PLACE.test(each)) return true;
    depth = depthOf(each);
  }
  return false;
}

/** The expression stands between two empty lines. */
const isOfAssertion = (above: readonly string[]): boolean => above[above.lastIndexOf('') - 1]?.endsWith(FALSY) === true;

function isQuote(lines: readonly string[], at: number): boolean {
  const line = lines[at]!;
  if (NODE_PLACE.test(lines[at - 1] ?? '')) return true;
  if (depthOf(line) === 0) return false;
  const above = lines.slice(Math.max(0, at - QUOTE_LINES_MAX), at);
  return isOfPython(line, above) || isOfAssertion(above);
}

/** The source in the last line of a log. A line of JSON may hold a whole traceback. */
export function sourceAtEndOf(log: readonly string[]): string[] {
  const last = log.at(-1) ?? '';
  const quotes = isQuote(log, log.length - 1) ? [last] : last.split('\\n').filter((_, at, parts) => isQuote(parts, at));
  return quotes.map((quote) => quote.replace(INDENT, '').trimEnd()).filter((quote) => /\w/.test(quote));
}
