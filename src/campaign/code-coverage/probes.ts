/** The places of a script at which coverage is read: its statements, and the code that handles errors. */
import { type AnyNode, parse } from 'acorn';

export interface Probe {
  readonly offset: number;
  readonly line: number;
  readonly column: number;
  /** What kind of error handler begins here; '' for an ordinary statement. */
  readonly handler: string;
}

const ERROR_NAME = /^(e|err|error)$/;

export function probesOf(text: string, sourceType: 'script' | 'module'): Probe[] {
  const probes: Probe[] = [];
  const add = ({ start, loc }: AnyNode, handler: string): void =>
    void probes.push({ offset: start, line: loc!.start.line, column: loc!.start.column + 1, handler });
  const todo: AnyNode[] = [parse(text, { ecmaVersion: 'latest', sourceType, locations: true, allowHashBang: true })];
  for (let node = todo.pop(); node !== undefined; node = todo.pop()) {
    if (/^(?!Block|Empty)\w+Statement$|^VariableDeclaration$/.test(node.type)) add(node, '');
    if (node.type === 'ArrowFunctionExpression' && node.expression) add(node.body, '');
    const [body, kind = ''] = handlerIn(node) ?? [];
    if (body !== undefined) add(body, kind);
    for (const child of Object.values(node).flat()) if (typeof child?.type === 'string') todo.push(child);
  }
  return probes;
}

function handlerIn(node: AnyNode): readonly [body: AnyNode, kind: string] | undefined {
  switch (node.type) {
    case 'CatchClause':
      return [node.body, 'catch block'];
    case 'IfStatement':
      return isError(node.test) ? [node.consequent, 'branch for an error'] : undefined;
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return node.params.length === 4 && isError(node.params[0]) ? [node.body, 'error middleware'] : undefined;
    case 'CallExpression': {
      const { callee, arguments: args } = node;
      const method =
        callee.type === 'MemberExpression' && callee.property.type === 'Identifier' && callee.property.name;
      const [first, second] = args;
      if (method === 'catch' || method === 'setErrorHandler' || method === 'onError')
        return bodyOf(first, `.${method}()`);
      if (method === 'then') return bodyOf(second, 'rejection handler of .then()');
      const isListener = /^(on|once|addListener|addEventListener)$/.test(method || '') && first?.type === 'Literal';
      return isListener && /^(error|failed)$/.test(String(first.value))
        ? bodyOf(second, `listener for '${first.value}'`)
        : undefined;
    }
    default:
      return undefined;
  }
}

const isError = (node: AnyNode | undefined): boolean => node?.type === 'Identifier' && ERROR_NAME.test(node.name);

function bodyOf(node: AnyNode | undefined, kind: string): readonly [AnyNode, string] | undefined {
  return node?.type === 'FunctionExpression' || node?.type === 'ArrowFunctionExpression'
    ? [node.body, kind]
    : undefined;
}
