import { toBytes } from '../../../sim/byte-strings.ts';
import type { Gap } from '../../options/gap.ts';
import type { TreeNode } from '../kernel/file-nodes.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import { absolutePath, type FileTree } from '../kernel/file-tree.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { OpenFile } from '../kernel/open-file.ts';
import type { Process, Steps, Watched } from '../kernel/process.ts';
import { SIGKILL, SIGPIPE, Signalled } from '../kernel/signals.ts';
import type { Command as CommandNode, Statement } from '../syntax/tree.ts';
import type { Memo } from '../text/memo.ts';
import { type ComplaintKind, Failure, notModelled } from './leave.ts';
import type { Frame, Inherited, Numbering, ReadRecord, ShellFunction, Tables } from './state.ts';
import { Variables } from './variables.ts';

/** Runs in a shell with its arguments and answers its exit code. */
export interface Command {
  (shell: Shell, args: readonly string[]): Steps<number> | number;
  /** Which of these arguments the real command takes and this one does not; asked before a script runs. */
  readonly lacking?: (args: readonly string[], shell: Shell) => string | null;
  /** What it would run, so that this is looked through as well. `input` is its here-document. @throws Failure */
  readonly runs?: (args: readonly string[], input: string) => Inner;
}

/** A program with its arguments, or the text of a script. */
export type Inner = { readonly words: readonly string[] } | { readonly text: string; readonly isDash?: boolean };

/** A command that is wrong whatever its script makes of the exit code. */
export interface Complaint {
  readonly kind: ComplaintKind;
  readonly host: string;
  /** In the outermost script. */
  readonly line: number;
  /** The source of the statement, where it belongs to a script that this line started. */
  readonly inner?: string;
  /** The command with its arguments. */
  readonly command: string;
  readonly printed: string;
  readonly gap?: Gap;
  readonly code: number;
}

export type Overlooked = Pick<Complaint, 'line' | 'inner' | 'command' | 'code'>;

/** A simulated host as its shells see it. */
export interface ShellHost {
  readonly name: string;
  readonly kernel: Kernel;
  readonly files: FileTree;
  /** Programs by name; scripts among the files are found by themselves. */
  readonly programs: ReadonlyMap<string, Command>;
  readonly builtins: ReadonlyMap<string, Command>;
  readonly interpreter: Interpreter;
  readonly memo: Memo;
  /** Names of its users and groups. */
  readonly users: Set<string>;
  /** Locks of flock, by the file that is locked. */
  readonly locks: Map<TreeNode, Watched>;
  /** Variables that each login gets, beside the usual ones. */
  environment?(): Readonly<Record<string, string>>;
  /** A folder whose files a model keeps and the shell only sees described. Paths are absolute. */
  dataDisk?: {
    holds(path: string): boolean;
    remove(shell: Shell, paths: readonly string[]): Steps<void>;
    /** To be called before any files are copied, wherever they are. */
    copy(shell: Shell, paths: readonly string[], to: string): Steps<void>;
  };
  /** Wall clock in ms since 1970. */
  wallMs(): number;
  /** A fresh unsigned 32-bit draw. */
  draw32(): number;
  /** Makes /proc/self that of a shell which is about to use a path. */
  showOwnProcess(shell: Shell, path: string): void;
}

/** What expansions, builtins and programs need of the interpreter that runs them. */
export interface Interpreter {
  statements(shell: Shell, statements: readonly Statement[]): Steps<void>;
  command(shell: Shell, command: CommandNode): Steps<void>;
  /** Runs a text in this shell, as `eval` does. The lines of a file, or of a signal's trap, count `fromOne`. */
  evaluate(shell: Shell, text: string, fromOne?: boolean): Steps<void>;
  /** Runs the text of a whole script to its end, as a shell of its own does. */
  script(shell: Shell, text: string): Steps<void>;
  /** Runs a command by its words; `functions` says whether a function of that name comes first. */
  words(shell: Shell, words: readonly string[], functions: boolean): Steps<void>;
}

/** Bytes read or written that count as much work as a command. */
const BYTES_PER_UNIT = 128;
/** What the C library gathers before it writes to a pipe or a file. */
const BUFFER_BYTES = 4_096;

