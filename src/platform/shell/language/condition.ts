import { FileHandle } from '../kernel/file-handle.ts';
import type { TreeNode } from '../kernel/file-nodes.ts';
import { timeOf } from '../kernel/file-nodes.ts';
import { PipeEnd } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import type { Condition } from '../syntax/tree.ts';
import { calculate, type Integer } from '../text/integers.ts';
import { extendedSource } from '../text/patterns.ts';
import { posixRegExp } from '../text/regex.ts';
import { decimal, valueOrFailure, writtenKey } from './assign.ts';
import { expandPattern, expandRegex, expandText } from './expand.ts';
import { patternOf } from './globbing.ts';
import { Failure, notModelled } from './leave.ts';
import { mayDiffer, noticeLocale } from './notices.ts';
import { descriptorAt } from './open.ts';
import { isOn, SET_NAMES } from './options.ts';
import { parameter, parameterElement, parameterList } from './parameters.ts';
import { reportFailure } from './programs.ts';
import type { Shell } from './shell.ts';
import { trace } from './trace.ts';

/** `[[ ... ]]` */
export function* holds(shell: Shell, condition: Condition, sign = ''): Steps<boolean> {
  switch (condition.kind) {
    case 'and':
      return (yield* holds(shell, condition.left)) && (yield* holds(shell, condition.right));
    case 'or':
      return (yield* holds(shell, condition.left)) || (yield* holds(shell, condition.right));
    case 'not':
      if (condition.mayBePattern && shell.options.has('extglob')) mayDiffer(shell, '[[ !( ) ]] under extglob');
      return !(yield* holds(shell, condition.of, '! '));
    case 'unary': {
      const text = yield* expandText(shell, condition.word);
      yield* trace(shell, `[[ ${sign}${condition.operator} ${text || "''"} ]]`);
      return holdsOf(shell, condition.operator, text);
    }
    case 'binary': {
      const { operator } = condition;
      const left = yield* expandText(shell, condition.left);
      const isPattern = operator.includes('=');
      const right = yield* (operator === '=~' ? expandRegex : isPattern ? expandPattern : expandText)(
        shell,
        condition.right,
      );
      yield* trace(shell, `[[ ${sign}${left || "''"} ${operator} ${right || "''"} ]]`);
      if (isPattern) noticeLocale(shell, left);
      if (operator === '=~') return matches(shell, left, right);
      if (isPattern) return patternOf(shell, right).test(left) === (operator !== '!=');
      const numbers = COMPARISONS.get(operator);
      if (numbers === undefined) return compares(shell, left, operator, right);
      try {
        return calculate(numbers, valueOrFailure(shell, left || '0'), valueOrFailure(shell, right || '0')) === 1;
      } catch (error) {
        yield* reportFailure(shell, ['[['], error);
        return false;
      }
    }
  }
}

/** `=~`: the groups come into BASH_REMATCH. */
function matches(shell: Shell, text: string, pattern: string): boolean {
  const flags = shell.options.has('nocasematch') ? 'i' : '';

  let expression: RegExp;
  try {
    expression = shell.host.memo.get(`regex${flags}`, pattern, () => posixRegExp(extendedSource(pattern), flags));
  } catch {
    throw new Failure(`invalid regular expression \`${pattern}'`, 2);
  }
  const found = expression.exec(text);
  shell.variables.replace('BASH_REMATCH', { list: found === null ? [] : [...found].map((group) => group ?? '') });
  return found !== null;
}

const COMPARISONS: ReadonlyMap<string, string> = new Map([
  ['-eq', '=='],
  ['-ne', '!='],
  ['-lt', '<'],
  ['-le', '<='],
  ['-gt', '>'],
  ['-ge', '>='],
]);

/** Two operands of `test`. @throws Failure when one should be a number and is none */
export function compares(shell: Shell, left: string, operator: string, right: string): boolean {
  const numbers = COMPARISONS.get(operator);
  if (numbers !== undefined) return calculate(numbers, numberOf(shell, left), numberOf(shell, right)) === 1;
  switch (operator) {
    case '=':
    case '==':
      return left === right;
    case '!=':
      return left !== right;
    case '<':
      return left < right;
    case '>':
      return left > right;
  }
  const one = shell.tree.find(shell.path(left));
  const other = shell.tree.find(shell.path(right));
  if (operator === '-ef') return one !== null && one === other;
  const [newer, older] = operator === '-nt' ? [one, other] : [other, one];
  return newer !== null && (older === null || timeOf(newer) > timeOf(older));
}

function numberOf(shell: Shell, text: string): Integer {
  const value = decimal(shell.options.has('dash') ? text.trim() : text);
  if (value === null) throw new Failure(`${text}: integer expression expected`, 2);
  return value;
}

/** One operand of `test` or `[[`. */
export function holdsOf(shell: Shell, operator: string, text: string): boolean {
  switch (operator) {
    case '-z':
      return text === '';
    case '-n':
      return text !== '';
    case '-v':
      return isSet(shell, text);
    case '-t':
      return false;
    case '-o':
      return SET_NAMES.includes(text) && isOn(shell.options, text);
    case '-R':
      return shell.variables.entry(text)?.reference === true;
  }
  if (text === '') return false;
  const descriptor = descriptorAt(text);
  if (descriptor >= 0) {
    const file = shell.files[descriptor];
    if (file instanceof FileHandle) return isKind(file.node, operator);
    return file !== undefined && (file instanceof PipeEnd ? 'eprw' : 'ecrw').includes(operator.charAt(1));
  }
  const follows = (operator !== '-L' && operator !== '-h') || text.endsWith('/');
  const node = shell.tree.find(shell.path(text), follows);
  return node !== null && isKind(node, operator);
}

function isKind(node: TreeNode, operator: string): boolean {
  switch (operator) {
    case '-f':
      return node.kind === 'file';
    case '-d':
      return node.kind === 'folder';
    case '-L':
    case '-h':
      return node.kind === 'link';
    case '-p':
      return node.kind === 'special' && node.pipe !== null;
    case '-c':
      return node.kind === 'special' && node.pipe === null;
    case '-s':
      return node.kind === 'file' ? node.sizeBytes > 0 : node.kind === 'folder';
    case '-x':
      return (node.mode & 0o111) !== 0;
    case '-O':
    case '-G':
      return ((operator === '-O' ? node.owner : node.group) ?? 'root') === 'root';
    case '-N':
      throw notModelled('the time of the last reading (-N)');
    case '-b':
    case '-S':
      return false;
    case '-k':
    case '-g':
    case '-u':
      return (node.mode & (0o1000 << 'kgu'.indexOf(operator.charAt(1)))) !== 0;
    default:
      // The operator is root: whatever exists can be read and written.
      return true;
  }
}

function isSet(shell: Shell, text: string): boolean {
  const found = /^(\w+)\[(.*)\]$/s.exec(text);
  if (found === null) return parameter(shell, text) !== undefined;
  const [, name = '', subscript = ''] = found;
  if (subscript === '@' || subscript === '*') return parameterList(shell, name).length > 0;
  return parameterElement(shell, name, writtenKey(shell, name, subscript)) !== undefined;
}
