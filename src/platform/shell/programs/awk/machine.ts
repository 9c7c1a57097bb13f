import { toBytes } from '../../../../sim/byte-strings.ts';
import { unixMsOf } from '../../../../sim/calendar.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, notModelled } from '../../language/leave.ts';
import { mayDiffer } from '../../language/notices.ts';
import type { Shell } from '../../language/shell.ts';
import { extendedSource } from '../../text/patterns.ts';
import { ByteRegExp, splitAt } from '../../text/regex.ts';
import type { Key } from './array.ts';
import { Cell, type Code, evaluate, type Machine, type Target } from './code.ts';
import { formatted } from './functions.ts';
import type { Program } from './program.ts';
import { AwkRecord } from './record.ts';
import { AwkStreams } from './streams.ts';
import { fromInput, toNumber, toText, type Value } from './values.ts';

/** How deep functions may call each other, on JavaScript's stack. */
const CALLS_MAX = 200;
/** Rounds of loops that are charged at once, and what they cost: an endless loop must meet its `timeout`. */
const ROUNDS_CHARGED = 10_000;
const ROUNDS_US = 1_000;

/** A program of awk that runs: its variables, its record and its streams. */
export class AwkMachine implements Machine {
  readonly record: AwkRecord;
  readonly openRanges = new Set<number>();
  code = 0;
  returned: Value;
  private readonly shell: Shell;
  private readonly program: Program;
  private readonly streams: AwkStreams;
  private readonly globals = new Map<string, Cell>();
  private readonly frames: ReadonlyMap<string, Cell>[] = [];
  private readonly expressions = new Map<string, RegExp>();
  private random: number;
  private rounds = 0;

  constructor(shell: Shell, program: Program, operands: readonly string[], isInteractive: boolean) {
    this.shell = shell;
    this.program = program;
    this.streams = new AwkStreams(shell, this, isInteractive);
    this.random = shell.host.draw32();
    this.record = new AwkRecord(
      () => {
        const { separator } = this;
        return (text) => this.divide(text, separator, false);
      },
      () => this.readText('OFS'),
      () => this.format,
    );
    const first = {
      FS: ' ',
      OFS: ' ',
      ORS: '\n',
      RS: '\n',
      SUBSEP: '\x1c',
      CONVFMT: '%.6g',
      OFMT: '%.6g',
      NR: 0,
      FNR: 0,
    };
    for (const [name, value] of Object.entries(first)) this.cell(name).value = value;
    this.cell('ARGC').value = operands.length + 1;
    for (const [at, word] of ['awk', ...operands].entries()) this.cell('ARGV').elements.set(at, fromInput(word));
    const { elements } = this.cell('ENVIRON');
    for (const [name, value] of shell.variables.exported()) elements.set(name, fromInput(toBytes(value)));
  }

  get format(): string {
    return this.readText('CONVFMT');
  }

  get separator(): string {
    return this.readText('FS');
  }

  get nowMs(): number {
    return this.shell.host.wallMs();
  }

  cell(name: string): Cell {
    const known = this.frames.at(-1)?.get(name) ?? this.globals.get(name);
    if (known !== undefined) return known;
    const cell = new Cell();
    this.globals.set(name, cell);
    return cell;
  }

  read(name: string): Value {
    if (name === 'NF') return this.record.count;
    const { value, array } = this.cell(name);
    if (array !== null) mayDiffer(this.shell, 'what awk prints before it minds an array as a value');
    if (array !== null) throw new Failure(`run time error: cannot use array ${name} as a value`, 2);
    return value;
  }

  readText(name: string): string {
    const { value } = this.cell(name);
    return typeof value === 'string' ? value : toText(value, '%.6g');
  }

  readTarget(target: Target, key: Value): Value {
    if (target.kind === 'variable') return this.read(target.name);
    return target.kind === 'field' ? this.record.get(toNumber(key)) : this.cell(target.name).elements.get(key as Key);
  }

