import { unmodelled } from '../runtime/failure.ts';
import type { Type, Value } from './relation.ts';
import { cast, commonType, type Expression } from './scope.ts';
import { refuse } from './tree.ts';
import { DAY, exact, isInstant, isNumber, round } from './values.ts';

type Apply<Operand> = (left: Operand, right: Operand) => Value;

const divisor = (value: number): number => (value === 0 ? refuse('22012', 'division by zero') : value);

const COMPARISONS: ReadonlyMap<string, Apply<NonNullable<Value>>> = new Map<string, Apply<NonNullable<Value>>>([
  ['=', (a, b) => a === b],
  ['<>', (a, b) => a !== b],
  ['<', (a, b) => a < b],
  ['<=', (a, b) => a <= b],
  ['>', (a, b) => a > b],
  ['>=', (a, b) => a >= b],
]);

const ARITHMETIC: ReadonlyMap<string, (a: number, b: number) => number> = new Map([
  ['+', (a: number, b: number) => a + b],
  ['-', (a, b) => a - b],
  ['*', (a, b) => a * b],
  ['/', (a, b) => a / divisor(b)],
  ['%', (a, b) => a % divisor(b)],
]);

export function operator(name: string, left: Expression, right: Expression): Expression {
  const comparison = COMPARISONS.get(name);
  if (comparison !== undefined) {
    const type = comparedAs(name, left, right);
    return strict('boolean', cast(left, type), cast(right, type), comparison);
  }
  if (name === '||') return strict<string>('text', cast(left, 'text'), cast(right, 'text'), (a, b) => a + b);
  // The parser writes LIKE as ~~ and ILIKE as ~~*.
  if (!/^!?~~\*?$/.test(name)) return arithmetic(name, left, right);
  if (commonType(comparedAs(name, left, right), 'text') === null) absent(name, left, right);
  const fold = (text: string): string => (name.endsWith('*') ? text.toLowerCase() : text);
  const test: Apply<string> = (text, pattern) => isLike(fold(text), fold(pattern)) !== name.startsWith('!');
  return strict('boolean', cast(left, 'text'), cast(right, 'text'), test);
}

export function comparedAs(name: string, left: { type: Type }, right: { type: Type }): Type {
  return commonType(left.type, right.type) ?? absent(name, left, right);
}

/** AND is decided by a false operand, OR by a true one; short of that NULL wins. */
export function connective(decisive: boolean, operands: readonly Expression[]): Expression {
  return {
    type: 'boolean',
    at(frame) {
      let outcome: Value = !decisive;
      for (const operand of operands) {
        const value = operand.at(frame);
        if (value === decisive) return decisive;
        if (value === null) outcome = null;
      }
      return outcome;
    },
  };
}

function absent(name: string, left: { type: Type }, right: { type: Type }): never {
  return refuse('42883', `operator does not exist: ${left.type} ${name} ${right.type}`);
}

function strict<Operand>(type: Type, left: Expression, right: Expression, apply: Apply<Operand>): Expression {
  return {
    type,
    at(frame) {
      const a = left.at(frame);
      const b = right.at(frame);
      return a === null || b === null ? null : apply(a as Operand, b as Operand);
    },
  };
}

function arithmetic(name: string, first: Expression, second: Expression): Expression {
  const apply = ARITHMETIC.get(name) ?? unmodelled(`the operator ${name}`);
  const adds = name === '+' || name === '-';
  const beside = (other: Type): Type => {
    if (other === 'unknown' || (other === 'interval' && !adds)) return 'numeric';
    return isInstant(other) && name === '+' ? 'interval' : other;
  };
  const left = first.type === 'unknown' ? cast(first, beside(second.type)) : first;
  const right = second.type === 'unknown' ? cast(second, beside(first.type)) : second;
  const [a, b] = [left.type, right.type];
  const gives = (type: Type, by: Apply<number> = apply): Expression => strict(type, left, right, by);
  if (a === 'integer' && b === 'integer') return gives('integer', (x, y) => exact(Math.trunc(apply(x, y)) + 0));
  if (isNumber(a) && isNumber(b)) return gives('numeric');
  if (adds && a === 'date' && b === 'integer') return gives('date', (x, y) => apply(x, y * DAY));
  if (adds && b === 'interval' && (isInstant(a) || a === b)) return gives(a === 'date' ? 'timestamp' : a);
  if (name === '+' && a === 'interval' && isInstant(b)) return arithmetic(name, right, left);
  if (name === '-' && a === 'date' && b === 'date') return gives('integer', (x, y) => (x - y) / DAY);
  if (name === '-' && isInstant(a) && isInstant(b)) return gives('interval');
  if (name === '-' && a === 'pg_lsn' && b === 'pg_lsn') return gives('numeric');
  if (name === '*' && isNumber(a) && b === 'interval') return arithmetic(name, right, left);
  if ('*/'.includes(name) && a === 'interval' && isNumber(b)) return gives(a, (x, y) => round(apply(x, y)));
  return absent(name, left, right);
}

/** Without a regular expression, whose backtracking no count would bound (R21). */
export function isLike(text: string, pattern: string, any = '%', one = '_'): boolean {
  let [next, afterAny, resumeAt] = [0, -1, 0];
  for (let at = 0; at < text.length;) {
    const escaped = Number(pattern[next] === '\\');
    if (pattern[next] === any) [afterAny, resumeAt] = [++next, at];
    else if (pattern[next] === one || pattern[next + escaped] === text[at]) [next, at] = [next + escaped + 1, at + 1];
    else if (afterAny < 0) return false;
    else [next, at] = [afterAny, ++resumeAt];
  }
  while (pattern[next] === any) next++;
  return next === pattern.length;
}
