import { type Source, skipBlanks } from './source.ts';
import type { Condition, Word } from './tree.ts';
import { readWord, type WordPlace } from './words.ts';

const OPERAND: WordPlace = { ends: /[ \t\n;&|<>()]/ };

const EXPRESSION: WordPlace = { ends: /[\s;&<>)]/, paired: true };

const UNARY = /-[abcdefghknoprstuvwxzGLNORS](?=[\s])/y;
const BINARY = /(?:==|=~|!=|=|<|>|-(?:eq|ne|lt|le|gt|ge|nt|ot|ef)(?=\s))/y;

/** What stands between `[[` and `]]`, the latter included. */
export function readCondition(source: Source): Condition {
  const condition = readAlternatives(source);
  skipSpace(source);
  if (!source.take(']]')) source.unexpected();
  return condition;
}

function skipSpace(source: Source): void {
  do skipBlanks(source);
  while (source.take('\n'));
}

function readAlternatives(source: Source): Condition {
  let left = readAll(source);
  for (skipSpace(source); source.take('||'); skipSpace(source)) left = { kind: 'or', left, right: readAll(source) };
  return left;
}

function readAll(source: Source): Condition {
  let left = readOne(source);
  for (skipSpace(source); source.take('&&'); skipSpace(source)) left = { kind: 'and', left, right: readOne(source) };
  return left;
}

function readOne(source: Source): Condition {
  skipSpace(source);
  if (source.match(/!(?=[ \t\n(])/y) !== null)
    return { kind: 'not', mayBePattern: source.peek() === '(', of: readOne(source) };
  if (source.take('(')) {
    const inner = readAlternatives(source);
    skipSpace(source);
    if (!source.take(')')) source.unexpected();
    return inner;
  }
  const unary = source.look(UNARY);
  if (unary !== null) {
    source.at += unary[0].length;
    skipSpace(source);
    return { kind: 'unary', operator: unary[0], word: readOperand(source, OPERAND) };
  }
  const left = readOperand(source, OPERAND);
  skipSpace(source);
  const operator = source.match(BINARY)?.[0];
  if (operator === undefined) return { kind: 'unary', operator: '-n', word: left };
  skipSpace(source);
  const place = operator === '=~' ? EXPRESSION : OPERAND;
  return { kind: 'binary', operator, left, right: readOperand(source, place) };
}

function endsHere(source: Source): boolean {
  return source.look(/\]\](?=[ \t\n;&|)]|$)|&&|\|\||\)/y) !== null;
}

function readOperand(source: Source, place: WordPlace): Word {
  if (endsHere(source)) source.unexpected();
  return readWord(source, place) ?? source.unexpected();
}
