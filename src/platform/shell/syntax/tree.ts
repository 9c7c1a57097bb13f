/** The syntax tree of a bash script. Lines are those of the whole script, also within substitutions. */
export interface Statement {
  readonly line: number;
  readonly lastLine: number;
  /** The source, for `jobs`. */
  readonly text: string;
  readonly background: boolean;
  readonly pipelines: readonly Pipeline[];
  /** What stands between pipeline i and i + 1. */
  readonly operators: readonly ('&&' | '||')[];
}

export interface Pipeline {
  /** The source of its last command, for $BASH_COMMAND. */
  readonly text: string;
  readonly negated: boolean;
  readonly timed: boolean;
  readonly commands: readonly Command[];
}

interface Base {
  readonly line: number;
  /** Its $LINENO where that may be a later line: how far bash had read when it knew the kind of command. */
  readonly knownAt?: number;
  readonly redirections: readonly Redirection[];
  /** Of `((`, `[[` and `for ((`: what stands between the brackets. */
  readonly source?: string;
}

export interface SimpleCommand extends Base {
  readonly kind: 'simple';
  readonly assignments: readonly Assignment[];
  /** Arguments of `declare` and its kin may be assignments. */
  readonly words: readonly (Word | Assignment)[];
}

export interface LoopCommand extends Base {
  readonly kind: 'while' | 'until';
  readonly condition: readonly Statement[];
  readonly body: readonly Statement[];
}

export interface ForCommand extends Base {
  readonly kind: 'for';
  readonly variable: string;
  /** null: the positional parameters. */
  readonly words: readonly Word[] | null;
  readonly body: readonly Statement[];
}

export interface CountingCommand extends Base {
  readonly kind: 'counting';
  /** The three expressions of `for ((a; b; c))`; null where one is left out. */
  readonly parts: readonly [Word | null, Word | null, Word | null];
  readonly body: readonly Statement[];
}

export interface CaseCommand extends Base {
  readonly kind: 'case';
  readonly word: Word;
  readonly items: readonly {
    readonly patterns: readonly Word[];
    readonly body: readonly Statement[];
    readonly end: ';;' | ';&' | ';;&';
  }[];
}

interface IfCommand extends Base {
  readonly kind: 'if';
  readonly clauses: readonly { readonly condition: readonly Statement[]; readonly body: readonly Statement[] }[];
  readonly otherwise: readonly Statement[] | null;
}

export interface FunctionCommand extends Base {
  readonly kind: 'function';
  /** `function name` */
  readonly hasKeyword: boolean;
  readonly name: string;
  readonly body: Command;
}

export type Command =
  | SimpleCommand
  | LoopCommand
  | ForCommand
  | CountingCommand
  | CaseCommand
  | IfCommand
  | FunctionCommand
  | (Base & { readonly kind: 'group' | 'subshell'; readonly body: readonly Statement[] })
  | (Base & { readonly kind: 'arithmetic'; readonly expression: Word })
  | (Base & { readonly kind: 'condition'; readonly condition: Condition });

export type Condition =
  | { readonly kind: 'and' | 'or'; readonly left: Condition; readonly right: Condition }
  /** `mayBePattern`: written `!(`, which under extglob begins a word. */
  | { readonly kind: 'not'; readonly mayBePattern: boolean; readonly of: Condition }
  | { readonly kind: 'unary'; readonly operator: string; readonly word: Word }
  | { readonly kind: 'binary'; readonly operator: string; readonly left: Word; readonly right: Word };

export interface Redirection {
  readonly operator: '<' | '>' | '>>' | '>|' | '<>' | '<&' | '>&' | '&>' | '&>>' | '<<<' | '<<';
  readonly descriptor: number | null;
  /** `{name}>file`: the shell chooses a descriptor and stores it there. */
  readonly variable: string | null;
  /** Of a here-document its text, filled in once its lines have been read. */
  target: Word;
  /** A here-document as it was written: what follows `<<`, and its lines with the last. */
  document?: readonly [opening: string, lines: string];
}

export interface Assignment {
  readonly kind: 'assignment';
  readonly source: string;
  readonly name: string;
  readonly subscript: Word | null;
  readonly append: boolean;
  readonly value: Word;
  /** `name=(...)` */
  readonly list: readonly ListItem[] | null;
}

export interface ListItem {
  readonly key: Word | null;
  /** `[key]+=value` */
  readonly adds?: boolean;
  readonly value: Word;
}

export interface Word {
  readonly kind: 'word';
  readonly parts: readonly WordPart[];
  /** The text when nothing in the word is expanded, else null. */
  readonly plain: string | null;
  /** As it was written, where it is a whole word of a command. */
  readonly source?: string;
}

export type WordPart =
  /** Unquoted: its characters may be patterns. */
  | { readonly kind: 'text'; readonly text: string }
  /** From within quotes or behind a backslash. */
  | { readonly kind: 'literal'; readonly text: string }
  | { readonly kind: 'quoted'; readonly parts: readonly WordPart[] }
  | { readonly kind: 'command'; readonly body: readonly Statement[] }
  | { readonly kind: 'arithmetic'; readonly expression: Word }
  | { readonly kind: 'process'; readonly direction: 'from' | 'to'; readonly body: readonly Statement[] }
  | { readonly kind: 'tilde'; readonly user: string }
  | { readonly kind: 'braces'; readonly items: readonly Word[]; readonly range?: string }
  | ParameterPart;

export interface ParameterPart {
  readonly kind: 'parameter';
  readonly name: string;
  readonly subscript: Word | null;
  /** `${!name}`: the parameter whose name the value is. */
  readonly indirect: boolean;
  /** Written without braces. */
  readonly isBare?: boolean;
  readonly operation: Operation | null;
}

export type Operation =
  | { readonly kind: 'length' }
  /** `${!name[@]}` */
  | { readonly kind: 'keys' }
  /** `${!prefix*}` */
  | { readonly kind: 'names'; readonly joined: boolean }
  | {
      readonly kind: 'default' | 'assign' | 'demand' | 'alternative';
      readonly orEmpty: boolean;
      readonly word: Word;
    }
  | { readonly kind: 'slice'; readonly from: Word; readonly length: Word | null }
  | { readonly kind: 'remove'; readonly side: 'front' | 'back'; readonly longest: boolean; readonly pattern: Word }
  | {
      readonly kind: 'replace';
      readonly where: 'first' | 'all' | 'front' | 'back';
      readonly pattern: Word;
      readonly by: Word;
    }
  | { readonly kind: 'case'; readonly to: 'upper' | 'lower'; readonly all: boolean; readonly pattern: Word | null }
  | { readonly kind: 'transform'; readonly letter: string };

export function word(parts: readonly WordPart[]): Word {
  return { kind: 'word', parts, plain: plainText(parts) };
}

export const EMPTY_WORD: Word = word([]);

/** What parts come to when nothing in them is expanded and no character is a pattern; else null. */
function plainText(parts: readonly WordPart[]): string | null {
  let text = '';
  // The command `[` is no pattern.
  if (parts.length === 1 && parts[0]?.kind === 'text' && parts[0].text === '[') return '[';
  for (const part of parts) {
    if (part.kind === 'literal') text += part.text;
    else if (part.kind === 'text') {
      if (/[*?[]|[+@!]\(/.test(part.text)) return null;
      text += part.text;
    } else {
      const inner = part.kind === 'quoted' ? plainText(part.parts) : null;
      if (inner === null) return null;
      text += inner;
    }
  }
  return text;
}
