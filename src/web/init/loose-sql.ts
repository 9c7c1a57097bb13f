/** Small projects keep their schema in the README, or in an SQL file among notes and trial queries. */
import { readFileSync } from 'node:fs';
import type { Package } from '../../system/project/package.ts';
import { statementsOf } from '../databases/sql-statements.ts';
import type { Generated } from './companions.ts';

export const CREATES_TABLE = /\bCREATE\s+TABLE\b/i;

const DEFINITION =
  /^[ \t]*(CREATE\s+(OR\s+REPLACE\s+)?(UNIQUE\s+)?(TABLE|TYPE|DOMAIN|EXTENSION|SCHEMA|SEQUENCE|INDEX|VIEW|FUNCTION|TRIGGER)|ALTER\s+(TABLE|TYPE))\b[\s\S]*/im;

/** The statements that define something, each once. Prose before a statement is dropped. */
function definitionsIn(sql: string): string[] {
  const statements = statementsOf(sql.replace(/^\s*(#|\/\/).*/gm, '')).flatMap(
    (text) => DEFINITION.exec(text)?.[0].trim().replace(/;?$/, ';') ?? [],
  );
  return statements.filter((each) => !/\bOWNER TO\b/i.test(each));
}

/** One schema from the SQL files that create tables, or else from the code blocks of the documents. */
export function looseSchema(own: Package): { sql: string; generated: Generated }[] {
  const having = (pattern: string, partsOf: (text: string) => string[]) =>
    own
      .find(pattern)
      .map((path) => ({ path, parts: partsOf(readFileSync(path, 'utf8')).filter((each) => CREATES_TABLE.test(each)) }))
      .filter(({ parts }) => parts.length > 0);
  const files = having('**/*.{sql,psql,pgsql,ddl}', (text) => [text]);
  const blocks = (text: string): string[] => [...text.matchAll(/```.*\r?\n([\s\S]*?)```/g)].map(([, code]) => code!);
  const sources = files.length > 0 ? files : having('**/*.md', blocks);
  const statements = inOrder([...new Set(sources.flatMap(({ parts }) => parts.flatMap(definitionsIn)))]);
  if (statements.length === 0) return [];
  const [file, title] = ['firedrill.schema.sql', `the definitions in ${sources.map(({ path }) => path).join(', ')}`];
  const text = `-- firedrill init has copied ${title.replace(/\s/g, ' ')}.\n\n${statements.join('\n\n')}\n`;
  return [{ sql: own.path(file), generated: { title, file, text } }];
}

const nameIn = (text: string): string => text.replace(/["`]|^public\./g, '').toLowerCase();
const tableOf = (statement: string): string =>
  nameIn(/^CREATE\s+TABLE\s+(?:IF\s+NOT\s+EXISTS\s+)?([\w."`]+)/i.exec(statement)?.[1] ?? '');

/** Each table is created once, and after those that it refers to. */
function inOrder(statements: readonly string[]): string[] {
  const creating = Map.groupBy(statements, tableOf);
  const [begun, ordered] = [new Set<string>(), [] as string[]];
  const add = (statement: string): void => {
    const table = tableOf(statement);
    if (begun.has(table || statement)) return;
    begun.add(table || statement);
    for (const [, other] of statement.matchAll(/\b(?:REFERENCES|ALTER\s+TABLE(?:\s+ONLY)?)\s+([\w."`]+)/gi))
      for (const each of creating.get(nameIn(other!))?.slice(0, 1) ?? []) add(each);
    ordered.push(statement);
  };
  for (const each of statements.filter((one) => /^CREATE\s+(EXTENSION|SCHEMA|TYPE|DOMAIN)\b/i.test(one))) add(each);
  for (const each of statements) add(each);
  return ordered;
}
