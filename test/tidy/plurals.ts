/** A count before a fixed plural gives "1 runs". */
import type { Source } from './source.ts';

/** The texts of other folders are parts of runs, or imitate real tools. */
const FOLDERS = /^src\/(cli|report|commands(?!\/assembly)|campaign|plan|web\/(init|record))\//;
const PLURAL = /\$\{([^{}]*)\} (?:runs|failures|faults|seeds|scenarios|operations|events|plans|shards)\b(?!\/)/g;
/** Names, after which "runs" is a verb, and constants. */
const NO_COUNT = /name|file|kind|refusedBy|[A-Z_]{4}|'/;

export function fixedPlurals({ path, text }: Pick<Source, 'path' | 'text'>): string[] {
  if (!FOLDERS.test(path)) return [];
  return text.split('\n').flatMap((line, index) => {
    const counts = line.includes('=== 1 ?') ? [] : [...line.matchAll(PLURAL)];
    return counts.flatMap(([words, count]) => (NO_COUNT.test(count!) ? [] : `${path}:${index + 1}: ${words}`));
  });
}
