import type { Steps } from '../../../platform/shell/kernel/process.ts';
import { Failure, notModelled } from '../../../platform/shell/language/leave.ts';
import { mayDiffer } from '../../../platform/shell/language/notices.ts';
import { runProgram } from '../../../platform/shell/language/programs.ts';
import type { Shell } from '../../../platform/shell/language/shell.ts';
import { tool } from '../../../platform/shell/programs/tool.ts';

/** Debian's own names only the files in /etc/logrotate.d. */
const MAIN = '/etc/logrotate.conf';
const FOLDER = '/etc/logrotate.d';

function configsOf({ tree }: Shell, path: string): string[] {
  const node = tree.find(path);
  if (node?.kind === 'folder') return node.names().map((name) => tree.read(`${path}/${name}`));
  if (node !== null) return [tree.read(path)];
  if (path === FOLDER) return [];
  throw new Failure(`error: cannot stat ${path}: No such file or directory`);
}

/** A script for the shell that rotates the files of one entry. */
function rotation(patterns: string, directives: string): string {
  const has = (name: string): boolean => new RegExp(`^\\s*${name}\\b`, 'm').test(directives);
  const unknown = /^\s*(dateext|olddir|prerotate|firstaction|lastaction)\b/m.exec(directives)?.[1];
  if (unknown !== undefined) throw notModelled(`the directive ${unknown}`);
  const kept = Number(/^\s*rotate +(\d+)/m.exec(directives)?.[1] ?? 0);
  const packs = has('compress')
    ? `[ ! -e "$f.${has('delaycompress') ? 2 : 1}" ] || gzip "$f.${has('delaycompress') ? 2 : 1}"`
    : '';
  return `for f in ${patterns}; do
    [ ${has('notifempty') ? '-s' : '-f'} "$f" ] || continue
    for ((n = ${kept}; n > 0; n--)); do for z in '' .gz; do [ ! -e "$f.$n$z" ] || mv "$f.$n$z" "$f.$((n + 1))$z"; done; done
    ${has('copytruncate') ? 'cp "$f" "$f.1"; : >"$f"' : `mv "$f" "$f.1"; ${has('create') ? ': >"$f"' : ''}`}
    ${packs}
    rm -f "$f.${kept + 1}" "$f.${kept + 1}.gz"
  done
  ${/^\s*postrotate\n([\s\S]*?)^\s*endscript/m.exec(directives)?.[1] ?? ''}`;
}

/** With `-f`, rotates what the given files name. There is no state file, so without `-f` nothing is due. */
export const logrotate = tool(
  { name: 'logrotate', usage: '[OPTION]... FILE...', letters: 'dfv', names: { debug: 'd', force: 'f', verbose: 'v' } },
  function* (shell, options, paths): Steps<number> {
    const isUsual = (path: string): boolean => path === MAIN && shell.tree.find(path) === null;
    const text = paths.flatMap((path) => configsOf(shell, isUsual(path) ? FOLDER : shell.path(path))).join('\n');
    mayDiffer(shell, 'logrotate, which knows no entries of packages and rotates only with -f,');
    if (options.has('d') || !options.has('f')) return 0;
    const entries = text.replace(/^\s*#.*/gm, '').matchAll(/^\s*("?\/[^{]*)\{([\s\S]*?)^\s*\}/gm);
    const scripts = [...entries].map(([, patterns = '', directives = '']) =>
      rotation(patterns.replace(/\s+/g, ' '), directives),
    );
    return yield* runProgram(shell, ['bash', '-c', scripts.join('\n')]);
  },
);
