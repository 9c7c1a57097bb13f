/** Whether the text of a function shows that it changes no variable outside itself. */
import type { AnyNode, Program } from 'acorn';
import { attempt } from '../../../plan/attempt.ts';
import { library } from './libraries.ts';
import { childrenOf } from './points.ts';
import { usesIn } from './references.ts';

/** The language's own functions, and the usual names of assertions. */
const STATELESS = new Set(
  `Array BigInt Boolean Buffer Date Error Infinity JSON Map Math NaN Number Object RegExp Set String TextDecoder URL URLSearchParams
  Uint8Array decodeURIComponent encodeURIComponent isFinite isNaN parseFloat parseInt structuredClone undefined
  assert expect isDeepStrictEqual`.split(/\s+/),
);

/** It may say true of a function that changes nothing, as of one that calls a helper. */
export function mayChangeOuterState(checked: ((...args: never[]) => unknown) | undefined): boolean {
  if (checked === undefined) return false;
  const text = Function.prototype.toString.call(checked);
  const program = parsed(`(${text})`) ?? parsed(`({${text}})`);
  if (program === undefined) return true;
  const names = (text.match(/[$\p{ID_Start}_][$\p{ID_Continue}]*/gu) ?? []).filter((name) => !STATELESS.has(name));
  const nodes = allIn(program);
  // An operand, such as a constant in a comparison, is only read.
  const operands = new Set(
    nodes.filter(({ type }) => /^(BinaryExpression|TemplateLiteral)$/.test(type)).flatMap(childrenOf),
  );
  return (
    nodes.some(({ type }) => /^(ThisExpression|ImportExpression)$/.test(type)) ||
    usesIn(program, new Set(names)).references.some(({ node }) => !operands.has(node))
  );
}

const allIn = (node: AnyNode): AnyNode[] => [node, ...childrenOf(node).flatMap(allIn)];

/** A bound function has no text, and a method is no expression. */
function parsed(text: string): Program | undefined {
  return attempt(() => library('acorn').parse(text, { ecmaVersion: 'latest' }), undefined);
}