/** The state of one shell: of a script, or of a subshell that started as a copy of it. */
export class Shell {
  readonly host: ShellHost;
  variables = new Variables();
  readonly functions = new Map<string, ShellFunction>();
  /** Options of `set -o` and `shopt` by their long names. */
  readonly options = new Set<string>();
  directory = '/root';
  directories: readonly string[] = [];
  /** Positional parameters, and $0. */
  positional: readonly string[] = [];
  name = 'bash';
  /** Open files by descriptor. */
  files: (OpenFile | undefined)[] = [];
  status = 0;
  /** $BASH_COMMAND */
  command: CommandNode | null = null;
  pipeStatus: readonly number[] = [];
  /** Exit code of the last command substitution, which is that of an assignment. */
  substituted = 0;
  /** How many constructs around the present command look at its exit code: `set -e` lets it pass then. */
  guarded = 0;
  loops = 0;
  /** Names of the functions that run, the innermost last. */
  calls: readonly string[] = [];
  /** The innermost first. */
  frames: readonly Frame[] = [];
  tables: Tables = { hashed: new Map(), completions: new Map() };
  readonly traps = new Map<number | string, string>();
  /** Traps whose commands run at this moment: they do not call themselves. */
  readonly inTrap = new Set<number | string>();
  /** What `trap -p` shows in a subshell that has set none. */
  parentTraps: ReadonlyMap<number | string, string> | null = null;
  /** What a bare `exit` means within the EXIT trap. */
  exitStatus: number | null = null;
  jobs = new Map<number, Process>();
  /** Jobs that have been waited for: their exit codes can still be asked. */
  readonly pastJobs = new Map<number, Process>();
  /** Jobs of the shell from which this one was forked: it can name them but not wait for them. */
  parentJobs: ReadonlyMap<number, Process> = new Map();
  lastJob = 0;
  line = 1;
  /** The text of the statement that runs. */
  statement = '';
  /** Whether lines are counted no further: within `eval`. */
  linesHeld = false;
  /** $LINENO, which goes on within sourced files and functions. */
  ownLine = 1;
  numbering: Numbering = { shift: 0 };
  /** Of substitutions and `eval`, for `set -x`. */
  level = 1;
  /** $$: the process of the shell that was started as such. */
  pid = 0;
  depth = 0;
  startedUs: number;
  /** Whether it runs the text of `bash -c`, in which a mistake ends the shell. */
  fromArgument = false;
  /** The command with which its process ends: a program there takes the process over. */
  last: CommandNode | null = null;
  takenOver = false;
  /** Descriptors of process substitutions that belong to the present command. */
  substitutions: { readonly descriptor: number; readonly file: OpenFile }[] = [];
  /** Commands since time was last charged for them. */
  uncharged = 0;
  process: Process | null = null;
  /** Hears of each command that is wrong whatever the script makes of its exit code. */
  complain: (complaint: Complaint) => void = () => {};
  /** Hears of each command that fails while its script does not look at the exit code. */
  overlook: (failure: Overlooked) => void = () => {};
  /** Tells the reader of a step something of firedrill's own, past all redirections. */
  notice: (text: string) => void = () => {};
  /** Whether another script has started this one. */
  isInner = false;
  inherited: Inherited = { user: 'root', umask: 0o022, limits: new Map() };
  /** The input with which its script began: jobs in the background do not get it. */
  scriptInput: OpenFile | undefined;
  /** $_ */
  lastWord = '';
  /** Whether the present command did not run because one of its files could not be opened. */
  unopened = false;
  /** What the present program has printed and not yet written; null where it writes at once. */
  buffer: string | null = null;

  constructor(host: ShellHost) {
    this.host = host;
    this.startedUs = host.kernel.nowUs;
  }

  get kernel(): Kernel {
    return this.host.kernel;
  }

  /** What the shell's own messages begin with. */
  get place(): string {
    return `${this.frames[0]?.source ?? this.name}: line ${this.ownLine}`;
  }

  get tree(): FileTree {
    // Shells take turns, so the tree can make its files by the mask of the one that asks.
    this.host.files.umask = this.inherited.umask;
    return this.host.files;
  }

