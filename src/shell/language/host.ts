import type { TreeNode } from '../kernel/file-nodes.ts';
import type { FileTree } from '../kernel/file-tree.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Steps, Watched } from '../kernel/process.ts';
import type { Command as CommandNode, Statement } from '../syntax/tree.ts';
import type { Memo } from '../text/memo.ts';
import type { ComplaintKind } from './leave.ts';
import type { Shell } from './shell.ts';

/** Runs in a shell with its arguments and answers its exit code. */
export type Command = (shell: Shell, args: readonly string[]) => Steps<number> | number;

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
  readonly code: number;
}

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
  /** Locks of flock, by the file that is locked. */
  readonly locks: Map<TreeNode, Watched>;
  /** Wall clock in ms since 1970. */
  wallMs(): number;
  /** A fresh unsigned 32-bit draw. */
  draw32(): number;
}

/** What expansions, builtins and programs need of the interpreter that runs them. */
export interface Interpreter {
  statements(shell: Shell, statements: readonly Statement[]): Steps<void>;
  command(shell: Shell, command: CommandNode): Steps<void>;
  /** Runs a text in this shell, as `eval` does. */
  evaluate(shell: Shell, text: string): Steps<void>;
  /** Runs the text of a whole script to its end, as a shell of its own does. */
  script(shell: Shell, text: string): Steps<void>;
  /** Runs a command by its words; `functions` says whether a function of that name comes first. */
  words(shell: Shell, words: readonly string[], functions: boolean): Steps<void>;
}
