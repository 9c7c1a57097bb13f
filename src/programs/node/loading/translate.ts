import { Script } from 'node:vm';
import type { TsconfigCompilerOptions } from 'oxc-resolver';
import { attempt } from '../../../plan/attempt.ts';
import type { CommonNames, Form } from '../sources.ts';
import { library } from './libraries.ts';
import { remembered } from './remembered.ts';
import { TYPED } from './resolver.ts';
import { COMMON_PARAMETERS, ParsedModule, type Rewritten, rewriteScript } from './rewrite.ts';
import { BadSyntax, lowerSyntax, originIn, payloadOf, type Stripped, stripTypes } from './typescript.ts';

/** All that the translation of a file depends on, beside its text. */
export interface Setting {
  readonly path: string;
  /** From its extension or its package.json. */
  readonly type: string | undefined;
  readonly tsconfig: TsconfigCompilerOptions | null;
  /** Whether forms that Node rejects are errors. */
  readonly isStrict: boolean;
  /** The URL of the real file while a debugger is attached. */
  readonly debugUrl: string | null;
}

interface Wrapped {
  /** Throws the module's function. A script that returns would run its realm's promises in the middle of a turn. */
  readonly script: Script;
  /** The script's text, and where in it the file's own code begins. */
  readonly text: string;
  readonly codeAt: number;
}

/** One file, compiled once for all realms. */
export interface Translated extends Form, Wrapped {
  commonNames(): CommonNames;
  /** The line and column in the file of a position in the script. */
  origin(line: number, column: number): readonly [number, number] | null;
}

/** Only files that match are parsed for `import()`. Type comments are full of such calls, so their lines are skipped. */
const MAY_IMPORT = /^(?![ \t]*(\*|\/\/|\/\*\*)).*(?<![.\w$])import\s*\(/m;
/** V8's messages for CommonJS that may be a valid ES module. */
const MODULE_SYNTAX =
  /import|export|await|has already been declared|missing \) after|Unexpected (identifier|reserved|string|number)/;
/** The form of import attributes that Node 22 dropped, as esbuild prints it. */
const ASSERTION = /^((?:import|export|\}) .*" )assert( \{)/gm;
const COMPILES_TO_COMMONJS = /^(commonjs|node(\d+|next))$/i;

