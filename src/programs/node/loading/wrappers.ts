import type { AnyNode } from 'acorn';
import { attempt } from '../../../plan/attempt.ts';
import { library } from './libraries.ts';
import { childrenOf } from './points.ts';

/** Larger files are bundles, and parsing one again would delay every explanation. */
const CHARACTERS_MAX = 500_000;

/** The parameter that holds the statement in `query(text)`, `query(...args)` or `query({ text })`, if it is a plain name. */
function statementIn(argument: AnyNode | undefined): string | undefined {
  if (argument?.type === 'Identifier') return argument.name;
  if (argument?.type === 'SpreadElement') return statementIn(argument.argument);
  if (argument?.type !== 'ObjectExpression') return undefined;
  const text = argument.properties.find(
    (each) => each.type === 'Property' && /^(text|sql)$/.test(Object(each.key).name),
  );
  return statementIn(Object(text).value);
}

function wrappersIn(node: AnyNode, parameters: readonly string[], found: Set<number>): Set<number> {
  const own =
    'params' in node ? node.params.map((each) => Object(each).name ?? Object(Object(each).argument).name) : [];
  const call = node.type === 'AwaitExpression' ? node.argument : node;
  if (call.type === 'CallExpression' && parameters.includes(statementIn(call.arguments[0]) ?? '')) {
    // V8 places a call at the name of its method, and a resumed function at its `await`.
    found.add(node.loc!.start.line).add(call.callee.loc!.end.line);
  }
  for (const child of childrenOf(node))
    wrappersIn(child, own.length === 0 ? parameters : [...parameters, ...own], found);
  return found;
}

/**
 * The lines of a script that only pass on a statement which their function was given, as `db.query(text, values)` does in
 * many projects. Such a line is the same for every statement, so a trace names its caller first.
 */
export function wrapperLines(script: string): ReadonlySet<number> {
  if (script.length > CHARACTERS_MAX) return new Set();
  // V8 has compiled the file, so it has syntax that acorn does not know yet.
  return attempt(
    () => wrappersIn(library('acorn').parse(script, { ecmaVersion: 'latest', locations: true }), [], new Set()),
    new Set(),
  );
}
