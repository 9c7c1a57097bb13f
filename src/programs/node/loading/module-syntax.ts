import type { AnyNode, ExportDefaultDeclaration, Identifier, ImportDeclaration, Literal, Program } from 'acorn';
import type { Binding, Request } from '../sources.ts';
import type { Edits } from './edits.ts';
import { declaredBy } from './references.ts';

/** The variable that holds a default export without a name. */
export const DEFAULT = '$fd_default';

/** Both patterns start at a statement that the parser has recognised, and find the end of its keywords. */
const GAP = String.raw`\s|/\*[^]*?\*/|//.*`;
const EXPORT_DEFAULT = new RegExp(`export(?:${GAP})+default`, 'y');
const BEFORE_PARAMETERS = new RegExp(`(?:${GAP}|async|function|\\*)*`, 'y');

const nameOf = (node: Identifier | Literal): string => (node.type === 'Identifier' ? node.name : String(node.value));

function endOf(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  pattern.test(text);
  return pattern.lastIndex;
}

/** The `import` and `export` statements of a module. */
export class ModuleSyntax {
  readonly requests: Request[] = [];
  /** By the name of their variable. */
  readonly imports = new Map<string, Binding>();
  /** A string is the name of a variable. */
  readonly exports = new Map<string, string | Binding>();
  readonly stars: number[] = [];
  /** Whether the default export is a function declaration without a name. */
  hasNamelessFunction = false;
  private readonly statements: AnyNode[] = [];
  private readonly program: Program;
  private readonly edits: Edits;
  private line = 1;

  constructor(program: Program, edits: Edits) {
    this.program = program;
    this.edits = edits;
    for (const node of program.body)
      if (node.type === 'ImportDeclaration') this.readImport(node);
      else this.readExport(node);
    for (const [name, variable] of this.exports) {
      if (typeof variable === 'string') this.exports.set(name, this.imports.get(variable) ?? variable);
    }
  }

  /** Takes the statements out of the text. What `inPlaceOf` returns replaces each one that names another module. */
  remove(inPlaceOf: (request: number) => string): void {
    for (const [request, { start, end }] of this.statements.entries())
      this.edits.replace(start, end, `${inPlaceOf(request)};`);
    for (const node of this.program.body) {
      if (node.type === 'ExportDefaultDeclaration') this.removeDefault(node);
      if (node.type !== 'ExportNamedDeclaration' || node.source) continue;
      this.edits.replace(node.start, node.declaration?.start ?? node.end, ';');
    }
  }

  private request(node: AnyNode & Pick<ImportDeclaration, 'attributes'>, source: Literal): number {
    const type = node.attributes.find(({ key }) => nameOf(key) === 'type')?.value.value as string | undefined;
    this.line += this.edits.text.slice(this.statements.at(-1)?.start ?? 0, node.start).split('\n').length - 1;
    this.statements.push(node);
    return this.requests.push({ specifier: String(source.value), type, line: this.line }) - 1;
  }

  private readImport(node: ImportDeclaration): void {
    const request = this.request(node, node.source);
    for (const each of node.specifiers) {
      const whole = each.type === 'ImportDefaultSpecifier' ? 'default' : null;
      this.imports.set(each.local.name, {
        request,
        name: each.type === 'ImportSpecifier' ? nameOf(each.imported) : whole,
      });
    }
  }

  private readExport(node: AnyNode): void {
    if (node.type === 'ExportAllDeclaration') {
      const request = this.request(node, node.source);
      if (node.exported) this.exports.set(nameOf(node.exported), { request, name: null });
      else this.stars.push(request);
    } else if (node.type === 'ExportNamedDeclaration') {
      const request = node.source ? this.request(node, node.source) : null;
      for (const name of declaredBy(node)) this.exports.set(name, name);
      for (const { local, exported } of node.specifiers) {
        this.exports.set(nameOf(exported), request === null ? nameOf(local) : { request, name: nameOf(local) });
      }
    } else if (node.type === 'ExportDefaultDeclaration') {
      const [name] = declaredBy(node.declaration as AnyNode);
      this.exports.set('default', name ?? DEFAULT);
      this.hasNamelessFunction = name === undefined && node.declaration.type === 'FunctionDeclaration';
    }
  }

  private removeDefault({ start, end, declaration }: ExportDefaultDeclaration): void {
    const { edits } = this;
    const keywordsEnd = endOf(EXPORT_DEFAULT, edits.text, start);
    if (this.hasNamelessFunction) edits.insert(endOf(BEFORE_PARAMETERS, edits.text, declaration.start), ` ${DEFAULT}`);
    if (this.hasNamelessFunction || this.exports.get('default') !== DEFAULT) {
      edits.replace(start, keywordsEnd, ';');
      return;
    }
    // The object gives a function or class without a name the name "default".
    edits.replace(start, keywordsEnd, `;const ${DEFAULT}={default:`);
    edits.insert(edits.text[end - 1] === ';' ? end - 1 : end, '}.default;');
  }
}
