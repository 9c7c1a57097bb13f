/** What the loader inside a realm knows of the program's files. All paths are those that the program sees. */

/** The code of the error that a program gets for something that is not simulated. */
export const NOT_SIMULATED = 'ERR_NOT_SIMULATED';

/** Requests that resolve to this prefix name one of firedrill's stand-ins for addons and workers. */
export const STAND_IN = 'firedrill:';

/** The global through which the runtime of Prisma 5 and 6 reaches the stand-in for its engine. */
export const PRISMA_HOOK = '$fdPrisma';

export type How = 'require' | 'import';

/** The module forms that bundlers or tsx accept and Node rejects. They run unless the definition has `strictModules`. */
export const LOOSE_FORMS = {
  path: 'a path that only a bundler resolves, such as one without its extension',
  variable: 'require, __dirname or __filename in an ES module',
  json: "a JSON import without { type: 'json' }",
  name: 'an import of a name that Node does not find among the exports',
  default: 'a default import that means exports.default of a CommonJS module',
  mixed: 'import or export in a CommonJS file',
  syntax: 'syntax that this Node does not have',
  asset: 'an import of a text file or a style sheet',
  cycle: 'a use of a module in a cycle before it has run',
} as const;

export type LooseForm = keyof typeof LOOSE_FORMS;

export interface Failure {
  readonly code: string;
  readonly message: string;
}

/** One `import` or `export ... from` statement. */
export interface Request {
  readonly specifier: string;
  /** The import attribute `type`. */
  readonly type: string | undefined;
  readonly line: number;
  /** In TypeScript, only types may be meant, in which case there need be no such module at run time. */
  readonly mayBeTypes?: boolean;
}

/** A name that is taken from one of a module's requests. A null name is the whole namespace. */
export interface Binding {
  readonly request: number;
  readonly name: string | null;
  /** In TypeScript, the name may be that of a type, which nothing exports at run time. */
  readonly mayBeType?: boolean;
  /** For a default import in a file that is not declared an ES module: the properties of it that the file names. */
  readonly members?: readonly string[];
  /** Whether it is used in a `try` block, so that the file may expect the error of a cycle. */
  readonly isTried?: boolean;
}

/** What an ES module imports and exports. */
export interface Linkage {
  readonly requests: readonly Request[];
  readonly imports: readonly Binding[];
  /** A number is the index of one of the module's own variables. */
  readonly exports: ReadonlyMap<string, number | Binding>;
  /** The requests of `export * from`. */
  readonly stars: readonly number[];
  /** Whether it has a top-level `await`. */
  readonly awaits: boolean;
}

/** What the loader needs to know about a compiled file. */
export interface Form {
  /** Null for a file that runs as CommonJS. */
  readonly linkage: Linkage | null;
  /** Whether its function takes the loader's helpers. */
  readonly isRewritten: boolean;
  /** Whether it was TypeScript, whose imports may name types that no longer exist. */
  readonly isTyped: boolean;
  /** Why Node would not compile it. */
  readonly loose?: LooseForm | undefined;
}

export interface Compiled extends Form {
  readonly body: (...args: unknown[]) => unknown;
}

/** The names that an ES module can import from a CommonJS module, and the modules whose names it passes on. */
export interface CommonNames {
  readonly exports: readonly string[];
  readonly reexports: readonly string[];
}

export interface Argon2Input {
  readonly password: Uint8Array;
  readonly salt: Uint8Array;
  readonly secret?: Uint8Array;
  readonly data?: Uint8Array;
  readonly hashLength: number;
  readonly m: number;
  readonly t: number;
  readonly p: number;
  readonly type: number;
  readonly version: number;
}

/** Password hashes, which are computed outside the realm so that all runs share the results. */
export interface Hashers {
  bcrypt(password: string, salt: string): string;
  argon2(input: Argon2Input): Uint8Array;
}

/** What surrounds a call in a module, within the function that makes it. */
export interface Surroundings {
  /** Whether code of the program could get an error that the call throws. */
  readonly mayCatch: boolean;
  readonly isTopLevel: boolean;
  readonly isAwaited: boolean;
}

/** What a realm asks about code that needs a parser to answer. */
export interface Scripts {
  /** For a position in a stack. */
  around(script: string, line: number, column: number): Surroundings;
  /** A script that throws `[mark, result]` where this one returns its result. */
  throwingResult(code: string, mark: string): string;
}

/** The files of a program. No answer depends on what was asked before. */
export interface Sources {
  readonly builtinModules: readonly string[];
  readonly hashers: Hashers;
  /** Whether the definition lists any package under `keep`. */
  readonly keepsPackages: boolean;
  /** Whether the loose forms are errors, as in Node. */
  readonly isStrict: boolean;
  /** Whether the real project lacks this module too, so that it is not merely hidden from the program. */
  isAbsent(path: string): boolean;
  /** Whether a module of the real Node has an export. */
  builtinHas(id: string, name: string): boolean;
  isSubstitute(path: string): boolean;
  isKept(path: string): boolean;
  isBuiltin(request: string): boolean;
  /** The file that a request means in the file `parent`. */
  resolve(request: string, parent: string, how: How): string | Failure;
  /** The file that a bundler would find where {@link resolve} finds none. */
  resolveLoosely(request: string, parent: string, how: How): string | undefined;
  text(path: string): string | undefined;
  compile(path: string, text: string): Compiled | Failure;
  /** A function that makes the value of a valid JSON text several times faster than parsing it. Null if none can. */
  compileJson(text: string): (() => unknown) | null;
  /** The compiled WebAssembly module in a file of the project; undefined if there is no such file. */
  wasm(path: string): object | undefined;
  commonNames(path: string, text: string): CommonNames;
  /** Code for `eval` or `Function` in which each `import(` has become a call of `callee`. */
  withImports(code: string, callee: string): string;
}
