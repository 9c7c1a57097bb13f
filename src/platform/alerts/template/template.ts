import { labelValue, type Sample } from '../labels.ts';
import { shortText } from '../number-text.ts';
import { parseString } from '../promql/literals.ts';
import { fillNodes } from './fill.ts';
import { sampleValue, TEMPLATE_FUNCTIONS, type TemplateWorld } from './functions.ts';
import { piecesOf } from './lex.ts';
import { type Node, parseTemplate } from './parse.ts';
import { type GoValue, TemplateError } from './values.ts';

/** Fills in one label or annotation of a rule for one element of the rule's result. */
export type Template = (sample: Sample, world?: TemplateWorld) => string;

const NO_WORLD: TemplateWorld = { query: () => [], nowSeconds: 0 };

/**
 * Compiles a template of Prometheus: Go's `text/template` with `$labels`, `$value` and the functions of the template reference.
 * Written by hand, as there is no such engine for JavaScript that knows Go's types. Throws an `Error` that names what is wrong;
 * what goes wrong only with the values stands in the result, as Prometheus does it.
 */
export function compileTemplate(text: string): Template {
  if (!text.includes('{{')) return () => text;
  const nodes = parseTemplate(text, (name) => TEMPLATE_FUNCTIONS.has(name));
  const simple = nodes.map(simplePart);
  if (simple.every((part) => part !== undefined)) return (sample) => simple.map((part) => part(sample)).join('');
  return (sample, world = NO_WORLD) => {
    const data = dataOf(sample);
    const variables: [string, GoValue][] = [
      ['$', data],
      ['$labels', data.get('Labels')],
      ['$externalLabels', data.get('ExternalLabels')],
      ['$externalURL', ''],
      ['$value', sample.value],
    ];
    const out: string[] = [];
    try {
      fillNodes(nodes, data, { world, variables }, out);
      return out.join('');
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      return `<error expanding template: ${error.message}>`;
    }
  };
}

/** Nearly every template holds text, `$value` and `$labels.name` alone; these need no scope. */
function simplePart(node: Node): ((sample: Sample) => string) | undefined {
  if (node.kind === 'text') return () => node.text;
  const { commands, variables } = node.kind === 'print' ? node.pipeline : { commands: [], variables: [] };
  const operand = commands[0]?.[0];
  if (operand === undefined || commands.length > 1 || commands[0]!.length > 1 || variables.length > 0) return undefined;
  if (operand.kind === 'variable' && operand.name === '$value') return ({ value }) => shortText(value);
  if (operand.kind !== 'field' || operand.of.kind !== 'variable' || operand.of.name !== '$labels') return undefined;
  const { name } = operand;
  return (sample) => (name === '__name__' ? sample.name : labelValue(sample.labels, name));
}

function dataOf(sample: Sample): Map<string, GoValue> {
  const { Labels, Value } = Object.fromEntries(sampleValue(sample) as Map<string, GoValue>);
  return new Map<string, GoValue>([
    ['Labels', Labels],
    ['ExternalLabels', new Map<string, GoValue>()],
    ['ExternalURL', ''],
    ['Value', Value],
  ]);
}

/** The quoted texts of a template that runs queries: what they may read is told by them. */
export function queryTexts(text: string): string[] {
  const tokens = piecesOf(text).flatMap((piece) => (piece.kind === 'action' ? piece.tokens : []));
  if (!tokens.some((token) => token.kind === 'word' && token.text === 'query')) return [];
  return tokens.flatMap((token) => (token.kind === 'string' ? [parseString(token.text) ?? ''] : []));
}
