/**
 * Shortens a statement for the steps of a finding. It stays valid SQL, and keeps its conditions and the columns that matter.
 * This works on tokens, because a parser would have to know three dialects and would rewrite the user's text.
 */

/** A shorter statement is shown whole. */
const LENGTH_MAX = 100;
const ITEMS_MAX = 4;
const OMITTED = ' /* ... */';
/** MySQL's drivers escape a quote with a backslash, whereas a standard string may end with one. */
const STRING = String.raw`'(?:[^'\\]|''|\\.)*'(?![\w'])|'(?:[^']|'')*'`;
const TOKEN = new RegExp(
  String.raw`${STRING}|"[^"]*"|\`[^\`]*\`|/\*.*?\*/|\(\d+ bytes\)|DISTINCT FROM|[\w.]+|.`,
  'gis',
);
const CLAUSE = /^(SELECT|FROM|INTO|SET|WHERE|RETURNING|ON|ORDER|GROUP|LIMIT|;)$/i;
/** These rely on the number or the order of the selected columns. */
const NEEDS_ALL_COLUMNS = /\b(UNION|INTERSECT|EXCEPT|INSERT|REPLACE INTO|WITH)\b|\bBY (.*, ?)?\d/i;

/** Splits before the separators that are outside quotes and brackets. */
function split(sql: string, separator: RegExp): string[] {
  const parts = [''];
  let depth = 0;
  for (const [token] of sql.matchAll(TOKEN)) {
    depth -= Number(token === ')' || token === ']');
    if (depth === 0 && separator.test(token)) parts.push(token === ',' ? '' : token);
    else parts[parts.length - 1] += token;
    depth += Number(token === '(' || token === '[');
  }
  return parts.map((part) => part.trim()).filter(Boolean);
}

const itemsOf = (list: string): string[] => split(list, /^,$/);
const wordsOf = (sql: string): string[] => sql.match(/\w+/g) ?? [];

/** The positions of the items that stay: those that are needed, and the first of the wanted columns. */
function keptOf(items: readonly string[], wanted: readonly string[], isNeeded?: (item: string) => boolean): number[] {
  const all = [...items.keys()];
  if (items.length <= ITEMS_MAX) return all;
  const named = new Set(wanted.flatMap((column) => all.find((at) => wordsOf(items[at]!).includes(column)) ?? []));
  const kept = [...all.filter((at) => isNeeded?.(items[at]!)), ...[...named].slice(0, ITEMS_MAX)];
  return kept.length === 0 ? [0] : kept;
}

function listOf(items: readonly string[], kept: readonly number[]): string {
  const shown = items.filter((_, at) => kept.includes(at));
  return shown.join(', ') + (shown.length < items.length ? OMITTED : '');
}

function briefInsert(clause: string, wanted: readonly string[]): string {
  const [, head, names, values] = /^(INTO [^(]+)\(([^()]+)\) ?VALUES ?(\(.*\))$/is.exec(clause) ?? [];
  if (values === undefined) return clause;
  const columns = itemsOf(names!);
  const rows = itemsOf(values).map((row) => itemsOf(row.slice(1, -1)));
  if (rows.some(({ length }) => length !== columns.length)) return clause;
  const kept = keptOf(columns, wanted);
  const shortRows = rows.map((row) => `(${listOf(row, kept)})`);
  return `${head}(${listOf(columns, kept)}) VALUES ${listOf(shortRows, [...Array(ITEMS_MAX).keys()])}`;
}

/** `around` is the rest of the whole statement, which may refer to the columns that this clause selects. */
function briefClause(clause: string, wanted: readonly string[], around: string): string {
  if (/^FROM \( ?SELECT\b/i.test(clause)) {
    const [, derived, ...rest] = split(clause, /^[()]$/);
    return `FROM (${briefQuery(derived!.slice(1), wanted, `${around} ${rest}`)}${rest.join(' ')}`;
  }
  const [, keyword = '', list] = /^(SELECT|SET|RETURNING) (.+)$/is.exec(clause) ?? [];
  if (list === undefined) return briefInsert(clause, wanted);
  const items = itemsOf(list);
  if (/^R/i.test(keyword)) return `${keyword} ${listOf(items, keptOf(items, []))}`;
  if (/^SELECT/i.test(keyword) && NEEDS_ALL_COLUMNS.test(around)) return clause;
  const used = wordsOf(around);
  const isNeeded = (item: string): boolean => /\(|^DISTINCT\b/i.test(item) || used.includes(wordsOf(item).at(-1)!);
  return `${keyword} ${listOf(items, keptOf(items, wanted, isNeeded))}`;
}

function briefQuery(sql: string, wanted: readonly string[], outer: string): string {
  const clauses = split(sql, CLAUSE);
  return clauses
    .map((clause, at) => briefClause(clause, wanted, `${outer} ${clauses.toSpliced(at, 1).join(' ')}`))
    .join(' ');
}

/** PostgreSQL gets parameters without their types, so a text of digits looks like a number unless it is among `texts`. */
function literalText(token: string, before: string, texts: readonly string[]): string {
  const isText = /^\d+$/.test(token) && /[=(,] ?$/.test(before) && texts.includes(token);
  if (isText || /^\(\d+ bytes\)$/.test(token)) return `'${token}'`;
  // The cut must not fall into an escape sequence, and a hexadecimal literal cannot have dots.
  const isLong = token.length > LENGTH_MAX && !/x$/i.test(before);
  return isLong ? token.replace(/^('(?:[^'\\]|''|\\.){40}).*/su, "$1...'") : token;
}

/** `wanted` are the columns that matter, the most important first. `texts` are values that the data holds as text. */
export function briefSql(sql: string, wanted: readonly string[], texts: readonly string[] = []): string {
  const whole = sql.replace(TOKEN, (token, at: number) => literalText(token, sql.substring(at - 2, at), texts));
  return whole.length <= LENGTH_MAX ? whole : briefQuery(whole.replace(/;$/, ''), wanted, '');
}
