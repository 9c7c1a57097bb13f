import { linesOf, toBytes, toText } from '../../../../sim/byte-strings.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, notModelled, WrongUse } from '../../language/leave.ts';
import { keepsErrors, mayDiffer, printError } from '../../language/notices.ts';
import type { Shell } from '../../language/shell.ts';
import { foreseen } from '../../language/unoffered.ts';
import { readPath, readPathOr } from '../inputs.ts';
import { FilterEvaluator } from './evaluate.ts';
import { JqError, type Json, type JsonObject, jsonText, type Style } from './json.ts';
import { JsonProblem, JsonReader } from './json-reader.ts';
import { Halt } from './native.ts';
import { parseDefinitions, parseJq } from './parser.ts';
import { isTruth } from './place.ts';
import { PRELUDE } from './prelude.ts';
import type { Position, Scope } from './scope.ts';
import { demandFunctions, demandVariables, filtersIn } from './unknown.ts';

/** Exit code for input that is no JSON, and for a filter that failed. */
const BAD_INPUT = 4;
const FAILED = 5;

interface Call {
  readonly flags: Set<string>;
  readonly values: Map<string, Json>;
  indent: number;
  program: string | null;
  readonly operands: string[];
  readonly positional: Json[];
  readonly position: Position;
}

const LONG: Readonly<Record<string, string>> = {
  'raw-output': 'r',
  'raw-input': 'R',
  'null-input': 'n',
  'compact-output': 'c',
  'exit-status': 'e',
  'join-output': 'j',
  'ascii-output': 'a',
  'sort-keys': 'S',
  'monochrome-output': 'M',
  'color-output': 'C',
  slurp: 's',
  tab: 'tab',
  unbuffered: 'unbuffered',
};

function* readCall(shell: Shell, args: readonly string[]): Steps<Call> {
  const call: Call = {
    flags: new Set(),
    values: new Map(),
    indent: 2,
    program: null,
    operands: [],
    positional: [],
    position: { path: null, line: () => 0 },
  };
  let positional: string | null = null;
  for (let at = 0; at < args.length; at++) {
    const word = args[at] as string;
    const next = (): string => {
      if (++at >= args.length) throw new Failure(`${word} lacks a parameter`, 2);
      return args[at] as string;
    };
    if (!/^-[-a-zA-Z]/.test(word)) {
      if (positional === null || (call.operands.length === 0 && call.program === null)) call.operands.push(word);
      else call.positional.push(positional === '--args' ? word : jsonArgument(word));
    } else if (word === '--arg' || word === '--argjson') {
      const [name, text] = [next(), next()];
      if (!call.values.has(name)) call.values.set(name, word === '--arg' ? text : jsonArgument(text));
    } else if (word === '--slurpfile' || word === '--rawfile') {
      const name = next();
      const text = toText(yield* readPathOr(shell, next(), 2));
      call.values.set(
        name,
        word === '--rawfile' ? text : isComplete(text) || text.trim() === '' ? allValues(text) : jsonArgument(text),
      );
    } else if (word === '--indent') {
      call.indent = Number(next());
      call.flags.delete('c');
    } else if (word === '-f' || word === '--from-file') call.program = toText(yield* readPathOr(shell, next(), 2));
    else if (word === '--args' || word === '--jsonargs') positional = word;
    else takeFlags(call.flags, word);
  }
  if (!(call.indent >= 0 && call.indent <= 7)) throw new Failure('Cannot indent more than 7 characters', 2);
  return call;
}

function takeFlags(flags: Set<string>, word: string): void {
  const letters = word.startsWith('--') ? [LONG[word.slice(2)] ?? ''] : [...word.slice(1)];
  for (const letter of letters) {
    if (letter === '' || (letter.length === 1 && !'rRncejaSMCs'.includes(letter))) {
      if (['--', '--seq', '--stream', '--argfile'].includes(word) || /[LfhV]/.test(letter))
        throw notModelled(`option ${word}`);
      throw new WrongUse(
        'unknown-option',
        `Unknown option ${word}\nUse jq --help for help with command-line options,\nor see the jq manpage, or online docs  at https://stedolan.github.io/jq`,
        2,
      );
    }
    if (letter === 'C') throw notModelled('colour');
    if (letter === 'tab') flags.delete('c');
    flags.add(letter);
  }
}

function jsonArgument(text: string): Json {
  try {
    const [value, more] = allValues(text);
    if (value !== undefined && more === undefined) return value;
  } catch (error) {
    if (!(error instanceof JsonProblem)) throw error;
  }
  throw new Failure(
    `Invalid JSON text passed to --argjson\nUse jq --help for help with command-line options,\nor see the jq manpage, or online docs  at https://stedolan.github.io/jq`,
    2,
  );
}

