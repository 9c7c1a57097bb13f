import type { AnyNode, Identifier, Pattern, Program } from 'acorn';

/** A use of a variable that no scope within the module declares. */
interface Reference {
  readonly node: Identifier;
  /** Whether it stands for both key and value, as in `{ name }`. */
  readonly isShorthand: boolean;
  /** `described` is a use in decorator metadata, where a type's name stands in for its class. */
  readonly role: 'read' | 'assigned' | 'constructed' | 'described';
  /** Whether it is the operand of `typeof`, which is no error for a missing variable. */
  readonly isProbe: boolean;
  /** The properties that are taken from it in this place, by a dot or by destructuring. */
  readonly members: readonly string[];
}

/** What one walk over a module finds. */
export interface Uses {
  readonly references: Reference[];
  readonly metas: AnyNode[];
  readonly dynamicImports: AnyNode[];
  /** The arguments of direct calls of `eval`. */
  readonly evaluated: AnyNode[];
  /** The blocks of `try` statements. */
  readonly tried: AnyNode[];
  awaits: boolean;
}

type Role = Reference['role'];

/** The variables that a pattern declares. */
function namesIn(pattern: Pattern | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((each) => namesIn(each.type === 'Property' ? each.value : each));
    case 'ArrayPattern':
      return pattern.elements.flatMap(namesIn);
    case 'RestElement':
      return namesIn(pattern.argument);
    case 'AssignmentPattern':
      return namesIn(pattern.left);
    default:
      return [];
  }
}

/** The variables that a statement declares in its own block. */
export function declaredBy(node: AnyNode | null | undefined): string[] {
  if (node?.type === 'VariableDeclaration') return node.declarations.flatMap(({ id }) => namesIn(id));
  if (node?.type === 'FunctionDeclaration' || node?.type === 'ClassDeclaration') return namesIn(node.id);
  return node?.type === 'ExportNamedDeclaration' ? declaredBy(node.declaration) : [];
}

function eachChild(node: AnyNode, visit: (child: AnyNode, key: string) => void): void {
  for (const key in node) {
    const value = node[key as keyof AnyNode] as unknown as AnyNode | (AnyNode | null)[] | null;
    if (typeof value !== 'object' || value === null) continue;
    if (!Array.isArray(value)) {
      if (typeof value.type === 'string') visit(value, key);
    } else for (const child of value) if (child !== null) visit(child, key);
  }
}

/** The `var`s of a function's body, wherever they are in its statements. */
function hoistedIn(node: AnyNode, names: string[] = []): string[] {
  eachChild(node, (child) => {
    if (child.type === 'VariableDeclaration' && child.kind === 'var') names.push(...declaredBy(child));
    else if (/Statement$|^SwitchCase$|^CatchClause$/.test(child.type)) hoistedIn(child, names);
  });
  return names;
}

const isFunction = (node: AnyNode) =>
  node.type === 'FunctionDeclaration' || node.type === 'FunctionExpression' || node.type === 'ArrowFunctionExpression';

/** The variables of the scope that a node opens. */
function scopeOf(node: AnyNode, parent: AnyNode): string[] | null {
  switch (node.type) {
    case 'Program':
    case 'StaticBlock':
      return hoistedIn(node, node.body.flatMap(declaredBy));
    case 'BlockStatement':
      return isFunction(parent) ? hoistedIn(node, node.body.flatMap(declaredBy)) : node.body.flatMap(declaredBy);
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return [node.id, ...node.params].flatMap(namesIn);
    case 'ClassExpression':
      return namesIn(node.id);
    case 'CatchClause':
      return namesIn(node.param);
    case 'ForStatement':
      return declaredBy(node.init);
    case 'ForInStatement':
    case 'ForOfStatement':
      return declaredBy(node.left);
    case 'SwitchStatement':
      return node.cases.flatMap(({ consequent }) => consequent.flatMap(declaredBy));
    default:
      return null;
  }
}

function roleOf(parent: AnyNode, key: string, inherited: Role): Role {
  if (inherited === 'described') return inherited;
  switch (parent.type) {
    case 'CallExpression':
      return Object(parent.callee).property?.name === 'decorateMetadata' &&
        Object(parent.callee).object.name === 'babelHelpers'
        ? 'described'
        : 'read';
    case 'NewExpression':
      return key === 'callee' ? 'constructed' : 'read';
    case 'MemberExpression':
    case 'TaggedTemplateExpression':
      return inherited === 'constructed' && (key === 'object' || key === 'tag') ? inherited : 'read';
    case 'AssignmentExpression':
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return key === 'left' ? 'assigned' : 'read';
    case 'UpdateExpression':
    case 'ArrayPattern':
    case 'ObjectPattern':
    case 'RestElement':
      return 'assigned';
    default:
      return parent.type === 'Property' && key === 'value' ? inherited : 'read';
  }
}

function membersOf(node: Identifier, parent: AnyNode): string[] {
  const nameOf = (key: unknown): string => String(Object(key).name ?? Object(key).value);
  if (parent.type === 'MemberExpression') return parent.object === node ? [nameOf(parent.property)] : [];
  if (parent.type !== 'VariableDeclarator' || parent.id.type !== 'ObjectPattern') return [];
  return parent.id.properties.flatMap((each) => (each.type === 'Property' ? nameOf(each.key) : []));
}

function isAwait(node: AnyNode): boolean {
  if (node.type === 'VariableDeclaration') return node.kind === 'await using';
  return node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await);
}

/**
 * Finds the uses of the `watched` variables, and the syntax that only a real module has. Scope analysers from npm resolve
 * every variable and do not say in what position it is used; this walk follows only the few that are rewritten.
 */
export function usesIn(program: Program, watched: ReadonlySet<string>): Uses {
  const uses: Uses = { references: [], metas: [], dynamicImports: [], evaluated: [], tried: [], awaits: false };
  function walk(node: AnyNode, parent: AnyNode, outer: ReadonlySet<string>, role: Role, isTop: boolean): void {
    if (node.type === 'Identifier') {
      if (!outer.has(node.name)) return;
      const isShorthand = parent.type === 'Property' && parent.shorthand;
      const isProbe = parent.type === 'UnaryExpression' && parent.operator === 'typeof';
      uses.references.push({ node, isShorthand, role, isProbe, members: membersOf(node, parent) });
      return;
    }
    if (node.type === 'MetaProperty') return void (node.meta.name === 'import' && uses.metas.push(node));
    if (/^(ImportDeclaration|ExportAllDeclaration|ExportSpecifier|ImportAttribute)$/.test(node.type)) return;
    if (node.type === 'TryStatement') uses.tried.push(node.block);
    if (node.type === 'ImportExpression') uses.dynamicImports.push(node);
    if (node.type === 'CallExpression' && Object(node.callee).name === 'eval')
      uses.evaluated.push(...node.arguments.slice(0, 1));
    if (isTop && isAwait(node)) uses.awaits = true;
    const hidden = outer.size === 0 ? undefined : scopeOf(node, parent)?.filter((name) => outer.has(name));
    const inner = hidden?.length ? new Set([...outer].filter((name) => !hidden.includes(name))) : outer;
    eachChild(node, (child, key) => {
      if (key === 'label' || ((key === 'key' || key === 'property') && !Object(node).computed)) return;
      const above = node.type === 'AssignmentPattern' && key === 'left' ? parent : node;
      walk(child, above, key === 'discriminant' ? outer : inner, roleOf(node, key, role), isTop && !isFunction(node));
    });
  }
  walk(program, program, watched, 'read', true);
  return uses;
}