  /** A subshell: the same state with open files and variables of its own. */
  fork(): Shell {
    const child = new Shell(this.host);
    child.variables = this.variables.fork();
    for (const [name, value] of this.functions) child.functions.set(name, value);
    for (const option of this.options) child.options.add(option);
    const { directory, directories, positional, name, status, guarded, calls, frames, lastJob, line } = this;
    Object.assign(child, { directory, directories, positional, name, status, guarded, calls, frames, lastJob, line });
    const { pipeStatus, startedUs, pid, fromArgument, statement, linesHeld, complain, isInner } = this;
    Object.assign(child, { pipeStatus, startedUs, pid, fromArgument, statement, linesHeld, complain, isInner });
    Object.assign(child, { inherited: this.inherited, scriptInput: this.scriptInput, lastWord: this.lastWord });
    const { tables, ownLine, numbering, level, notice, command } = this;
    Object.assign(child, { tables, ownLine, numbering, level, notice, command, parentTraps: this.traps });
    child.overlook = this.overlook;
    for (const key of this.inTrap) child.inTrap.add(key);
    child.depth = this.depth + 1;
    child.parentJobs = this.jobs.size > 0 ? this.jobs : this.parentJobs;
    child.files = this.files.slice();
    for (const file of child.files) file?.hold();
    for (const [signal, command] of this.traps) {
      if (command === '' || (signal === 'ERR' && this.options.has('errtrace'))) child.traps.set(signal, command);
    }
    return child;
  }

  /** Gives a fresh shell the open files of the script that starts it, which also hears its complaints. */
  startedBy({ files, line, complain, notice, overlook, guarded }: Shell): void {
    this.notice = notice;
    this.files = files.slice();
    for (const file of files) file?.hold();
    this.isInner = true;
    this.complain = (complaint) => complain({ ...complaint, line });
    if (guarded === 0) this.overlook = (failure) => overlook({ ...failure, line, inner: failure.command });
  }

  /** Waits for so long, also through signals that a trap is to see afterwards. */
  *sleep(us: number): Steps<void> {
    const untilUs = this.kernel.nowUs + us;
    while (this.kernel.nowUs < untilUs) yield { untilUs };
  }

  closeFiles(): void {
    const open = this.files;
    this.files = [];
    for (const file of open) file?.release();
  }

  /** Puts a file in the place of what a descriptor stood for, and closes that. */
  replaceFile(descriptor: number, file: OpenFile): void {
    this.files[descriptor]?.release();
    this.files[descriptor] = file;
  }

  /** Where the folder that `directory` named stands now; null when it has been removed. */
  get workingFolder(): string | null {
    const { entered } = this.inherited;
    if (entered?.path !== this.directory || this.tree.find(entered.path) === entered.folder) return this.directory;
    return this.tree.locate(entered.folder);
  }

  /** A word as a path for the tree. The empty word names nothing, and a file with a slash behind it is no folder. */
  path(path: string): string {
    if (path === '') return '';
    const from = path.startsWith('/') ? '/' : this.workingFolder;
    if (from === null && path === '.') throw notModelled('looking at a working folder that has been removed');
    if (from === null && !path.startsWith('..')) return '';
    const full = this.tree.resolve(from ?? this.directory, path);
    this.host.showOwnProcess(this, full);
    if (this.inherited.user !== 'root') this.doubtRights(full);
    return /\/\.?$/.test(path) && this.tree.find(full)?.kind === 'file' ? `${full}/.` : full;
  }

  /** Modes keep nobody out here, so a script must not pass by what a real host might deny. */
  private doubtRights(path: string): void {
    const { user } = this.inherited;
    const node = this.tree.find(path) ?? this.tree.find(absolutePath(path, '..'));
    if (node === null || ((node.owner === user ? node.mode >> 6 : node.mode) & 0o6) === 0o6) return;
    const { line, statement: command } = this;
    const gap = { by: `${this.name}: line ${line}`, what: `what ${user} may do with ${path}` };
    const printed = `${gap.by}: ${gap.what} is not modelled`;
    this.complain({ kind: 'not-modelled', host: this.host.name, line, command, printed, gap, code: 127 });
  }

