import { memberOf, TEMPLATE_FUNCTIONS, type TemplateWorld } from './functions.ts';
import { valueText } from './go-format.ts';
import type { Node, Operand, Pipeline } from './parse.ts';
import { type GoValue, isList, isTruthy, isWhole, TemplateError, typeName } from './values.ts';

/** Variables by name, the newest last; a block drops its own at its end. */
export interface Scope {
  readonly world: TemplateWorld;
  readonly variables: [name: string, value: GoValue][];
}

type Left = 'break' | 'continue' | undefined;

/** Executes a parsed template. Throws `TemplateError` as Go's would end. */
export function fillNodes(nodes: readonly Node[], dot: GoValue, scope: Scope, out: string[]): Left {
  for (const node of nodes) {
    switch (node.kind) {
      case 'text':
        out.push(node.text);
        break;
      case 'print': {
        const value = pipelineValue(node.pipeline, dot, scope);
        if (node.pipeline.variables.length === 0) out.push(valueText(value));
        break;
      }
      case 'branch': {
        const depth = scope.variables.length;
        const left = node.word === 'range' ? fillRange(node, dot, scope, out) : fillBranch(node, dot, scope, out);
        scope.variables.length = depth;
        if (left !== undefined) return left;
        break;
      }
      default:
        return node.kind;
    }
  }
  return undefined;
}

type Branch = Extract<Node, { kind: 'branch' }>;

function fillBranch({ word, pipeline, body, other }: Branch, dot: GoValue, scope: Scope, out: string[]): Left {
  const value = pipelineValue(pipeline, dot, scope);
  if (!isTruthy(value)) return fillNodes(other, dot, scope, out);
  return fillNodes(body, word === 'with' ? value : dot, scope, out);
}

function fillRange({ pipeline, body, other }: Branch, dot: GoValue, scope: Scope, out: string[]): Left {
  const value = pipelineValue({ ...pipeline, variables: [] }, dot, scope);
  const entries = entriesOf(value);
  const depth = scope.variables.length;
  for (const [key, element] of entries) {
    const [first, second] = pipeline.variables;
    if (second !== undefined) scope.variables.push([first!, key], [second, element]);
    else if (first !== undefined) scope.variables.push([first, element]);
    const left = fillNodes(body, element, scope, out);
    scope.variables.length = depth;
    if (left === 'break') break;
  }
  return entries.length === 0 ? fillNodes(other, dot, scope, out) : undefined;
}

function entriesOf(value: GoValue): (readonly [GoValue, GoValue])[] {
  if (value === undefined) return [];
  if (isList(value)) return value.map((element, index) => [{ whole: index }, element]);
  if (!(value instanceof Map)) throw new TemplateError(`range cannot go over a ${typeName(value)}`);
  return [...(value as ReadonlyMap<string, GoValue>)].sort(([one], [other]) => (one < other ? -1 : 1));
}

function pipelineValue({ variables, declares, commands }: Pipeline, dot: GoValue, scope: Scope): GoValue {
  let value: GoValue;
  for (const [index, command] of commands.entries()) {
    value = commandValue(command, index === 0 ? [] : [value], dot, scope);
  }
  for (const name of variables) {
    if (declares) scope.variables.push([name, value]);
    else scope.variables.findLast(([known]) => known === name)![1] = value;
  }
  return value;
}

function commandValue(
  [first, ...rest]: readonly Operand[],
  piped: readonly GoValue[],
  dot: GoValue,
  scope: Scope,
): GoValue {
  if (first!.kind !== 'call') {
    if (rest.length + piped.length > 0) throw new TemplateError("can't give argument to non-function");
    return operandValue(first!, dot, scope);
  }
  const args = rest.map((operand) => operandValue(operand, dot, scope));
  return TEMPLATE_FUNCTIONS.get(first!.name)!([...args, ...piped], scope.world);
}

function operandValue(operand: Operand, dot: GoValue, scope: Scope): GoValue {
  switch (operand.kind) {
    case 'constant':
      return operand.value;
    case 'dot':
      return dot;
    case 'variable':
      return scope.variables.findLast(([name]) => name === operand.name)![1];
    case 'call':
      return TEMPLATE_FUNCTIONS.get(operand.name)!([], scope.world);
    case 'pipeline':
      return pipelineValue(operand.pipeline, dot, scope);
    case 'field': {
      const of = operandValue(operand.of, dot, scope);
      if (of !== undefined && !isWhole(of)) return memberOf(of, operand.name);
      throw new TemplateError(`can't evaluate field ${operand.name} in a ${typeName(of)}`);
    }
  }
}
