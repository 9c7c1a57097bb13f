import { Script } from 'node:vm';
import type { AnyNode } from 'acorn';
import { attempt } from '../../../plan/attempt.ts';
import { HOME } from '../../kernel/calls.ts';
import { Edits } from './edits.ts';
import { library } from './libraries.ts';
import type { Translated } from './translate.ts';

/** A lexical variable of the realm, so no property of `globalThis`. It holds the function that hears of points. */
export const POINT_HOOK = '$fdPoint';
/** A larger file is a bundle or was generated. Parsing it again would delay the first run. */
const CHARACTERS_MAX = 100_000;

const isFunction = (node: AnyNode | undefined): boolean => node?.type.includes('Function') === true;

export function childrenOf(node: AnyNode): AnyNode[] {
  return Object.values(node)
    .flat()
    .filter((child) => typeof child?.type === 'string');
}

/** Whether the statement itself, and not one inside it, awaits something or hands a callback to a call. */
function beginsIo(node: AnyNode): boolean {
  if (node.type === 'AwaitExpression') return true;
  if (node.type === 'CallExpression' && node.arguments.length > 1 && isFunction(node.arguments.at(-1))) return true;
  return childrenOf(node).some((child) => !isFunction(child) && !child.type.endsWith('Statement') && beginsIo(child));
}

function branchesOf(node: AnyNode): (AnyNode | null | undefined)[] {
  if (node.type === 'CatchClause') return [node.body];
  if (node.type === 'SwitchCase') return [node.consequent[0]];
  return node.type === 'IfStatement' ? [node.consequent, node.alternate] : [];
}

/** The statements that get a point, each with whether it stands in a list. One that does not needs braces. */
function pointsIn(program: AnyNode): Map<AnyNode, boolean> {
  const points = new Map<AnyNode, boolean>();
  const todo = [program];
  for (let node = todo.pop(); node !== undefined; node = todo.pop()) {
    for (const branch of branchesOf(node)) {
      if (!branch || branch.type === 'IfStatement' || isFunction(branch)) continue;
      const first = branch.type === 'BlockStatement' ? branch.body[0] : branch;
      if (first !== undefined) points.set(first, first !== branch || node.type === 'SwitchCase');
      else if (node.type === 'CatchClause') points.set(branch, false);
    }
    const statements = node.type === 'BlockStatement' ? node.body : node.type === 'SwitchCase' ? node.consequent : [];
    for (const statement of statements) if (!isFunction(statement) && beginsIo(statement)) points.set(statement, true);
    for (const child of childrenOf(node)) todo.push(child);
  }
  return points;
}

/**
 * Makes a coverage point of each branch and each I/O call site in one of the user's own files, so that faults can be aimed
 * there. V8's block coverage would need no change to the code, but it only tells afterwards what has run. Lines keep their
 * numbers, and `origin` gives stacks their columns back.
 */
export function withPoints(path: string, translated: Translated): Translated {
  const { text, codeAt } = translated;
  if (!path.startsWith('/') || path.includes('/node_modules/') || text.length > CHARACTERS_MAX) return translated;
  const name = path.startsWith(`${HOME}/`) ? path.slice(HOME.length + 1) : path;
  const edits = new Edits(text);
  /** By line: before which column how many characters were inserted. */
  const shifts = new Map<number, [column: number, length: number][]>();
  const columnOf = ({ line, column }: { line: number; column: number }) => column + 1 - (line === 1 ? codeAt : 0);
  const insert = (at: number, place: { line: number; column: number }, addition: string): void => {
    edits.insert(at, addition);
    shifts.set(place.line, [...(shifts.get(place.line) ?? []), [columnOf(place), addition.length]]);
  };
  for (const [{ start, end, loc }, isListed] of [...pointsOf(text)].sort(([a], [b]) => a.start - b.start)) {
    const line = translated.origin(loc!.start.line, columnOf(loc!.start))?.[0];
    if (line === undefined || start < codeAt) continue;
    // The test lets a function run in another context, where a program has sent its text.
    const call = `typeof ${POINT_HOOK}=="function"&&${POINT_HOOK}(${JSON.stringify(`${name}:${line}`)});`;
    insert(start, loc!.start, isListed ? call : `{${call}`);
    if (!isListed) insert(end, loc!.end, '}');
  }
  if (shifts.size === 0) return translated;
  const changed = String(edits);
  return {
    ...translated,
    text: changed,
    script: new Script(changed, { filename: path, columnOffset: -codeAt }),
    origin: (line, column) => translated.origin(line, unshifted(column, shifts.get(line) ?? [])),
  };
}

function pointsOf(text: string): Map<AnyNode, boolean> {
  // V8 has compiled the file, so it has syntax that acorn does not know yet. It runs without points.
  return attempt(() => pointsIn(library('acorn').parse(text, { ecmaVersion: 'latest', locations: true })), new Map());
}

function unshifted(column: number, shifts: readonly (readonly [number, number])[]): number {
  let own = column;
  for (const [at, length] of shifts.toSorted(([one], [other]) => one - other)) {
    if (own > at) own = Math.max(at, own - length);
  }
  return own;
}
