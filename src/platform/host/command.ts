import type { Gap, GapSubject } from '../options/gap.ts';

/** What a command printed and how it ended; the shape of a whole script's result, too. */
export interface CommandResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
  /** Why the step fails in which the command stands, whatever its script makes of the exit code. */
  readonly complaint?: 'unknown-command' | 'unknown-option' | 'not-modelled' | 'refused';
  readonly gap?: Gap;
  /** A program that goes on in this one's place, with its input and output, and gives the exit code (`kubectl exec`). */
  readonly exec?: { readonly host: string; readonly argv: readonly string[]; readonly withoutInput?: boolean };
}

/**
 * What a command waits for. `sleep` always answers true; `until` asks `poll` every `everyUs` and answers true as soon as
 * it holds, false after `timeoutUs`.
 */
export type Wait =
  | { readonly kind: 'sleep'; readonly us: number }
  | { readonly kind: 'until'; readonly poll: () => boolean; readonly everyUs: number; readonly timeoutUs: number };

/** A process that an operator started on a host. */
export interface ShellProcess {
  readonly pid: number;
  readonly parentPid: number;
  readonly command: string;
  readonly startedUs: number;
}

/** What a command may see and touch besides its arguments. */
export interface CommandContext<Fleet> {
  readonly fleet: Fleet;
  /** Host whose shell runs the command. */
  readonly onHost: string;
  readonly env: ReadonlyMap<string, string>;
  /** Wall clock of `onHost` in ms since 1970. */
  nowMs(): number;
  /** Text of a file on `host`, or `onHost` (relative paths from the working directory); null when there is none. */
  readFile(path: string, host?: string): string | null;
  writeFile(path: string, text: string, host?: string): void;
  /** Tells the reader of the step, past all redirections, what a real host may do otherwise. */
  mayDiffer?(what: string): void;
  /** Whether `onHost` has a file or folder there. */
  exists?(path: string): boolean;
  /** Absolute path of a word by the shell's working directory. Without a shell, words are absolute. */
  resolvePath?(path: string): string;
  /**
   * Prints at once, before the result's `stdout`: what was printed so stays when the command is cut off by a timeout
   * (`--watch` and other commands without an end).
   */
  print(text: string): void;
  /** What operators run on `onHost`, this command left out. Without a shell there is nothing. */
  processes?(): readonly ShellProcess[];
  /** Sends a signal to one of {@link processes}. */
  signal?(pid: number, signal: number): void;
}

/**
 * A command of the simulated fleet: a generator that yields when it costs virtual time. The kernel runs the world until
 * the wait is over, and the command goes on. It is closed (`return`) when a timeout cuts it off, so `finally` works.
 */
export interface OperatorCommand<Fleet> {
  (argv: readonly string[], stdin: string, ctx: CommandContext<Fleet>): Generator<Wait, CommandResult, boolean>;
  /** The first option or subcommand that is not modelled, as far as the words alone tell; asked before a script runs. */
  readonly lacking?: (argv: readonly string[]) => string | null;
  /** See {@link readingInput}. */
  readonly readsInput?: (argv: readonly string[]) => boolean;
}

/**
 * A command that is given all of its standard input, with those arguments for which `when` holds. Every other command
 * gets '' and leaves the input to whoever reads next, as `while read host; do ping $host; done` needs it.
 */
export function readingInput<Fleet>(
  command: OperatorCommand<Fleet>,
  when: (argv: readonly string[]) => boolean = () => true,
): OperatorCommand<Fleet> {
  const copy: OperatorCommand<Fleet> = (argv, stdin, ctx) => command(argv, stdin, ctx);
  return Object.assign(copy, command, { readsInput: when });
}

/** The commands of a system, by name. One that is named like a command of the shell (`rm`, `sleep`) stands before it. */
export interface CommandTable<Fleet> {
  readonly commands: ReadonlyMap<string, OperatorCommand<Fleet>>;
}

export function ok(stdout: string): CommandResult {
  return { stdout, stderr: '', code: 0 };
}

export function failed(code: number, stderr: string): CommandResult {
  return { stdout: '', stderr, code };
}

/** The real tool has no such option or subcommand, or cannot be called so: the runbook's mistake. */
export function wrongUse(code: number, stderr: string): CommandResult {
  return { ...failed(code, stderr), complaint: 'unknown-option' };
}

/** The real tool does this and ours does not: firedrill's gap. */
export function notModelled(command: string, what: string, subject?: GapSubject): CommandResult {
  const gap = { by: command, what, ...subject };
  return { ...failed(127, `${command}: ${what} is not modelled\n`), complaint: 'not-modelled', gap };
}

/** What a result of {@link notModelled} names; null for any other. */
export function gapIn({ gap }: CommandResult): string | null {
  return gap?.what ?? null;
}

/** A guard of the simulated product does not let the command do its work. */
export function refused(code: number, stderr: string): CommandResult {
  return { ...failed(code, stderr), complaint: 'refused' };
}