  /** Counts work, in commands. Whoever finds none left is killed: virtual time ends no loop in good time. */
  spend(units: number): void {
    this.kernel.workLeft -= units;
    if (this.kernel.workLeft >= 0) return;
    const printed = `${this.name}: line ${this.line}: so much work in one script is not modelled; does a loop lack its sleep?`;
    const { line, statement: command } = this;
    this.complain({ kind: 'not-modelled', host: this.host.name, line, command, printed, code: 128 + SIGKILL });
    throw new Signalled(SIGKILL);
  }

  /** Value of a variable; '' when it has none. */
  text(name: string): string {
    return this.variables.find(name)?.text ?? '';
  }

  *write(descriptor: number, bytes: string): Steps<void> {
    const file = this.files[descriptor];
    if (file === undefined) throw new Failure('write error: Bad file descriptor');
    this.spend(bytes.length / BYTES_PER_UNIT);
    let left = bytes;
    if (descriptor === 1 && this.buffer !== null) {
      this.buffer += bytes;
      if (this.buffer.length < BUFFER_BYTES) return;
      left = this.buffer.slice(0, this.buffer.length - (this.buffer.length % BUFFER_BYTES));
      this.buffer = this.buffer.slice(left.length);
    }
    while (left !== '') {
      const taken = this.traps.get(SIGPIPE) === undefined ? file.write(left) : this.writeTrapped(file, left);
      if (taken === left.length) return;
      left = left.slice(taken);
      yield { on: [file.changed] };
    }
  }

  private writeTrapped(file: OpenFile, bytes: string): number {
    try {
      return file.write(bytes);
    } catch (reason) {
      if (!(reason instanceof Signalled)) throw reason;
      this.process?.pending.push(SIGPIPE);
      throw new FileProblem('Broken pipe', 'write error');
    }
  }

  *flush(): Steps<void> {
    const { buffer } = this;
    if (!buffer) return;
    this.buffer = null;
    yield* this.write(1, buffer);
    this.buffer = '';
  }

  *print(text: string): Steps<void> {
    if (text !== '') yield* this.write(1, toBytes(text));
  }

  /** Prints a line of its own to the errors. */
  *warn(text: string): Steps<void> {
    if (this.files[2] === undefined) return;
    yield* this.flush();
    try {
      yield* this.write(2, toBytes(text.endsWith('\n') ? text : `${text}\n`));
    } catch (error) {
      // A full disk takes no message about itself.
      if (!(error instanceof FileProblem)) throw error;
    }
  }

  /** What there is to read; '' at the end. */
  *readSome(descriptor = 0): Steps<string> {
    const file = this.files[descriptor];
    if (file === undefined) return '';
    for (;;) {
      const bytes = file.peek();
      if (bytes !== null) {
        this.spend(bytes.length / BYTES_PER_UNIT);
        file.skip(bytes.length);
        return bytes;
      }
      yield { on: [file.changed] };
    }
  }

  *readAll(descriptor = 0): Steps<string> {
    let all = '';
    for (;;) {
      const some = yield* this.readSome(descriptor);
      if (some === '') return all;
      all += some;
    }
  }

  /** Up to a delimiter, which is read and left out; nothing behind it is taken from whoever reads next. */
  *readRecord(
    delimiter: string,
    { descriptor = 0, untilUs = Number.POSITIVE_INFINITY, bytesMax = Number.POSITIVE_INFINITY } = {},
  ): Steps<ReadRecord> {
    const file = this.files[descriptor];
    let text = '';
    if (file === undefined) return { text, end: 'end' };
    for (;;) {
      const bytes = file.peek();
      if (bytes === '') return { text, end: 'end' };
      if (bytes === null) {
        if (this.kernel.nowUs >= untilUs) return { text, end: 'time' };
        yield { on: [file.changed], untilUs };
        continue;
      }
      const at = delimiter === '' ? -1 : bytes.indexOf(delimiter);
      const room = bytesMax - text.length;
      if ((at < 0 ? bytes.length : at) >= room) {
        this.spend(room / BYTES_PER_UNIT);
        file.skip(room);
        return { text: text + bytes.slice(0, room), end: 'full' };
      }
      this.spend((at < 0 ? bytes.length : at + 1) / BYTES_PER_UNIT);
      file.skip(at < 0 ? bytes.length : at + 1);
      text += at < 0 ? bytes : bytes.slice(0, at);
      if (at >= 0) return { text, end: 'delimiter' };
    }
  }
}
