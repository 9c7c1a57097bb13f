import { attempt } from '../../../plan/attempt.ts';
import { library } from './libraries.ts';

/**
 * A script that throws `[mark, result]` where the given one returns its result. Its lines stay the same. A script whose last
 * statement is neither an expression nor a declaration is returned as it is.
 */
export function throwingResult(code: string, mark: string): string {
  const program = attempt(() => library('acorn').parse(code, { ecmaVersion: 'latest' }), undefined);
  if (program === undefined) return code;
  const opening = `;throw [${JSON.stringify(mark)}, `;
  const statements = program.body.filter(({ type }) => type !== 'EmptyStatement' && type !== 'FunctionDeclaration');
  const last = statements.at(-1);
  if (statements.every(({ type }) => type.endsWith('Declaration'))) return `${code}\n${opening}void 0]`;
  if (last?.type !== 'ExpressionStatement') return code;
  return `${code.slice(0, last.start)}${opening}(${code.slice(last.start, last.end).replace(/;$/, '')})];${code.slice(last.end)}`;
}
