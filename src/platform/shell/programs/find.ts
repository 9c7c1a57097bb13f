import { timeOf } from '../kernel/file-nodes.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled, WrongUse } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import { runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { foreseen } from '../language/unoffered.ts';
import { parseDate } from '../text/dates.ts';
import { extendedSource, globSource } from '../text/patterns.ts';
import { posixRegExp } from '../text/regex.ts';
import { baseName } from './files.ts';
import type { Found } from './find-format.ts';
import { foundText } from './find-format.ts';
import { sizeOf } from './listing.ts';
import { changeMode, modeText } from './modes.ts';
import { demandUser } from './users.ts';

type Test = (found: Found) => Steps<boolean> | boolean;

/** Thrown by `-quit`. */
const QUIT: unique symbol = Symbol('quit');

const DAY_MS = 86_400_000;

/** Reads the expression behind the folders. */
class Expression {
  depthMin = 0;
  depthMax = Number.POSITIVE_INFINITY;
  /** Paths that could not be deleted or entered. */
  readonly failures: string[] = [];
  /** Whether a folder comes after what is in it. */
  depthFirst = false;
  /** Commands of `-exec ... +` with the paths for them. */
  readonly collected: { readonly words: readonly string[]; readonly paths: string[] }[] = [];
  private acts = false;
  private at = 0;
  private readonly shell: Shell;
  private readonly words: readonly string[];

  constructor(shell: Shell, words: readonly string[]) {
    this.shell = shell;
    this.words = words;
  }

  whole(): Test {
    const test: Test = this.words.length === 0 ? () => true : this.either();
    if (this.at < this.words.length) throw new Failure('paths must precede expression');
    if (['-delete', '-prune'].every((word) => this.words.includes(word)) && !this.words.includes('-depth'))
      throw new Failure('-delete turns on -depth, under which -prune does nothing');
    if (this.acts) return test;
    const { shell } = this;
    return function* (found) {
      const held = yield* asSteps(test(found));
      if (held) yield* shell.print(`${found.path}\n`);
      return held;
    };
  }

  private next(option: string): string {
    const word = this.words[this.at++];
    if (word === undefined) throw new Failure(`missing argument to \`${option}'`);
    return word;
  }

  private value(option: string, form: RegExp): string {
    const word = this.next(option);
    if (!form.test(word)) throw new Failure(`invalid argument \`${word}' to \`${option}'`);
    return word;
  }

  private either(): Test {
    let test = this.all();
    while (this.words[this.at] === '-o' || this.words[this.at] === '-or') {
      this.at++;
      const [left, right] = [test, this.all()];
      test = function* (found) {
        return (yield* asSteps(left(found))) || (yield* asSteps(right(found)));
      };
    }
    return test;
  }

  private all(): Test {
    let test = this.one();
    for (;;) {
      const next = this.words[this.at];
      if (next === undefined || next === ')' || next === '-o' || next === '-or') return test;
      if (next === '-a' || next === '-and') this.at++;
      const [left, right] = [test, this.one()];
      test = function* (found) {
        return (yield* asSteps(left(found))) && (yield* asSteps(right(found)));
      };
    }
  }

  private one(): Test {
    const option = this.next('find');
    if (option === '(') {
      const inner = this.either();
      if (this.words[this.at++] !== ')')
        throw new Failure("invalid expression; I was expecting to find a ')' somewhere but did not see one.");
      return inner;
    }
    if (option === '!' || option === '-not') {
      const inner = this.one();
      return function* (found) {
        return !(yield* asSteps(inner(found)));
      };
    }
    return this.property(option) ?? this.action(option) ?? unknown(option);
  }

  private age(option: string, nowMs: number): ReturnType<typeof measured> {
    if (option === '-atime') mayDiffer(this.shell, 'find -atime, which goes by the time of the last write,');
    const text = this.next(option);
    const whole = option !== '-mmin' || text.startsWith('-') ? Math.floor : Math.ceil;
    return measured(text, ({ node }) => whole((nowMs - timeOf(node)) / (option === '-mmin' ? 60_000 : DAY_MS)));
  }

