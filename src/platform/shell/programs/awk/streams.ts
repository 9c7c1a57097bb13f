import { toText } from '../../../../sim/byte-strings.ts';
import { type OpenFile, Pipe } from '../../kernel/open-file.ts';
import type { Process, Steps } from '../../kernel/process.ts';
import { Failure, notModelled, WrongUse } from '../../language/leave.ts';
import { openPath } from '../../language/open.ts';
import { ended, spawn } from '../../language/processes.ts';
import { runShell } from '../../language/programs.ts';
import type { Shell } from '../../language/shell.ts';
import { splitAt } from '../../text/regex.ts';
import type { Machine } from './code.ts';
import { unescapeAwk } from './tokens.ts';
import { fromInput, toNumber } from './values.ts';

/** mawk writes so much at a time, and waits for as much input, unless it is `-W interactive`. */
const PORTION = 4_096;

interface Stream {
  readonly file: OpenFile;
  /** The command at the other end of a pipe. */
  readonly process: Process | null;
  /** Records of an expression as RS: they cannot be told one by one. */
  rest: string[] | null;
  /** What has been read and is no record yet. */
  held?: string;
  readonly writes?: boolean;
}

/** What a program of awk reads and writes: its input, files and commands. */
export class AwkStreams {
  private readonly shell: Shell;
  private readonly machine: Machine;
  private readonly isInteractive: boolean;
  /** Index of the next operand in ARGV. */
  private next = 1;
  private readonly streams = new Map<string, Stream>();
  private input: Stream | null = null;
  /** Whether a file was named, so that the standard input is not read. */
  private named = false;
  private output = '';

  constructor(shell: Shell, machine: Machine, isInteractive: boolean) {
    this.shell = shell;
    this.machine = machine;
    this.isInteractive = isInteractive;
  }

  *print(text: string, operator: string, name: string): Steps<void> {
    if (operator === '' || name === '/dev/stdout') {
      this.output += text;
      if (this.isInteractive || this.output.length >= PORTION) yield* this.flush();
      return;
    }
    const stream = this.streams.get(name) ?? (yield* this.openTarget(operator, name));
    yield* this.writeTo(stream.file, text);
  }

  private *openTarget(operator: string, name: string): Steps<Stream> {
    if (operator === '|') yield* this.flush();
    const stream =
      operator === '|'
        ? this.start(name, 'write')
        : { file: this.open(name, operator === '>' ? 'write' : 'append'), process: null, rest: null };
    this.streams.set(name, { ...stream, writes: true });
    return stream;
  }

  private open(path: string, use: 'read' | 'write' | 'append'): OpenFile {
    return openPath(this.shell, path === '-' ? '/dev/stdout' : toText(path), use);
  }

  private *writeTo(file: OpenFile, text: string): Steps<void> {
    const { shell } = this;
    const before = shell.files;
    shell.files = before.slice();
    shell.files[1] = file;
    try {
      yield* shell.write(1, text);
    } finally {
      shell.files = before;
    }
  }

  leaveFile(): void {
    this.input?.file.release();
    this.input = null;
  }

  *flush(): Steps<void> {
    const { output } = this;
    this.output = '';
    if (output !== '') yield* this.shell.write(1, output);
  }

  /** Starts a command with a pipe to it or from it. */
  private start(text: string, use: 'read' | 'write'): Stream {
    const { shell } = this;
    const pipe = new Pipe(shell.kernel);
    const child = shell.fork();
    const [ours, theirs] =
      use === 'read' ? [pipe.openReader(), pipe.openWriter()] : [pipe.openWriter(), pipe.openReader()];
    child.replaceFile(use === 'read' ? 1 : 0, theirs);
    const process = spawn(shell, 'sh', child, function* (each) {
      each.takenOver = true;
      each.calls = [];
      each.status = yield* runShell(each, { text: toText(text), name: 'sh', args: [], fromArgument: true });
    });
    return { file: ours, process, rest: null };
  }

  *system(text: string): Steps<number> {
    yield* this.flush();
    return yield* runShell(this.shell, { text: toText(text), name: 'sh', args: [], fromArgument: true });
  }

  /** Answers the exit code of a command, 0 for a file, -1 for what is not open. */
  *close(name: string): Steps<number> {
    const stream = this.streams.get(name);
    if (stream === undefined) return -1;
    this.streams.delete(name);
    stream.file.release();
    return stream.process === null ? 0 : yield* ended(stream.process);
  }

