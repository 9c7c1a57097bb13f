import type { Node } from 'libpg-query';
import { unmodelled } from '../runtime/failure.ts';
import type { Row, Value } from './relation.ts';
import type { Expression, Frame } from './scope.ts';
import { inner } from './tree.ts';
import { compare } from './values.ts';

export interface SortKey extends Expression {
  readonly direction: 1 | -1;
  /** 1: NULL comes last. */
  readonly nulls: 1 | -1;
}

export function sortKeys(nodes: readonly Node[] | undefined, compile: (node: Node) => Expression): SortKey[] {
  return (nodes ?? []).map((each) => {
    const { node, sortby_dir: order, sortby_nulls: nulls } = inner(each, 'SortBy');
    if (order === 'SORTBY_USING') unmodelled('ORDER BY with USING');
    const direction = order === 'SORTBY_DESC' ? -1 : 1;
    const given = nulls === 'SORTBY_NULLS_FIRST' ? -1 : 1;
    return { ...compile(node as Node), direction, nulls: nulls === 'SORTBY_NULLS_DEFAULT' ? direction : given };
  });
}

export function sorted(frames: readonly Frame[], keys: readonly SortKey[]): readonly Frame[] {
  if (keys.length === 0 || frames.length < 2) return frames;
  const keyed = frames.map((frame) => ({ frame, values: valuesAt(frame, keys) }));
  keyed.sort((left, right) => {
    for (let at = 0; at < keys.length; at++) {
      const { direction, nulls } = keys[at] as SortKey;
      const a = left.values[at] ?? null;
      const b = right.values[at] ?? null;
      if (a !== b) return compare(a, b) * (a === null || b === null ? nulls : direction);
    }
    return 0;
  });
  return keyed.map(({ frame }) => frame);
}

export function valuesAt(frame: Frame, expressions: readonly Expression[]): Value[] {
  return expressions.map((each) => each.at(frame));
}

/** Equal for equal rows, as a key of a Map. */
export function keyOf(row: Row): Value {
  return row.length === 1 ? (row[0] as Value) : JSON.stringify(row);
}

/** The frames that agree in these expressions, in the order in which each group first appears. */
export function groupsOf(frames: readonly Frame[], by: readonly Expression[]): [Frame, ...Frame[]][] {
  return [...Map.groupBy(frames, (frame) => keyOf(valuesAt(frame, by))).values()] as [Frame, ...Frame[]][];
}
