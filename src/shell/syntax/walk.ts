import type { Assignment, Command, Statement, WordPart } from './tree.ts';

export type SyntaxNode = Command | Assignment | WordPart;

/** The commands, assignments and parts of words in a script, however deep, each with the line of its command. */
export function nodesOf(statements: readonly Statement[]): (readonly [node: SyntaxNode, line: number])[] {
  const found: [SyntaxNode, number][] = [];
  const visit = (value: unknown, outer: number): void => {
    if (typeof value !== 'object' || value === null) return;
    const line = 'line' in value ? (value.line as number) : outer;
    if ('kind' in value) found.push([value as SyntaxNode, line]);
    for (const each of Object.values(value)) visit(each, line);
  };
  visit(statements, 1);
  return found;
}
