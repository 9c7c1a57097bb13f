import { compareText } from '../../../../sim/byte-strings.ts';
import type { TreeNode } from '../../kernel/file-nodes.ts';
import { absolutePath } from '../../kernel/file-tree.ts';
import { notModelled } from '../../language/leave.ts';
import type { Shell } from '../../language/shell.ts';
import { globSource } from '../../text/patterns.ts';
import { readSize } from '../inputs.ts';
import type { Options } from '../tool.ts';

/** The types of `-t`, as `--type-add` would give them. */
const TYPES = `c:*.{c,h,H} config:*.{cfg,conf,config,ini} cpp:*.{C,h,H,cpp,hpp,cxx,hxx,cc,hh,inl} css:*.{css,scss} csv:*.csv
  go:*.go html:*.{ejs,htm,html} java:*.{java,jsp,jspx,properties} js:*.{js,jsx,vue} json:*.json log:*.log
  markdown:*.{markdown,md,mdown,mkdn} md:*.{markdown,md,mdown,mkdn} py:*.py ruby:*.{gemspec,rb,rbw} rust:*.rs
  sh:*.{bash,bashrc,csh,ksh,sh,tcsh,zsh} sh:{.,}{profile,bashrc,bash_profile} sql:*.{psql,sql} toml:*.toml ts:*.{ts,tsx}
  txt:*.txt xml:*.{dtd,xhtml,xml,xsd,xsl,xslt} yaml:*.{yaml,yml} bat:*.{bat,cmd} clojure:*.{clj,cljc,cljs,cljx}
  docker:*Dockerfile* graphql:*.{gql,graphql} ini:*.{cfg,conf,ini} kotlin:*.{kt,kts} lua:*.lua make:*.{mak,mk}
  make:{GNUm,M,m}akefile perl:*.{PL,perl,pl,plh,plx,pm,t} php:*.{php,php3,php4,php5,phtml} proto:*.proto protobuf:*.proto
  ps:*.{cdxml,ps1,ps1xml,psd1,psm1} rb:*.{gemspec,rake,rb} rst:*.rst scala:*.{sbt,scala} tex:*.{bib,cls,dtx,ins,ltx,sty,tex}
  tf:*.tf zig:*.zig`;

/** A line in the manner of gitignore(5). */
interface Rule {
  readonly negated: boolean;
  readonly matches: (path: string, isFolder: boolean) => boolean;
}

