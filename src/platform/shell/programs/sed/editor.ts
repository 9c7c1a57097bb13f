import { linesOf, toBytes, toText } from '../../../../sim/byte-strings.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, notModelled } from '../../language/leave.ts';
import { noticeLocale } from '../../language/notices.ts';
import { openPath } from '../../language/open.ts';
import type { Shell } from '../../language/shell.ts';
import type { SedInput } from './input.ts';
import { substitute } from './replace.ts';
import type { Address, SedCommand } from './script.ts';

/** How much is collected before it is written. */
const PORTION = 4_096;

type Next = 'on' | 'end-cycle' | 'delete' | 'restart';

/** Runs the commands of a script for each line. */
export class Editor {
  /** Number of the line that is edited. */
  line = 0;
  quits = false;
  code = 0;
  private readonly shell: Shell;
  private readonly commands: readonly SedCommand[];
  private readonly labels: ReadonlyMap<string, number>;
  private readonly quiet: boolean;
  private readonly end: string;
  /** Ranges that have begun: their last line, or true until an expression matches. */
  private readonly active = new Map<SedCommand, number | true>();

  /** Lines that `R` has still to add, by file. */
  private readonly unread = new Map<string, string[]>();
  /** Whether the last line was printed without its end, as it came. */
  private owesEnd = false;
  private input: SedInput | null = null;
  private pattern = '';
  private hold = '';
  private output = '';
  private appended = '';
  private replaced = false;
  private lastExpression: RegExp | null = null;
  private ended = true;
  private holdEnded = true;
  /** Ranges from a line by its number, which begin once. */
  private readonly begun = new Set<SedCommand>();

  constructor(shell: Shell, commands: readonly SedCommand[], { quiet, end }: { quiet: boolean; end: string }) {
    this.shell = shell;
    this.commands = commands;
    this.quiet = quiet;
    this.end = end;
    this.labels = new Map(commands.flatMap(({ name, text }, index) => (name === ':' ? [[text, index] as const] : [])));
    for (const { name, text, substitution } of commands) {
      if ('btT'.includes(name) && text !== '' && !this.labels.has(text))
        throw new Failure(`can't find label for jump to \`${text}'`, 4);
      const path = 'wW'.includes(name) ? text : substitution?.file;
      if (path && !path.startsWith('/dev/')) shell.tree.write(shell.path(path), '');
    }
  }

  /** With `-i` and `-s` each file begins anew. */
  reset(isInPlace: boolean): void {
    if (isInPlace) this.owesEnd = false;
    this.line = 0;
    this.hold = '';
    this.active.clear();
    this.begun.clear();
  }

  *run(input: SedInput, write: (text: string) => Steps<void>): Steps<void> {
    this.input = input;
    this.quits = false;
    for (let restarts = false; !this.quits;) {
      if (!restarts && !(yield* this.readLine())) break;
      const next = yield* this.cycle();
      restarts = next === 'restart';
      if (next !== 'delete' && next !== 'restart' && !this.quiet)
        this.print(this.pattern, this.ended || this.appended !== '');
      if (this.appended !== '' || (this.quits && next !== 'delete'))
        this.add(next === 'delete' && this.quits ? '' : this.appended);
      this.appended = '';
      // Whoever waits for what is printed gets it before more input is waited for.
      if (this.output.length > PORTION || input.isQuiet) yield* this.flush(write);
    }
    yield* this.flush(write);
  }

  private *flush(write: (text: string) => Steps<void>): Steps<void> {
    const { output } = this;
    this.output = '';
    if (output !== '') yield* write(output);
  }

  private *readLine(): Steps<boolean> {
    const line = yield* (this.input as SedInput).next();
    if (line === null) return false;
    noticeLocale(this.shell, line.text);
    this.pattern = line.text;
    this.replaced = false;
    this.ended = line.ended;
    this.line++;
    return true;
  }

