import { stream } from '../../../../src/sim/random.ts';

/**
 * A grammar of the subset: `<name>` stands for one of that rule's lines. The first two lines of a rule lead to an end.
 * Whatever is selected is sorted by all its columns, since SQL leaves any other order open.
 */
// biome-ignore format: alternatives stand side by side
const RULES: Readonly<Record<string, readonly string[]>> = {
  statement: ['<query>', '<query>', '<query>', '<insert>', '<insert>', '<change>', '<query>', '<rare>'],
  table: ['a', 'b'],
  small: ['0', '1', '2', '3', '4', '5', '7', '(-1)', '(-6)'],
  digit: ['1', '2', '3', '4', '5', '6', '7', '8', '9'],
  id: ['<digit>', '1<digit>', '2<digit>'],
  word: ["'ab'", "'B'", "''", "'a%'", "'it''s'", "'abc '", "'ba'", 'NULL::text'],
  moment: ["timestamptz '2026-02-0<digit> 1<digit>:0<digit>:30'", "'2024-02-29T23:5<digit>:00.25-02'::timestamptz"],
  span: ["interval '<digit>0 minutes'", "interval '<digit> days 2 hours'", "<small> * interval '1.5 s'"],
  compare: ['=', '<>', '<', '<=', '>', '>='],
  not: ['', 'NOT'],
  way: ['', 'DESC', 'NULLS FIRST', 'DESC NULLS LAST'],
  int: [
    'x.n', 'x.m', 'x.id', '<small>', '<int> + <int>', '<int>-(<int>)', '<int> * <small>', '<int> / nullif(<int>, 0)',
    '(<int>) % <digit>', 'abs(<int>)', '(- <int>)', 'length(<text>)', 'coalesce(<int>, <int>)', 'greatest(<int>, <int>)',
    'least(<int>, NULL, <int>)', 'CASE WHEN <bool> THEN <int> ELSE <int> END', 'CASE <int> WHEN 1 THEN 5 WHEN <int> THEN 6 END',
    '(<bool>)::int', '((<int>) / 2.0)::int', 'extract(hour FROM <time>)::int', 'extract(month FROM <time>)::int',
    '(SELECT count(*)::int FROM <table> y WHERE y.n <compare> x.m)', '(SELECT max(n) FROM <table>)',
  ],
  text: [
    'x.s', 'x.s', '<word>', '(<text> || <text>)', '(<text> || <int>)', 'upper(<text>)', 'lower(<text>)', 'trim(<text>)',
    'left(<text>, <small>)', 'substr(<text>, <small>, <digit>)', "replace(<text>, 'a', <word>)", '(<any>)::text',
    'coalesce(<text>, <word>)',
  ],
  time: ['x.at', 'x.at', '<moment>', '(<time> + <span>)', '(<time> - <span>)', "date_trunc('hour', <time>)"],
  bool: [
    'x.f', 'x.id <compare> <id>', '<int> <compare> <int>', '<text> <compare> <text>', '<time> <compare> <time>',
    '<bool> AND <bool>', '<bool> OR <bool>', 'NOT <bool>', '(<any>) IS <not> NULL', '(<bool>) IS <not> FALSE',
    '<int> <not> IN (<small>, <int>, 2)', '<int> <not> BETWEEN <small> AND <int>', "<text> <not> LIKE '%a_%'",
    '<text> ILIKE <word>', '<int> IS <not> DISTINCT FROM <int>', '<int> <not> IN (SELECT n FROM <table> x WHERE <bool>)',
    'EXISTS (SELECT 1 FROM <table> y WHERE y.id = <int>)', '<int> <compare> ALL (SELECT m FROM <table> WHERE id < 5)',
    "x.at > '2026-02-05'", '<time> - <time> > <span>',
  ],
  any: ['<int>', '<text>', '<bool>', '<time>', '<time> - <time>', '<time>::date'],
  fold: ['count(*)', 'sum(<int>)', 'count(<any>)', 'min(<text>)', 'max(<time>)', 'bool_or(<bool>)', 'bool_and(<bool>)'],
  aggregate: [
    '<fold>', '<fold> FILTER (WHERE <bool>)', 'count(DISTINCT <int>)', 'round(avg(<int>), 2)::float8',
    "string_agg(<text>, '/' ORDER BY x.id <way>)",
  ],
  window: [
    'row_number() OVER (PARTITION BY x.f ORDER BY x.n <way>, x.id)', 'rank() OVER (ORDER BY x.s <way>)',
    'dense_rank() OVER (ORDER BY x.m)', 'lag(<any>) OVER (PARTITION BY x.m ORDER BY x.id <way>)',
    'lead(x.n, 2, 0) OVER (ORDER BY x.id)', '<fold> OVER (PARTITION BY x.f ORDER BY x.n)', '<fold> OVER ()',
  ],
  from: ['FROM <table> x', 'FROM <table> x WHERE <bool>', 'FROM (SELECT * FROM <table> x WHERE <bool>) x'],
  join: ['JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'FULL JOIN'],
  combine: ['UNION', 'UNION ALL', 'EXCEPT', 'INTERSECT'],
  order: ['ORDER BY 1 <way>, 2', 'ORDER BY 2 <way>, 1 LIMIT <digit>', 'ORDER BY 1, 2 <way> LIMIT 3 OFFSET <digit>'],
  query: [
    'SELECT <any>, <any> <from> <order>',
    'SELECT * <from> ORDER BY x.n + <int> <way>, id LIMIT 3',
    'SELECT DISTINCT <any>, x.f <from> <order>',
    'SELECT DISTINCT ON (x.m) x.m, x.id <from> ORDER BY x.m, x.id <way>',
    'SELECT <aggregate>, <aggregate> <from>',
    'SELECT <any> AS k, <aggregate> <from> GROUP BY k <order>',
    'SELECT m + 1, <aggregate> <from> GROUP BY x.m HAVING count(*) <compare> 2 <order>',
    'SELECT x.id, <window> <from> <order>',
    'SELECT <int>, z.id FROM a x <join> b z ON x.n = z.id AND z.f <order>',
    'SELECT x.n, x.f <from> <combine> SELECT <int>, <bool> <from> <combine> VALUES (1, true) <order>',
    'WITH w (k, v) AS (SELECT x.m, <int> <from>) SELECT x.id, (SELECT sum(v) FROM w WHERE k = x.m) <from> <order>',
  ],
  maybe: ['<small>', '<digit>', '<digit>', 'NULL', 'DEFAULT'],
  row: ['(<id>, <maybe>, <small>, <word>, <maybe flag>, <moment>)'],
  'maybe flag': ['true', 'false', 'NULL', "'t'"],
  insert: [
    'INSERT INTO <table> VALUES <row> RETURNING *',
    'INSERT INTO <table> VALUES <row>, <row>, <row> ON CONFLICT DO NOTHING',
    'INSERT INTO <table> (m, id) VALUES (<maybe>, <id>), (1, <id>)',
    'INSERT INTO <table> AS x VALUES <row>, <row> ON CONFLICT (id) DO UPDATE SET n = excluded.m WHERE <bool> RETURNING id, n',
    'INSERT INTO <table> SELECT * <from> ORDER BY id <way> LIMIT 2 ON CONFLICT (id) DO NOTHING',
  ],
  change: [
    'UPDATE a x SET n = (<int>) % 9, s = left(<text>, 4) WHERE id % 5 = <small> AND (<bool>)',
    'UPDATE <table> x SET m = n, n = m, f = <bool>, at = <time> WHERE id = <id> RETURNING *',
    'UPDATE <table> x SET id = <id>, s = <text> WHERE id = <id>',
    'DELETE FROM <table> x WHERE id % 3 = 1 AND (<bool>)',
    'DELETE FROM <table> WHERE id NOT IN (SELECT id FROM a ORDER BY at <way>, id LIMIT 2<digit>)',
  ],
  mistake: [
    'SELECT nothing FROM a', 'SELECT * FROM nowhere', 'SELECT n, count(*) FROM a', 'SELECT id FROM a, b', 'SELEC 1',
    'SELECT s + n FROM a', "SELECT 1 FROM a WHERE n = 'x'", 'SELECT 1 / 0', 'SELECT (SELECT id FROM a)', 'UPDATE a SET n = s',
    'SELECT 1 FROM a WHERE max(n) > 1', 'SELECT 1 FROM a WHERE n',
  ],
  end: ['COMMIT', 'ROLLBACK'],
  rare: [
    '<mistake>',
    'BEGIN; <change>; <insert>; <query>; <end>',
    'BEGIN; TRUNCATE <table>; <insert>; <query>; ROLLBACK',
    'BEGIN; ALTER TABLE a ADD more int DEFAULT <small>; SELECT sum(more) FROM a; DROP TABLE b; <query>; ROLLBACK',
  ],
};

const DEPTH_MAX = 5;
const COLUMNS = 'id int PRIMARY KEY, n int DEFAULT 3, m int NOT NULL, s varchar(8), f boolean, at timestamptz';

/** Each works on what those before it have left. */
export function randomStatements(seed: number, count: number): string[] {
  const chance = stream(seed, 'sql');
  const expand = (text: string, depth: number): string =>
    text.replace(/<([a-z][a-z ]*)>/g, (_all, name: string) => {
      const choices = RULES[name] as readonly string[];
      return expand(chance.pick(depth > DEPTH_MAX ? choices.slice(0, 2) : choices), depth + 1);
    });
  const statements = [`CREATE TABLE a (${COLUMNS})`, `CREATE TABLE b (${COLUMNS}, UNIQUE (n, s), CHECK (n + m < 14))`];
  while (statements.length < count) statements.push(...expand('<statement>', 0).split('; '));
  return statements.slice(0, count);
}
