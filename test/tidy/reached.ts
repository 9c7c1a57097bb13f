import type { Node } from 'oxc-parser';
import { at, type Finding, literalName, type Source, walk } from './source.ts';

/**
 * A mark proves that the real mechanism ran, so only the world may record one (R17): `reached` is defined in src/sim
 * alone, it is called as a method of a Host, and only code that a Host runs (the models and the kernels) calls it. A field of marks,
 * such as the list in a result, is data and stays free.
 */
export function reachedFindings(source: Source): Finding[] {
  if (source.path.startsWith('src/sim/')) return [];
  const findings: Finding[] = [];
  const refuse = (node: { start: number }, what: string): void => {
    findings.push(at(source, node, 'reached', `${what}: marks are set on a Host only, which src/sim defines (R17)`));
  };
  walk(source.program, (node) => {
    if (defines(node)) refuse(node, 'a definition of reached()');
    if (node.type !== 'CallExpression') return;
    if (changesMarks(node.callee))
      findings.push(at(source, node, 'reached', "only src/sim changes a world's marks: for data, use factsIn()"));
    if (node.callee.type === 'Identifier' && node.callee.name === 'reached') refuse(node, 'a bare call of reached()');
    if (
      node.callee.type !== 'MemberExpression' ||
      /^src\/(cluster|platform\/host|programs\/(kernel|linux|supervisor))\//.test(source.path)
    )
      return;
    if (literalName(node.callee.property, node.callee.computed) === 'reached') {
      refuse(node, 'a call of reached() outside src/cluster');
    }
  });
  return findings;
}

/** `world.marks.set(...)` and its like, also after `const { marks } = world`. Other classes have a field `marks` of their own. */
function changesMarks(callee: Node): boolean {
  if (callee.type !== 'MemberExpression' || !/^(set|delete|clear)$/.test(lastName(callee))) return false;
  const { object } = callee;
  return lastName(object) === 'marks' && (object.type !== 'MemberExpression' || lastName(object.object) === 'world');
}

function lastName(node: Node): string {
  if (node.type === 'Identifier') return node.name;
  return node.type === 'MemberExpression' ? (literalName(node.property, node.computed) ?? '') : '';
}

function defines(node: Node): boolean {
  switch (node.type) {
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'TSDeclareFunction':
      return node.id?.name === 'reached';
    case 'VariableDeclarator':
      return node.id.type === 'Identifier' && node.id.name === 'reached' && isFunction(node.init);
    case 'MethodDefinition':
    case 'TSMethodSignature':
      return node.kind !== 'get' && literalName(node.key, node.computed) === 'reached';
    case 'Property':
    case 'PropertyDefinition':
      return literalName(node.key, node.computed) === 'reached' && isFunction(node.value);
    case 'TSPropertySignature':
      return (
        literalName(node.key, node.computed) === 'reached' &&
        node.typeAnnotation?.typeAnnotation.type === 'TSFunctionType'
      );
    default:
      return false;
  }
}

function isFunction(node: Node | null): boolean {
  return node?.type === 'FunctionExpression' || node?.type === 'ArrowFunctionExpression';
}