  assignNow(target: Target, key: Value, value: Value): void {
    if (target.kind === 'field') this.record.assign(key, value);
    else if (target.kind === 'element') this.cell(target.name).elements.set(key as Key, value);
    else if (target.name === 'NF') this.record.count = toNumber(value);
    else this.cell(target.name).value = value;
  }

  *assign(target: Target, value: Value): Steps<void> {
    const key = target.kind === 'variable' ? null : target.kind === 'field' ? target.index : target.key;
    this.assignNow(target, key === null ? undefined : yield* evaluate(key, this), value);
  }

  input(text: string): Value {
    return fromInput(text);
  }

  text(value: Value): string {
    return typeof value === 'string' ? value : toText(value, this.format);
  }

  number(value: Value): number {
    return toNumber(value);
  }

  /** Key of an element with one or several subscripts. */
  key(values: readonly Value[]): Key {
    if (values.length === 1 && Number.isInteger(values[0]) && Math.abs(values[0] as number) < 2 ** 31)
      return values[0] as number;
    return values.length === 1
      ? this.text(values[0])
      : values.map((value) => this.text(value)).join(this.readText('SUBSEP'));
  }

  calculate(operator: string, one: Value, other: Value): number {
    const [left, right] = [toNumber(one), toNumber(other)];
    switch (operator) {
      case '+':
        return left + right;
      case '-':
        return left - right;
      case '*':
        return left * right;
      case '/':
        return left / right;
      case '%':
        return left % right;
      default:
        return left ** right;
    }
  }

  /** The awk of Debian 12 knows no `{2}`. */
  regex(source: string, flags = ''): RegExp {
    const known = this.expressions.get(flags + source);
    if (known !== undefined) {
      known.lastIndex = 0;
      return known;
    }
    try {
      const expression = new ByteRegExp(extendedSource(source, 'awk'), `${flags}s`);
      this.expressions.set(flags + source, expression);
      return expression;
    } catch {
      throw new Failure(`regular expression compile failed: ${source}`, 2);
    }
  }

  /** Fields of a text: a blank stands for all white space, another character for itself, everything else is a pattern. */
  divide(text: string, separator: string, isRegex: boolean): string[] {
    if (text === '') return [];
    if (separator === ' ' && !isRegex) return text.match(/[^ \t\n]+/g) ?? [];
    if (separator === '') return [...text];
    if (separator.length === 1 && !isRegex) return text.split(separator);
    return splitAt(text, this.regex(separator, 'g'));
  }

  match(text: string, pattern: string): number {
    const found = this.regex(pattern).exec(text);
    this.cell('RSTART').value = found === null ? 0 : found.index + 1;
    this.cell('RLENGTH').value = found === null ? -1 : found[0].length;
    return found === null ? 0 : found.index + 1;
  }

  /** Park and Miller's generator: all that a test of awk can ask of `rand`. */
  draw(): number {
    this.random = (this.random * 16_807) % 2_147_483_647 || 1;
    return this.random / 2_147_483_647;
  }

  private seed = 0;

  reseed(seed: number | undefined): number {
    if (seed !== undefined) mayDiffer(this.shell, 'what rand() draws from a given seed');
    const before = this.seed;
    this.seed = seed ?? Math.floor(this.nowMs / 1_000);
    this.random = Math.abs(Math.trunc(this.seed)) % 2_147_483_647 || 1;
    return before;
  }

