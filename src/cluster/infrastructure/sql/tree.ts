import type { Node, TypeName } from 'libpg-query';
import { Failure, unmodelled } from '../runtime/failure.ts';
import { kindOf } from './grammar.ts';
import type { Type } from './relation.ts';

/** What PostgreSQL would answer, with its SQLSTATE. */
export function refuse(code: string, text: string): never {
  throw new Failure(code, `ERROR:  ${text}`);
}

/** The content of a node of which the subset has only this kind. */
export function inner<Kind extends string>(
  node: Node | undefined,
  kind: Kind,
): Extract<Node, Record<Kind, unknown>>[Kind] {
  if (node === undefined || !(kind in node)) unmodelled(wordsOf(kindOf(node ?? { List: {} })));
  return (node as Extract<Node, Record<Kind, unknown>>)[kind];
}

/** `CREATE TRIG` for `CreateTrigStmt`. */
export function wordsOf(kind: string): string {
  return kind
    .replace(/^A_|^AT_|^(CONSTR|AEXPR|OBJECT|SVFOP|TRANS_STMT)_|(Stmt|Expr)$/g, '')
    .replace(/(?<=[a-z])(?=[A-Z])|_/g, ' ')
    .toUpperCase();
}

export function namesOf(nodes: readonly Node[] = []): string[] {
  return nodes.map((node) => ('A_Star' in node ? '*' : (inner(node, 'String').sval ?? '')));
}

export function lastName(nodes: readonly Node[] | undefined): string {
  return namesOf(nodes).at(-1) ?? '';
}

/** Equal for two expressions that are written alike. */
export function fingerprint(node: Node): string {
  return JSON.stringify(node, (key, value) => (/^location$|list_(start|end)$/.test(key) ? undefined : value));
}

const TYPES: readonly (readonly [RegExp, Type])[] = [
  [/^(int[248]|(big|small)?serial)$/, 'integer'],
  [/^(numeric|float[48])$/, 'numeric'],
  [/^(text|varchar|name|uuid|jsonb?|regclass)$/, 'text'],
  [/^bool$/, 'boolean'],
  [/^timestamp$/, 'timestamp'],
  [/^timestamptz$/, 'timestamptz'],
  [/^date$/, 'date'],
  [/^interval$/, 'interval'],
  [/^pg_lsn$/, 'pg_lsn'],
];

export function typeOf({ names, arrayBounds, typmods }: TypeName = {}): Type {
  const name = lastName(names);
  if (arrayBounds !== undefined) unmodelled('an array');
  if (name === 'interval' && typmods !== undefined) unmodelled('an interval with its unit outside the quotes');
  return TYPES.find(([pattern]) => pattern.test(name))?.[1] ?? unmodelled(`the type ${name}`);
}

/** The numbers in `numeric(10, 2)`. */
export function modifiersOf({ typmods = [] }: TypeName = {}): number[] {
  return typmods.map((node) => inner(node, 'A_Const').ival?.ival ?? 0);
}

/** The name that a column of a result gets when it has no alias. */
export function headingOf(node: Node | undefined): string | undefined {
  if (node === undefined) return undefined;
  if ('ColumnRef' in node) return lastName(node.ColumnRef.fields);
  if ('FuncCall' in node) return lastName(node.FuncCall.funcname);
  if ('TypeCast' in node) return headingOf(node.TypeCast.arg) ?? lastName(node.TypeCast.typeName?.names);
  if ('MinMaxExpr' in node) return node.MinMaxExpr.op?.slice(3).toLowerCase();
  if ('SQLValueFunction' in node) return node.SQLValueFunction.op?.slice(6).toLowerCase();
  if ('CaseExpr' in node) return 'case';
  return 'CoalesceExpr' in node ? 'coalesce' : undefined;
}
