/** Changes single keys of the `defineSystem({ ... })` in a config. Every other byte of the file stays as it is. */
import { stripTypeScriptTypes } from 'node:module';
import { type Node, type ObjectExpression, type Program, type Property, parse } from 'acorn';

/** The config does not have the form that can be changed. */
export class NotEditable extends Error {}

export const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;

export const keyCode = (key: string): string => (/^([A-Za-z_]\w*|[1-9]\d*)$/.test(key) ? key : quoted(key));

type Path = readonly string[];

/** Node keeps every position when it strips types. */
function programOf(text: string): Program {
  const { emitWarning } = process;
  // It warns that the function is experimental, which the user can do nothing about.
  process.emitWarning = () => {};
  try {
    return parse(stripTypeScriptTypes(text), { ecmaVersion: 'latest', sourceType: 'module' });
  } catch (error) {
    throw new NotEditable(`it cannot be parsed: ${(error as Error).message}`);
  } finally {
    process.emitWarning = emitWarning;
  }
}

function* nodesIn(value: unknown): Generator<Node & Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return;
  if ('type' in value) yield value as Node & Record<string, unknown>;
  for (const each of Object.values(value)) yield* nodesIn(each);
}

const nameOf = ({ key, computed }: Property): string | undefined =>
  computed ? undefined : key.type === 'Identifier' ? key.name : String(Object(key).value);

const propertiesOf = ({ properties }: ObjectExpression): Property[] =>
  properties.filter((each) => each.type === 'Property');

/** A path is a list of keys from the argument of `defineSystem`. It leads through top-level constants and into the options of a call. */
export class ConfigText {
  text: string;
  private program: Program;

  constructor(text: string) {
    this.text = text;
    this.program = programOf(text);
    this.objectAt([]);
  }

  /** The code of a value. */
  get(path: Path): string | undefined {
    const value = this.propertyAt(path)?.value;
    return value && this.text.slice(value.start, value.end);
  }

  keys(path: Path): string[] {
    const object = this.objectAt(path);
    return object === undefined ? [] : propertiesOf(object).flatMap((each) => nameOf(each) ?? []);
  }

  isObject(path: Path): boolean {
    return this.objectAt(path) !== undefined;
  }

  /** The code of each element of a list. Any other value is spread. */
  elements(path: Path): string[] {
    const value = this.propertyAt(path)?.value;
    if (value?.type !== 'ArrayExpression') return value === undefined ? [] : [`...${this.get(path)}`];
    return value.elements.flatMap((each) => (each === null ? [] : [this.text.slice(each.start, each.end)]));
  }

  /** Lines after the first of `code` are indented to fit. */
  set(path: Path, code: string): void {
    const [parent, key] = [path.slice(0, -1), path.at(-1)!];
    if (!this.isObject(parent)) {
      const before = this.get(parent);
      this.set(parent, before === undefined ? '{}' : `{ ...${before} }`);
    }
    const [object, property] = [this.objectAt(parent)!, this.propertyAt(path)];
    const last = object.properties.at(-1);
    const isTall = last !== undefined && this.text.slice(object.start, object.properties[0]!.start).includes('\n');
    const indent = this.indentAt((property ?? last ?? object).start);
    const pair = `${keyCode(key)}: ${code.replaceAll('\n', `\n${indent}`)}`;
    if (property !== undefined) {
      if (this.get(path) !== code) this.splice(property.start, property.end, pair);
    } else if (/^\{ *\}$/.test(this.text.slice(object.start, object.end)))
      this.splice(object.start, object.end, `{ ${pair} }`);
    else if (last === undefined) this.splice(object.start, object.start + 1, `{\n${indent}  ${pair},`);
    else if (!isTall) this.splice(last.end, last.end, `, ${pair}`);
    else {
      // The new line goes behind the comment that ends the last one.
      const rest = /^[ \t]*,?([ \t]*\/\/.*)?/.exec(this.text.slice(last.end))![0];
      this.splice(last.end, last.end + rest.length, `,${rest.replace(/^[ \t]*,/, '')}\n${indent}${pair},`);
    }
  }