  instant(text: string): number {
    const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = Number.NaN] = text
      .trim()
      .split(/\s+/)
      .map((part) => Number.parseInt(part, 10));
    const months = year * 12 + month - 1;
    const seconds = (((day - 1) * 24 + hour) * 60 + minute) * 60 + second;
    return Number.isNaN(months + seconds)
      ? -1
      : unixMsOf(Math.floor(months / 12), (months % 12) + 1, 1, 0) / 1_000 + seconds;
  }

  formatted(values: readonly Value[]): string {
    const [format, ...rest] = values;
    return formatted(this, this.text(format), rest);
  }

  /** What `print` writes of its values. */
  printed(values: readonly Value[]): string {
    const format = this.readText('OFMT');
    const text =
      values.length === 0 ? this.record.text : values.map((value) => toText(value, format)).join(this.readText('OFS'));
    return text + this.readText('ORS');
  }

  print(text: string, operator: string, name: string): Steps<void> {
    return this.streams.print(text, operator, name);
  }

  leaveFile(): void {
    this.streams.leaveFile();
  }

  flush(): Steps<void> {
    return this.streams.flush();
  }

  readFrom(kind: 'input' | 'file' | 'command', name: string): Steps<string | number> {
    return this.streams.readFrom(kind, name);
  }

  system(command: string): Steps<number> {
    return this.streams.system(command);
  }

  close(name: string): Steps<number> {
    return this.streams.close(name);
  }

  *charge(): Steps<void> {
    this.shell.spend(1 / 8);
    if (++this.rounds % ROUNDS_CHARGED === 0) yield { untilUs: this.shell.kernel.nowUs + ROUNDS_US };
  }

  *call(name: string, args: readonly Code[]): Steps<Value> {
    const known = this.program.functions.get(name);
    if (known === undefined) throw new Failure(`function ${name} never defined`, 2);
    if (this.frames.length > CALLS_MAX) throw notModelled(`${name}: calling deeper than ${CALLS_MAX}`);
    if (args.length > known.parameters.length) throw new Failure(`too many arguments in call to ${name}`, 2);
    const frame = new Map<string, Cell>();
    for (const [index, parameter] of known.parameters.entries()) {
      const arg = args[index];
      frame.set(parameter, arg === undefined ? new Cell() : yield* this.handedOver(arg));
    }
    this.frames.push(frame);
    this.returned = undefined;
    const outcome = yield* known.body(this);
    this.frames.pop();
    if (outcome === 'exit' || outcome === 'next') throw new LeaveProgram(outcome);
    const { returned } = this;
    this.returned = undefined;
    return returned;
  }

  /** Arrays are handed over themselves, values as copies. */
  private *handedOver(arg: Code): Steps<Cell> {
    if (arg.target?.kind !== 'variable' || arg.target.name === 'NF') return new Cell(yield* evaluate(arg, this));
    const cell = this.cell(arg.target.name);
    if (cell.array !== null) return cell;
    return cell.value === undefined ? new Cell(undefined, cell) : new Cell(cell.value);
  }

  /** BEGIN, the rules for each record, END. Answers the exit code. */
  *run(): Steps<number> {
    const { begin, rules, end } = this.program;
    let exits = false;
    const all = function* (this: Machine, runs: Program['begin']): Steps<void> {
      for (const run of runs) {
        const outcome = yield* leaving(run(this));
        if (outcome === 'exit') exits = true;
        if (outcome !== 'on') return;
      }
    }.bind(this);
    yield* all(begin);
    const reads = rules.length + end.length > 0;
    while (!exits && reads) {
      const line = yield* this.streams.readFrom('input', '');
      if (typeof line === 'number') break;
      this.record.set(line);
      yield* all(rules);
    }
    // `exit` within BEGIN or a rule still runs END, unless there is nothing to read for.
    if (reads || !exits) {
      exits = false;
      yield* all(end);
    }
    yield* this.streams.end();
    return this.code;
  }
}

/** `exit` and `next` from within a function. */
class LeaveProgram {
  readonly outcome: 'exit' | 'next';

  constructor(outcome: 'exit' | 'next') {
    this.outcome = outcome;
  }
}

function* leaving<Outcome>(steps: Steps<Outcome>): Steps<Outcome | 'exit' | 'next'> {
  try {
    return yield* steps;
  } catch (reason) {
    if (reason instanceof LeaveProgram) return reason.outcome;
    throw reason;
  }
}
