import { compareText } from '../../../sim/byte-strings.ts';
import type { FolderNode } from '../kernel/file-nodes.ts';
import type { Word } from '../syntax/tree.ts';
import { globSource } from '../text/patterns.ts';
import { posixRegExp } from '../text/regex.ts';
import { noticeLocale } from './notices.ts';
import { isOn } from './options.ts';
import type { Shell } from './shell.ts';

export const EXTENDED = /[?*+@!]\(/;

export function writesExtended({ parts }: Word): boolean {
  return parts.some((part) => part.kind === 'text' && EXTENDED.test(part.text));
}

/** Without extglob a parenthesis is a character. One that is `written` out in a command has had its notice and counts. */
export function underExtglob(shell: Shell, pattern: string, written?: Word): string {
  if (!pattern.includes('(') || shell.options.has('extglob') || (written !== undefined && writesExtended(written)))
    return pattern;
  return pattern.replace(/\\.|\(/gs, (part) => (part === '(' ? '\\(' : part));
}

/** A shell pattern as a regular expression over the whole text. */
export function patternOf(shell: Shell, pattern: string): RegExp {
  const flags = shell.options.has('nocasematch') ? 'i' : '';
  return shell.host.memo.get(`glob${flags}`, pattern, () => posixRegExp(`^(?:${globSource(pattern)})$`, flags));
}

/** Paths that a pattern matches, sorted; none when there are none. */
export function pathsMatching(shell: Shell, pattern: string): string[] {
  // Up to the first wildcard the slashes stay as they were written.
  const [fixed = ''] = /^[^*?[(\\]*\//.exec(pattern) ?? [];
  const parts = pattern
    .slice(fixed.length)
    .split('/')
    .filter((part) => part !== '');
  let found = [fixed];
  for (const [index, part] of parts.entries()) {
    const isInner = index < parts.length - 1 || pattern.endsWith('/');
    found = found.flatMap((folder) => namesMatching(shell, folder, part, isInner));
  }
  for (const ignored of shell.text('GLOBIGNORE').match(/(?:\[:\w+:\]|[^:])+/g) ?? [])
    found = found.filter(
      (path) => path.split('/').length !== ignored.split('/').length || !patternOf(shell, ignored).test(path),
    );
  noticeLocale(shell, found.join(''));
  return [...new Set(found)].filter((path) => path !== '').sort(compareText);
}

/** What one part of a pattern matches in a folder. `isInner`: only folders, with a slash behind them. */
function namesMatching(shell: Shell, folder: string, part: string, isInner: boolean): string[] {
  const { tree } = shell;
  const end = isInner ? '/' : '';
  if (!/(^|[^\\])[*?[]|[+@!]\(/.test(part)) {
    const name = part.replace(/\\(.)/g, '$1');
    return tree.find(shell.path(folder + name + end), false) === null ? [] : [folder + name + end];
  }
  const node = tree.find(shell.path(folder === '' ? '.' : folder));
  if (node?.kind !== 'folder') return [];
  if (part === '**' && shell.options.has('globstar'))
    return everythingBelow(folder, node, isInner, shell.options.has('dotglob')).with(0, folder);
  const flags = shell.options.has('nocaseglob') ? 'i' : '';
  const expression = shell.host.memo.get(`glob${flags}`, part, () => posixRegExp(`^(?:${globSource(part)})$`, flags));
  const hidden = shell.options.has('dotglob') || shell.text('GLOBIGNORE') !== '' || /^\\?\./.test(part);
  return [
    ...(part.startsWith('.') && !isOn(shell.options, 'globskipdots') && shell.text('GLOBIGNORE') === ''
      ? ['.', '..']
      : []),
    ...node.names(),
  ]
    .filter((name) => expression.test(name) && (hidden || !name.startsWith('.')))
    .filter((name) => !isInner || tree.find(shell.path(folder + name))?.kind === 'folder')
    .map((name) => folder + name + end);
}

function everythingBelow(path: string, folder: FolderNode, foldersOnly: boolean, hidden: boolean): string[] {
  const found = [foldersOnly ? path : path.replace(/\/$/, '')];
  for (const name of folder.names()) {
    const node = folder.get(name);
    if (name.startsWith('.') && !hidden) continue;
    if (node?.kind === 'folder') found.push(...everythingBelow(`${path}${name}/`, node, foldersOnly, hidden));
    else if (!foldersOnly) found.push(path + name);
  }
  return found;
}
