import { toBytes } from '../../../sim/byte-strings.ts';
import { type OpenFile, PipeEnd, TextInput } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import type { Redirection } from '../syntax/tree.ts';
import { assign } from './assign.ts';
import { expandTarget, expandText } from './expand.ts';
import { AbandonLine, Failure, isExit } from './leave.ts';
import { openPath } from './open.ts';
import { parameter } from './parameters.ts';
import { reportFailure } from './programs.ts';
import type { Shell } from './shell.ts';

/** Descriptors that the shell chooses itself begin here. */
const CHOSEN_DESCRIPTOR = 10;

/** Does something with other open files; a file that cannot be opened leaves it undone with exit code 1. */
export function* withRedirections(
  shell: Shell,
  redirections: readonly Redirection[],
  body: () => Steps<void>,
  forProgram = false,
): Steps<void> {
  const replaced = yield* (forProgram ? redirectApart : redirect)(shell, redirections);
  if (replaced === null) return;
  try {
    yield* body();
  } catch (reason) {
    if (isExit(reason) && shell.traps.has('EXIT')) {
      for (const file of replaced.values()) file?.release();
      replaced.clear();
    }
    throw reason;
  } finally {
    // The other descriptors stay as the body has left them: it may have said `exec 3>file`.
    for (const [descriptor, file] of replaced) {
      shell.files[descriptor]?.release();
      shell.files[descriptor] = file;
    }
  }
}

/** `exec >file`: the files stay open for the rest of the shell. */
export function* keepRedirections(shell: Shell, redirections: readonly Redirection[]): Steps<void> {
  const replaced = yield* redirect(shell, redirections);
  if (replaced === null) return;
  for (const file of replaced.values()) file?.release();
  shell.status = 0;
}

/** A program's files are opened in its own process: what their expansions assign is lost, and a mistake ends only that. */
function* redirectApart(shell: Shell, redirections: readonly Redirection[]): ReturnType<typeof redirect> {
  const { variables } = shell;
  shell.variables = variables.fork();
  try {
    return yield* redirect(shell, redirections, false);
  } catch (reason) {
    yield* reportFailure(shell, [], reason instanceof AbandonLine ? new Failure(reason.message, reason.code) : reason);
    return null;
  } finally {
    shell.variables = variables;
  }
}

/** Opens all files or none (null); answers what their descriptors stood for before, which is the caller's to release. */
function* redirect(
  shell: Shell,
  redirections: readonly Redirection[],
  lasts = true,
): Steps<Map<number, OpenFile | undefined> | null> {
  const { files: before, substitutions } = shell;
  const opened: OpenFile[] = [];
  let files = before;
  shell.files = before.slice();
  shell.substitutions = [];
  try {
    for (const redirection of redirections) yield* open(shell, redirection, opened);
    files = shell.files;
    // The descriptors of process substitutions were only the way to their files.
    for (const { descriptor } of shell.substitutions) files[descriptor] = undefined;
    const changed = [...files.keys()].filter((descriptor) => files[descriptor] !== before[descriptor]);
    for (const descriptor of changed) files[descriptor]?.hold();
    // What `{name}>file` has opened outlasts a builtin.
    const chosen = redirections.map(({ variable }) => (variable !== null && lasts ? Number(shell.text(variable)) : -1));
    const undone = changed.filter((descriptor) => before[descriptor] !== undefined || !chosen.includes(descriptor));
    return new Map(undone.map((descriptor) => [descriptor, before[descriptor]]));
  } catch (error) {
    yield* reportFailure(shell, [], error);
    shell.unopened = true;
    if (shell.options.has('dash') && shell.status === 1) shell.status = 2;
    return null;
  } finally {
    for (const file of opened) file.release();
    for (const { file } of shell.substitutions) file.release();
    Object.assign(shell, { files, substitutions });
  }
}

function* open(shell: Shell, redirection: Redirection, opened: OpenFile[]): Steps<void> {
  const { operator } = redirection;
  const put = (descriptor: number, file: OpenFile): void => {
    opened.push(file);
    shell.files[descriptor] = file;
  };
  if (operator === '<<' || operator === '<<<') {
    const text = yield* expandText(shell, redirection.target);
    const descriptor = redirection.variable === null ? redirection.descriptor : choose(shell, redirection.variable, '');
    put(descriptor ?? 0, new TextInput(toBytes(operator === '<<<' ? `${text}\n` : text)));
    return;
  }
  const target = yield* expandTarget(shell, redirection.target);
  const descriptor =
    redirection.variable === null ? redirection.descriptor : choose(shell, redirection.variable, target);
  if (descriptor === CLOSED) return;
  if (descriptor !== null && descriptor >= Number(shell.inherited.limits.get('n')?.[0] ?? 1_024))
    throw new Failure(`${descriptor}: Bad file descriptor`);
  if (operator === '<&' || operator === '>&') {
    if (target === '') throw new Failure(`${redirection.target.source}: Bad file descriptor`);
    if (!/^\d*-?$/.test(target)) {
      if (operator === '<&' || (descriptor ?? 1) !== 1) throw new Failure(`${target}: ambiguous redirect`);
      return both(shell, openPath(shell, target, 'write'), put);
    }
    return duplicate(shell, target, descriptor ?? (operator === '>&' ? 1 : 0));
  }
  if (/^&?>$/.test(operator) && shell.options.has('noclobber') && shell.tree.find(shell.path(target))?.kind === 'file')
    throw new Failure(`${target}: cannot overwrite existing file`);
  if (operator === '&>' || operator === '&>>') {
    return both(shell, openPath(shell, target, operator === '&>' ? 'write' : 'append'), put);
  }
  const use = operator === '<' ? 'read' : operator === '>>' ? 'append' : operator === '<>' ? 'both' : 'write';
  const file = openPath(shell, target, use);
  put(descriptor ?? (operator.startsWith('<') ? 0 : 1), file);
  while (file instanceof PipeEnd && file.isAlone) yield { on: [file.changed] };
}

function both(shell: Shell, file: OpenFile, put: (descriptor: number, file: OpenFile) => void): void {
  put(1, file);
  shell.files[2] = file;
}

const CLOSED = -1;

/** `{name}>file` takes the next free descriptor; `{name}>&-` closes the one that is stored there. */
function choose(shell: Shell, variable: string, target: string): number {
  if (target === '-') {
    shell.files[Number(parameter(shell, variable) ?? -1)] = undefined;
    return CLOSED;
  }
  let descriptor = CHOSEN_DESCRIPTOR;
  while (shell.files[descriptor] !== undefined) descriptor++;
  assign(shell, variable, null, String(descriptor), false);
  return descriptor;
}

/** `2>&1`, `3>&-`, `4<&3-` */
function duplicate(shell: Shell, target: string, to: number): void {
  const [, from = '', closes = ''] = /^(\d*)(-?)$/.exec(target) as RegExpExecArray;
  if (from === '') {
    shell.files[to] = undefined;
    return;
  }
  const file = shell.files[Number(from)];
  if (file === undefined) throw new Failure(`${target}: Bad file descriptor`);
  shell.files[to] = file;
  if (closes !== '') shell.files[Number(from)] = undefined;
}