function allValues(text: string): Json[] {
  const reader = new JsonReader(text);
  const values: Json[] = [];
  for (let value = reader.next(); value !== undefined; value = reader.next()) values.push(value);
  return values;
}

type Input = readonly [path: string, text: string];

function* valuesIn(inputs: readonly Input[], { flags, position }: Call): Generator<Json> {
  for (const [path, text] of inputs) {
    position.path = path === '-' ? '<stdin>' : path;
    if (flags.has('R')) {
      for (const [at, line] of linesOf(text).entries()) {
        position.line = () => at + 1;
        yield flags.has('s') ? line : line.replace(/\n$/, '');
      }
      continue;
    }
    const reader = new JsonReader(text);
    position.line = () => reader.line;
    for (let value = reader.next(); value !== undefined; value = reader.next()) yield value;
  }
}

/** The values of the input, as the options want them. */
function inputsOf(inputs: readonly Input[], call: Call): () => Json | undefined {
  const values = valuesIn(inputs, call);
  let isRead = false;
  return () => {
    if (!call.flags.has('s') || isRead) return values.next().value;
    isRead = true;
    return call.flags.has('R') ? [...values].join('') : [...values];
  };
}

/** `jq` as Debian 12 has it (1.6). */
export const jq = foreseen(function* (shell, args) {
  if (args[0] === '--help') mayDiffer(shell, 'the text of jq --help');
  if (args[0] === '--help' || args[0] === '--version') {
    yield* shell.print(args[0] === '--version' ? 'jq-1.6\n' : 'Usage: jq [OPTION]... FILTER [FILE]...\n');
    return 0;
  }
  const call = yield* readCall(shell, args);
  const { flags, operands } = call;
  const text = call.program ?? operands.shift() ?? '.';
  const program = compiled(shell, text);
  if (text.includes('$')) demandVariables(program, call.values.keys());
  for (const { newer } of /\{|\.\[/.test(text) ? filtersIn(program) : [])
    if (newer !== undefined) shell.notice(`firedrill: line ${shell.line}: jq 1.6 rejects ${newer}`);
  const whole = flags.has('n') || flags.has('s') || flags.has('e') || /\b(?:inputs?|halt\w*)\b/.test(text);
  if (operands.length === 0 && !whole) return yield* follow(shell, call, program);
  const inputs: Input[] = [];
  let status = 0;
  if (!flags.has('n') || /\binputs?\b/.test(text)) {
    for (const path of operands.length === 0 ? ['-'] : operands) {
      try {
        inputs.push([path, toText(yield* readPath(shell, path))]);
      } catch (error) {
        if (!(error instanceof Failure) || error instanceof WrongUse) throw error;
        yield* printError(shell, `jq: error: Could not open file ${error.message}`);
        status = 2;
      }
    }
  }
  if (status !== 0 && operands.length > 1) mayDiffer(shell, 'how far jq reads behind a file that is missing');
  const code = yield* new JqRun(shell, call, inputsOf(inputs, call)).run(program);
  return status || code;
}, readWrittenOut);

function compiled(shell: Shell, text: string): ReturnType<typeof parseJq> {
  return shell.host.memo.get('jq', text, () => {
    if (/\bas\b[^|]*\?\/\//.test(text)) throw notModelled('?//');
    const parsed = parseJq(text);
    demandFunctions(parsed, preludeOf(shell));
    return parsed;
  });
}

/** As {@link readCall}, but opens no file. */
function readWrittenOut(args: readonly string[], shell: Shell): void {
  const operands: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const word = args[at] as string;
    if (/^--(?:arg|argjson|slurpfile|rawfile)$/.test(word)) at += 2;
    else if (word === '--indent') at++;
    else if (word === '-f') return;
    else if (/^-[^-a-zA-Z]/.test(word)) operands.push(word);
    else if (word.startsWith('-')) takeFlags(new Set(), word);
    else operands.push(word);
  }
  compiled(shell, operands[0] ?? '.');
}

/** Works on what has come so far whenever that is complete: the input may be that of `tail -f`. */
function* follow(shell: Shell, call: Call, program: ReturnType<typeof parseJq>): Steps<number> {
  let status = 0;
  for (let bytes = ''; ;) {
    const some = yield* shell.readSome();
    bytes += some;
    if (some !== '' && !(some.endsWith('\n') && (call.flags.has('R') || isComplete(bytes)))) continue;
    if (bytes !== '') status = yield* new JqRun(shell, call, inputsOf([['-', toText(bytes)]], call)).run(program);
    if (some === '') return status;
    bytes = '';
  }
}

function preludeOf(shell: Shell): ReturnType<typeof parseDefinitions> {
  return shell.host.memo.get('jq-prelude', '', () => parseDefinitions(PRELUDE));
}

function isComplete(text: string): boolean {
  try {
    return allValues(text).length > 0;
  } catch (error) {
    if (!(error instanceof JsonProblem)) throw error;
    return false;
  }
}

class JqRun {
  private readonly shell: Shell;
  private readonly call: Call;
  private readonly evaluator: FilterEvaluator;
  private readonly next: () => Json | undefined;
  private readonly style: Style;
  private errors = '';
  private last: Json | undefined;
  /** Whether there was an input at all. */
  private ran = false;

  constructor(shell: Shell, call: Call, next: () => Json | undefined) {
    const { flags, indent } = call;
    this.shell = shell;
    this.call = call;
    this.next = next;
    this.style = {
      indent: flags.has('c') ? '' : flags.has('tab') ? '\t' : ' '.repeat(indent),
      sorted: flags.has('S'),
      ascii: flags.has('a'),
    };
    const environment: JsonObject = new Map(shell.variables.exported());
    this.evaluator = new FilterEvaluator({
      input: next,
      position: call.position,
      debug: (value) => {
        if (keepsErrors(shell)) mayDiffer(shell, "where jq's debug lines stand among its output");
        this.errors += `["DEBUG:",${jsonText(value)}]\n`;
      },
      differs: (what) => mayDiffer(shell, what),
      works: () => shell.spend(1 / 8),
      nowMs: shell.host.wallMs(),
      environment,
    });
  }

  private scope(): Scope | null {
    const { values, positional } = this.call;
    const definitions = preludeOf(this.shell);
    let scope = this.evaluator.defined(definitions, null);
    scope = this.evaluator.withValue(
      'ARGS',
      new Map<string, Json>([
        ['positional', positional],
        ['named', new Map(values)],
      ]),
      scope,
    );
    for (const [name, value] of values) scope = this.evaluator.withValue(name, value, scope);
    return scope;
  }

  *run(program: ReturnType<typeof parseJq>): Steps<number> {
    const scope = this.scope();
    let status = 0;
    try {
      if (this.call.flags.has('n')) status = yield* this.one(program, scope, null);
      else
        for (let value = this.next(); value !== undefined; value = this.next())
          status = yield* this.one(program, scope, value);
    } catch (error) {
      if (error instanceof Halt) {
        yield* this.shell.write(2, toBytes(error.text));
        return error.code;
      }
      if (!(error instanceof JsonProblem)) throw error;
      yield* printError(this.shell, `parse error: ${error.message}`);
      return BAD_INPUT;
    }
    if (status !== 0 || !this.call.flags.has('e')) return status;
    if (this.last === undefined) return this.ran ? 4 : 0;
    return isTruth(this.last) ? 0 : 1;
  }

  /** Runs the program on one input; its outputs come as they are made. */
  private *one(program: ReturnType<typeof parseJq>, scope: Scope | null, input: Json): Steps<number> {
    const { flags } = this.call;
    const raw = flags.has('r') || flags.has('j');
    this.ran = true;
    this.last = undefined;
    try {
      for (const value of this.evaluator.values(program, scope, input)) {
        this.last = value;
        if (typeof value === 'string' && !value.isWellFormed())
          mayDiffer(this.shell, 'what jq makes of bytes that are no text');
        const text =
          raw && typeof value === 'string' && !flags.has('a') ? value.toWellFormed() : jsonText(value, this.style);
        yield* this.shell.print(flags.has('j') ? text : `${text}\n`);
        yield* this.complain();
      }
      return 0;
    } catch (error) {
      if (!(error instanceof JqError)) throw error;
      if (this.evaluator.tries > 0) mayDiffer(this.shell, 'whether an earlier try of jq 1.6 catches this error');
      yield* this.complain();
      const { path, line } = this.call.position;
      const where = path === null ? '<unknown>' : `${path}:${line()}`;
      const message =
        typeof error.value === 'string' ? `: ${error.value}` : ` (not a string): ${jsonText(error.value)}`;
      yield* printError(this.shell, `jq: error (at ${where})${message}`);
      return FAILED;
    }
  }

  private *complain(): Steps<void> {
    const { errors } = this;
    this.errors = '';
    if (errors !== '') yield* this.shell.warn(errors);
  }
}
