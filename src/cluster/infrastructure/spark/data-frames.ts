/** What a data frame holds: a query of the catalog's tables, or of the server at a JDBC address. */
export interface Reading {
  readonly sql: string;
  readonly url?: string;
}

type Step = readonly [method: string, ...texts: string[]];

/** Reads `spark. ... .show()`, a chain of calls whose arguments are plain strings. null for any other Scala. */
export function readingOf(expression: string): Reading | null {
  const steps: Step[] = [];
  const rest = expression.replace(/\s*\.(\w+)(?:\(((?:"[^"]*"|[\s,])*)\))?/g, (_all, method: string, texts = '') => {
    steps.push([
      method,
      ...String(texts)
        .split('"')
        .filter((_, at) => at % 2 === 1),
    ]);
    return '';
  });
  if (rest !== 'spark') return null;
  const shape = steps.map(([method, first]) => (method === 'format' ? first : method)).join(' ');
  if (/^(sql|(read )?table)( where| filter| groupBy count)*( select)? show$/.test(shape))
    return { sql: steps.reduce(extended, '') };
  if (!/^read jdbc( option)+ load show$/.test(shape)) return null;
  const [url, sql] = ['url', 'query'].map((name) => steps.findLast((step) => step[1] === name)?.[2]);
  return url === undefined || sql === undefined ? null : { url, sql };
}

/** Conditions stay on the level of their table where they can: a subquery forgets for how many rows a row stands. */
function extended(sql: string, [method, ...texts]: Step): string {
  const list = texts.join(', ');
  const from = /^SELECT \* (FROM [\w.]+ WHERE true.*)/s.exec(sql)?.[1] ?? `FROM (${sql}) AS frame WHERE true`;
  if (method === 'sql') return list;
  if (method === 'table') return `SELECT * FROM ${list} WHERE true`;
  if (method === 'select') return `SELECT ${list} ${from}`;
  if (method === 'groupBy') return `SELECT ${list}, count(*) ${from} GROUP BY ${list}`;
  return method === 'where' || method === 'filter' ? `SELECT * ${from} AND (${list})` : sql;
}