  remove(path: Path): void {
    const property = this.propertyAt(path);
    if (property === undefined) return;
    const before = /(\r?\n)?[ \t]*$/.exec(this.text.slice(0, property.start))![0];
    const after = /^\s*,|^/.exec(this.text.slice(property.end))![0];
    this.splice(property.start - before.length, property.end + after.length, '');
  }

  declares(name: string): boolean {
    return this.constant(name) !== undefined;
  }

  /** Sets a top-level constant. A new one follows the constant `after`, or else the imports. */
  declare(name: string, code: string, comment = '', after = ''): void {
    const known = this.constant(name);
    if (known !== undefined) {
      this.splice(known.start, known.end, code);
      return;
    }
    const { body } = this.program;
    const anchor = this.constant(after);
    const previous = body.findLast((each) => (anchor ? each.start <= anchor.start : each.type === 'ImportDeclaration'));
    const end = previous?.end ?? 0;
    this.splice(end, end, `\n\n${comment && `// ${comment}\n`}const ${name} = ${code};`);
  }

  /** Adds a name to those that come from the module of `defineSystem`. */
  importName(name: string): void {
    const pairs = [...nodesIn(this.program)].filter(({ type, shorthand }) => type === 'ImportSpecifier' || shorthand);
    const named = (wanted: string) => pairs.find(({ start, end }) => this.text.slice(start, end) === wanted);
    const first = named('defineSystem');
    if (first === undefined) throw new NotEditable('it does not import defineSystem by that name');
    const end = first.end + /^(\s*,\s*\w+(?=\s*[,}]))*/.exec(this.text.slice(first.end))![0].length;
    if (named(name) === undefined) this.splice(end, end, `, ${name}`);
  }

  private indentAt(at: number): string {
    return /^[ \t]*/.exec(this.text.slice(this.text.lastIndexOf('\n', at) + 1))![0];
  }

  private splice(from: number, to: number, code: string): void {
    const own = this.text.includes('\r\n') ? code.replace(/\r?\n/g, '\r\n') : code;
    this.text = this.text.slice(0, from) + own + this.text.slice(to);
    this.program = programOf(this.text);
  }

  private constant(name: string): Node | undefined {
    const statements = this.program.body.map((each) =>
      each.type === 'ExportNamedDeclaration' ? each.declaration : each,
    );
    const declarators = statements.flatMap((each) => (each?.type === 'VariableDeclaration' ? each.declarations : []));
    return declarators.find(({ id }) => id.type === 'Identifier' && id.name === name)?.init ?? undefined;
  }

  private propertyAt(path: Path): Property | undefined {
    const object = this.objectAt(path.slice(0, -1));
    return object && propertiesOf(object).findLast((each) => nameOf(each) === path.at(-1));
  }

  private objectAt(path: Path): ObjectExpression | undefined {
    if (path.length > 0) return this.objectOf(this.propertyAt(path)?.value);
    const calls = [...nodesIn(this.program)].filter(({ callee }) => Object(callee).name === 'defineSystem');
    const object = calls.length === 1 ? this.objectOf(Object(calls[0]).arguments[0]) : undefined;
    if (object === undefined) throw new NotEditable('it does not have exactly one defineSystem({ ... })');
    return object;
  }

  private objectOf(node: Node | undefined): ObjectExpression | undefined {
    const { type, name, callee, arguments: args } = Object(node);
    if (type === 'Identifier') return this.objectOf(this.constant(name));
    if (type === 'CallExpression')
      return /^(postgres|redis|mongodb|mysql|smtp)$/.test(callee.name) ? this.objectOf(args[0]) : undefined;
    return type === 'ObjectExpression' ? (node as ObjectExpression) : undefined;
  }
}
