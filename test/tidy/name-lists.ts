/** Finds lists of names that the compiler cannot keep complete. Code outside a table's folders asks for a trait instead. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Node } from 'oxc-parser';
import { FAILURES } from '../../src/replicated/checks/table.ts';
import { at, type Finding, ROOT, type Source, walk } from './source.ts';

export interface Names {
  readonly rule: string;
  readonly names: () => readonly string[];
  /** The files that may list them. */
  readonly home: RegExp;
  /** Further such files, each with the reason. */
  readonly exceptions: Readonly<Record<string, string>>;
  readonly remedy: string;
}

/** The names that begin the items of a generated page. */
const listedIn = (page: string): string[] =>
  [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^- `([^`]+)`/gm)].map(([, name]) => name!);

const OF_PLANS = 'It defines a family of kinds for the readers of plans, which lie below the tables.';
const OF_SCRIPT = 'A script names the faults that it writes.';
const OF_WORDS = 'It has special words for some kinds, and any other kind gets general ones.';

export const NAME_LISTS: readonly Names[] = [
  {
    rule: 'fault-list',
    names: () => listedIn('docs/reference/faults.md').filter((name) => OF_HOSTS.test(name)),
    // The built-in models write their own plans.
    home: /^src\/(faults|system\/faults|replicated\/faults|cluster)\//,
    exceptions: {
      'src/system/definition/definition.ts': 'The library exports these lists.',
      'src/system/definition/form.ts': 'It names the fault of a config for one that only plans have.',
      'src/replicated/incidents/incidents.ts': 'Scenarios may use two general faults that no config can list.',
      'src/commands/assembly/bench/workloads.ts': 'It has the configs of benchmarks.',
      'src/commands/selfcheck/harness/fault-checks.ts': 'It tests these faults.',
      'src/plan/cluster-episodes.ts': OF_PLANS,
      'src/plan/message-points.ts': OF_PLANS,
      'src/plan/requests.ts': OF_PLANS,
      'src/replicated/rounds/proofs.ts': OF_SCRIPT,
      'src/replicated/search/scripts/copies.ts': OF_SCRIPT,
      'src/replicated/search/scripts/takeovers.ts': OF_SCRIPT,
      'src/campaign/reduce/shrink/milder.ts': 'It orders the ways to end a node. Any other kind stays as it is.',
      'src/report/explain/hit-words.ts': OF_WORDS,
      'src/replicated/explain/listings/standard-tools.ts': OF_WORDS,
    },
    remedy: 'ask for a trait of the kinds (src/faults/kind.ts)',
  },
  {
    rule: 'check-list',
    names: () => FAILURES.map(({ site }) => site),
    home: /^src\/replicated\/checks\//,
    exceptions: {
      'src/engine/histories/workloads/allowances.ts': 'The library exports this list, as the type of `allow`.',
      'src/campaign/known-failures/failure-key.ts':
        'The keys of accepted failures are stored, and lie below the table.',
    },
    remedy: 'ask for a trait of the failures (src/replicated/checks/check.ts)',
  },
];

/** The faults of a real server belong to that server's own table. */
const OF_HOSTS = /^(process|host|net|dns|disk|clock|thread|client|load|cluster)\./;

function operandsOf(node: Node, operator: string): Node[] {
  if (node.type === 'LogicalExpression' && node.operator === operator)
    return [...operandsOf(node.left, operator), ...operandsOf(node.right, operator)];
  return node.type === 'BinaryExpression' && node.operator === (operator === '||' ? '===' : '!==') ? [node.right] : [];
}

/** The items of an array, the arguments of a call, the keys of an object, or the values of a chain of comparisons. */
function itemsOf(node: Node, parent: Node | undefined): Node[] {
  if (node.type === 'ArrayExpression')
    // Such an array only gives each name a constant.
    return parent?.type === 'VariableDeclarator' && parent.id.type === 'ArrayPattern'
      ? []
      : node.elements.filter((each) => each !== null);
  if (node.type === 'CallExpression') return node.arguments;
  if (node.type === 'ObjectExpression')
    return node.properties.flatMap((each) =>
      each.type === 'Property' && (each.computed || each.key.type === 'Literal') ? each.key : [],
    );
  const isInner = parent?.type === 'LogicalExpression' && 'operator' in node && parent.operator === node.operator;
  return node.type === 'LogicalExpression' && !isInner ? operandsOf(node, node.operator) : [];
}

/** The constants in capitals that stand for one of the names somewhere. */
function constantsIn(sources: readonly Source[], names: ReadonlySet<string>): Set<string> {
  const declarations = sources.flatMap(({ text }) => [...text.matchAll(/\bconst ([A-Z_]+) = '([^']+)';/g)]);
  return new Set(declarations.flatMap(([, constant, value]) => (names.has(value!) ? constant! : [])));
}

export function nameListFindings(sources: readonly Source[], row: Names): Finding[] {
  const names = new Set(row.names());
  const constants = constantsIn(sources, names);
  const countIn = (node: Node, parent: Node | undefined): number => {
    if (node.type === 'Literal' && 'regex' in node) {
      const { pattern } = node.regex;
      // A pattern for any word is no list.
      const words = new Set(pattern.split(/[^a-z]+/));
      const spelled = [...names].filter((name) => name.split(/[. -]/).every((word) => words.has(word)));
      return spelled.filter((name) => new RegExp(pattern).test(name)).length;
    }
    const items = itemsOf(node, parent).flatMap((item) => {
      if (item.type === 'Identifier') return constants.has(item.name) ? item.name : [];
      return item.type === 'Literal' && names.has(String(item.value)) ? String(item.value) : [];
    });
    return new Set(items).size;
  };
  const message = `this lists names that belong to one table: ${row.remedy}`;
  return sources.flatMap((source) => {
    if (row.home.test(source.path)) return [];
    const found: Finding[] = [];
    walk(source.program, (node, ancestors) => {
      if (countIn(node, ancestors.at(-1)) > 1) found.push(at(source, node, row.rule, message));
    });
    if (!(source.path in row.exceptions)) return found;
    return found.length > 0 ? [] : [at(source, { start: 0 }, row.rule, 'it lists no names: remove its exception')];
  });
}
