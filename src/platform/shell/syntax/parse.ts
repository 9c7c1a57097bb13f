import { readStatement, readStatements, skipLines } from './commands.ts';
import { readParameter } from './parameters.ts';
import { readDocuments } from './redirections.ts';
import { type Grammar, Source, SyntaxProblem } from './source.ts';
import type { Assignment, Statement, Word } from './tree.ts';
import { word } from './tree.ts';
import { readQuoted } from './words.ts';

/** A script as far as bash would read it. */
export interface Script {
  readonly statements: readonly Statement[];
  /** What bash would stop at; the statements of earlier lines run before it does. */
  readonly problem: SyntaxProblem | null;
  /** Of a here-document without its last line: bash takes what there is, a prompt asks for more. */
  readonly warning: string | null;
}

const GRAMMAR: Grammar = {
  statements: (source) => {
    // Here-documents that were opened before a substitution begin behind the line on which it ends.
    const outer = source.pending;
    source.pending = [];
    const statements = readStatements(source);
    source.pending = [...outer, ...source.pending];
    return statements;
  },
  parameter: readParameter,
};

/** Parses a script. Lines are counted from `firstLine`. */
export function parseScript(text: string, firstLine = 1): Script {
  const source = new Source(text, firstLine, GRAMMAR);
  const statements: Statement[] = [];
  let complete = 0;
  try {
    for (;;) {
      const line = source.at;
      skipLines(source);
      // bash runs whole lines: what shares its line with an error does not run.
      if (source.text.slice(line, source.at).includes('\n') || source.ended) complete = statements.length;
      if (source.ended) break;
      statements.push(readStatement(source));
    }
    if (source.pending.length > 0) readDocuments(source);
    return { statements, problem: null, warning: source.warning };
  } catch (error) {
    if (!(error instanceof SyntaxProblem)) throw error;
    return { statements: statements.slice(0, complete), problem: error, warning: null };
  }
}

/** A text that is expanded as that of a here-document is; one that cannot be read stays as it is. */
export function parseQuoted(text: string): Word {
  try {
    return word(readQuoted(new Source(text, 1, GRAMMAR), 'document'));
  } catch (error) {
    if (!(error instanceof SyntaxProblem)) throw error;
    return word([{ kind: 'literal', text }]);
  }
}

/** The assignment that a text is, for builtins that read their arguments once more; null when it is none. */
export function parseAssignment(text: string): Assignment | null {
  const command = parseScript(text).statements[0]?.pipelines[0]?.commands[0];
  return (command?.kind === 'simple' && command.assignments[0]) || null;
}