  /** Tests of what a file is. */
  private property(option: string): Test | null {
    const nowMs = this.shell.host.wallMs();
    switch (option) {
      case '-name':
      case '-iname': {
        const pattern = glob(this.next(option), option === '-iname');
        return ({ path }) => pattern.test(baseName(path));
      }
      case '-path':
      case '-ipath':
      case '-wholename': {
        const pattern = glob(this.next(option), option === '-ipath');
        return ({ path }) => pattern.test(path);
      }
      case '-iregex':
      case '-regex': {
        // The syntax of Emacs: groups and alternatives have a backslash.
        const extended = this.next(option).replace(/\\([()|])|([()|{])/g, (_, meant, itself) => meant ?? `\\${itself}`);
        const pattern = wholly(() => extendedSource(extended), option === '-iregex');
        return ({ path }) => pattern.test(path);
      }
      case '-type': {
        const letters = this.value(option, /^[bcdflps](,[bcdflps])*$/).replace('f', '-');
        return ({ node }) => letters.includes(modeText(node).charAt(0));
      }
      case '-empty':
        return ({ node }) =>
          node.kind === 'folder' ? node.names().length === 0 : node.kind === 'file' && node.sizeBytes === 0;
      case '-mmin':
      case '-atime':
      case '-mtime':
        return this.age(option, nowMs);
      case '-newer': {
        const { modifiedMs } = this.shell.tree.get(this.shell.path(this.next(option)));
        return ({ node }) => timeOf(node) > modifiedMs;
      }
      case '-newermt': {
        const ms = parseDate(this.next(option), nowMs);
        if (ms === null) throw notModelled('this date of -newermt');
        return ({ node }) => timeOf(node) > ms;
      }
      case '-size':
        return sized(this.next(option));
      case '-perm':
        return permitted(this.next(option));
      case '-user':
      case '-group': {
        const name = this.next(option).replace(/^0$/, 'root');
        return ({ node }) => {
          demandUser(this.shell, name);
          return ((option === '-user' ? node.owner : node.group) ?? 'root') === name;
        };
      }
      default:
        return null;
    }
  }

  /** What is done with a file, and how the search goes. */
  private action(option: string): Test | null {
    const { shell } = this;
    switch (option) {
      case '-maxdepth':
        this.depthMax = Number(this.value(option, /^\d+$/));
        return () => true;
      case '-mindepth':
        this.depthMin = Number(this.value(option, /^\d+$/));
        return () => true;
      case '-depth':
        this.depthFirst = true;
        return () => true;
      case '-false':
        return () => false;
      case '-true':
      case '-xdev':
      case '-mount':
        return () => true;
      case '-prune':
        return (found) => {
          found.pruned = true;
          return true;
        };
      case '-quit':
        return () => {
          throw QUIT;
        };
    }
    if (!['-print', '-print0', '-printf', '-delete', '-exec'].includes(option)) return null;
    this.acts = true;
    if (option === '-exec') return this.command(option);
    if (option === '-delete') {
      this.depthFirst = true;
      const { failures } = this;
      return function* ({ path, node }) {
        if (path === '.') return true;
        if (node.kind === 'folder' && node.names().length > 0) {
          yield* printError(shell, `find: cannot delete '${path}': Directory not empty`);
          failures.push(path);
          return false;
        }
        shell.tree.remove(shell.path(path));
        return true;
      };
    }
    const format = option === '-printf' ? this.next(option) : option === '-print0' ? '%p\\0' : '%p\\n';
    return function* (found) {
      yield* shell.print(foundText(format, found));
      return true;
    };
  }

  private command(option: string): Test {
    const { shell } = this;
    const words: string[] = [];
    for (let word = this.next(option); word !== ';'; word = this.next(option)) {
      if (word !== '+' || words.at(-1) !== '{}') {
        words.push(word);
        continue;
      }
      const paths: string[] = [];
      this.collected.push({ words: words.slice(0, -1), paths });
      return ({ path }) => paths.push(path) > 0;
    }
    return function* ({ path }) {
      return (
        (yield* runProgram(
          shell,
          words.map((word) => word.split('{}').join(path)),
        )) === 0
      );
    };
  }
}

function* asSteps(result: Steps<boolean> | boolean): Steps<boolean> {
  return typeof result === 'boolean' ? result : yield* result;
}

/** Tests of the real `find` that this one does not have. */
const LACKS =
  ', -amin -anewer -atime -cmin -cnewer -ctime -execdir -executable -fls -follow -fprint -fstype -gid -ilname -inum -ls -daystart -xtype -H -L -P -links -lname -nogroup -nouser -ok -okdir -readable -regextype -samefile -uid -used -writable';

function unknown(option: string): never {
  if (LACKS.split(' ').includes(option) || /^-(newer..|noleaf|ignore_readdir_race|fprint.|iwholename)$/.test(option))
    throw notModelled(option);
  throw new WrongUse('unknown-option', `unknown predicate \`${option}'`);
}

function glob(pattern: string, ignoreCase: boolean): RegExp {
  return wholly(() => globSource(pattern.replace(/(?<!\\)\(/g, '\\(')), ignoreCase);
}

function wholly(source: () => string, ignoreCase: boolean): RegExp {
  try {
    return posixRegExp(`^(?:${source()})$`, ignoreCase ? 'i' : '');
  } catch {
    throw new Failure('failed to compile regular expression');
  }
}

/** `+7`, `-7` or `7` against a number. */
function measured(text: string, sizeOfFound: (found: Found) => number): Test {
  const found = /^([-+]?)(\d+)$/.exec(text);
  if (/^[-+]?\d*\.\d+$/.test(text)) throw notModelled(`the fraction ${text}`);
  if (found === null) throw new Failure(`invalid argument \`${text}'`);
  const wanted = Number(found[2]);
  return (each) => {
    const value = sizeOfFound(each);
    return found[1] === '+' ? value > wanted : found[1] === '-' ? value < wanted : value === wanted;
  };
}

function sized(text: string): Test {
  const [, count = '', unit = 'b'] = /^([-+]?\d+)([cwbkMG]?)$/.exec(text) ?? [];
  const bytes = { c: 1, w: 2, k: 1_024, M: 1_048_576, G: 1_073_741_824 }[unit] ?? 512;
  return measured(count, ({ node }) => Math.ceil(sizeOf(node) / bytes));
}

function permitted(text: string): Test {
  const wanted = { kind: 'file' as const, mode: 0 };
  changeMode(wanted, text.replace(/^[-/]/, ''), 0);
  const mask = wanted.mode;
  return ({ node }) => {
    if (text.startsWith('-')) return (node.mode & mask) === mask;
    return text.startsWith('/') ? mask === 0 || (node.mode & mask) !== 0 : (node.mode & 0o7777) === mask;
  };
}

/** `find FOLDER... EXPRESSION` */
export const find = foreseen(function* (shell, args) {
  if (args[0] === '--help') {
    mayDiffer(shell, 'the text of find --help');
    yield* shell.print('Usage: find [PATH]... [EXPRESSION]\n');
    return 0;
  }
  const begin = args.findIndex((word) => /^[-(!]/.test(word));
  const roots = begin < 0 ? args : args.slice(0, begin);
  const expression = new Expression(shell, begin < 0 ? [] : args.slice(begin));
  const test = expression.whole();
  const visit = function* (found: Found): Steps<void> {
    const { node, path, within, depth } = found;
    const counts = depth >= expression.depthMin;
    if (counts && !expression.depthFirst) yield* asSteps(test(found));
    if (node.kind === 'folder' && !found.pruned && depth < expression.depthMax) {
      if (shell.tree.find(shell.path(path)) === null) {
        expression.failures.push(path);
        return yield* printError(shell, `find: ‘${path}’: No such file or directory`);
      }
      for (const name of node.names()) {
        const child = node.get(name);
        if (child === undefined) continue;
        const inner = within === '' ? name : `${within}/${name}`;
        yield* visit({
          path: `${path.replace(/\/$/, '')}/${name}`,
          node: child,
          within: inner,
          depth: depth + 1,
          pruned: false,
        });
      }
    }
    if (counts && expression.depthFirst) yield* asSteps(test(found));
  };
  let status = 0;
  try {
    for (const path of roots.length === 0 ? ['.'] : roots) {
      const node = shell.tree.find(shell.path(path), path.endsWith('/'));
      if (node !== null) yield* visit({ path, node, within: '', depth: 0, pruned: false });
      else {
        yield* printError(shell, `find: ‘${path}’: No such file or directory`);
        status = 1;
      }
    }
  } catch (reason) {
    if (reason !== QUIT) throw reason;
  }
  for (const { words, paths } of expression.collected) {
    if (paths.length > 0 && (yield* runProgram(shell, [...words, ...paths])) !== 0) status = 1;
  }
  return expression.failures.length > 0 ? 1 : status;
}, readExpression);

function readExpression(args: readonly string[], shell: Shell): void {
  const begin = args.findIndex((word) => /^[-(!]/.test(word));
  // The file of -newer may not be there yet.
  if (begin >= 0)
    new Expression(
      shell,
      args.slice(begin).map((word) => (word === '-newer' ? '-user' : word)),
    ).whole();
}
