import type { Assignment, Command, Statement, WordPart } from './tree.ts';

export type SyntaxNode = Command | Assignment | WordPart;

/** The commands, assignments and parts of computed words in a script, however deep, each with the line of its command. */
export function nodesOf(statements: readonly Statement[]): (readonly [node: SyntaxNode, line: number])[] {
  const found: [SyntaxNode, number][] = [];
  const visit = (value: unknown, outer: number): void => {
    if (typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) {
      for (const each of value) visit(each, outer);
      return;
    }
    const { line = outer, kind, plain } = value as { line?: number; kind?: string; plain?: string | null };
    if (typeof plain === 'string') return;
    if (kind !== undefined) found.push([value as SyntaxNode, line]);
    for (const key in value) visit((value as Record<string, unknown>)[key], line);
  };
  visit(statements, 1);
  return found;
}