function ruleOf(line: string, folder: string, flags = ''): Rule {
  const glob = line.replace(/^!|\/$/g, '');
  const source = glob
    .replace(/^\//, '')
    .replace(/\{(.*?)\}/g, (_, items: string) => `@(${items.replaceAll(',', '|')})`)
    .split(/(\*\*\/?)/)
    .map((part) => (part === '**/' ? '(?:.*/)?' : part === '**' ? '.*' : globSource(part).replaceAll('[^]', '[^/]')))
    .join('');
  const pattern = new RegExp(`${glob.includes('/') ? '^' : '(?:^|/)'}(?:${source})$`, flags);
  const base = folder.replace(/\/?$/, '/');
  return {
    negated: line.startsWith('!'),
    matches: (path, isFolder) =>
      (isFolder || !line.endsWith('/')) && pattern.test(path.startsWith(base) ? path.slice(base.length) : path),
  };
}

function typeRows(options: Options): string[] {
  const kept = TYPES.split(/\s+/).filter(
    (row) => !options.all('type-clear').some((name) => row.startsWith(`${name}:`)),
  );
  return [...kept, ...options.all('type-add')];
}

export function typeList(options: Options): string {
  const types = new Map<string, string[]>();
  for (const row of typeRows(options)) {
    const [name = '', glob = ''] = row.split(':');
    types.set(name, [...(types.get(name) ?? []), ...spelledOut(glob)]);
  }
  return [...types]
    .map(([name, globs]) => `${name}: ${globs.sort(compareText).join(', ')}\n`)
    .sort(compareText)
    .join('');
}

function spelledOut(glob: string): string[] {
  const [braces = '', items] = /\{(.*?)\}/.exec(glob) ?? [];
  return items?.split(',').flatMap((item) => spelledOut(glob.replace(braces, item))) ?? [glob];
}

/** The program of `--pre`, where it is meant for this file. */
export function preprocessorOf(shell: Shell, options: Options, path: string): string | undefined {
  const rules = options.all('pre-glob').map((glob) => ruleOf(glob, shell.directory));
  const isLeftOut =
    rules.findLast((rule) => rule.matches(shell.path(path), false))?.negated ?? rules.some(({ negated }) => !negated);
  return path === '-' || isLeftOut ? undefined : options.text('pre');
}

function typeRules(options: Options, letter: string): Rule[] {
  const known = typeRows(options);
  return options.all(letter).flatMap((name) => {
    const rows = known.filter((row) => name === 'all' || row.startsWith(`${name}:`));
    if (rows.length === 0) throw notModelled(`the type ${name}`);
    return rows.map((row) => ruleOf(row.slice(row.indexOf(':') + 1), '/'));
  });
}

const rulesIn = (text: string, folder: string): Rule[] =>
  (text.match(/^[^#\n].*/gm) ?? []).map((line) => ruleOf(line, folder));

const downTo = (folder: string): string[] => (folder === '/' ? ['/'] : [...downTo(absolutePath(folder, '..')), folder]);

/** `.gitignore` counts only within a repository. */
function ignoreRules({ tree }: Shell, options: Options, folder: string): Rule[] {
  if (options.has('u', 'all')) return [];
  const folders = downTo(folder);
  const inRepository = folders.some((each) => tree.find(absolutePath(each, '.git')) !== null);
  const names = [
    ...(inRepository && !options.has('no-vcs') ? ['.gitignore'] : []),
    ...(options.has('no-dot') ? [] : ['.ignore', '.rgignore']),
  ];
  return names.flatMap((name) =>
    folders.flatMap((each) => {
      const node = tree.find(absolutePath(each, name));
      return node?.kind === 'file' ? rulesIn(node.read(), each) : [];
    }),
  );
}

function filterOf(shell: Shell, options: Options): (path: string, node: TreeNode) => boolean {
  const globs = [
    ...options.all('g').map((glob) => ruleOf(glob, shell.directory, options.has('fold') ? 'i' : '')),
    ...options.all('iglob').map((glob) => ruleOf(glob, shell.directory, 'i')),
  ];
  const [only, never] = [typeRules(options, 't'), typeRules(options, 'T')];
  const given = options.all('ignore').flatMap((path) => rulesIn(shell.tree.read(shell.path(path)), shell.directory));
  const size = options.text('size');
  return (path, node) => {
    const isFile = node.kind === 'file';
    const last = (rules: readonly Rule[]): Rule | undefined => rules.findLast((rule) => rule.matches(path, !isFile));
    if (isFile && size !== undefined && node.sizeBytes > readSize(size)) return false;
    const glob = last(globs);
    if (glob !== undefined) return !glob.negated;
    if (isFile && (globs.some(({ negated }) => !negated) || last(never) !== undefined)) return false;
    const ignore = last([...given, ...ignoreRules(shell, options, absolutePath(path, '..'))]);
    if (ignore?.negated === false) return false;
    if (isFile && only.length > 0) return last(only) !== undefined;
    return ignore !== undefined || options.has('hidden') || options.all('u').length > 1 || !/\/\.[^/]*$/.test(path);
  };
}

/** The files that are searched, by name. One that is named is never left out. */
export function filesOf(shell: Shell, options: Options, paths: readonly string[]): string[] {
  const takes = filterOf(shell, options);
  const deepest = options.count('d', 0, 2) ?? Number.POSITIVE_INFINITY;
  const below = (path: string, above: readonly TreeNode[]): string[] => {
    const node = shell.tree.find(shell.path(path), above.length === 0 || options.has('L'));
    if (above.length > 0 && ((node?.kind !== 'file' && node?.kind !== 'folder') || !takes(shell.path(path), node)))
      return [];
    if (node?.kind !== 'folder') return [path];
    if (above.length >= deepest || above.includes(node)) return [];
    return node.names().flatMap((name) => below(`${path.replace(/\/$/, '')}/${name}`, [...above, node]));
  };
  return paths.length > 0 ? paths.flatMap((path) => below(path, [])) : below('.', []).map((path) => path.slice(2));
}