  private add(text: string): void {
    this.output += (this.owesEnd ? this.end : '') + text;
    this.owesEnd = false;
  }

  private print(text: string, ended = true): void {
    this.output += (this.owesEnd ? this.end : '') + text + (ended ? this.end : '');
    this.owesEnd = !ended;
  }

  private *cycle(): Steps<Next> {
    for (let index = 0; index < this.commands.length; index++) {
      this.shell.spend((1 + this.pattern.length / 1_024) / 8);
      const command = this.commands[index] as SedCommand;
      if ((yield* this.selects(command)) === command.negated) {
        if (command.name === '{') index = command.end - 1;
        continue;
      }
      if ('btT'.includes(command.name)) {
        const jumps = command.name === 'b' || this.replaced === (command.name === 't');
        if (command.name !== 'b') this.replaced = false;
        if (!jumps) continue;
        if (command.text === '') return 'end-cycle';
        index = this.labels.get(command.text) as number;
        continue;
      }
      const next = (yield* this.readMore(command)) ?? this.edit(command);
      if (next !== 'on') return next;
    }
    return 'end-cycle';
  }

  private *matches(address: Address): Steps<boolean> {
    switch (address.kind) {
      case 'line':
        return address.step === 0
          ? this.line === address.line
          : this.line >= address.line && (this.line - address.line) % address.step === 0;
      case 'last':
        return yield* (this.input as SedInput).isLast();
      case 'match': {
        const expression = this.use(address.expression);
        expression.lastIndex = 0;
        return expression.test(this.pattern);
      }
      default:
        return false;
    }
  }

  private use(expression: RegExp | null): RegExp {
    this.lastExpression = expression ?? this.lastExpression;
    if (this.lastExpression === null) throw new Failure('-e expression #1, char 0: no previous regular expression');
    return this.lastExpression;
  }

  private *selects(command: SedCommand): Steps<boolean> {
    const { from, to } = command;
    if (from === null) return true;
    if (to === null) return yield* this.matches(from);
    const last = this.active.get(command);
    if (last !== undefined) {
      const ends = last === true ? yield* this.matches(to) : this.line >= last;
      if (ends) this.active.delete(command);
      return last === true || this.line <= last || to.kind !== 'line';
    }
    const isZero = from.kind === 'line' && from.line === 0 && from.step === 0;
    const isFixed = from.kind === 'line' && from.step === 0;
    if (isFixed ? this.begun.has(command) || this.line < from.line : !(yield* this.matches(from))) return false;
    this.begun.add(command);
    const end = this.endOfRange(to);
    if (end === true ? !((isZero || to.kind !== 'match') && (yield* this.matches(to))) : end > this.line)
      this.active.set(command, end);
    return !isFixed || end === true || this.line <= Math.max(end, from.line);
  }

  /** Last line of a range that begins here, or true when only an expression or the input ends it. */
  private endOfRange(to: Address): number | true {
    if (to.kind === 'line') return to.step === 0 ? to.line : true;
    if (to.kind === 'more') return this.line + to.count;
    return to.kind === 'multiple' ? Math.ceil(this.line / Math.max(1, to.count)) * to.count : true;
  }

  /** `n` and `N`; null for every other command. */
  private *readMore({ name }: SedCommand): Steps<Next | null> {
    if (name !== 'n' && name !== 'N') return null;
    const isLast = yield* (this.input as SedInput).isLast();
    // GNU sed prints what there is when no further line comes, and the input is at its end.
    if (isLast) return 'end-cycle';
    const before = this.pattern;
    if (name === 'n' && !this.quiet) this.print(before);
    this.output += this.appended;
    this.appended = '';
    yield* this.readLine();
    if (name === 'N') this.pattern = before + this.end + this.pattern;
    return 'on';
  }

