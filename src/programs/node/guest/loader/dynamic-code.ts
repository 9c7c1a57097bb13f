import { life } from '../runtime/life.ts';
import { importFrom } from './es-modules.ts';
import { fileAt, sources } from './files.ts';

/** The global through which code that was made at run time reaches the loader. */
const IMPORT = '$fdImport';

/** The innermost file of the program on the stack. */
function callingFile(): string {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const files = (_: Error, frames: NodeJS.CallSite[]) => frames.map((frame) => frame.getFileName() ?? '');
  Object.assign(Error, { prepareStackTrace: files, stackTraceLimit: 10 });
  const stack = new Error().stack as unknown as string[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return stack.find((name) => name[0] === '/') ?? `${life.folder}/[none]`;
}

/**
 * Packages write `new Function('name', 'return import(name)')` to hide the call from compilers. V8 would give that call
 * to the real Node, so the text is rewritten as a file's is.
 */
export function catchImportsInFunctions(): void {
  const Native = globalThis.Function;
  function construct(...parts: unknown[]): unknown {
    const body = parts.at(-1);
    if (typeof body === 'string' && /\bimport\s*\(/.test(body)) {
      parts[parts.length - 1] = sources.withImports(body, `${IMPORT}(${JSON.stringify(callingFile())})`);
    }
    return Reflect.construct(Native, parts, new.target ?? Native);
  }
  Object.defineProperties(construct, {
    prototype: { value: Native.prototype, writable: false },
    length: { value: 1 },
    name: { value: 'Function' },
  });
  Object.defineProperty(Native.prototype, 'constructor', { value: construct });
  Object.defineProperty(globalThis, 'Function', { value: construct });
  const importer = (path: string) => (specifier: unknown, options?: object) =>
    importFrom(fileAt(path), specifier, options);
  Object.defineProperty(globalThis, IMPORT, { value: importer });
}
