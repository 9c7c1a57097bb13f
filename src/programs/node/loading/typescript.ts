import { SourceMap } from 'node:module';
import type { TransformFailure } from 'esbuild';
import type { TsconfigCompilerOptions } from 'oxc-resolver';
import { library } from './libraries.ts';

/** A syntax error, and where it is. */
export class BadSyntax extends Error {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

/** JavaScript that was made from TypeScript. */
export interface Stripped {
  readonly code: string;
  /** The `mappings` of its source map. */
  readonly mappings: string;
}

/** Targets before ES2022, for which a class field is an assignment in the constructor. */
const ASSIGNS_FIELDS = /^es([356]|201\d|202[01])$/i;

const EMPTY_IMPORT = /^import ?\{ ?\} ?from ?(['"])[ -~]+?\1;?$/gm;

/** Removes the types, and compiles enums, JSX and experimental decorators with their metadata. */
export function stripTypes(path: string, text: string, options: TsconfigCompilerOptions): Stripped {
  const assigns = !(options.useDefineForClassFields ?? !ASSIGNS_FIELDS.test(options.target ?? ''));
  const { jsxFactory: pragma, jsxFragmentFactory: pragmaFrag, jsxImportSource: importSource } = options;
  const jsx = /^react-jsx/.test(options.jsx ?? '')
    ? { runtime: 'automatic' as const, ...(importSource && { importSource }) }
    : { runtime: 'classic' as const, ...(pragma && { pragma }), ...(pragmaFrag && { pragmaFrag }) };
  // tsc drops an import of no names, so it may name a file that has only types.
  const dropsEmptyImports = /^commonjs$/i.test(options.module ?? '') && !options.verbatimModuleSyntax;
  const source = dropsEmptyImports ? text.replace(EMPTY_IMPORT, (line) => ' '.repeat(line.length)) : text;
  const { code, map, errors } = library('oxc-transform').transformSync(path, source, {
    sourceType: 'module',
    sourcemap: true,
    helpers: { mode: 'External' as never },
    assumptions: { setPublicClassFields: assigns },
    jsx,
    decorator: {
      legacy: options.experimentalDecorators ?? false,
      emitDecoratorMetadata: options.emitDecoratorMetadata ?? false,
      strictNullChecks: options.strictNullChecks ?? options.strict ?? false,
    },
    typescript: {
      onlyRemoveTypeImports: options.verbatimModuleSyntax ?? false,
      removeClassFieldsWithoutInitializer: assigns,
    },
  });
  const error = errors.find(({ severity }) => String(severity) === 'Error');
  if (error === undefined) return { code, mappings: map?.mappings ?? '' };
  const before = Buffer.from(text).subarray(0, error.labels[0]?.start ?? 0);
  throw new BadSyntax(error.message, before.toString().split('\n').length);
}

/** As {@link stripTypes}, for syntax that oxc leaves in place and V8 may lack: standard decorators and `using`. */
export function lowerSyntax(path: string, text: string, options: TsconfigCompilerOptions): Stripped {
  try {
    const { code, map } = library('esbuild').transformSync(text, {
      loader: path.endsWith('x') ? 'tsx' : path.endsWith('ts') ? 'ts' : 'js',
      target: 'node26',
      sourcemap: true,
      tsconfigRaw: { compilerOptions: options as object },
      logLevel: 'silent',
    });
    return { code, mappings: JSON.parse(map).mappings };
  } catch (error) {
    const [first] = (error as Partial<TransformFailure>).errors ?? [];
    throw first === undefined ? error : new BadSyntax(first.text, first.location?.line ?? 1);
  }
}

export const payloadOf = (mappings: string, source: string) => ({ version: 3, sources: [source], names: [], mappings });

/** From a line and column of the JavaScript to those of the TypeScript. Null for code that the compiler added. */
export function originIn(mappings: string): (line: number, column: number) => [number, number] | null {
  let map: SourceMap | undefined;
  return (line, column) => {
    map ??= new SourceMap(payloadOf(mappings, '') as never);
    const entries = [column - 1, Infinity].map((at) => map!.findEntry(line - 1, at));
    const found = entries.find((entry) => 'generatedLine' in entry && entry.generatedLine === line - 1);
    return found !== undefined && 'originalLine' in found ? [found.originalLine + 1, found.originalColumn + 1] : null;
  };
}
