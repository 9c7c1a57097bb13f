/** Small slips within the script of one step. */
import { escaped } from '../../plan/pattern.ts';
import { parseScript } from '../../platform/shell/syntax/parse.ts';
import type { Command, Statement } from '../../platform/shell/syntax/tree.ts';

/** A command of a script, by its place in the text. */
export interface Piece {
  readonly start: number;
  readonly text: string;
}

/** Commands whose purpose is to let time pass, or to wait for a state. */
const WAITS = /\b(?:sleep|wait|until|watch|rollout status)\b/;

/** The commands of a script that can be left out one by one. A script of one command has none: that is skipping the step. */
export function piecesOf(script: string): Piece[] {
  const { statements, problem } = parseScript(script);
  const lineStarts = [0, ...[...script.matchAll(/\n/g)].map(({ index }) => index + 1)];
  let end = 0;
  const pieces = (problem === null ? statements.flatMap(leaves) : []).flatMap(({ line, text }) => {
    const start = script.indexOf(text, Math.max(end, lineStarts[line - 1] ?? 0));
    if (start < 0) return [];
    end = start + text.length;
    return [{ start, text }];
  });
  return pieces.length < 2 ? [] : pieces;
}

export function isWait({ text }: Piece): boolean {
  return WAITS.test(text);
}

/** The script with `true` in the place of these pieces. */
export function withoutPieces(script: string, pieces: readonly Piece[]): string {
  return pieces.reduceRight((text, { start, text: gone }) => {
    return `${text.slice(0, start)}true${text.slice(start + gone.length)}`;
  }, script);
}

/** `while` and `until` stay whole: without its `sleep` such a loop would never let time pass. */
function leaves(statement: Statement): Pick<Statement, 'line' | 'text'>[] {
  const { line, text, pipelines, background } = statement;
  const commands = pipelines.flatMap((pipeline) => pipeline.commands);
  const inner = commands.length === 1 ? bodyOf(commands[0]!) : null;
  if (inner !== null) return inner.flatMap(leaves);
  if (background || text.includes('<<') || commands.some(onlySetsUp)) return [];
  const isChain = commands.length === pipelines.length && commands.every(({ kind }) => kind === 'simple');
  return isChain ? pipelines.map((pipeline) => ({ line, text: pipeline.text.trim() })) : [{ line, text: text.trim() }];
}

function bodyOf(command: Command): readonly Statement[] | null {
  if (command.kind === 'if') return [...command.clauses.flatMap(({ body }) => body), ...(command.otherwise ?? [])];
  return command.kind === 'for' || command.kind === 'counting' || command.kind === 'group' ? command.body : null;
}

/** Leaving out a variable, a function or an option of the shell breaks the script, which is no slip of an operator. */
function onlySetsUp(command: Command): boolean {
  if (command.kind !== 'simple') return command.kind === 'function';
  const [first] = command.words;
  return first?.kind !== 'word' || ['set', 'export', 'local', 'echo'].includes(first.plain ?? '');
}

const namePattern = (name: string): RegExp => new RegExp(`(?<![\\w-])${escaped(name)}(?![\\w-])`, 'g');
const numberOf = (name: string): string => /\d+$/.exec(name)?.[0] ?? '';
/** Such as `--replica-id 2`, which names a host by the number at the end of its name. */
const idPattern = (name: string): RegExp => new RegExp(`(--[a-z]+-id[ =])${numberOf(name) || '(?!)'}\\b`, 'g');

export function namesHost(text: string, name: string): boolean {
  return namePattern(name).test(text) || idPattern(name).test(text);
}

/** The text with one host in the place of another, by name and by number. */
export function withHost(text: string, from: string, to: string): string {
  const renamed = text.replace(namePattern(from), () => to);
  return numberOf(to) === '' ? renamed : renamed.replace(idPattern(from), (_, option) => option + numberOf(to));
}
