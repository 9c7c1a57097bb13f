import type { Program } from 'acorn';
import type { Binding, Linkage } from '../sources.ts';
import { Edits } from './edits.ts';
import { library } from './libraries.ts';
import { DEFAULT, ModuleSyntax } from './module-syntax.ts';
import { declaredBy, type Uses, usesIn } from './references.ts';

/**
 * V8 evaluates a real ES module only once, and a program is started thousands of times. So a module becomes a function:
 * each imported variable holds a function that reads the exporter's variable, which keeps bindings live and cycles exact.
 * `$fd` is the object with the loader's helpers.
 */

/** A module as a function. The head has no line break, so that lines keep their numbers. */
export interface Rewritten {
  readonly head: string;
  readonly code: string;
  readonly linkage: Linkage | null;
}

export const COMMON_PARAMETERS = 'exports, require, module, __filename, __dirname';
const COMMON_HEAD = `function (${COMMON_PARAMETERS}, $fd, babelHelpers) {`;
/** The variables of CommonJS that bundlers and tsx also give to an ES module. */
const LENT = new Set(['require', '__filename', '__dirname']);
const quoted = JSON.stringify;

function parse(text: string, sourceType: 'module' | 'script'): Program {
  const isScript = sourceType === 'script';
  return library('acorn').parse(text, { ecmaVersion: 'latest', sourceType, allowReturnOutsideFunction: isScript });
}

function rewriteUses(edits: Edits, uses: Uses, imports: ReadonlyMap<string, unknown>): void {
  for (const { node, isShorthand, role } of uses.references) {
    if (!imports.has(node.name)) continue;
    const read = role === 'constructed' ? `(${node.name}())` : `${node.name}()`;
    edits.replace(
      node.start,
      node.end,
      `${isShorthand ? `${node.name}:` : ''}${role === 'assigned' ? '$fd.constant' : read}`,
    );
  }
  for (const { start, end } of uses.metas) edits.replace(start, end, '$fd.meta');
  for (const { start } of uses.dynamicImports) edits.insert(start, '$fd.');
  for (const { start, end } of edits.text.includes('import(') ? uses.evaluated : []) {
    edits.insert(start, '$fd.code(');
    edits.insert(end, ')');
  }
}

/** CommonJS that calls `import()`. Null when it turns out not to. */
export function rewriteScript(text: string): Rewritten | null {
  const uses = usesIn(parse(text, 'script'), new Set());
  if (uses.dynamicImports.length + uses.evaluated.length === 0) return null;
  const edits = new Edits(text);
  rewriteUses(edits, uses, new Map());
  return { head: COMMON_HEAD, code: String(edits), linkage: null };
}

/** Code for `eval` or `Function` in which each `import(` is a call of `callee`. */
export function withImports(code: string, callee: string): string {
  const { tokenizer } = library('acorn');
  const edits = new Edits(code);
  try {
    const tokens = [...tokenizer(code, { ecmaVersion: 'latest' })];
    for (const [at, { type, start, end }] of tokens.entries()) {
      const isCall = tokens[at + 1]?.type.label === '(' && !tokens[at - 1]?.type.label.endsWith('.');
      if (type.keyword === 'import' && isCall) edits.replace(start, end, callee);
    }
  } catch {
    // V8 reports the syntax error to the program.
    return code;
  }
  return String(edits);
}

/** A parsed file with the syntax of an ES module. */
export class ParsedModule {
  readonly syntax: ModuleSyntax;
  private readonly edits: Edits;
  private readonly uses: Uses;
  /** The variables that are used outside decorator metadata. */
  private readonly values: ReadonlySet<string>;
  private readonly declared: ReadonlySet<string>;

  constructor(text: string) {
    const program = parse(text, 'module');
    this.declared = new Set(program.body.flatMap(declaredBy));
    this.edits = new Edits(text);
    this.syntax = new ModuleSyntax(program, this.edits);
    this.uses = usesIn(program, new Set([...this.syntax.imports.keys(), ...COMMON_PARAMETERS.split(', ')]));
    this.values = new Set(this.uses.references.flatMap(({ node, role }) => (role === 'described' ? [] : node.name)));
    rewriteUses(this.edits, this.uses, this.syntax.imports);
  }

  /** Whether it has `import.meta` or a top-level `await`. */
  get needsModule(): boolean {
    return this.uses.awaits || this.uses.metas.length > 0;
  }

  /** Whether it uses `require`, `__dirname` or their like without declaring them. */
  get usesCommonJs(): boolean {
    return this.uses.references.some(({ node }) => !this.syntax.imports.has(node.name));
  }