  *end(): Steps<void> {
    for (const name of [...this.streams.keys()]) yield* this.close(name);
    yield* this.flush();
    this.leaveFile();
  }

  /** A record; 0 at the end, -1 for a file that cannot be read. */
  *readFrom(kind: 'input' | 'file' | 'command', name: string): Steps<string | number> {
    if (kind === 'input') return yield* this.readInput();
    let stream = this.streams.get(name);
    if (stream?.writes === true) throw notModelled(`reading ${name} while it is open for writing`);
    if (stream === undefined) {
      try {
        if (kind === 'command') yield* this.flush();
        stream =
          kind === 'command'
            ? this.start(name, 'read')
            : { file: this.open(name === '-' ? '/dev/stdin' : name, 'read'), process: null, rest: null };
      } catch (error) {
        if (error instanceof Failure && !(error instanceof WrongUse)) return -1;
        throw error;
      }
      this.streams.set(name, stream);
    }
    return (yield* this.readRecord(stream)) ?? 0;
  }

  private count(name: string): void {
    const cell = this.machine.cell(name);
    cell.value = toNumber(cell.value) + 1;
  }

  private *readInput(): Steps<string | number> {
    for (;;) {
      if (this.input === null && !(yield* this.openNext())) return 0;
      const stream = this.input as unknown as Stream;
      const record = yield* this.readRecord(stream);
      if (record !== null) {
        this.count('NR');
        this.count('FNR');
        return record;
      }
      this.leaveFile();
    }
  }

  /** Opens the next operand; one such as `x=1` is an assignment at its time. */
  private *openNext(): Steps<boolean> {
    for (;;) {
      const { machine } = this;
      const operand =
        this.next < toNumber(machine.cell('ARGC').value)
          ? machine.text(machine.cell('ARGV').elements.get(this.next++))
          : undefined;
      if (operand === '') continue;
      if (operand === undefined) {
        if (this.named) return false;
        this.named = true;
        machine.cell('FILENAME').value = '-';
        const file = this.shell.files[0]?.hold();
        if (file === undefined) return false;
        this.input = { file, process: null, rest: null };
        return true;
      }
      const assignment = /^([A-Za-z_]\w*)=([\s\S]*)$/.exec(operand);
      if (assignment !== null) {
        this.machine.cell(assignment[1] as string).value = fromInput(unescapeAwk(assignment[2] as string));
        continue;
      }
      this.named = true;
      try {
        this.input = { file: this.open(operand === '-' ? '/dev/stdin' : operand, 'read'), process: null, rest: null };
      } catch (error) {
        if (!(error instanceof Failure) || error instanceof WrongUse) throw error;
        yield* this.flush();
        throw new Failure(`cannot open ${error.message.replace(/: /, ' (')})`, 2);
      }
      this.machine.cell('FILENAME').value = operand;
      this.machine.cell('FNR').value = 0;
      return true;
    }
  }

  private *readUpTo(stream: Stream, separator: string): Steps<string | null> {
    const { shell, isInteractive } = this;
    let held = stream.held ?? '';
    while (!held.includes(separator)) {
      const { text, end } = yield* isInteractive
        ? shell.readRecord(separator)
        : shell.readRecord('', { bytesMax: PORTION });
      held += end === 'delimiter' ? text + separator : text;
      if (end === 'end') break;
    }
    const at = held.indexOf(separator);
    stream.held = at < 0 ? '' : held.slice(at + 1);
    return at < 0 ? held || null : held.slice(0, at);
  }

  private *readRecord(stream: Stream): Steps<string | null> {
    const separator = this.machine.readText('RS');
    const { shell } = this;
    const before = shell.files;
    shell.files = before.slice();
    shell.files[0] = stream.file;
    try {
      if (separator.length === 1) return yield* this.readUpTo(stream, separator);
      if (stream.rest === null) {
        const all = (stream.held ?? '') + (yield* shell.readAll());
        const text = separator === '' ? all.replace(/^\n+/, '').replace(/\n+$/, '') : all;
        stream.rest = splitAt(text, this.machine.regex(separator || '\n\n+', 'g'));
        if (stream.rest.at(-1) === '') stream.rest.pop();
      }
      return stream.rest.shift() ?? null;
    } finally {
      shell.files = before;
    }
  }
}
