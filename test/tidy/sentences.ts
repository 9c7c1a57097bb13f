/** Finds code that matches words which firedrill itself writes. A better wording would change what such code decides. */
import type { Node } from 'oxc-parser';
import { isFixed } from './fixed-words.ts';
import { at, type Finding, literalName, type Source, walk } from './source.ts';

/** These imitate other programs, so their words are not firedrill's. */
const IMITATIONS =
  /^src\/(platform\/|cluster\/infrastructure\/|programs\/node\/guest\/(?!trace)|scenarios\/operator\/linux)/;

/** Older files have only sentences. */
const OLDER_FILES = /\/older-(files|rows)(\.ts$|\/)/;

const SEARCHES = /^(includes|startsWith|endsWith|indexOf|lastIndexOf|split|replace|replaceAll|match|matchAll|search)$/;
/** Sites, marks and signatures are stored names, although some of them read like sentences. */
const STORED_NAME = /^(site|mark|signature)$/;
/** Other values that are compared as a whole are members of unions, which the compiler checks. */
const SENTENCE = /^(text|headline|sentence|problem|pending|remedy|message|note|summary|symptom)$/;
/** A constant that the writer of a sentence shares is no substitute for a type. */
const CONSTANT = /^[A-Z_]+$/;
const SHOUTED = /^[A-Z][A-Z ]{3,}$/;
const TWO_WORDS = /[a-z]{2}[,:;]? [a-z]/;
const ONE_WORD = /^ ?[a-z]{4,}:? $|^ [a-z]{4,}$/;

interface Pattern {
  readonly source: Source;
  readonly node: Node;
  /** The name of what it is compared with, where the source shows that. */
  readonly subject: string;
}

function nameOf(node: Node | undefined): string {
  if (node?.type === 'ChainExpression' || node?.type === 'TSNonNullExpression') return nameOf(node.expression);
  if (node?.type === 'MemberExpression') return literalName(node.property, node.computed) ?? '';
  return node?.type === 'Identifier' ? node.name : '';
}

/** The fixed pieces of a string, a template or a regular expression. */
function piecesOf(node: Node): string[] {
  if (node.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked ?? '');
  if (node.type !== 'Literal') return [];
  if ('regex' in node) return node.regex.pattern.split(/\\.|\[[^\]]*\]|\(\?<?[:=!]|\{[\d,]+\}|[()|^$.*+?]/);
  return typeof node.value === 'string' ? [node.value] : [];
}

/** If the node compares a text with a pattern, these two. */
function comparisonIn(
  node: Node,
  parent: Node | undefined,
): [text: Node | undefined, pattern: Node | undefined] | undefined {
  if (node.type === 'BinaryExpression' && /^[!=]==$/.test(node.operator))
    return SENTENCE.test(nameOf(node.left)) || CONSTANT.test(nameOf(node.right)) ? [node.left, node.right] : undefined;
  if (node.type === 'SwitchCase' && parent?.type === 'SwitchStatement' && SENTENCE.test(nameOf(parent.discriminant)))
    return [parent.discriminant, node.test ?? undefined];
  if (node.type === 'NewExpression' && nameOf(node.callee) === 'RegExp') return [undefined, node.arguments[0]];
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const method = nameOf(node.callee);
  if (method === 'test' || method === 'exec') return [node.arguments[0], node.callee.object];
  return SEARCHES.test(method) ? [node.callee.object, node.arguments[0]] : undefined;
}

class Texts {
  readonly patterns: Pattern[] = [];
  readonly written: string[] = [];
  /** The pieces of the strings that have a name in capitals. */
  readonly constants = new Map<string, string[]>();

  read(source: Source): void {
    const compared = new Set<Node>();
    const subjects = new Map<string, string>();
    const expressions: [name: string, node: Node][] = [];
    walk(source.program, (node, ancestors) => {
      const [text, pattern] = comparisonIn(node, ancestors.at(-1)) ?? [];
      if (pattern !== undefined) {
        compared.add(pattern);
        if (nameOf(pattern) !== '') subjects.set(nameOf(pattern), nameOf(text));
        this.patterns.push({ source, node: pattern, subject: nameOf(text) });
      }
      if (node.type === 'VariableDeclarator' && CONSTANT.test(nameOf(node.id)))
        this.constants.set(`${source.path} ${nameOf(node.id)}`, []);
      if ((node.type !== 'Literal' && node.type !== 'TemplateLiteral') || compared.has(node)) return;
      const parent = ancestors.at(-1)!;
      const name = parent.type === 'VariableDeclarator' ? nameOf(parent.id) : '';
      if ('regex' in node) expressions.push([name, node]);
      else if (!IMITATIONS.test(source.path))
        this.written.push(...piecesOf(node).filter((piece) => piece.includes(' ')));
      if (CONSTANT.test(name)) this.constants.set(`${source.path} ${name}`, 'regex' in node ? [] : piecesOf(node));
      if (ancestors[1]?.type === 'ExportNamedDeclaration' && CONSTANT.test(name) && !('regex' in node))
        this.constants.set(name, piecesOf(node));
    });
    for (const [name, node] of expressions) this.patterns.push({ source, node, subject: subjects.get(name) ?? '' });
  }
}

export function sentenceFindings(sources: readonly Source[]): Finding[] {
  const texts = new Texts();
  for (const source of sources) texts.read(source);
  const written = `\n${texts.written.join('\n')}\n`;
  return texts.patterns.flatMap(({ source, node, subject }) => {
    if (STORED_NAME.test(subject) || OLDER_FILES.test(source.path)) return [];
    const name = nameOf(node);
    const pieces = texts.constants.get(`${source.path} ${name}`) ?? texts.constants.get(name) ?? piecesOf(node);
    const own = pieces.find((piece) => {
      if (isFixed(source.path, piece)) return false;
      if (name !== '' && SHOUTED.test(piece)) return SENTENCE.test(subject);
      if (TWO_WORDS.test(piece)) return written.includes(piece);
      // A single word is common, so it counts only where a text begins or ends with it.
      const atEdge = piece.endsWith(' ') ? `\n${piece}` : `${piece}\n`;
      return SENTENCE.test(subject) && ONE_WORD.test(piece) && written.includes(atEdge);
    });
    const message = `"${own}" is a part of a sentence of firedrill's: decide by a type or a field instead`;
    return own === undefined ? [] : [at(source, node, 'sentence', message)];
  });
}