/** Throws {@link BadSyntax}. */
export function translate(setting: Setting, source: string): Translated {
  const text = source.replace(/^\ufeff/, '').replace(/^#!/, '//');
  if (TYPED.test(setting.path)) return fromTypeScript(setting, text);
  try {
    return fromJavaScript(setting, text);
  } catch (error) {
    if (setting.isStrict || !(error instanceof BadSyntax)) throw error;
    return fromLowered(setting, text, error);
  }
}

/** Compiles decorators, `using` and `assert { type }` as a bundler does. A file that is simply wrong keeps its first error. */
function fromLowered(setting: Setting, text: string, error: BadSyntax): Translated {
  try {
    const { code, mappings } = lowerSyntax(setting.path, text, {});
    const made = fromJavaScript(setting, code.replace(ASSERTION, '$1with$2'));
    return { ...made, origin: originIn(mappings), loose: 'syntax' };
  } catch {
    throw error;
  }
}

function fromJavaScript(setting: Setting, text: string): Translated {
  if (setting.type === 'module') return fromModule(setting, text);
  try {
    return fromCommonJs(setting, text);
  } catch (error) {
    const isDeclared = setting.type === 'commonjs';
    if ((isDeclared && setting.isStrict) || !MODULE_SYNTAX.test((error as Error).message)) throw error;
    const made = fromModule(setting, text);
    return isDeclared ? { ...made, loose: 'mixed' } : made;
  }
}

function fromCommonJs(setting: Setting, text: string): Translated {
  const plain = scriptOf(setting, { head: `function (${COMMON_PARAMETERS}) {`, code: text });
  const mayImport = /\bimport\s*\(/.test(text) && MAY_IMPORT.test(text);
  const rewritten = mayImport
    ? remembered(setting.path, ['script', text], () => parsing(() => rewriteScript(text)))
    : null;
  let names: CommonNames | undefined;
  return {
    ...(rewritten === null ? plain : scriptOf(setting, rewritten)),
    linkage: null,
    isRewritten: rewritten !== null,
    isTyped: false,
    commonNames: () => (names ??= remembered(setting.path, ['names', text], () => namesExportedBy(text))),
    origin: (line, column) => [line, column],
  };
}

function namesExportedBy(text: string): CommonNames {
  // Node, too, then offers only the default export.
  return attempt(() => library('cjs-module-lexer').parse(text), { exports: [], reexports: [] });
}

function fromModule(setting: Setting, text: string): Translated {
  const { path, type, isStrict } = setting;
  const { isMixed, rewritten, exports } = remembered(path, ['module', type, isStrict, text], () => {
    const parsed = parsing(() => new ParsedModule(text));
    const isMixed = type !== 'module' && !isStrict && parsed.needsCommonJs;
    const rewritten = isMixed ? parsed.asCommonJs() : parsed.asModule(type === 'module');
    return { isMixed, rewritten, exports: [...parsed.syntax.exports.keys()] };
  });
  return {
    ...scriptOf(setting, rewritten),
    linkage: rewritten.linkage,
    isRewritten: true,
    isTyped: false,
    loose: isMixed ? 'mixed' : undefined,
    commonNames: () => ({ exports, reexports: [] }),
    origin: (line, column) => [line, column],
  };
}

function fromTypeScript(setting: Setting, text: string): Translated {
  const options = setting.tsconfig ?? {};
  try {
    return fromStripped(setting, stripTypes(setting.path, text, options));
  } catch (error) {
    if (!(error instanceof BadSyntax)) throw error;
    return fromStripped(setting, lowerSyntax(setting.path, text, options));
  }
}

function fromStripped(setting: Setting, { code, mappings }: Stripped): Translated {
  const { type, tsconfig } = setting;
  const parsed = parsing(() => new ParsedModule(code));
  // Only Node itself and bundlers take imports that end in `.ts`.
  const isCompiled = tsconfig !== null && !parsed.syntax.requests.some(({ specifier }) => specifier.endsWith('.ts'));
  const isMeantForRequire =
    parsed.usesCommonJs || (isCompiled && COMPILES_TO_COMMONJS.test(tsconfig.module ?? 'commonjs'));
  const isModule =
    type === 'module' || (parsed.needsModule && !parsed.needsCommonJs) || (type !== 'commonjs' && !isMeantForRequire);
  const { linkage, ...rewritten } = isModule ? parsed.asModule(type === 'module') : parsed.asCommonJs();
  const { requests, exports, stars } = parsed.syntax;
  return {
    ...scriptOf(setting, rewritten, mappings),
    linkage,
    isRewritten: true,
    isTyped: true,
    commonNames: () => ({ exports: [...exports.keys()], reexports: stars.map((at) => requests[at]!.specifier) }),
    origin: originIn(mappings),
  };
}

function parsing<Result>(parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    const { message, loc } = error as Error & { loc?: { line: number } };
    throw loc === undefined ? error : new BadSyntax(message.replace(/ \(\d+:\d+\)$/, ''), loc.line);
  }
}

function scriptOf({ path, debugUrl }: Setting, { head, code }: Omit<Rewritten, 'linkage'>, mappings?: string): Wrapped {
  const before = `throw (${head}`;
  try {
    const text = `${before}${code}\n})${debugUrl === null ? '' : debugComment(debugUrl, mappings)}`;
    return { script: new Script(text, { filename: path, columnOffset: -before.length }), text, codeAt: before.length };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new BadSyntax(error.message, Number(/:(\d+)\n/.exec(error.stack ?? '')?.[1] ?? 1));
  }
}

/** Leads a debugger to the real file. The program still sees the path below /app, so the run stays the same. */
function debugComment(url: string, mappings: string | undefined): string {
  if (mappings === undefined) return `\n//# sourceURL=${url}`;
  const map = Buffer.from(JSON.stringify(payloadOf(mappings, url))).toString('base64');
  return `\n//# sourceMappingURL=data:application/json;base64,${map}`;
}
