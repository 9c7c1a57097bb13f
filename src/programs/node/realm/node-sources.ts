import type { Context, Script } from 'node:vm';
import type { Internal, NodeSource } from '../outside.ts';
import { cachedScript } from './cached-scripts.ts';
import { internals } from './internals.ts';

const UNDICI = 'internal/deps/undici/undici';
const PARAMETERS = 'exports, require, module, process, internalBinding, primordials';
const PER_CONTEXT = 'exports, primordials, privateSymbols, perIsolateSymbols';

/** Node's style guide puts each top-level declaration at the start of a line. */
const VARIABLE = /^let (\w+(?:, \w+)*)/gm;
const CONTAINER =
  /^const (\w+) = (?:new (?:Safe(?:Map|Set)|FixedQueue|WeakRefMap)\(\);|\[\];|\{ __proto__: null \};|\{\n +\w+: \[\],)/gm;

/** undici is a bundle, in which each of its own files is a function. */
const BUNDLED_FILE = /^ {2}"[^"\n]+"\(exports2?, module2?\) \{\n[\s\S]*?(?=^ {2}\}\n\}\);)/gm;
const BUNDLED_VARIABLE = /^ {4}var ([a-z]\w*)/gm;
const BUNDLED_LIST = /^ {4}var (\w+) = \[\];/gm;
const ASSIGNED = /[ ([](?<!(?:var|let|const) )([a-z]\w*)(?:\+\+|--| (?:[-+]|\?\?|\|\|)?= )/g;
/** These describe memory within the parser's WebAssembly instance, which stays. */
const OF_THE_INSTANCE = /^(currentBuffer(Ptr|Size)|wasmBuffer)$/;

const scripts = new Map<string, Script>();
let texts: Internal;

const namesIn = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].flatMap(([, names = '']) => names.split(', '));

function reporting(variables: readonly string[], containers: readonly string[]): string {
  const names = [...variables, ...containers];
  if (names.length === 0) return '';
  const writes = variables.map((name, at) => `${name} = $values[${at}];`).join('');
  return `;$report(${JSON.stringify(names)}, () => [${names}], ($values) => {${writes}});`;
}

/** Node's text is not changed. A call is added at the end of each file, on the same line so that lines keep their numbers. */
function bodyOf(id: string, text: string): string {
  if (id === UNDICI) {
    return text.replace(BUNDLED_FILE, (file) => {
      const assigned = new Set(namesIn(file, ASSIGNED).filter((name) => !OF_THE_INSTANCE.test(name)));
      const variables = namesIn(file, BUNDLED_VARIABLE).filter((name) => assigned.has(name));
      return file + reporting(variables, namesIn(file, BUNDLED_LIST));
    });
  }
  const variables = namesIn(text, VARIABLE).filter((name) => name !== 'debug');
  return `${text}\n${reporting(variables, namesIn(text, CONTAINER))}`;
}

function scriptOf(id: string): Script | undefined {
  if (scripts.has(id)) return scripts.get(id);
  const text: string | undefined = (texts ??= internals().internalBinding('builtins').natives)[id];
  if (text === undefined) return undefined;
  const own = id === UNDICI ? `${PARAMETERS}, WebAssembly, Error` : PARAMETERS;
  const parameters = id.startsWith('internal/per_context/') ? PER_CONTEXT : own;
  // A script that returns would run the context's promise jobs in the middle of a turn, so this one throws its result.
  const code = `'use strict';throw ({${parameters}}, $report) => function () {${bodyOf(id, text)}}.call(exports)`;
  scripts.set(id, cachedScript(code, `node:${id}`));
  return scripts.get(id);
}

/** The library of the running Node, which carries it as text, for one context. */
export function nodeSource(context: Context, id: string): NodeSource | undefined {
  const script = scriptOf(id);
  try {
    return script?.runInContext(context, { displayErrors: false });
  } catch (source) {
    return source as NodeSource;
  }
}
