// Lists the mechanical mutations of a source file, and builds chosen ones into it behind a switch each.
import { parseSync, Visitor } from 'oxc-parser';

/** Calls that only tell or check. Neither they nor their arguments decide anything. */
const TELLS = /(\.(log|reached|describe)|assert\w*|observer\.\w+|hooks\.\w+)$/;
/** Where the protocol asks whether a known mutant or a rare behaviour is switched on. */
const SWITCHES = /\b(waives|may)\(|\brules\./;
/** Each is off by one, or leaves out one side of an inequality. `<>` stands for `!==` and `==` for `===`. */
const OTHER_RELATIONS = {
  '<': ['<=', '<>'],
  '<=': ['<', '=='],
  '>': ['>=', '<>'],
  '>=': ['>', '=='],
  '===': ['<=', '>='],
  '!==': ['<', '>'],
};
const EXITS = ['ReturnStatement', 'ContinueStatement', 'BreakStatement'];

const statementsOf = (node) => (node.type === 'BlockStatement' ? node.body : [node]);
const around = ({ start, end }, before, after) => ({ start, end, before, after });
const forced = (test, to) => (n) => [around(test, `MUTANTS.condition(${n}, ${to}, `, ')')];
const isNoNumber = ({ type, value, name }) => (type === 'Literal' ? typeof value !== 'number' : name === 'undefined');

function operandsOf(node, operator) {
  const isLink = node.type === 'LogicalExpression' && node.operator === operator;
  return isLink ? [...operandsOf(node.left, operator), ...operandsOf(node.right, operator)] : [node];
}

function mutateBinary(add, node) {
  const { left, right, operator } = node;
  for (const other of [left, right].some(isNoNumber) ? [] : (OTHER_RELATIONS[operator] ?? [])) {
    add(node, `${operator} becomes ${other}`, (n) => [
      around(node, `MUTANTS.relation(${n}, '${other}', `, ')'),
      around(left, `MUTANTS.left(${n}, `, ')'),
      around(right, `MUTANTS.right(${n}, `, ')'),
    ]);
  }
  if ((operator === '+' || operator === '-') && right.value === 1) {
    add(node, `${operator} 1 dropped`, (n) => [around(right, `(MUTANTS.skips(${n}, true) ? 0 : `, ')')]);
  }
}

/** Each mutation has an `id` that does not depend on line numbers, and `edits(n)`, which build it in as switch `n`. */
export function mutationsOf(file, text) {
  const found = [];
  const skipped = [];
  const links = new Set();
  const source = ({ start, end }) => text.slice(start, end).replace(/\s+/g, ' ');
  const tells = (node) => node.type === 'CallExpression' && TELLS.test(source(node.callee));
  const onlyTells = (node) =>
    node === null || statementsOf(node).every(({ expression }) => expression && tells(expression));
  const add = (node, change, edits) => SWITCHES.test(source(node)) || found.push({ node, change, edits });
  new Visitor({
    CallExpression(node) {
      if (tells(node)) skipped.push(node);
      const isExtreme = /^Math\.(min|max)$/.test(source(node.callee)) && node.arguments.length === 2;
      if (!isExtreme || node.arguments.some(({ type }) => type === 'SpreadElement')) return;
      for (const [at, kept] of node.arguments.entries()) {
        add(node, `argument ${2 - at} dropped`, (n) => [
          around(node, `MUTANTS.extreme(${n}, `, ')'),
          around(kept, `MUTANTS.left(${n}, `, ')'),
        ]);
      }
    },
    MethodDefinition(node) {
      if (/^(constructor|describe|assert)/.test(source(node.key))) skipped.push(node);
    },
    IfStatement(node) {
      const { test, consequent, alternate } = node;
      if (onlyTells(consequent) && onlyTells(alternate)) skipped.push(node);
      if (test.type === 'LogicalExpression') return;
      const to = !EXITS.includes(statementsOf(consequent).at(-1)?.type);
      add(test, `condition is ${to}`, forced(test, to));
    },
    LogicalExpression(node) {
      if (node.operator === '??' || links.has(node)) return;
      for (let link = node.left; link.operator === node.operator; link = link.left) links.add(link);
      if (SWITCHES.test(source(node))) return void skipped.push(node);
      const to = node.operator === '&&';
      for (const operand of operandsOf(node, node.operator)) {
        add(operand, `dropped from ${node.operator}`, (n) => [
          around(node, `MUTANTS.chain(${n}, ${to}, `, ')'),
          around(operand, `MUTANTS.operand(${n}, ${to}, `, ')'),
        ]);
      }
    },
    ConditionalExpression({ test }) {
      for (const to of [true, false]) add(test, `choice is ${to}`, forced(test, to));
    },
    BinaryExpression: mutateBinary.bind(null, add),
    ExpressionStatement(node) {
      const { expression } = node;
      const { type, left, right, argument, operator } = expression;
      const isStore = (left ?? argument)?.type === 'MemberExpression';
      if (!isStore && (type !== 'CallExpression' || tells(expression))) return;
      const differs = operator === '=' && right.type === 'Literal' ? `${source(left)} !== ${source(right)}` : 'true';
      add(expression, 'dropped', (n) => [around(node, `{ if (!MUTANTS.skips(${n}, ${differs})) `, ' }')]);
    },
  }).visit(parseSync(file, text).program);
  const isKept = ({ node }) => !skipped.some(({ start, end }) => start <= node.start && node.end <= end);
  return named(file, text, found.filter(isKept));
}

/** An id names the file, the function, the code and the change. Equal ones are numbered. */
function named(file, text, mutations) {
  const counts = new Map();
  return mutations.map(({ node, change, edits }) => {
    const before = text.slice(0, node.start);
    const owner = [...before.matchAll(/^(?:export |function | {2}private | {2}get | {2})*\*?(\w+)\(.*[{(]$/gm)].at(-1);
    const code = text.slice(node.start, node.end).replace(/\s+/g, ' ');
    const name = `${file} ${owner?.[1] ?? ''}: ${code.slice(0, 90)} [${change}]`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    const id = counts.get(name) === 1 ? name : `${name} #${counts.get(name)}`;
    return { id, file, line: before.split('\n').length, edits };
  });
}

/** The text with the edits made. Every loop is counted, since a mutant may keep one from ending. */
export function withEdits(file, text, edits) {
  const loops = [];
  const count = (loop) =>
    loops.push(around(loop, '{ let $turns = 0; ', ' }'), around(loop.body, '{ MUTANTS.turn(++$turns); ', ' }'));
  new Visitor({ WhileStatement: count, ForStatement: count }).visit(parseSync(file, text).program);
  // At one place, what ends is closed first, the innermost first; then what begins is opened, the outermost first.
  const pieces = [...loops, ...edits].flatMap(({ start, end, before, after }, order) => [
    { at: start, text: before, rank: [1, -end, order] },
    { at: end, text: after, rank: [0, -start, -order] },
  ]);
  pieces.sort((a, b) => a.at - b.at || a.rank[0] - b.rank[0] || a.rank[1] - b.rank[1] || a.rank[2] - b.rank[2]);
  let [result, from] = ['', 0];
  for (const piece of pieces) {
    result += text.slice(from, piece.at) + piece.text;
    from = piece.at;
  }
  return result + text.slice(from);
}

/** Low enough that a loop which sends or writes in each turn does not exhaust the memory. */
const TURNS_MAX = 100_000;

/** What the edited sources call: which mutants are on in this run, and whose decision has differed from the original. */
export class Switches {
  constructor(count) {
    this.on = new Uint8Array(count);
    this.differed = new Uint8Array(count);
    this.flipped = new Uint8Array(count);
    this.tempted = new Uint8Array(count);
    this.lefts = new Array(count).fill(null);
    this.rights = new Array(count).fill(null);
  }

  begin(numbers) {
    for (const flags of [this.on, this.differed, this.flipped, this.tempted]) flags.fill(0);
    for (const n of numbers) this.on[n] = 1;
  }

  /** A flipped operand whose chain never ended has let the next one throw. */
  hasDiffered(n) {
    return this.differed[n] === 1 || this.flipped[n] === 1;
  }

  /** False only if the run would have been the same with this mutant, which was off. */
  mayDiffer(n) {
    return this.tempted[n] === 1;
  }

  turn(turns) {
    if (turns > TURNS_MAX) throw new Error('a loop does not end');
  }

  skips(n, differs) {
    if (differs) (this.on[n] === 1 ? this.differed : this.tempted)[n] = 1;
    return this.on[n] === 1;
  }

  condition(n, to, value) {
    return this.skips(n, Boolean(value) !== to) ? to : value;
  }

  operand(n, to, value) {
    if (Boolean(value) === to) return value;
    (this.on[n] === 1 ? this.flipped : this.tempted)[n] = 1;
    return this.on[n] === 1 ? to : value;
  }

  /** A dropped operand has changed the decision only if the rest of the chain did not decide as it would have. */
  chain(n, to, value) {
    if (this.flipped[n] === 1 && Boolean(value) === to) this.differed[n] = 1;
    this.flipped[n] = 0;
    return value;
  }

  left(n, value) {
    this.lefts[n] = value;
    return value;
  }

  right(n, value) {
    this.rights[n] = value;
    return value;
  }

  /** Only numbers are compared otherwise. The syntax does not tell where they are. */
  relation(n, other, value) {
    const [left, right] = [this.lefts[n], this.rights[n]];
    if (typeof left !== 'number' || typeof right !== 'number') return value;
    return this.condition(n, other.includes(left < right ? '<' : left > right ? '>' : '='), value);
  }

  /** The minimum or maximum is replaced by the argument that {@link left} has seen. */
  extreme(n, value) {
    return this.skips(n, value !== this.lefts[n]) ? this.lefts[n] : value;
  }
}
