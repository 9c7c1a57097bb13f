import type { Node, SelectStmt } from 'libpg-query';
import type { Catalog, Column, Row, Type, Value } from './relation.ts';
import { refuse } from './tree.ts';
import { convert, isInstant, isNumber } from './values.ts';

/** One execution of a statement. */
export interface Execution {
  readonly params: Row;
  /** The rows of subqueries that do not depend on an outer row. */
  subqueries: Map<Selection, readonly Row[]> | null;
}

/** Where an expression is evaluated. */
export class Frame {
  readonly execution: Execution;
  readonly outer: Frame | null;
  row: Row;
  /** The rows that aggregates go over. */
  group: readonly Frame[] | null = null;
  /** The values of the query's window functions here. */
  windows: Value[] | null = null;

  constructor(execution: Execution, outer: Frame | null, row: Row) {
    this.execution = execution;
    this.outer = outer;
    this.row = row;
  }

  within(row: Row): Frame {
    return new Frame(this.execution, this, row);
  }
}

export function topFrame(params: Row): Frame {
  return new Frame({ params, subqueries: null }, null, []);
}

/** Statements are compiled to closures once, and types are settled then. */
export interface Expression {
  readonly type: Type;
  readonly isConstant?: boolean;
  at(frame: Frame): Value;
}

export interface Selection {
  readonly columns: readonly Column[];
  rows(outer: Frame): readonly Row[];
}

export interface Field extends Column {
  readonly table: string;
  readonly isWeight?: boolean;
}

/** Expressions hold queries and queries expressions, so each reaches the other's compiler through this. */
export interface Compiler {
  readonly catalog: Catalog;
  /** ClickHouse and Spark let other clauses use the aliases of the SELECT list. */
  readonly sharesAliases: boolean;
  expression(node: Node, scope: Scope): Expression;
  select(statement: SelectStmt, outer: Scope): Selection;
}

/** The names that an expression can use. Scopes nest exactly as frames do. */
export class Scope {
  readonly compiler: Compiler;
  readonly outer: Scope | null;
  readonly fields: readonly Field[];
  /** What WITH has named. */
  readonly named = new Map<string, Selection>();
  readonly aliases = new Map<string, Node>();
  /** Each gives every frame its value of one window function. */
  readonly windows: ((frames: readonly Frame[]) => void)[] = [];
  allowsAggregates = false;
  hasAggregates = false;
  /** Fingerprints of the expressions of GROUP BY. */
  groupedBy: readonly string[] = [];
  /** Fields that were used outside of aggregates and of those expressions. */
  readonly bare: Field[] = [];
  /** How often a name was looked up here or beyond: a subquery that raises it depends on its outer row. */
  lookUps = 0;

  constructor(compiler: Compiler, outer: Scope | null, fields: readonly Field[]) {
    this.compiler = compiler;
    this.outer = outer;
    this.fields = fields;
  }

  within(fields: readonly Field[]): Scope {
    return new Scope(this.compiler, this, fields);
  }

  compile(node: Node | undefined): Expression {
    return node === undefined ? constant(null, 'unknown') : this.compiler.expression(node, this);
  }

  /** An absent condition holds. */
  condition(node: Node | undefined): Expression {
    if (node === undefined) return constant(true, 'boolean');
    const test = this.compile(node);
    if (commonType(test.type, 'boolean') === null)
      refuse('42804', `argument must be type boolean, not type ${test.type}`);
    return cast(test, 'boolean');
  }

  /** -1 when this scope has no such field. */
  indexOf(name: string, table?: string): number {
    const fits = (field: Field): boolean => field.name === name && (table === undefined || field.table === table);
    const index = this.fields.findIndex(fits);
    if (index !== this.fields.findLastIndex(fits)) refuse('42702', `column reference "${name}" is ambiguous`);
    return index;
  }

  field(index: number): Expression {
    const field = this.fields[index] as Field;
    this.bare.push(field);
    return { type: field.type, at: (frame) => frame.row[index] ?? null };
  }

  column(name: string, table?: string): Expression {
    this.lookUps++;
    const index = this.indexOf(name, table);
    if (index >= 0) return this.field(index);
    const aliased = this.aliases.get(name);
    if (aliased !== undefined) {
      this.aliases.delete(name);
      const expression = this.compile(aliased);
      this.aliases.set(name, aliased);
      return expression;
    }
    if (this.outer === null)
      refuse('42703', `column ${table === undefined ? `"${name}"` : `${table}.${name}`} does not exist`);
    const { type, at } = this.outer.column(name, table);
    return { type, at: (frame) => at(frame.outer as Frame) };
  }
}

export function constant(value: Value, type: Type): Expression {
  return { type, isConstant: true, at: () => value };
}

export function cast(expression: Expression, type: Type): Expression {
  const { type: from, at, isConstant } = expression;
  if (from === type) return expression;
  if (isConstant === true) return constant(convert(at(topFrame([])), from, type), type);
  return { type, at: (frame) => convert(at(frame), from, type) };
}

/** The type to which both are converted without being asked; null when there is none. */
export function commonType(left: Type, right: Type): Type | null {
  if (left === right || right === 'unknown') return left;
  if (left === 'unknown') return right;
  if (isNumber(left) && isNumber(right)) return 'numeric';
  if (!(isInstant(left) && isInstant(right))) return null;
  return left === 'timestamptz' || right === 'timestamptz' ? 'timestamptz' : 'timestamp';
}

export function typeOfAll(all: readonly { readonly type: Type }[]): Type {
  return all.reduce<Type>(
    (sofar, { type }) => commonType(sofar, type) ?? refuse('42804', `types ${sofar} and ${type} cannot be matched`),
    'unknown',
  );
}