  /** Whether it cannot work as an ES module, because it uses `module` or `exports` without a `typeof` test. */
  get needsCommonJs(): boolean {
    const free = this.uses.references.filter(({ node }) => !this.syntax.imports.has(node.name));
    const isUsed = free.some(({ node }) => !LENT.has(node.name));
    return isUsed && !this.uses.awaits && !free.some(({ isProbe }) => isProbe);
  }

  /**
   * A generator that declares the module's variables, yields, and then runs its statements. `isDeclared` says whether its
   * extension or its package.json makes it an ES module.
   */
  asModule(isDeclared: boolean): Rewritten {
    const { requests, imports, exports, stars } = this.syntax;
    const { awaits } = this.uses;
    this.syntax.remove(() => '');
    this.lendVariables();
    const own = [...new Set(exports.values())].filter((each) => typeof each === 'string');
    const indexOf = new Map(own.map((name, index) => [name, index]));
    const names = [...imports.keys()];
    const declare = `$fd.declare([${own.map((name) => `()=>${name}`)}],($fd)=>{${names.map((name, at) => `${name}=$fd[${at}]`)}})`;
    const tried = this.triedNames();
    const variables = names.length === 0 ? '' : `var ${names};`;
    return {
      head: `${awaits ? 'async ' : ''}function* ($fd, babelHelpers) {'use strict';${variables}${this.naming()}${declare};yield;`,
      code: String(this.edits),
      linkage: {
        requests: requests.map((request, at) => ({ ...request, mayBeTypes: this.mayBeTypes(at) })),
        imports: [...imports].map(([name, binding]) => ({
          ...binding,
          mayBeType: !this.values.has(name),
          isTried: tried.has(name),
          ...(binding.name === 'default' && !isDeclared && { members: this.membersOf(name) }),
        })),
        exports: new Map(
          [...exports].map(([name, each]) => [name, typeof each === 'string' ? indexOf.get(each)! : each]),
        ),
        stars,
        awaits,
      },
    };
  }

  /** What TypeScript's compiler makes of it for CommonJS: each import is a `require` in its place. */
  asCommonJs(): Rewritten {
    const { requests, imports, exports, stars } = this.syntax;
    const read = ({ request, name }: Binding) => {
      if (name === null) return `$fd.star($fd${request})`;
      return name === 'default' ? `$fd.default($fd${request})` : `$fd${request}[${quoted(name)}]`;
    };
    this.syntax.remove((request) => {
      const specifier = quoted(requests[request]!.specifier);
      const required = this.mayBeTypes(request) ? `$fd.ifPresent(require,${specifier})` : `require(${specifier})`;
      return stars.includes(request) ? `$fd.exportAll(exports,${required})` : `var $fd${request}=${required}`;
    });
    const readers = [...imports].map(([name, binding]) => `var ${name}=()=>${read(binding)};`);
    const getters = [...exports].map(
      ([name, each]) => `[${quoted(name)},()=>${typeof each === 'string' ? each : read(each)}]`,
    );
    // The file may declare these itself, as an ES module would.
    const isOwn = (name: string) => this.declared.has(name) || imports.has(name);
    const head = COMMON_HEAD.replace(/__\w+/g, (name) => (isOwn(name) ? `$fd${name}` : name));
    return {
      head: `${head}'use strict';${readers.join('')}${this.naming()}$fd.export(exports,[${getters}]);`,
      code: String(this.edits),
      linkage: null,
    };
  }

  /** `typeof` still finds nothing, so a file that is written for both kinds of module takes the path that it takes in Node. */
  private lendVariables(): void {
    for (const { node, isShorthand, role, isProbe } of this.uses.references) {
      if (!LENT.has(node.name) || this.syntax.imports.has(node.name) || isProbe || role === 'assigned') continue;
      this.edits.replace(node.start, node.end, `${isShorthand ? `${node.name}:` : ''}$fd.lent.${node.name}`);
    }
  }

  private membersOf(name: string): string[] {
    return this.uses.references.flatMap(({ node, members }) => (node.name === name ? members : []));
  }

  private triedNames(): Set<string> {
    const { references, tried } = this.uses;
    const within = references.filter(({ node }) =>
      tried.some(({ start, end }) => start < node.start && node.end < end),
    );
    return new Set(within.map(({ node }) => node.name));
  }

  /** Whether a request remains only for decorator metadata. Its module may then consist of declarations alone. */
  private mayBeTypes(request: number): boolean {
    const names = [...this.syntax.imports].flatMap(([name, binding]) => (binding.request === request ? name : []));
    if (names.length === 0 || names.some((name) => this.values.has(name))) return false;
    return this.uses.references.some(({ node }) => names.includes(node.name));
  }

  private naming(): string {
    return this.syntax.hasNamelessFunction ? `$fd.nameDefault(${DEFAULT});` : '';
  }
}
