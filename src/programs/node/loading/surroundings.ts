import type { AnyNode } from 'acorn';
import { attempt } from '../../../plan/attempt.ts';
import { memo } from '../../../sim/memo.ts';
import type { Surroundings } from '../sources.ts';
import { library } from './libraries.ts';
import { childrenOf } from './points.ts';

const UNKNOWN: Surroundings = { mayCatch: true, isTopLevel: false, isAwaited: false };

const parsed = memo((script): AnyNode | null => {
  return attempt(() => library('acorn').parse(script, { ecmaVersion: 'latest' }), null);
});

/** What surrounds a call in the script of a module, whose outermost function is the module itself. */
export function surroundingsIn(
  made: { text: string; codeAt: number } | null,
  line: number,
  column: number,
): Surroundings {
  const root = made && parsed(made.text);
  if (made === null || root === null) return UNKNOWN;
  const lineAt = made.text.split('\n', line - 1).reduce((sum, { length }) => sum + length + 1, 0);
  const at = (line === 1 ? made.codeAt : lineAt) + column - 1;
  const path: AnyNode[] = [];
  for (let node: AnyNode | undefined = root; node !== undefined;) {
    path.push(node);
    node = [...childrenOf(node)].find(({ start, end }) => start <= at && at < end);
  }
  const functions = path.filter((node) => 'params' in node);
  const inner = path.slice(path.indexOf(functions.at(-1)!));
  const isTopLevel = functions.length === 1;
  const isTried = inner.some(
    (node, index) => node.type === 'TryStatement' && node.handler && inner[index + 1] === node.block,
  );
  const call = inner.findLastIndex(({ type }) => type === 'CallExpression');
  return {
    // The error of an asynchronous function goes to whoever has its promise.
    mayCatch: isTried || (!isTopLevel && Object(inner[0]).async === true),
    isTopLevel,
    isAwaited: inner[call - 1]?.type === 'AwaitExpression',
  };
}
