import { findNodeAtLocation, type Node, parseTree, printParseErrorCode, visit } from 'jsonc-parser';
import { InputError, Located, type Parsed, type Path } from './diagnostics.ts';

const NESTING_MAX = 64;

/**
 * Reads JSON. `JSON.parse` alone names no line, and takes the last of two equal keys in silence.
 *
 * @throws InputError
 */
export function parseJson(text: string, file: string): Parsed {
  let tree: Node | undefined;
  const located = new Located(file, text, (path, atKey) => offsetOf((tree ??= parseTree(text)!), path, atKey));
  const refuse = (offset: number, problem: string, remedy: string): never => {
    throw new InputError([located.atOffset(offset, problem, remedy)]);
  };
  const open: Set<string>[] = [];
  const begin = (offset: number): void => {
    if (open.push(new Set()) > NESTING_MAX)
      refuse(offset, 'is nested too deeply', `nest at most ${NESTING_MAX} levels`);
  };
  const end = (): void => void open.pop();
  visit(
    text,
    {
      onObjectBegin: begin,
      onArrayBegin: begin,
      onObjectEnd: end,
      onArrayEnd: end,
      onObjectProperty: (key, offset) => {
        if (open.at(-1)!.has(key)) refuse(offset, `key ${key} stands twice`, 'keep one of the two');
        open.at(-1)!.add(key);
      },
      onError: (code, offset) => {
        const words = printParseErrorCode(code)
          .replace(/(?<=.)[A-Z]/g, ' $&')
          .toLowerCase();
        refuse(
          offset,
          `is not JSON: ${words}`,
          'fix it there: JSON has double quotes, no comments and no comma before a closing bracket',
        );
      },
    },
    { disallowComments: true },
  );
  return { value: JSON.parse(text), located };
}

function offsetOf(tree: Node, path: Path, atKey: boolean): number {
  const node = findNodeAtLocation(tree, path as (string | number)[]);
  if (node === undefined) return offsetOf(tree, path.slice(0, -1), false);
  return atKey && node.parent?.type === 'property' ? node.parent.offset : node.offset;
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
