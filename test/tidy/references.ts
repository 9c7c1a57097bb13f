import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesUnder, ROOT } from './source.ts';

/**
 * Names that text cites, and the heading that explains each. A rule is `R`, a number and perhaps a letter; an
 * ambiguity is `AMB-` and words, a note on a product's code `AN-` and words. The page's headings, or rows, begin with the name.
 */
export const REFERENCES = [
  { cites: /\bR[1-9]\d?[a-z]?\b/g, page: 'docs/internals/rules.md' },
  { cites: /\bAMB-[A-Z0-9]+(?:-[A-Z0-9]+)*/g, page: 'scenarios/<system>/ambiguities.md' },
  { cites: /(?<![\w-])AN-[A-Z]+(?:-[A-Z]+)*/g, page: 'scenarios/<system>/ambiguities.md' },
] as const;

const CITING = ['src', 'test', 'docs', 'scenarios', 'scripts', 'examples'];
const FRONT = ['README.md', 'ARCHITECTURE.md', 'CONTRIBUTING.md'];

/** Texts that may cite: sources, pages and scenarios, by their paths. */
export function citingTexts(): ReadonlyMap<string, string> {
  const paths = [...FRONT, ...CITING.flatMap(filesUnder)].filter((path) => /\.(ts|tsx|mjs|md|ya?ml)$/.test(path));
  return new Map(paths.map((path) => [path, readFileSync(join(ROOT, path), 'utf8')]));
}

/** The text of a page; that of every system's where each has one. */
export function pageText(page: string, texts: ReadonlyMap<string, string>): string {
  const paths = new RegExp(`^${page.replace('<system>', '[a-z0-9-]+')}$`);
  return [...texts].flatMap(([path, text]) => (paths.test(path) ? [text] : [])).join('\n');
}

/** Citations of names that `explained` has no heading for, one line each. */
export function unexplained(
  texts: ReadonlyMap<string, string>,
  { cites, page }: { readonly cites: RegExp; readonly page: string },
  explained: string,
): string[] {
  const known = new Set([...explained.matchAll(/^(?:#+|\|) (\S+)/gm)].map(([, name]) => name));
  return [...texts].flatMap(([path, text]) => {
    const names = new Set([...text.matchAll(cites)].map(([name]) => name).filter((name) => !known.has(name)));
    return [...names].map((name) => `${path} cites ${name}, which ${page} does not explain`);
  });
}

/** Pages and sources that comments and strings of `src` name by a path, and that are not in the repository. */
export function missingFiles(texts: ReadonlyMap<string, string>): string[] {
  const cites = /(?<![\w./$}-])(?:(?:src|test|scripts)\/[\w./-]+\.(?:tsx?|mjs)|(?!kept\/)\w+\/[\w./-]+\.md)\b/g;
  return [...texts].flatMap(([path, text]) => {
    const cited = path.startsWith('src/') ? (text.match(cites) ?? []) : [];
    return cited.filter((file) => !existsSync(join(ROOT, file))).map((file) => `${path} cites ${file}`);
  });
}
