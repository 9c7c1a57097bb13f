import { FolderNode } from '../kernel/file-nodes.ts';
import { absolutePath } from '../kernel/file-tree.ts';
import type { Steps } from '../kernel/process.ts';
import { assign } from '../language/assign.ts';
import { Failure, WrongUse } from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
import { parameter } from '../language/parameters.ts';
import type { Shell } from '../language/shell.ts';

function enter(shell: Shell, to: string): void {
  if (/^\/\/(?!\/)/.test(to)) mayDiffer(shell, 'the name of a folder behind two slashes');
  const named = absolutePath(shell.directory, to);
  const path = shell.tree.find(named) === null ? absolutePath(shell.workingFolder ?? shell.directory, to) : named;
  const passed = /^(.*?[^./])\/\.\.(?:\/|$)/.exec(to)?.[1];
  const node = passed !== undefined && shell.tree.find(shell.path(passed)) === null ? null : shell.tree.find(path);
  if (node?.kind !== 'folder')
    throw new Failure(`${to}: ${node === null ? 'No such file or directory' : 'Not a directory'}`);
  assign(shell, 'OLDPWD', null, shell.directory, false);
  shell.directory = path;
  // The folders of a model are made anew at each look, so only their paths tell them apart.
  shell.inherited = {
    ...shell.inherited,
    entered: node.constructor === FolderNode ? { path, folder: node } : undefined,
  };
  assign(shell, 'PWD', null, path, false);
}

export function* cd(shell: Shell, args: readonly string[]): Steps<number> {
  const [to = parameter(shell, 'HOME'), more] = args.filter((word) => !/^-[LPe]+$|^--$/.test(word));
  if (to === undefined) throw new Failure('HOME not set');
  if (/^-./.test(to) && !args.includes('--')) throw new WrongUse('unknown-option', `${to}: invalid option`, 2);
  if (more !== undefined) throw new Failure('too many arguments');
  if (to !== '-') {
    const bases = /^\.{0,2}(\/|$)/.test(to) ? [] : shell.text('CDPATH').split(':');
    const base = bases.find((each) => shell.tree.find(shell.path(`${each || '.'}/${to}`))?.kind === 'folder');
    enter(shell, base ? `${base}/${to}` : to || '.');
    if (base) yield* shell.print(`${shell.directory}\n`);
    if (args.includes('-P') || shell.options.has('physical')) {
      shell.directory = shell.tree.place(shell.directory).path;
      assign(shell, 'PWD', null, shell.directory, false);
    }
    return 0;
  }
  const before = parameter(shell, 'OLDPWD');
  if (before === undefined) throw new Failure('OLDPWD not set');
  enter(shell, before);
  yield* shell.print(`${shell.directory}\n`);
  return 0;
}

export function* pwd(shell: Shell, args: readonly string[]): Steps<number> {
  const wrong = args.find((word) => /^-[LP]*[^-LP]/.test(word));
  if (wrong !== undefined) throw new WrongUse('unknown-option', `${wrong}: invalid option`, 2);
  yield* shell.print(`${args.includes('-P') ? shell.tree.place(shell.path('.')).path : shell.directory}\n`);
  return 0;
}

export function* dirs(shell: Shell, args: readonly string[] = []): Steps<number> {
  const wrong = args.find((word) => !/^-[clpv]$/.test(word));
  if (wrong !== undefined) throw new WrongUse('unknown-option', `${wrong}: invalid option`, 2);
  const flags = args.join('');
  const home = flags.includes('l') ? '' : shell.text('HOME');
  const rows = [shell.directory, ...shell.directories]
    .map((path) => (home !== '' && `${path}/`.startsWith(`${home}/`) ? `~${path.slice(home.length)}` : path))
    .map((path, at) => (flags.includes('v') ? `${String(at).padStart(2)}  ${path}` : path));
  if (flags.includes('c')) shell.directories = [];
  else yield* shell.print(`${rows.join(/[pv]/.test(flags) ? '\n' : ' ')}\n`);
  return 0;
}

export function* pushd(shell: Shell, args: readonly string[]): Steps<number> {
  const [to, ...more] = args.filter((word) => word !== '--');
  const target = to ?? shell.directories[0];
  if (target === undefined) throw new Failure('no other directory');
  const before = shell.directory;
  yield* cd(shell, [target, ...more]);
  shell.directories = [before, ...(to === undefined ? shell.directories.slice(1) : shell.directories)];
  return yield* dirs(shell);
}

export function* popd(shell: Shell, [word = '--']: readonly string[]): Steps<number> {
  if (word !== '--') throw new Failure(`${word}: invalid argument`, 2);
  const [to, ...rest] = shell.directories;
  if (to === undefined) throw new Failure('directory stack empty');
  shell.directories = rest;
  enter(shell, to);
  return yield* dirs(shell);
}
