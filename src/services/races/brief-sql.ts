/** Shortens a statement for the steps of a finding. It stays valid SQL, and keeps its conditions and the columns that matter. */

/** A shorter statement is shown whole. */
const LENGTH_MAX = 100;
const ITEMS_MAX = 4;
const TOKEN = /'(?:[^']|'')*'|"[^"]*"|`[^`]*`|\w+|\s+|./g;
const OMITTED = ' /* ... */';

/** Splits at the separators that are outside quotes and brackets. */
function split(sql: string, separator: RegExp): string[] {
  const parts = [''];
  let depth = 0;
  for (const [token] of sql.matchAll(TOKEN)) {
    depth += Number(token === '(' || token === '[') - Number(token === ')' || token === ']');
    if (depth === 0 && separator.test(token)) parts.push(token === ',' ? '' : token);
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim()).filter(Boolean);
}

/** The same items of each list. The first list decides: computed values and the wanted columns stay. */
function shortLists(lists: readonly string[], wanted: readonly string[]): string[] {
  const all = lists.map((list) => split(list, /^,$/));
  const names = all[0]!;
  const matters = (item: string): boolean =>
    item.includes('(') || item.split(/\W+/).some((word) => wanted.includes(word));
  const kept = [...names.keys()]
    .filter((at) => matters(names[at]!) || /^DISTINCT\b/i.test(names[at]!))
    .slice(0, ITEMS_MAX);
  if (names.length <= ITEMS_MAX || all.some(({ length }) => length !== names.length)) return [...lists];
  return all.map((items) => (kept.length === 0 ? [0] : kept).map((at) => items[at]).join(', ') + OMITTED);
}

export function briefSql(sql: string, wanted: readonly string[]): string {
  if (sql.length <= LENGTH_MAX) return sql;
  const clauses = split(sql, /^(SELECT|FROM|SET|WHERE|RETURNING|ON|ORDER|GROUP|LIMIT|UNION)$/i).map((clause) => {
    const [, keyword, list] = /^(SELECT|SET|RETURNING) (.+)$/is.exec(clause) ?? [];
    if (list !== undefined) return `${keyword} ${shortLists([list], /^R/i.test(keyword!) ? [] : wanted)[0]}`;
    const [, head, names, rows] = /^(INSERT [^(]+)\(([^()]+)\) ?VALUES ?(\(.*\));?$/is.exec(clause) ?? [];
    if (rows === undefined) return clause;
    const [columns, ...values] = shortLists([names!, ...split(rows, /^,$/).map((row) => row.slice(1, -1))], wanted);
    return `${head}(${columns}) VALUES ${values.map((row) => `(${row})`).join(', ')}`;
  });
  return clauses.join(' ');
}