  private edit(command: SedCommand): Next {
    const { name, text } = command;
    switch (name) {
      case 's':
        this.substitute(command);
        break;
      case 'y':
        this.pattern = [...this.pattern].map((letter) => command.letters?.get(letter) ?? letter).join('');
        break;
      case 'd':
        return 'delete';
      case 'D': {
        const at = this.pattern.indexOf(this.end);
        if (at < 0) return 'delete';
        this.pattern = this.pattern.slice(at + 1);
        return 'restart';
      }
      case 'p':
        this.print(this.pattern, this.ended);
        break;
      case 'P':
        this.print(this.pattern.split(this.end)[0] as string, this.ended || this.pattern.includes(this.end));
        break;
      case '=':
      case 'F':
        this.print(`${name === 'F' ? this.input?.path : this.line}`);
        break;
      case 'l':
        this.print(listed(this.pattern));
        break;
      case 'a':
        this.appended += text;
        this.ended = true;
        break;
      case 'i':
        this.add(text.replace(/\n$/, this.end));
        break;
      case 'c':
        if (command.to === null || !this.active.has(command) || command.negated)
          this.add(text.replace(/\n$/, this.end));
        return 'delete';
      case 'r':
      case 'R':
        this.appendFile(text, name === 'R');
        break;
      case 'w':
      case 'W':
        this.writeTo(text, name === 'W' ? this.pattern.split('\n')[0] : this.pattern);
        break;
      case 'q':
      case 'Q':
        this.quits = true;
        this.code = command.code;
        return name === 'q' ? 'end-cycle' : 'delete';
      default:
        this.exchange(name);
    }
    return 'on';
  }

  /** Commands that move text between the pattern and the hold space. */
  private exchange(name: string): void {
    const { pattern, hold, ended, holdEnded } = this;
    if ('gGx'.includes(name)) this.ended = holdEnded;
    if ('hHx'.includes(name)) this.holdEnded = ended;
    if (name === 'g') this.pattern = hold;
    else if (name === 'G') this.pattern = pattern + this.end + hold;
    else if (name === 'h') this.hold = pattern;
    else if (name === 'H') this.hold = hold + this.end + pattern;
    else if (name === 'x') [this.pattern, this.hold] = [hold, pattern];
    else if (name === 'z') this.pattern = '';
  }

  private substitute({ substitution }: SedCommand): void {
    if (substitution === null) return;
    const result = substitute(this.pattern, this.use(substitution.expression), substitution);
    if (result === null) return;
    this.pattern = result;
    this.replaced = true;
    if (substitution.prints) this.print(result, this.ended);
    if (substitution.file !== '') this.writeTo(substitution.file);
  }

  private appendFile(path: string, byLine: boolean): void {
    if (/^\/dev\/(stdin|fd)/.test(path)) throw notModelled(`reading ${path}`);
    const node = this.shell.tree.find(this.shell.path(path));
    const text = node?.kind === 'file' ? toText(node.read()) : '';
    if (!this.unread.has(path)) this.unread.set(path, linesOf(text));
    this.appended += byLine ? (this.unread.get(path)?.shift() ?? '') : text;
  }

  private writeTo(path: string, text = this.pattern): void {
    if (path === '/dev/stdout') {
      this.print(text);
      return;
    }
    const file = openPath(this.shell, path, 'append');
    file.write(toBytes(text) + (this.ended ? this.end : ''));
    file.release();
  }
}

/** `l`: every byte can be seen, in rows of 70. */
function listed(text: string): string {
  const rows = [''];
  for (const byte of toBytes(text)) {
    const shown = byte.replace(
      /[^ -[\]-~]/,
      () => `\\${'abtnvfr\\'['\x07\b\t\n\v\f\r\\'.indexOf(byte)] ?? byte.charCodeAt(0).toString(8).padStart(3, '0')}`,
    );
    rows.push(`${rows.at(-1)}${shown}`.length < 70 ? rows.pop() + shown : shown);
  }
  return `${rows.join('\\\n')}$`;
}
